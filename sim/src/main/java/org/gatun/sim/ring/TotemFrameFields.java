package org.gatun.sim.ring;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_LONG_UNALIGNED;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.gatun.engine.totem.RingId;

/**
 * Reads the fields of Totem frames in native byte order for the simulator. It deliberately does not use the engine's
 * codecs, so that it can detect their bugs.
 * <pre>
 *  frame  offset  field
 *  all         3  u8  type: 0 token, 1 mcast, 2 merge detect, 3 join or leave, 4 commit token, 5 hold cancel
 *              4  u8  mcast: 1 encapsulated
 *  mcast      13  u32 originator
 *             17  u32 seq
 *             21  u32 the originator's counter
 *             25  u32 ring representative, u64 ring sequence
 *             41  u32 guarantee: 2 safe
 *             45      payload
 *  token      13  u32 seq
 *             17  u32 token seq
 *             21  u32 aru
 *             29  u32 ring representative, u64 ring sequence
 *             53  u32 requests, 16 bytes each from 57: u32 rep, u64 ring sequence, u32 seq
 *  merge      17  u32 ring representative, u64 ring sequence
 *  join        5  u32 sender, 0 of a leave
 *             17  u32 nodes, u32 failed nodes, u64 ring sequence; from 33 u32 each: nodes, failed nodes
 *  commit     17  u32 ring representative, u64 ring sequence
 *  cancel     13  u32 ring representative, u64 ring sequence
 *  relay      30  u8  3, in an envelope behind a hold cancel; from 49 the relayed frame
 * </pre>
 */
public final class TotemFrameFields {
    static final int PAYLOAD = 45;
    /** Length of the shortest frame type, in bytes. */
    public static final int MIN_LENGTH = 25;

    public static final int TOKEN = 0;
    public static final int MCAST = 1;
    private static final int ENCAPSULATED = 1;
    private static final int REQUESTS = 53;
    static final int MERGE_DETECT = 2;
    public static final int JOIN = 3;
    static final int COMMIT_TOKEN = 4;
    private static final int HOLD_CANCEL = 5;
    private static final int ENVELOPE_TYPE = 30;
    private static final int RELAY = 3;
    private static final int RELAYED = 49;
    private static final int JOIN_PROC = 17;
    private static final int JOIN_FAILED = 21;
    private static final int JOIN_LISTS = 33;

    private TotemFrameFields() {}

    public static byte type(final MemorySegment s, final long o) {
        return s.get(JAVA_BYTE, o + 3);
    }

    static boolean isToken(final MemorySegment s, final long o) {
        return s.get(JAVA_BYTE, o + 3) == TOKEN;
    }

    /** Returns the frame inside a token relay, or the argument itself if it is not a relay. */
    static MemorySegment unwrapRelay(final MemorySegment s) {
        return s.byteSize() > RELAYED && type(s, 0) == HOLD_CANCEL && s.get(JAVA_BYTE, ENVELOPE_TYPE) == RELAY
                ? s.asSlice(RELAYED)
                : s;
    }

    public static boolean isMcast(final MemorySegment s, final long o) {
        return s.get(JAVA_BYTE, o + 3) == MCAST;
    }

    /** Returns true for an mcast frame that does not encapsulate a message of an older ring. */
    static boolean isOrdinaryMcast(final MemorySegment s, final long o) {
        return s.get(JAVA_BYTE, o + 3) == MCAST && s.get(JAVA_BYTE, o + 4) != ENCAPSULATED;
    }

    static int origin(final MemorySegment s, final long o) {
        return s.get(JAVA_INT_UNALIGNED, o + 13);
    }

    /** Returns the originator's own message counter. */
    static int counter(final MemorySegment s, final long o) {
        return s.get(JAVA_INT_UNALIGNED, o + 21);
    }

    static RingId messageRing(final MemorySegment s, final long o) {
        return ring(s, o + 25);
    }

    public static int seq(final MemorySegment s, final long o) {
        return s.get(JAVA_INT_UNALIGNED, o + 17);
    }

    static boolean isSafe(final MemorySegment s, final long o) {
        return (s.get(JAVA_INT_UNALIGNED, o + 41) & 2) != 0;
    }

    public static int hash(final MemorySegment s, final long o, final int length) {
        return Arrays.hashCode(s.asSlice(o + PAYLOAD, length - PAYLOAD).toArray(JAVA_BYTE));
    }

    static RingId tokenRing(final MemorySegment s, final long o) {
        return ring(s, o + 29);
    }

    public static int tokenSeq(final MemorySegment s, final long o) {
        return s.get(JAVA_INT_UNALIGNED, o + 17);
    }

