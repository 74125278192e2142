package org.gatun.engine.transport.datagram;

import java.lang.foreign.SegmentAllocator;
import org.gatun.engine.transport.DatagramBatch;
import org.gatun.engine.transport.SendResult;
import org.gatun.engine.transport.UdpEndpoint;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.MsghdrLayout;
import org.gatun.natives.linux.Sockets;
import org.gatun.natives.memory.SegmentView;

/**
 * Sends a {@link DatagramBatch} with {@code sendmmsg}. Its buffers must be native, and its endpoints
 * {@link SocketEndpoint}s. Allocation-free after construction. Confined to the ring thread.
 *
 * <p>Consecutive frames of equal length (the last may be shorter) are sent as one message that the kernel splits into
 * datagrams ({@code UDP_SEGMENT}). The wire format is the same, but the network stack is traversed only once. If the
 * kernel or the path rejects such a message, its frames are sent individually, and segmentation is suspended for that
 * length. Some kernels accept the message and silently corrupt its datagrams, so retransmissions are also sent
 * individually.
 */
public final class BatchSender {
    private static final int CAPACITY = DatagramBatch.CAPACITY;
    private static final int FLAGS = LinuxAbi.MSG_DONTWAIT | LinuxAbi.MSG_NOSIGNAL;
    private static final int MESSAGES = 1024;
    private static final int SEGMENTS_MAX = 64;
    private static final int SEGMENTED_MAX = 65_000;
    /** Maximum segment length in bytes. Segmentation requires that each frame fits in one Ethernet packet. */
    private static final int SEGMENT_LENGTH_MAX = 1472;

    private static final int CONTROL_SPACE = MsghdrLayout.controlSpace(Short.BYTES);
    /**
     * Number of messages sent without segmentation before it is retried. This amortizes the cost of a rejected call.
     */
    private static final int SEGMENTATION_RETRY_MESSAGES = 4096;

    private final SendFailureDetector detector;
    private final SegmentView vector;
    private final SegmentView iovecs;
    private final SegmentView controls;
    private final SegmentView source = new SegmentView();
    private final int[] runStarts = new int[CAPACITY];
    private final int[] runCounts = new int[CAPACITY];
    /** The run of each broadcast message, and the datagram's index for any other. */
    private final int[] messageRuns = new int[MESSAGES];

    private final SocketEndpoint[] messageTargets = new SocketEndpoint[MESSAGES];
    private DatagramBatch batch;
    private int segmentLengthMax = SEGMENT_LENGTH_MAX;
    private int messagesUntilSegmentation;
    private int messages;
    /** Index of the first unsent message. */
    private int next;

    private int retries;
    private long failures;
    private int continuousFailures;

    /** Creates a sender whose native buffers come from the given allocator. */
    public BatchSender(final SegmentAllocator allocator, final SendFailureDetector detector) {
        this.detector = detector;
        this.vector = new SegmentView(allocator.allocate((long) MESSAGES * LinuxAbi.SIZEOF_MMSGHDR, 64));
        this.iovecs = new SegmentView(allocator.allocate((long) CAPACITY * LinuxAbi.SIZEOF_IOVEC, 64));
        this.controls = new SegmentView(allocator.allocate((long) CAPACITY * CONTROL_SPACE, 8));
    }

    /** Returns the number of messages that the kernel has rejected. */
    public long failures() {
        return failures;
    }

    /** Returns the number of failed broadcast messages since the last successful one. */
    public int continuousFailures() {
        return continuousFailures;
    }

    /** Returns how many frames for this many receivers can wait under back pressure. */
    public static int capacity(final int receivers) {
        return Math.min(CAPACITY, MESSAGES / Math.max(1, receivers));
    }

    /**
     * Sends a batch, or the rest of it after back pressure. Datagrams that the kernel rejects (for example with no
     * route) are counted, reported to the batch and left to Totem's retransmission.
     *
     * @return false if the socket buffer or the interface queue is full. The batch and its buffers must then stay
     *     unchanged until it has been sent, finished or discarded
     */
    public boolean send(final int fd, final DatagramBatch datagrams) {
        if (messages == 0) {
            batch = datagrams;
            addMessages(fd);
        }
        return sendMessages(fd, /* mayWait= */ true);
    }

