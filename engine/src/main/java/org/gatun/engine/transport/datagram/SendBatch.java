package org.gatun.engine.transport.datagram;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.lang.foreign.ValueLayout;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.MsghdrLayout;
import org.gatun.natives.linux.Sockets;

/**
 * A batch for {@code sendmmsg}: frames for all destinations, followed by tokens for one destination each. The batch
 * stores only pointers, so frames and socket addresses must remain valid until {@link #flush}. Allocation-free after
 * construction. Confined to the ring thread.
 *
 * <p>Consecutive frames of equal length (the last may be shorter) are sent as one message that the kernel splits into
 * datagrams ({@code UDP_SEGMENT}). The wire format is the same, but the network stack is traversed only once. If the
 * kernel or the path rejects such a message, its frames are sent individually, and segmentation is suspended for that
 * length. Some kernels accept the message and silently corrupt its datagrams, so retransmissions are also sent
 * individually.
 */
public final class SendBatch {
    /** Listener for datagrams that the kernel rejected. */
    @FunctionalInterface
    public interface FailureListener {
        /**
         * Called for a datagram that the kernel refused to send.
         *
         * @param address the native address of the destination's {@code sockaddr}
         */
        void onSendFailure(long address, int errno);
    }

    /** Maximum number of frames and tokens per flush. */
    public static final int CAPACITY = 256;

    private static final int FLAGS = LinuxAbi.MSG_DONTWAIT | LinuxAbi.MSG_NOSIGNAL;
    private static final int MESSAGES = 1024;
    private static final int DESTINATIONS = 384;
    private static final int SEGMENTS_MAX = 64;
    private static final int SEGMENTED_MAX = 65_000;
    /** Maximum segment length in bytes. Segmentation requires that each frame fits in one Ethernet packet. */
    private static final int SEGMENT_LENGTH_MAX = 1472;

    private static final int CONTROL_SPACE = MsghdrLayout.controlSpace(Short.BYTES);
    /**
     * Number of messages sent without segmentation before it is retried. This amortizes the cost of a rejected call.
     */
    private static final int SEGMENTATION_RETRY_MESSAGES = 4096;

    private final MemorySegment vector;
    private final MemorySegment iovecs;
    private final MemorySegment controls;
    private final FailureListener failureListener;
    private final int[] lengths = new int[CAPACITY];
    private final long[] tokenAddresses = new long[CAPACITY];
    private final int[] runStarts = new int[CAPACITY];
    private final int[] runCounts = new int[CAPACITY];
    private final int[] messageRuns = new int[MESSAGES];
    private final long[] messageAddresses = new long[MESSAGES];
    private final long[] destinations = new long[DESTINATIONS];
    private int segmentLengthMax = SEGMENT_LENGTH_MAX;
    private int messagesUntilSegmentation;
    private int destinationCount;
    private int addressLength;
    private boolean toGroup;
    private int frames;
    private int count;
    private int messages;
    private int groupMessages;
    /** Index of the first unsent message. */
    private int next;

    private boolean backPressured;
    private int retries;
    private long failures;
    private int continuousFailures;

    /** Creates a batch whose native buffers come from the given allocator. */
    public SendBatch(final SegmentAllocator allocator, final FailureListener failureListener) {
        this.vector = allocator.allocate((long) MESSAGES * LinuxAbi.SIZEOF_MMSGHDR, 64);
        this.iovecs = allocator.allocate((long) CAPACITY * LinuxAbi.SIZEOF_IOVEC, 64);
        this.controls = allocator.allocate((long) CAPACITY * CONTROL_SPACE, 8);
        this.failureListener = failureListener;
    }

    /** Returns the number of messages that the kernel has rejected. */
    public long failures() {
        return failures;
    }

    /** Returns the number of failed sends to a multicast group since the last successful one. */
    public int continuousFailures() {
        return continuousFailures;
    }

    /** Resets the destination list. Must be called before each flush. */
    public void begin(final int newAddressLength, final boolean group) {
        addressLength = newAddressLength;
        toGroup = group;
        destinationCount = 0;
    }

    /** Adds a destination. Its socket address is not copied. */
    public void addDestination(final long address) {
        destinations[destinationCount++] = address;
    }