    public static int ringSeq(final MemorySegment s, final long o) {
        return s.get(JAVA_INT_UNALIGNED, o + 13);
    }

    static int aru(final MemorySegment s, final long o) {
        return s.get(JAVA_INT_UNALIGNED, o + 21);
    }

    static int[] requests(final MemorySegment s, final long o) {
        final int[] seqs = new int[s.get(JAVA_INT_UNALIGNED, o + REQUESTS)];
        for (int i = 0; i < seqs.length; i++) {
            seqs[i] = s.get(JAVA_INT_UNALIGNED, o + REQUESTS + 16 + 16L * i);
        }
        return seqs;
    }

    /**
     * Classifies an uncorrupted frame from the receiver's point of view. A token of the current ring counts as
     * {@link RingEvent#TOKEN_AGAIN} until the node reports that it accepted it.
     *
     * @param ring the ring that the node belongs to or is forming
     */
    public static RingEvent event(final MemorySegment s, final int nodeId, final RingId ring, final boolean gathering) {
        return switch (type(s, 0)) {
            case TOKEN ->
                !tokenRing(s, 0).equals(ring)
                        ? RingEvent.TOKEN_FOREIGN
                        : gathering ? RingEvent.TOKEN_OF_RING_LEFT : RingEvent.TOKEN_AGAIN;
            case MCAST ->
                !messageRing(s, 0).equals(ring)
                        ? RingEvent.MCAST_FOREIGN
                        : isOrdinaryMcast(s, 0) ? RingEvent.MCAST_OWN_RING : RingEvent.MCAST_RECOVERED;
            case MERGE_DETECT ->
                ring(s, 17).equals(ring) ? RingEvent.MERGE_DETECT_OWN_RING : RingEvent.MERGE_DETECT_FOREIGN;
            case JOIN -> join(s, nodeId, ring);
            case COMMIT_TOKEN ->
                ring(s, 17).equals(ring) ? RingEvent.COMMIT_TOKEN_OWN_RING : RingEvent.COMMIT_TOKEN_FOREIGN;
            default -> ring(s, 13).equals(ring) ? RingEvent.HOLD_CANCEL_OWN_RING : RingEvent.HOLD_CANCEL_FOREIGN;
        };
    }

    /** Returns a short label for a diagram. Messages are numbered relative to {@code firstSeq}. */
    public static String label(final MemorySegment s, final int firstSeq) {
        final boolean complete = s.byteSize() >= PAYLOAD;
        return switch (type(s, 0)) {
            case TOKEN -> complete ? "token " + Integer.toUnsignedString(tokenSeq(s, 0)) : "token";
            case MCAST -> !complete ? "?" : (isOrdinaryMcast(s, 0) ? "#" : "old #") + (seq(s, 0) - firstSeq);
            case MERGE_DETECT -> "merge detect";
            case JOIN -> s.get(JAVA_INT_UNALIGNED, 5) == 0 ? "leave" : "join";
            case COMMIT_TOKEN -> "commit";
            case HOLD_CANCEL -> "hold cancel";
            default -> "other";
        };
    }

    private static RingEvent join(final MemorySegment s, final int nodeId, final RingId ring) {
        if (s.get(JAVA_INT_UNALIGNED, 5) == 0) {
            return RingEvent.LEAVE;
        }
        final int nodes = s.get(JAVA_INT_UNALIGNED, JOIN_PROC);
        for (int i = nodes; i < nodes + s.get(JAVA_INT_UNALIGNED, JOIN_FAILED); i++) {
            if (s.get(JAVA_INT_UNALIGNED, JOIN_LISTS + 4L * i) == nodeId) {
                return RingEvent.JOIN_THAT_FAILS_THIS_NODE;
            }
        }
        return s.get(JAVA_LONG_UNALIGNED, JOIN_LISTS - 8L) - ring.sequence() < 0
                ? RingEvent.JOIN_STALE
                : RingEvent.JOIN;
    }

    public static boolean isMergeDetect(final MemorySegment s, final long o) {
        return s.get(JAVA_BYTE, o + 3) == MERGE_DETECT;
    }

    private static RingId ring(final MemorySegment s, final long o) {
        return new RingId(s.get(JAVA_INT_UNALIGNED, o), s.get(JAVA_LONG_UNALIGNED, o + 4));
    }

    /** Returns whether a token has an envelope that names a member at which the rotation resumes. */
    static boolean isLent(final MemorySegment token) {
        final long resumeAt = 57 + 16L * requests(token, 0).length + 8;
        return token.byteSize() >= resumeAt + Integer.BYTES && token.get(JAVA_INT_UNALIGNED, resumeAt) != 0;
    }
}
