package org.gatun.engine.transport.datagram;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.lang.foreign.ValueLayout;
import org.gatun.engine.transport.RingTransport;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.MsghdrLayout;
import org.gatun.natives.linux.SocketAddresses;
import org.gatun.natives.linux.Sockets;

/**
 * The buffers for one {@code recvmmsg} call. Allocation-free after construction. Confined to the ring thread.
 *
 * <p>With {@code UDP_GRO}, one message may hold several datagrams from the same sender; all but the last are
 * {@link #segmentLength} bytes long. Slots are 64 KiB, the maximum message size, and are padded by 26 cache lines so
 * that they do not all map to the same cache set.
 */
public final class ReceiveBatch {
    /** Number of messages in a full batch. */
    public static final int DATAGRAMS = RingTransport.BATCH;

    private static final int SLOT = 65_536;
    private static final int STRIDE = SLOT + 26 * 64;
    private static final int NAME = SocketAddresses.SOCKADDR_MAX;
    private static final int CONTROL = 64;
    private static final int CONTROL_DATA = LinuxAbi.SIZEOF_CMSGHDR;

    private final MemorySegment buffer;
    private final MemorySegment names;
    private final MemorySegment controls;
    private final MemorySegment vector;
    private int count;
    private int next;

    public ReceiveBatch(final SegmentAllocator allocator) {
        this.buffer = allocator.allocate((long) STRIDE * DATAGRAMS, 64);
        this.names = allocator.allocate((long) NAME * DATAGRAMS, 8);
        this.controls = allocator.allocate((long) CONTROL * DATAGRAMS, 8);
        this.vector = allocator.allocate((long) LinuxAbi.SIZEOF_MMSGHDR * DATAGRAMS, 64);
        final MemorySegment iovecs = allocator.allocate((long) LinuxAbi.SIZEOF_IOVEC * DATAGRAMS, 64);
        for (int i = 0; i < DATAGRAMS; i++) {
            final long iovec = (long) i * LinuxAbi.SIZEOF_IOVEC;
            MsghdrLayout.setIovec(iovecs, iovec, buffer, offset(i), SLOT);
            MsghdrLayout.setIovecs(vector, header(i), iovecs.address() + iovec, 1);
            resetBufferSizes(i);
        }
    }

    /**
     * Fills the batch from a socket without blocking. The caller must consume the batch.
     *
     * @return the number of messages, or 0 after any error. EAGAIN and EINTR are retried by the next poll; other errors
     *     come from the network, and this call clears them
     */
    public int receive(final int fd) {
        // The kernel overwrote the name and control buffer sizes of the previous messages with the actual lengths.
        for (int i = 0; i < count; i++) {
            resetBufferSizes(i);
        }
        final int n = Sockets.recvmmsg(fd, vector, DATAGRAMS, LinuxAbi.MSG_DONTWAIT);
        count = Math.max(n, 0);
        next = 0;
        return count;
    }

    /** Advances to the next message and returns its index, or -1 at the end of the batch. */
    public int advance() {
        return next < count ? next++ : -1;
    }

    /** Returns the number of messages after the current one. */
    public int remaining() {
        return count - next;
    }

    /** Discards the remaining messages, including the rest of the current one. */
    public void discard() {
        next = count + 1;
    }

    /** Returns whether the current message has been discarded. */
    public boolean isDiscarded() {
        return next > count;
    }

    public MemorySegment buffer() {
        return buffer;
    }

    public long offset(final int index) {
        return (long) STRIDE * index;
    }

    public int length(final int index) {
        return MsghdrLayout.transferred(vector, index);
    }

    /**
     * Returns the length of each datagram in a message except the last, or the message length if it holds one datagram.
     * The result is at least 1.
     */
    public int segmentLength(final int index) {
        final long control = (long) CONTROL * index;
        if (MsghdrLayout.controlLength(vector, header(index)) >= CONTROL_DATA + Integer.BYTES
                && controls.get(ValueLayout.JAVA_INT, control + LinuxAbi.CMSGHDR_CMSG_LEVEL) == LinuxAbi.IPPROTO_UDP
                && controls.get(ValueLayout.JAVA_INT, control + LinuxAbi.CMSGHDR_CMSG_TYPE) == LinuxAbi.UDP_GRO) {
            return Math.max(1, controls.get(ValueLayout.JAVA_INT, control + CONTROL_DATA));
        }
        return Math.max(1, length(index));
    }

    public boolean isTruncated(final int index) {
        return (MsghdrLayout.flags(vector, header(index)) & LinuxAbi.MSG_TRUNC) != 0;
    }

    public MemorySegment names() {
        return names;
    }

    public long nameOffset(final int index) {
        return (long) NAME * index;
    }

    private void resetBufferSizes(final int index) {
        MsghdrLayout.setName(vector, header(index), names.address() + nameOffset(index), NAME);
        MsghdrLayout.setControl(vector, header(index), controls.address() + (long) CONTROL * index, CONTROL);
    }

    private static long header(final int index) {
        return (long) LinuxAbi.SIZEOF_MMSGHDR * index;
    }
}
