package org.gatun.engine.transport.knet.frame;

import java.lang.foreign.SegmentAllocator;
import java.util.Arrays;
import org.gatun.natives.memory.SegmentView;

/**
 * Reassembles one peer's fragmented messages. Fragments may arrive in any order, and all but the last have the same
 * length. An incomplete message may be dropped for a later one, and is then left to Totem's retransmission.
 *
 * <p>Half of the slots give way to later messages, so lost fragments block nothing. The other half take the overflow, and
 * keep it for a minimum time. Otherwise no message would complete while a path delays fragments by their size:
 * retransmissions would displace each message before its late fragments arrive. Not thread-safe.
 */
public final class KnetFragmentAssembler {
    /** Maximum number of incomplete messages. */
    public static final int MAX_INCOMPLETE_MESSAGES = 32;

    private static final int FIRST_OVERFLOW_SLOT = MAX_INCOMPLETE_MESSAGES / 2;
    /** A number that is further behind the newest belongs to another key or process. */
    private static final long MAX_LATE_DISTANCE = 1 << 16;

    private final SegmentAllocator memory;
    private final Message[] messages = new Message[MAX_INCOMPLETE_MESSAGES];
    private long startOrder;
    private long newestNumber;
    private SegmentView completed;

    /**
     * Creates the fragment reassembler of one peer.
     *
     * @param memory provides a buffer for each message in progress, on demand
     */
    public KnetFragmentAssembler(final SegmentAllocator memory) {
        this.memory = memory;
    }

    /**
     * Adds the fragment in a data frame.
     *
     * @param number identifies the message, ascends, and is never reused
     * @param frame the header of the frame
     * @param length the length of its payload in bytes, at least 1
     * @param keepNs the minimum time for which an overflow slot keeps its message
     * @return the length of the completed message, available from {@link #completed()} until the next call; 0 if the
     *     message is incomplete or the fragment is invalid
     */
    public int add(
            final long number,
            final byte[] frame,
            final SegmentView payload,
            final long offset,
            final int length,
            final long keepNs,
            final long nowNs) {
        final int fragments = frame[KnetFrame.FRAGMENTS] & 0xff;
        final int fragment = frame[KnetFrame.FRAGMENT] & 0xff;
        if (fragments > KnetFrame.FRAGMENTS_MAX || fragment < 1 || fragment > fragments) {
            return 0;
        }
        Message message = find(number);
        if (message == null) {
            message = takeSlot(number, keepNs, nowNs);
            message.begin(number, fragments, frame);
            message.startOrder = startOrder++;
            message.startNs = nowNs;
        }
        if (!message.add(fragment, frame, payload, offset, length) || message.missing > 0) {
            return 0;
        }
        completed = message.bytes;
        return message.finish();
    }

    /** Drops all incomplete messages but keeps their buffers. */
    public void clear() {
        newestNumber = 0;
        for (final Message message : messages) {
            if (message != null) {
                message.missing = 0;
            }
        }
    }

    /** Returns the buffer of the message that {@link #add} completed. The message starts at offset 0. */
    public SegmentView completed() {
        return completed;
    }

    private Message find(final long number) {
        for (final Message message : messages) {
            if (message != null && message.missing > 0 && message.number == number) {
                return message;
            }
        }
        return null;
    }

    /**
     * Returns the first slot that is free or holds an expired message, which minimizes the number of buffers. If there is
     * none, returns that of the oldest message outside the overflow slots.
     */
    private Message takeSlot(final long number, final long keepNs, final long nowNs) {
        // A late fragment may be the rest of a dropped message, which would waste an overflow slot.
        final boolean isLate = Long.compareUnsigned(newestNumber - number, MAX_LATE_DISTANCE) < 0;
        newestNumber = isLate ? newestNumber : number;
        int oldest = 0;
        for (int slot = 0; slot < (isLate ? FIRST_OVERFLOW_SLOT : messages.length); slot++) {
            if (messages[slot] == null) {
                messages[slot] = new Message(memory);
            }
            final Message message = messages[slot];
            final boolean isOverflow = slot >= FIRST_OVERFLOW_SLOT;
            final boolean hasExpired = isOverflow
                    ? nowNs - message.startNs >= keepNs
                    : startOrder - message.startOrder >= MAX_INCOMPLETE_MESSAGES;
            if (message.missing == 0 || hasExpired) {
                return message;
            }
            oldest = !isOverflow && message.startOrder < messages[oldest].startOrder ? slot : oldest;
        }
        return messages[oldest];
    }

    /** A partially received message. */
    private static final class Message {
        private final SegmentView bytes;
        private final boolean[] present = new boolean[KnetFrame.FRAGMENTS_MAX + 1];
        private long number;
        /** The order in which this message was started, used for eviction. */
        private long startOrder;

        private long startNs;
        private int fragments;
        private int missing;
        private byte method;
        private byte channel;
        /** Length of every fragment except the last, or 0 if not yet known. */
        private int length;

        private int lastLength;
        private long lastOffset;

        Message(final SegmentAllocator memory) {
            bytes = new SegmentView(memory.allocate(KnetFrame.MESSAGE_MAX, 64));
        }

        void begin(final long newNumber, final int count, final byte[] frame) {
            number = newNumber;
            fragments = count;
            missing = count;
            method = frame[KnetFrame.METHOD];
            channel = frame[KnetFrame.CHANNEL];
            length = 0;
            lastLength = 0;
            Arrays.fill(present, false);
        }

        boolean add(
                final int fragment,
                final byte[] frame,
                final SegmentView from,
                final long fromOffset,
                final int payload) {
            final boolean last = fragment == fragments;
            final int size = last ? length : payload;
            if (present[fragment]
                    || (frame[KnetFrame.FRAGMENTS] & 0xff) != fragments
                    || frame[KnetFrame.METHOD] != method
                    || frame[KnetFrame.CHANNEL] != channel
                    || (!last && length != 0 && payload != length)
                    || !areLengthsValid(size, last ? payload : lastLength)) {
                return false;
            }
            long offset = (long) (fragment - 1) * size;
            if (last) {
                lastLength = payload;
                // While the fragment size is unknown, store the last fragment at the end of the buffer.
                lastOffset = size == 0 ? KnetFrame.MESSAGE_MAX - payload : offset;
                offset = lastOffset;
            } else {
                length = size;
            }
            bytes.putBytes(offset, from, fromOffset, payload);
            present[fragment] = true;
            missing--;
            return true;
        }

        /** Returns whether the given fragment lengths can form a valid message. A length of 0 means unknown. */
        private boolean areLengthsValid(final int size, final int lastSize) {
            return (size == 0 || lastSize <= size) && (fragments - 1) * size + lastSize <= KnetFrame.MESSAGE_MAX;
        }

        /** Moves the last fragment to its final position and returns the message length. */
        int finish() {
            final long end = (long) (fragments - 1) * length;
            if (lastOffset != end) {
                bytes.putBytes(end, bytes, lastOffset, lastLength);
            }
            return (int) end + lastLength;
        }
    }
}
