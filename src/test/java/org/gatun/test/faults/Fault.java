package org.gatun.test.faults;

/**
 * An error or delay to inject into the native calls at one call site.
 *
 * @param error the errno name, or empty if the call is only delayed
 * @param delayMs the delay before the call is made or fails
 * @param times the number of consecutive calls affected
 */
record Fault(NativeCallSite callSite, String error, int delayMs, int times) {
    private static final int ALWAYS = Integer.MAX_VALUE;

    static Fault once(final NativeCallSite callSite, final String error) {
        return new Fault(callSite, error, 0, 1);
    }

    static Fault persistent(final NativeCallSite callSite, final String error) {
        return new Fault(callSite, error, 0, ALWAYS);
    }

    static Fault slow(final NativeCallSite callSite, final int delayMs) {
        return new Fault(callSite, "", delayMs, 1);
    }

    boolean isPersistent() {
        return times == ALWAYS;
    }

    int errno() {
        return error.isEmpty() ? 0 : ErrorTable.number(error);
    }

    /** Returns the name that {@code bin/faults --only} matches against. */
    @Override
    public String toString() {
        return callSite + ":" + (error.isEmpty() ? delayMs + "ms" : error) + (isPersistent() ? ":lasting" : "");
    }
}
