package org.gatun.engine.transport;

import java.lang.foreign.MemorySegment;
import java.util.function.Consumer;
import org.gatun.engine.config.model.NodeIds;

/**
 * The datagrams that leave by one link in one flush. The first {@link #broadcastCount} go to every destination; each of
 * the others goes to its own target. The batch refers to the sender's buffers and copies nothing. Not thread-safe.
 */
public final class DatagramBatch {
    /** The maximum number of datagrams; enough for the fragments of any one message. */
    public static final int CAPACITY = 256;

    /** About the largest initial window of RFC 3390, which any queue that carries TCP is expected to hold. */
    private static final int SAFE_BURST_BYTES = 4 * 1500;

    private final Consumer<UdpEndpoint> failureListener;
    private final UdpEndpoint[] destinations = new UdpEndpoint[NodeIds.MAX];
    private final MemorySegment[] buffers = new MemorySegment[CAPACITY];
    private final long[] offsets = new long[CAPACITY];
    private final int[] lengths = new int[CAPACITY];
    private final UdpEndpoint[] targets = new UdpEndpoint[CAPACITY];
    private int size;
    private int broadcastCount;
    private int broadcastBytes;
    private int destinationCount;
    /** The position of the first destination in a long burst, or -1 until it is chosen. */
    private int first = -1;
    /** The state of a linear congruential generator with Knuth's MMIX constants. It repeats in a simulation. */
    private long random;

    private boolean tooLong;

    public DatagramBatch(final Consumer<UdpEndpoint> failureListener) {
        this.failureListener = failureListener;
    }

    public int size() {
        return size;
    }

    public int broadcastCount() {
        return broadcastCount;
    }

    public MemorySegment buffer(final int datagram) {
        return buffers[datagram];
    }

    public long offset(final int datagram) {
        return offsets[datagram];
    }

    public int length(final int datagram) {
        return lengths[datagram];
    }

    /** Returns the target of a datagram whose index is at least {@link #broadcastCount}. */
    public UdpEndpoint target(final int datagram) {
        return targets[datagram];
    }

    public int destinationCount() {
        return destinationCount;
    }

    /**
     * Returns a destination, in the order of sending. Call it only once the batch is complete.
     *
     * <p>A full queue drops the end of a burst. A long burst therefore starts at a random destination, so that
     * retransmissions do not miss the same peers every time.
     */
    public UdpEndpoint destination(final int index) {
        if (first < 0) {
            random = random * 6364136223846793005L + 1442695040888963407L;
            final boolean isLong = (long) broadcastBytes * destinationCount > SAFE_BURST_BYTES;
            first = isLong ? (int) (random >>> 33) % destinationCount : 0;
        }
        return destinations[(first + index) % destinationCount];
    }

    /** Reports that the host refused a datagram for a destination or target of this batch. */
    public void onFailure(final UdpEndpoint to, final SendResult result) {
        tooLong |= result == SendResult.TOO_LONG;
        failureListener.accept(to);
    }

    /**
     * Appends a datagram to the batch.
     *
     * @param target {@code null} for all destinations, which is not allowed after a datagram with a target
     */
    public void add(final UdpEndpoint target, final MemorySegment buffer, final long offset, final int length) {
        buffers[size] = buffer;
        offsets[size] = offset;
        lengths[size] = length;
        targets[size++] = target;
        if (target == null) {
            broadcastCount = size;
            broadcastBytes += length;
        }
    }

    public void addDestination(final UdpEndpoint destination) {
        destinations[destinationCount++] = destination;
    }

    /** Returns whether a datagram has been refused as too long since the last call. */
    public boolean takeTooLong() {
        final boolean result = tooLong;
        tooLong = false;
        return result;
    }

    public void clear() {
        size = 0;
        broadcastCount = 0;
        broadcastBytes = 0;
        destinationCount = 0;
        first = -1;
    }
}
