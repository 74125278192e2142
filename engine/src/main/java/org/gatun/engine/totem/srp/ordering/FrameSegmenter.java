package org.gatun.engine.totem.srp.ordering;

import java.lang.foreign.MemorySegment;
import java.util.BitSet;
import org.gatun.engine.totem.srp.buffer.FramePool;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.wire.ExtensionEnvelope;
import org.gatun.engine.totem.srp.wire.Frame;

/**
 * Retransmits a long frame in segments of one datagram, a few per token visit, and reassembles such segments. The token
 * follows the segments through every queue and so paces them. A frame that is lost whenever it is sent in one burst
 * therefore still arrives.
 *
 * <p>The sender cycles through the frame for as long as it is requested. A receiver keeps the segments of one
 * frame, so each cycle makes progress. A segment is an {@link ExtensionEnvelope} of type
 * {@link ExtensionEnvelope#SEGMENT} with this body:
 * <pre>
 *  offset  size  field     meaning
 *       0     4  ring rep
 *       4     8  ring seq
 *      12     4  seq       the frame's sequence number
 *      16     4  length    the frame's length in bytes
 *      20     4  position  the offset of the following bytes in the frame
 *      24     n  bytes
 * </pre>
 *
 * Confined to the ring thread; does not allocate.
 */
public final class FrameSegmenter {
    private static final int SEQ = ExtensionEnvelope.RING_BODY;
    private static final int LENGTH = SEQ + Integer.BYTES;
    private static final int POSITION = LENGTH + Integer.BYTES;
    private static final int BYTES = POSITION + Integer.BYTES;

    /** The largest initial window of RFC 3390, which any queue that carries TCP is expected to hold. */
    private static final int SEGMENTS_PER_VISIT = 4;
    /** The Ethernet MTU, so that jumbo frames do not enlarge that burst. */
    private static final int MAX_SEGMENT_LENGTH = 1500;

    private final RingContext ring;
    /** One buffer for each segment of a visit, because the transport reads them only when it is flushed. */
    private final Frame[] segments = new Frame[SEGMENTS_PER_VISIT];

    private final Frame assembly = new Frame();
    /** The bytes of {@link #assembly} that have arrived. */
    private final BitSet received = new BitSet(FramePool.FRAME_MAX);

    private int sendSeq;
    private int sendPosition;
    private int receiveSeq;

    public FrameSegmenter(final RingContext ring) {
        this.ring = ring;
        for (int i = 0; i < segments.length; i++) {
            segments[i] = new Frame(ring.options.arena().allocate(MAX_SEGMENT_LENGTH, 8));
        }
        assembly.wrap(ring.options.arena().allocate(FramePool.FRAME_MAX, 8), 0, 0);
    }

    /** Forgets the frames of the previous ring. */
    void beginRing() {
        sendPosition = 0;
        received.clear();
    }

    /** Returns whether a frame of this length is a longer burst than the segments of one visit. */
    boolean isLong(final int length) {
        return length / SEGMENTS_PER_VISIT > ring.network.maxUnfragmentedLength();
    }

    /**
     * Multicasts the next segments of a frame. Call it at most once per visit.
     *
     * @return true if the current cycle has more segments
     */
    boolean sendNext(final int seq, final Frame frame) {
        final int length = frame.length();
        final int capacity = Math.min(MAX_SEGMENT_LENGTH, ring.network.maxUnfragmentedLength()) - BYTES;
        sendPosition = seq == sendSeq && sendPosition < length ? sendPosition : 0;
        sendSeq = seq;
        for (int i = 0; i < segments.length && sendPosition < length; i++) {
            final Frame segment = segments[i];
            final int count = Math.min(capacity, length - sendPosition);
            ring.beginFrame(segment, ExtensionEnvelope.SEGMENT);
            segment.putInt(SEQ, seq);
            segment.putInt(LENGTH, length);
            segment.putInt(POSITION, sendPosition);
            MemorySegment.copy(frame.segment(), frame.offset() + sendPosition, segment.segment(), BYTES, count);
            ring.transport.multicast(segment.segment(), 0, BYTES + count);
            sendPosition += count;
        }
        return sendPosition < length;
    }

    /**
     * Adds a received segment.
     *
     * @return the frame that this segment completes, valid until the next call, or null
     */
    public Frame onSegment(final Frame frame) {
        if (!ring.isMyFrame(frame, BYTES + 1)) {
            return null;
        }
        final int seq = frame.getInt(SEQ);
        final int length = frame.getInt(LENGTH);
        final int position = frame.getInt(POSITION);
        final int count = frame.length() - BYTES;
        final boolean isLengthValid = length >= count && length <= FramePool.FRAME_MAX;
        final boolean isPositionValid = position >= 0 && position <= length - count;
        if (!isLengthValid || !isPositionValid) {
            ring.counters.rxMsgDropped++;
            return null;
        }
        if (seq != receiveSeq || length != assembly.length()) {
            receiveSeq = seq;
            assembly.setLength(length);
            received.clear();
        }
        MemorySegment.copy(frame.segment(), frame.offset() + BYTES, assembly.segment(), position, count);
        received.set(position, position + count);
        if (received.nextClearBit(0) < length) {
            return null;
        }
        received.clear();
        return assembly.wrap(assembly.segment(), 0, length);
    }
}