    /** Makes a last attempt to send the remaining messages, and counts those that do not fit as failed. */
    public void finish(final int fd) {
        sendMessages(fd, /* mayWait= */ false);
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

    /** Forgets the remaining messages without counting them. */
    public void clear() {
        next = 0;
        messages = 0;
    }

    private void addMessages(final int fd) {
        for (int i = 0; i < batch.size(); i++) {
            MsghdrLayout.setIovec(
                    iovecs,
                    (long) i * LinuxAbi.SIZEOF_IOVEC,
                    source.wrap(batch.buffer(i)),
                    batch.offset(i),
                    batch.length(i));
        }
        final int runs = planRuns();
        for (int destination = 0; destination < batch.destinationCount(); destination++) {
            for (int run = 0; run < runs; run++) {
                addMessage(fd, batch.destination(destination), runStarts[run], runCounts[run], run);
            }
        }
        // The frames and the token that follows them are sent in one system call.
        for (int token = batch.broadcastCount(); token < batch.size(); token++) {
            addMessage(fd, batch.target(token), token, 1, token);
        }
    }

    private int planRuns() {
        int runs = 0;
        int at = 0;
        while (at < batch.broadcastCount()) {
            final int length = batch.length(at);
            int end = at + 1;
            if (length <= segmentLengthMax) {
                int total = length;
                while (end < batch.broadcastCount()
                        && end - at < SEGMENTS_MAX
                        && batch.length(end) <= length
                        && batch.length(end - 1) == length
                        && total + batch.length(end) <= SEGMENTED_MAX) {
                    total += batch.length(end++);
                }
            }
            runStarts[runs] = at;
            runCounts[runs] = end - at;
            if (end - at > 1) {
                final long data = MsghdrLayout.setControlHeader(
                        controls, (long) runs * CONTROL_SPACE, LinuxAbi.IPPROTO_UDP, LinuxAbi.UDP_SEGMENT, Short.BYTES);
                controls.putShort(data, (short) length);
            }
            runs++;
            at = end;
        }
        return runs;
    }

    private void addMessage(final int fd, final UdpEndpoint to, final int start, final int iovecCount, final int run) {
        if (messages == MESSAGES) {
            sendMessages(fd, /* mayWait= */ false);
        }
        final long header = (long) messages * LinuxAbi.SIZEOF_MMSGHDR;
        messageTargets[messages] = (SocketEndpoint) to;
        messageTargets[messages].setAsName(vector, header);
        MsghdrLayout.setIovecs(vector, header, iovecAddress(start), iovecCount);
        if (iovecCount > 1) {
            MsghdrLayout.setControl(
                    vector, header, controls.address((long) run * CONTROL_SPACE, CONTROL_SPACE), CONTROL_SPACE);
        } else {
            MsghdrLayout.setControl(vector, header, 0, 0);
        }
        messageRuns[messages++] = run;
    }

    private long iovecAddress(final int datagram) {
        return iovecs.address((long) datagram * LinuxAbi.SIZEOF_IOVEC, LinuxAbi.SIZEOF_IOVEC);
    }

    /**
     * Sends the messages from {@link #next} on.
     *
     * @return false if back-pressured and {@code mayWait} is set
     */
    private boolean sendMessages(final int fd, final boolean mayWait) {
        while (next < messages) {
            final int sent = Sockets.sendmmsg(fd, vector, next, messages - next, FLAGS);
            if (sent > 0) {
                if (isBroadcast(next)) {
                    continuousFailures = 0;
                }
                for (int i = 0; i < sent; i++) {
                    detector.onResult(messageTargets[next++], sent);
                }
                retries = 0;
            } else if (mayWait && UdpSockets.resultOf(sent) == SendResult.BACK_PRESSURED) {
                detector.onResult(messageTargets[next], sent);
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
                    detector.onResult(messageTargets[next], sent);
                    recordFailure(next, -sent);
                }
                next++;
            }
        }
        if (messagesUntilSegmentation > 0) {
            messagesUntilSegmentation = Math.max(0, messagesUntilSegmentation - messages);
            segmentLengthMax = messagesUntilSegmentation == 0 ? SEGMENT_LENGTH_MAX : segmentLengthMax;
        }
        clear();
        return true;
    }

    private void recordFailure(final int message, final int errno) {
        failures++;
        // C corosync does not see a full interface queue, and a burst may fill it.
        if (isBroadcast(message) && errno != LinuxAbi.ENOBUFS) {
            continuousFailures++;
        }
        batch.onFailure(messageTargets[message], UdpSockets.resultOf(-errno));
    }

    private boolean isBroadcast(final int message) {
        return messageRuns[message] < batch.broadcastCount();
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
            MsghdrLayout.setIovecs(vector, header, iovecAddress(frame), 1);
            final int sent = Sockets.sendmmsg(fd, vector, message, 1, FLAGS);
            if (sent == 1) {
                segmentLengthMax = Math.min(segmentLengthMax, batch.length(start) - 1);
                messagesUntilSegmentation = SEGMENTATION_RETRY_MESSAGES;
            } else {
                recordFailure(message, -sent);
            }
        }
    }
}
