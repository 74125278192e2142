package org.gatun.test.faults;

/**
 * An error or delay to inject into the native calls at one call site.
 *
 * @param error the errno name, or empty if the call is only delayed
 * @param delayMs the delay before the call is made or fails
 * @param times the number of consecutive calls affected
 */
record Fault(Place place, String error, int delayMs, int times) {
    private static final int ALWAYS = Integer.MAX_VALUE;

    static Fault once(final Place place, final String error) {
        return new Fault(place, error, 0, 1);
    }

    static Fault lasting(final Place place, final String error) {
        return new Fault(place, error, 0, ALWAYS);
    }

    static Fault slow(final Place place, final int delayMs) {
        return new Fault(place, "", delayMs, 1);
    }

    boolean isLasting() {
        return times == ALWAYS;
    }

    int errno() {
        return error.isEmpty() ? 0 : ErrorTable.number(error);
    }

    /** Returns the name that {@code bin/faults --only} matches against. */
    @Override
    public String toString() {
        return place + ":" + (error.isEmpty() ? delayMs + "ms" : error) + (isLasting() ? ":lasting" : "");
    }
}
