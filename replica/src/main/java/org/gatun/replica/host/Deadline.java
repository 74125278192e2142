package org.gatun.replica.host;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The end of a timeout that began at {@code startNs}, from {@link System#nanoTime}. */
record Deadline(long startNs, long timeoutNs) {
    /** Creates a deadline whose timeout begins now. */
    Deadline(final Duration timeout) {
        this(System.nanoTime(), Math.max(0, TimeUnit.NANOSECONDS.convert(timeout)));
    }

    long remainingNs() {
        return timeoutNs - (System.nanoTime() - startNs);
    }
}
