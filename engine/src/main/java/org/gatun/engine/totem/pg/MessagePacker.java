package org.gatun.engine.totem.pg;

import org.gatun.engine.totem.MessageKind;
import org.gatun.engine.totem.srp.buffer.FramePool;
import org.gatun.engine.totem.srp.buffer.FramePool.PooledFrame;
import org.gatun.engine.totem.srp.ordering.McastSender;
import org.gatun.engine.totem.srp.ordering.McastSender.SendQueue;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.McastMessage;
import org.gatun.natives.memory.SegmentView;

/**
 * Packs messages into packets, batching small messages and fragmenting large ones. A partly filled packet waits for the
 * next token visit. The pieces are written to the frame that will be sent, which finally grows at its start by their
 * length fields. Does not allocate. Not thread-safe.
 */
final class MessagePacker {
    private static final int BYTES_OF_LENGTH = 2;
    /** The frame capacity in bytes that has headroom for one length field. Every cpg message is longer. */
    private static final int CAPACITY_PER_PIECE = BYTES_OF_LENGTH * FramePool.HEADROOM_DIVISOR;

    private final McastSender sender;
    private final int packetMax;
    private final int[] lengths;
    /** The queue that gets the packets from now on, including the pending one. */
    SendQueue queue;

    /** The pending packet, without its length fields, or {@code null}. */
    private PooledFrame frame;

    private int count;
    private int used;
    /** The bytes of the current message that have not been appended yet. */
    private int remaining;
    /** Whether the pending packet contains part of a safe message. */
    private boolean safe;

    private boolean messageIsSafe;
    private int openPieceLength;
    private int nextFragment = 1;
    private int continuation;

    /**
     * Creates a packer for a ring.
     *
     * @param packetMax the maximum packet size in bytes, excluding its header
     */
    MessagePacker(final McastSender sender, final int packetMax) {
        this.sender = sender;
        this.queue = sender.synchronisationQueue();
        this.packetMax = packetMax;
        this.lengths = new int[packetMax / CAPACITY_PER_PIECE];
    }

    /**
     * Starts a message of {@code length} bytes. For {@link MessageKind#NEW_PACKET}, first emits the pending packet, which
     * ends with a complete message, so that this message starts a packet that is not a continuation.
     */
    void begin(final MessageKind kind, final int length) {
        if ((kind == MessageKind.NEW_PACKET && count > 0) || count == lengths.length) {
            emit(0);
        }
        remaining = length;
        reserve();
        messageIsSafe = kind == MessageKind.SAFE;
        safe |= messageIsSafe;
    }

    /** Appends one block of the current message. {@code last} marks the final block. */
    void append(final SegmentView s, final long offset, final int length, final boolean last) {
        int max = packetMax - BYTES_OF_LENGTH * (count + 1);
        int done = 0;
        while (done < length) {
            // Like C corosync, test the whole block, so that the tail of a large one never shares a packet.
            if (length + used < max - BYTES_OF_LENGTH) {
                put(s, offset + done, length - done);
                nextFragment = 1;
                return;
            }
            final int piece = Math.min(length - done, max - used);
            put(s, offset + done, piece);
            int fragmented = 0;
            if (!(last && done + piece == length)) {
                if (nextFragment == 0) {
                    nextFragment = 1;
                }
                fragmented = nextFragment;
                nextFragment = nextFragment + 1 & 0xff;
            }
            lengths[count++] = openPieceLength;
            openPieceLength = 0;
            emit(fragmented);
            reserve();
            done += piece;
            max = packetMax - BYTES_OF_LENGTH;
        }
    }

    /** Makes the pending frame hold one more piece, with as much of the rest of the message as fits a packet. */
    private void reserve() {
        if (remaining == 0) {
            return;
        }
        final int capacity =
                PacketFormat.HEADER_LENGTH + Math.clamp(used + remaining, CAPACITY_PER_PIECE * (count + 1), packetMax);
        if (frame == null) {
            frame = sender.claim(capacity);
            frame.setLength(frame.length() + PacketFormat.HEADER_LENGTH);
        } else if (McastMessage.LENGTH + capacity > frame.capacity()) {
            final PooledFrame small = frame;
            frame = sender.claim(capacity);
            frame.append(small.view(), small.offset() + McastMessage.LENGTH, PacketFormat.HEADER_LENGTH + used);
            small.free();
        }
    }

    private void put(final SegmentView s, final long offset, final int length) {
        frame.append(s, offset, length);
        used += length;
        openPieceLength += length;
        remaining -= length;
    }

    /** Finishes the current message. Its unsent remainder stays in the pending packet. */
    void end() {
        messageIsSafe = false;
        if (openPieceLength > 0) {
            lengths[count++] = openPieceLength;
            openPieceLength = 0;
        } else {
            safe = false;
        }
    }

    /** Returns whether the next packet to be sent continues a message whose start has been sent. */
    boolean isMessagePartlySent() {
        final Frame next = queue.peek();
        return (next == null
                        ? continuation
                        : PacketFormat.continuation(next.view(), next.offset() + McastMessage.LENGTH))
                != 0;
    }

    /** Queues the pending packet, if there is one. */
    void flush() {
        if (count > 0) {
            emit(0);
        }
    }

    /** Completes the pending packet and queues it. */
    private void emit(final int fragmented) {
        frame.prepend(BYTES_OF_LENGTH * count);
        final long payload = frame.offset() + McastMessage.LENGTH;
        final SegmentView view = frame.view();
        PacketFormat.writeHeader(view, payload, fragmented, continuation, count);
        for (int i = 0; i < count; i++) {
            view.putShort(payload + PacketFormat.HEADER_LENGTH + (long) BYTES_OF_LENGTH * i, (short) lengths[i]);
        }
        if (continuation != 0 && count == 1) {
            queue.addFragment(frame, safe);
        } else {
            queue.add(frame, safe);
        }
        frame = null;
        safe = messageIsSafe;
        continuation = fragmented;
        count = 0;
        used = 0;
    }
}
