package org.gatun.test.hosts;

/**
 * The line from a port of a {@link SwitchedNetwork} to its host: a token bucket behind a queue with tail drop. Immutable.
 *
 * @param mbit the line rate in Mbit/s, or 0 for no limit
 * @param queueBytes the backlog above which arriving frames are dropped
 * @param burstBytes the bytes that an idle port may send at once
 * @param overheadBytes the bytes that count in addition to each frame's length
 * @param minFrameBytes the least length whose time a frame takes, which limits the packet rate
 */
public record SwitchPort(double mbit, int queueBytes, int burstBytes, int overheadBytes, int minFrameBytes) {
    /** A port without a limit. */
    public static final SwitchPort UNLIMITED = new SwitchPort(0, 0, 0, 0, 0);

    /** Preamble, frame check sequence and interframe gap. */
    private static final int ETHERNET_OVERHEAD_BYTES = 24;

    /** Returns a port that transmits as Ethernet does: one frame at a time, with the overhead of the wire. */
    public static SwitchPort ethernet(final double mbit, final int queueBytes) {
        return new SwitchPort(mbit, queueBytes, 0, ETHERNET_OVERHEAD_BYTES, 0);
    }
}
