package org.gatun.engine.transport.knet;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;

/**
 * Puts the fragments of one node's messages together, in any order. All but the last are of one length. The message
 * that was begun first is given up when there are {@value #MESSAGES} others: the ring asks for what it lacks. One
 * thread.
 */
final class Reassembly {
    /** Messages in hand at a time. */
    static final int MESSAGES = 32;

    private final SegmentAllocator memory;
    private final Message[] messages = new Message[MESSAGES];
    private long begun;
    private MemorySegment whole;

    /** @param memory provides a buffer for each message in progress, on demand */
    Reassembly(final SegmentAllocator memory) {
        this.memory = memory;
    }

    /**
     * Takes the fragment of a data frame.
     *
     * @param number of the message, which never comes again
     * @param frameLength bytes of the frame, more than its header
     * @return bytes of the message that is whole now, and {@link #whole()} until the next call; 0 = none is, or the
     *     fragment is wrong
     */
    int add(final long number, final byte[] frame, final int frameLength) {
        final int fragments = frame[KnetFrame.FRAGMENTS] & 0xff;
        final int fragment = frame[KnetFrame.FRAGMENT] & 0xff;
        if (fragments > KnetFrame.FRAGMENTS_MAX || fragment < 1 || fragment > fragments) {
            return 0;
        }
        Message message = find(number);
        if (message == null) {
            message = begin(number, fragments, frame);
        }
        if (!message.add(fragment, frame, frameLength - KnetFrame.PAYLOAD) || message.missing > 0) {
            return 0;
        }
        whole = message.bytes;
        return message.close();
    }

    /** Gives up all messages in hand; the room for them stays. */
    void clear() {
        for (final Message message : messages) {
            if (message != null) {
                message.missing = 0;
            }
        }
    }

    /** The room of the message that {@link #add} completed, from its first byte. */
    MemorySegment whole() {
        return whole;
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
     * Takes the first place that is free, so that no more room is made than is in use at a time; else that of the
     * message that was begun first.
     */
    private Message begin(final long number, final int fragments, final byte[] frame) {
        int place = 0;
        for (int i = 0; i < MESSAGES; i++) {
            if (messages[i] == null || messages[i].missing == 0) {
                place = i;
                break;
            }
            if (messages[i].begun - messages[place].begun < 0) {
                place = i;
            }
        }
        if (messages[place] == null) {
            messages[place] = new Message(memory);
        }
        messages[place].begin(number, fragments, frame);
        messages[place].begun = begun++;
        return messages[place];
    }

    /** One message in hand. */
    private static final class Message {
        private final MemorySegment bytes;
        private final boolean[] present = new boolean[KnetFrame.FRAGMENTS_MAX + 1];
        private long number;
        /** How many were begun before it. */
        private long begun;
        private int fragments;
        private int missing;
        private byte method;
        private byte channel;
        /** Of all fragments but the last, 0 = not known yet. */
        private int length;
        private int lastLength;
        private long lastOffset;

        Message(final SegmentAllocator memory) {
            bytes = memory.allocate(KnetFrame.MESSAGE_MAX, 64);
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

        boolean add(final int fragment, final byte[] frame, final int payload) {
            final boolean last = fragment == fragments;
            final int size = last ? length : payload;
            if (present[fragment] || (frame[KnetFrame.FRAGMENTS] & 0xff) != fragments
                || frame[KnetFrame.METHOD] != method
                || frame[KnetFrame.CHANNEL] != channel || !last && length != 0 && payload != length
                || !isPossible(size, last ? payload : lastLength)) {
                return false;
            }
            long offset = (long)(fragment - 1) * size;
            if (last) {
                lastLength = payload;
                // Behind all others, as long as nobody knows where they end.
                lastOffset = size == 0 ? KnetFrame.MESSAGE_MAX - payload : offset;
                offset = lastOffset;
            } else {
                length = size;
            }
            MemorySegment.copy(frame, KnetFrame.PAYLOAD, bytes, ValueLayout.JAVA_BYTE, offset, payload);
            present[fragment] = true;
            missing--;
            return true;
        }

        /** Whether fragments of these lengths, 0 = not known, make a message. */
        private boolean isPossible(final int size, final int lastSize) {
            return (size == 0 || lastSize <= size) && (fragments - 1) * size + lastSize <= KnetFrame.MESSAGE_MAX;
        }

        /** Brings the last fragment to its place; bytes of the whole. */
        int close() {
            final long end = (long)(fragments - 1) * length;
            if (lastOffset != end) {
                MemorySegment.copy(bytes, lastOffset, bytes, end, lastLength);
            }
            return (int)end + lastLength;
        }
    }
}
