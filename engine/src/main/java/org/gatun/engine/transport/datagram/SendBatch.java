package org.gatun.engine.transport.datagram;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.lang.foreign.ValueLayout;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.MessageHeaders;
import org.gatun.natives.linux.SocketOptions;
import org.gatun.natives.linux.Sockets;

/**
 * Frames waiting to be sent to all destinations, and tokens to one each behind them. Keeps addresses only: frames and
 * socket addresses stay where they are until {@link #flush}. Allocates nothing once made. The ring's thread only.
 *
 * <p>Neighbouring frames of one length (the last may be shorter) leave as one message that the kernel cuts into
 * datagrams ({@code UDP_SEGMENT}): the wire is the same, the way through the stack is gone once. Where the kernel or
 * the path refuses that, they leave one by one, and frames of that length do so for long. Some kernels take such a
 * message and spoil its datagrams, which nobody says: so what did not arrive leaves one by one, too.
 */
public final class SendBatch {
    /** Hears of datagrams that the kernel refused. */
    @FunctionalInterface
    public interface Refusals {
        /** @param address where the destination's socket address is */
        void onRefused(long address, int errno);
    }

    /** Frames and tokens between two flushes. */
    public static final int CAPACITY = 256;

    private static final int FLAGS = Sockets.MSG_DONTWAIT | Sockets.MSG_NOSIGNAL;
    private static final int MESSAGES = 1024;
    private static final int DESTINATIONS = 384;
    private static final int SEGMENTS_MAX = 64;
    private static final int SEGMENTED_MAX = 65_000;
    /** Longer frames do not fit an Ethernet packet whole, which segmentation needs. */
    private static final int SEGMENT_LENGTH_MAX = 1472;
    private static final int CONTROL_SPACE = 24;
    /** Messages that leave one by one before segmentation is tried again: a refusal costs one call of as many. */
    private static final int SINGLY = 4096;

    private final MemorySegment vector;
    private final MemorySegment iovecs;
    private final MemorySegment controls;
    private final SendCounters counters;
    private final Refusals refusals;
    private final SocketErrors errors;
    private final int[] lengths = new int[CAPACITY];
    private final long[] tokenAddresses = new long[CAPACITY];
    private final int[] runStarts = new int[CAPACITY];
    private final int[] runCounts = new int[CAPACITY];
    private final int[] messageRuns = new int[MESSAGES];
    private final long[] messageAddresses = new long[MESSAGES];
    private final long[] destinations = new long[DESTINATIONS];
    private int segmentLengthMax = SEGMENT_LENGTH_MAX;
    private int singlyLeft;
    private int destinationCount;
    private int addressLength;
    private boolean toGroup;
    private int frames;
    private int count;
    private int messages;
    private int groupMessages;
    /** The first message that has not been sent. */
    private int next;
    private boolean stalled;
    private int repeats;

    /** Takes its room from the allocator. */
    public SendBatch(final SegmentAllocator allocator, final SendCounters counters, final Refusals refusals,
        final SocketErrors errors) {
        this.vector = allocator.allocate((long) MESSAGES * MessageHeaders.MMSGHDR_SIZE, 64);
        this.iovecs = allocator.allocate((long) CAPACITY * MessageHeaders.IOVEC_SIZE, 64);
        this.controls = allocator.allocate((long) CAPACITY * CONTROL_SPACE, 8);
        this.counters = counters;
        this.refusals = refusals;
        this.errors = errors;
    }

    /** Names where frames go, anew before each flush. */
    public void begin(final int newAddressLength, final boolean group) {
        addressLength = newAddressLength;
        toGroup = group;
        destinationCount = 0;
    }

    /** One more destination; its address stays where it is. */
    public void addDestination(final long address) {
        destinations[destinationCount++] = address;
    }

    public int room() {
        return CAPACITY - count;
    }

    /** Returns how many frames for this many receivers can wait under back pressure. */
    public static int capacity(final int receivers) {
        return Math.min(CAPACITY, MESSAGES / Math.max(1, receivers));
    }

    /** Appends a frame to all; there must be {@link #room}, and no token before it. */
    public void addFrame(final MemorySegment frame, final long offset, final int length) {
        append(frame, offset, length);
        frames = count;
    }

    /** Appends a token to one; there must be {@link #room}. */
    public void addToken(final long address, final MemorySegment token, final long offset, final int length) {
        tokenAddresses[count] = address;
        append(token, offset, length);
    }

    /** Whether a token waits: a frame given now would overtake it. */
    public boolean hasToken() {
        return count > frames;
    }

    public boolean isEmpty() {
        return count == 0;
    }

    private void append(final MemorySegment bytes, final long offset, final int length) {
        MessageHeaders.setIovec(iovecs, (long) count * MessageHeaders.IOVEC_SIZE, bytes, offset, length);
        lengths[count++] = length;
    }

    /**
     * Sends all. What the kernel refuses (no route, say) is counted and left to the protocol's retransmission.
     *
     * @return false if the socket's buffer or the interface's queue is full: the rest, with all that it refers to,
     *     stays for {@link #resume} or {@link #giveUp}, and nothing can be added before
     */
    public boolean flush(final int fd) {
        final int runs = planRuns();
        for (int destination = 0; destination < destinationCount; destination++) {
            for (int run = 0; run < runs; run++) {
                addMessage(fd, destinations[destination], runStarts[run], runCounts[run], run);
            }
        }
        groupMessages = toGroup ? messages : 0;
        // Frames and the token behind them leave by one call.
        for (int token = frames; token < count; token++) {
            addMessage(fd, tokenAddresses[token], token, 1, token);
        }
        return resume(fd);
    }

