package org.gatun.test.faults;

/**
 * An error or delay to inject into the native calls at one call site.
 *
 * @param error the errno name, or empty if the call is only delayed
 * @param delayMs the delay before the call is made or fails
 * @param times the number of consecutive calls affected
 */
record NativeCallFault(NativeCallSite callSite, String error, int delayMs, int times) {
    private static final int ALWAYS = Integer.MAX_VALUE;

    static NativeCallFault once(final NativeCallSite callSite, final String error) {
        return new NativeCallFault(callSite, error, 0, 1);
    }

    static NativeCallFault persistent(final NativeCallSite callSite, final String error) {
        return new NativeCallFault(callSite, error, 0, ALWAYS);
    }

    static NativeCallFault slow(final NativeCallSite callSite, final int delayMs) {
        return new NativeCallFault(callSite, "", delayMs, 1);
    }

    boolean isPersistent() {
        return times == ALWAYS;
    }

    int errno() {
        return error.isEmpty() ? 0 : InjectableErrorTable.number(error);
    }

    /** Returns the name that {@code bin/faults --only} matches against. */
    @Override
    public String toString() {
        return callSite + ":" + (error.isEmpty() ? delayMs + "ms" : error) + (isPersistent() ? ":lasting" : "");
    }
}
