package org.gatun.engine.service.cpg;

import java.util.HexFormat;
import org.gatun.engine.service.GroupRate;

/** Measures a group's traffic in consecutive windows of about two seconds, without a timer. Not thread-safe. */
final class TrafficMeter {
    /** The binary logarithm of a window's length in nanoseconds. */
    private static final int WINDOW_BITS = 31;

    private static final double WINDOW_S = (1L << WINDOW_BITS) / 1e9;

    private long window;
    private long messages;
    private long bytes;
    private long lastMessages;
    private long lastBytes;

    /** Counts a message or fragment. Does not allocate. */
    void record(final int length, final boolean endsMessage, final long nowNs) {
        advance(nowNs);
        messages += endsMessage ? 1 : 0;
        bytes += length;
    }

    /** Returns the rates of the last complete window. */
    GroupRate rate(final byte[] name, final long nowNs) {
        advance(nowNs);
        return new GroupRate(
                HexFormat.of().formatHex(name), Math.round(lastMessages / WINDOW_S), Math.round(lastBytes / WINDOW_S));
    }

    private void advance(final long nowNs) {
        final long current = nowNs >> WINDOW_BITS;
        if (current != window) {
            lastMessages = current == window + 1 ? messages : 0;
            lastBytes = current == window + 1 ? bytes : 0;
            messages = 0;
            bytes = 0;
            window = current;
        }
    }
}
