package org.gatun.test.interop;

/**
 * The messages that each node sends in an ordering test. The system property {@code gatun.load} scales the counts in
 * percent. The full load is 20,000 small messages, 500 fragmented ones and 20 of 1 MiB per node.
 */
record OrderingWorkload(int small, int medium, int large) {
    private static final int SMALL_MAX = 1400;
    private static final int MEDIUM_MAX = 64 * 1024;
    private static final int LARGE = 1024 * 1024;

    /** Returns {@code percent} percent of the full load, scaled by {@code gatun.load}. */
    static OrderingWorkload of(final int percent) {
        final int scale = percent * Integer.getInteger("gatun.load", 100) / 100;
        return new OrderingWorkload(
                Math.max(1, 20_000 * scale / 100), Math.max(1, 500 * scale / 100), Math.max(1, 20 * scale / 100));
    }

    int count() {
        return small + medium + large;
    }

    /** Returns the message counts and sizes as arguments for the recorder's send command. */
    String kinds() {
        return small + ":1:" + SMALL_MAX + " " + medium + ":" + (SMALL_MAX + 1) + ":" + MEDIUM_MAX
                + " " + large + ":" + LARGE + ":"
                + LARGE;
    }
}