    /** Sends the rest of what {@link #flush} could not; whether that was all. */
    public boolean resume(final int fd) {
        stalled = !send(fd, true);
        if (!stalled) {
            clear();
        }
        return !stalled;
    }

    /** Whether a rest waits for room. */
    public boolean isStalled() {
        return stalled;
    }

    /** Sends what else finds room now; the others are refused. */
    public void finish(final int fd) {
        send(fd, false);
        clear();
    }

    /** Counts the rest as refused. */
    public void giveUp() {
        while (next < messages) {
            refused(next++, Errno.EAGAIN);
        }
        clear();
    }

    /** Frames leave one by one from now on, for long. */
    public void sendSingly() {
        segmentLengthMax = 0;
        singlyLeft = SINGLY;
    }

    /** Forgets all. */
    public void clear() {
        count = 0;
        frames = 0;
        next = 0;
        messages = 0;
        groupMessages = 0;
        stalled = false;
    }

    private int planRuns() {
        int runs = 0;
        int at = 0;
        while (at < frames) {
            final int length = lengths[at];
            int end = at + 1;
            if (length <= segmentLengthMax) {
                int total = length;
                while (end < frames && end - at < SEGMENTS_MAX && lengths[end] <= length && lengths[end - 1] == length
                    && total + lengths[end] <= SEGMENTED_MAX) {
                    total += lengths[end++];
                }
            }
            runStarts[runs] = at;
            runCounts[runs] = end - at;
            if (end - at > 1) {
                final long data = MessageHeaders.setControlHeader(controls, (long) runs * CONTROL_SPACE,
                    SocketOptions.IPPROTO_UDP, SocketOptions.UDP_SEGMENT, Short.BYTES);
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
        final long header = (long) messages * MessageHeaders.MMSGHDR_SIZE;
        MessageHeaders.setName(vector, header, address, addressLength);
        MessageHeaders.setIovecs(vector, header, iovecs.address() + (long) start * MessageHeaders.IOVEC_SIZE,
            iovecCount);
        if (iovecCount > 1) {
            MessageHeaders.setControl(vector, header, controls.address() + (long) run * CONTROL_SPACE, CONTROL_SPACE);
        } else {
            MessageHeaders.setControl(vector, header, 0, 0);
        }
        messageRuns[messages] = run;
        messageAddresses[messages] = address;
        messages++;
    }

    /** Sends from {@link #next} on; false if there is no room and the rest may wait. */
    private boolean send(final int fd, final boolean mayWait) {
        while (next < messages) {
            final int sent = Sockets.sendmmsg(fd, vector, next, messages - next, FLAGS);
            if (sent > 0) {
                for (int i = next; i < next + sent; i++) {
                    counters.sent += isSegmented(i) ? runCounts[messageRuns[i]] : 1;
                }
                if (next < groupMessages) {
                    counters.continuousFailures = 0;
                }
                next += sent;
                repeats = 0;
            } else if (UdpSockets.isNoRoom(sent) && mayWait) {
                repeats = 0;
                return false;
            } else if (sent != -Errno.EINTR && repeats < (errors.read(fd) ? SocketErrors.ERRORS_MAX : 1)) {
                // It may be the error of a packet that left before.
                repeats++;
            } else if (sent != -Errno.EINTR) {
                repeats = 0;
                // The error is that of the first message: deal with it, and go on with the next.
                if (isSegmented(next) && (sent == -Errno.EINVAL || sent == -Errno.EIO || sent == -Errno.EMSGSIZE)) {
                    sendOneByOne(fd, next);
                } else {
                    refused(next, -sent);
                }
                next++;
            }
        }
        if (singlyLeft > 0) {
            singlyLeft = Math.max(0, singlyLeft - messages);
            segmentLengthMax = singlyLeft == 0 ? SEGMENT_LENGTH_MAX : segmentLengthMax;
        }
        next = 0;
        messages = 0;
        groupMessages = 0;
        return true;
    }

    private void refused(final int message, final int errno) {
        counters.failures++;
        counters.lastError = errno;
        if (message < groupMessages) {
            counters.continuousFailures++;
        }
        refusals.onRefused(messageAddresses[message], errno);
    }

    private boolean isSegmented(final int message) {
        return MessageHeaders.controlLength(vector, (long) message * MessageHeaders.MMSGHDR_SIZE) > 0;
    }

    /**
     * The kernel did not take the run as one message: its frames leave as they are. Where any does, segmentation was
     * the reason, and others of their length leave singly, too.
     */
    private void sendOneByOne(final int fd, final int message) {
        final int start = runStarts[messageRuns[message]];
        final int end = start + runCounts[messageRuns[message]];
        final long header = (long) message * MessageHeaders.MMSGHDR_SIZE;
        MessageHeaders.setControl(vector, header, 0, 0);
        for (int frame = start; frame < end; frame++) {
            MessageHeaders.setName(vector, header, messageAddresses[message], addressLength);
            MessageHeaders.setIovecs(vector, header, iovecs.address() + (long) frame * MessageHeaders.IOVEC_SIZE, 1);
            final int sent = Sockets.sendmmsg(fd, vector, message, 1, FLAGS);
            if (sent == 1) {
                counters.sent++;
                segmentLengthMax = Math.min(segmentLengthMax, lengths[start] - 1);
                singlyLeft = SINGLY;
            } else {
                refused(message, -sent);
            }
        }
    }
}