    public int remainingCapacity() {
        return CAPACITY - count;
    }

    /** Returns how many frames for this many receivers can wait under back pressure. */
    public static int capacity(final int receivers) {
        return Math.min(CAPACITY, MESSAGES / Math.max(1, receivers));
    }

    /**
     * Appends a frame for all destinations. Requires {@link #remainingCapacity} to be positive and no token in the
     * batch.
     */
    public void addFrame(final MemorySegment frame, final long offset, final int length) {
        append(frame, offset, length);
        frames = count;
    }

    /** Appends a token for one destination. Requires {@link #remainingCapacity} to be positive. */
    public void addToken(final long address, final MemorySegment token, final long offset, final int length) {
        tokenAddresses[count] = address;
        append(token, offset, length);
    }

    /** Returns whether the batch holds a token, which a frame added now would overtake. */
    public boolean hasToken() {
        return count > frames;
    }

    public boolean isEmpty() {
        return count == 0;
    }

    private void append(final MemorySegment bytes, final long offset, final int length) {
        MsghdrLayout.setIovec(iovecs, (long) count * LinuxAbi.SIZEOF_IOVEC, bytes, offset, length);
        lengths[count++] = length;
    }

    /**
     * Sends the batch. Datagrams that the kernel rejects (for example with no route) are counted and left to Totem's
     * retransmission.
     *
     * @return false if the socket buffer or the interface queue is full. The unsent messages and the memory they refer
     *     to must then be kept until {@link #resume} or {@link #discardPending}, and nothing may be added in the
     *     meantime
     */
    public boolean flush(final int fd) {
        final int runs = planRuns();
        for (int destination = 0; destination < destinationCount; destination++) {
            for (int run = 0; run < runs; run++) {
                addMessage(fd, destinations[destination], runStarts[run], runCounts[run], run);
            }
        }
        groupMessages = toGroup ? messages : 0;
        // The frames and the token that follows them are sent in one system call.
        for (int token = frames; token < count; token++) {
            addMessage(fd, tokenAddresses[token], token, 1, token);
        }
        return resume(fd);
    }

    /**
     * Continues a back-pressured {@link #flush}.
     *
     * @return true if everything has been sent
     */
    public boolean resume(final int fd) {
        backPressured = !send(fd, true);
        if (!backPressured) {
            clear();
        }
        return !backPressured;
    }

    /** Returns whether unsent messages are waiting for buffer space. */
    public boolean isBackPressured() {
        return backPressured;
    }

    /** Makes a last attempt to send the remaining messages, and counts those that do not fit as failed. */
    public void finish(final int fd) {
        send(fd, false);
        clear();
    }

    /** Discards the remaining messages and counts them as failed. */
    public void discardPending() {
        while (next < messages) {
            recordFailure(next++, LinuxAbi.EAGAIN);
        }
        clear();
    }

    /** Suspends segmentation offload for the next {@link #SEGMENTATION_RETRY_MESSAGES} messages. */
    public void suspendSegmentation() {
        segmentLengthMax = 0;
        messagesUntilSegmentation = SEGMENTATION_RETRY_MESSAGES;
    }

    /** Empties the batch. */
    public void clear() {
        count = 0;
        frames = 0;
        next = 0;
        messages = 0;
        groupMessages = 0;
        backPressured = false;
    }

    private int planRuns() {
        int runs = 0;
        int at = 0;
        while (at < frames) {
            final int length = lengths[at];
            int end = at + 1;
            if (length <= segmentLengthMax) {
                int total = length;
                while (end < frames
                        && end - at < SEGMENTS_MAX
                        && lengths[end] <= length
                        && lengths[end - 1] == length
                        && total + lengths[end] <= SEGMENTED_MAX) {
                    total += lengths[end++];
                }
            }
            runStarts[runs] = at;
            runCounts[runs] = end - at;
            if (end - at > 1) {
                final long data = MsghdrLayout.setControlHeader(
                        controls, (long) runs * CONTROL_SPACE, LinuxAbi.IPPROTO_UDP, LinuxAbi.UDP_SEGMENT, Short.BYTES);
                controls.set(ValueLayout.JAVA_SHORT, data, (short) length);
            }
            runs++;
            at = end;
        }
        return runs;
    }

    private void addMessage(final int fd, final long address, final int start, final int iovecCount, final int run) {
        if (messages == MESSAGES) {
            groupMessages = toGroup ? messages : 0;
            send(fd, false);
        }
        final long header = (long) messages * LinuxAbi.SIZEOF_MMSGHDR;
        MsghdrLayout.setName(vector, header, address, addressLength);
        MsghdrLayout.setIovecs(vector, header, iovecs.address() + (long) start * LinuxAbi.SIZEOF_IOVEC, iovecCount);
        if (iovecCount > 1) {
            MsghdrLayout.setControl(vector, header, controls.address() + (long) run * CONTROL_SPACE, CONTROL_SPACE);
        } else {
            MsghdrLayout.setControl(vector, header, 0, 0);
        }
        messageRuns[messages] = run;
        messageAddresses[messages] = address;
        messages++;
    }

    /**
     * Sends the messages from {@link #next} on.
     *
     * @return false if back-pressured and {@code mayWait} is set
     */
    private boolean send(final int fd, final boolean mayWait) {
        while (next < messages) {
            final int sent = Sockets.sendmmsg(fd, vector, next, messages - next, FLAGS);
            if (sent > 0) {
                if (next < groupMessages) {
                    continuousFailures = 0;
                }
                next += sent;
                retries = 0;
            } else if (UdpSockets.isBackPressure(sent) && mayWait) {
                retries = 0;
                return false;
            } else if (sent != -LinuxAbi.EINTR && retries < (UdpSockets.drainErrors(fd) ? UdpSockets.ERRORS_MAX : 1)) {
                // The error may belong to an earlier packet, so retry.
                retries++;
            } else if (sent != -LinuxAbi.EINTR) {
                retries = 0;
                // The sendmmsg error belongs to the first unsent message: handle it and continue with the next.
                if (isSegmented(next)
                        && (sent == -LinuxAbi.EINVAL || sent == -LinuxAbi.EIO || sent == -LinuxAbi.EMSGSIZE)) {
                    sendOneByOne(fd, next);
                } else {
                    recordFailure(next, -sent);
                }
                next++;
            }
        }
        if (messagesUntilSegmentation > 0) {
            messagesUntilSegmentation = Math.max(0, messagesUntilSegmentation - messages);
            segmentLengthMax = messagesUntilSegmentation == 0 ? SEGMENT_LENGTH_MAX : segmentLengthMax;
        }
        next = 0;
        messages = 0;
        groupMessages = 0;
        return true;
    }

    private void recordFailure(final int message, final int errno) {
        failures++;
        if (message < groupMessages) {
            continuousFailures++;
        }
        failureListener.onSendFailure(messageAddresses[message], errno);
    }

    private boolean isSegmented(final int message) {
        return MsghdrLayout.controlLength(vector, (long) message * LinuxAbi.SIZEOF_MMSGHDR) > 0;
    }

    /**
     * Sends the frames of a rejected segmented message individually. If any succeeds, segmentation caused the failure
     * and is suspended for frames of this length.
     */
    private void sendOneByOne(final int fd, final int message) {
        final int start = runStarts[messageRuns[message]];
        final int end = start + runCounts[messageRuns[message]];
        final long header = (long) message * LinuxAbi.SIZEOF_MMSGHDR;
        MsghdrLayout.setControl(vector, header, 0, 0);
        for (int frame = start; frame < end; frame++) {
            MsghdrLayout.setName(vector, header, messageAddresses[message], addressLength);
            MsghdrLayout.setIovecs(vector, header, iovecs.address() + (long) frame * LinuxAbi.SIZEOF_IOVEC, 1);
            final int sent = Sockets.sendmmsg(fd, vector, message, 1, FLAGS);
            if (sent == 1) {
                segmentLengthMax = Math.min(segmentLengthMax, lengths[start] - 1);
                messagesUntilSegmentation = SEGMENTATION_RETRY_MESSAGES;
            } else {
                recordFailure(message, -sent);
            }
        }
    }
}
