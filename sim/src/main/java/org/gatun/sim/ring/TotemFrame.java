package org.gatun.sim.ring;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_LONG_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.gatun.engine.totem.RingId;

/**
 * The simulator's view of a Totem frame in native byte order. It deliberately does not use the engine's
 * codecs, so that it can detect their bugs.
 * <pre>
 *  frame  offset  field
 *  all         3  u8  type: 0 token, 1 mcast, 2 merge detect, 3 join or leave, 4 commit token, 5 hold cancel
 *              4  u8  mcast: 1 encapsulated
 *  mcast      13  u32 originator
 *             17  u32 seq
 *             21  u32 the originator's counter
 *             25  u32 ring representative, u64 ring sequence
 *             37  u16 stride, u16 count of a skip
 *             41  u32 guarantee: 2 safe, 8 skip
 *             45      payload
 *  token      13  u32 seq
 *             17  u32 token seq
 *             21  u32 aru
 *             29  u32 ring representative, u64 ring sequence
 *             53  u32 requests, 16 bytes each from 57: u32 rep, u64 ring sequence, u32 seq
 *             +8  u16 parked, counted from the end of the requests; from +24 a table
 *  merge      17  u32 ring representative, u64 ring sequence
 *  join        5  u32 sender, 0 of a leave
 *             17  u32 nodes, u32 failed nodes, u64 ring sequence; from 33 u32 each: nodes, failed nodes
 *  commit     17  u32 ring representative, u64 ring sequence
 *  cancel     13  u32 ring representative, u64 ring sequence
 *  grant      30  u8  11, in an envelope after a hold cancel
 *             33  u32 ring representative, u64 ring sequence; from 45 a table
 *  table       0  u32 entries, each: u32 first, u32 last, u32 owners, u32 for each owner
 * </pre>
 */
public record TotemFrame(MemorySegment bytes) {
    static final int PAYLOAD = 45;

    public static final int TOKEN = 0;
    public static final int MCAST = 1;
    private static final int ENCAPSULATED = 1;
    private static final int REQUESTS = 53;
    public static final int MERGE_DETECT = 2;
    public static final int JOIN = 3;
    static final int COMMIT_TOKEN = 4;
    private static final int HOLD_CANCEL = 5;
    private static final int ENVELOPE_TYPE = 30;
    private static final int GRANT = 11;
    private static final int GRANT_TABLE = 45;
    private static final int PARKED = 8;
    private static final int TOKEN_TABLE = 24;
    private static final int JOIN_PROC = 17;
    private static final int JOIN_FAILED = 21;
    private static final int JOIN_LISTS = 33;

    /** A range of sequence numbers that is dealt round robin to its owners. */
    record Reservation(RingId ring, int first, int last, List<Integer> owners) {}

    public TotemFrame(final byte[] bytes) {
        this(MemorySegment.ofArray(bytes));
    }

    public byte type() {
        return bytes.get(JAVA_BYTE, 3);
    }

    /** Returns true for an mcast frame that does not encapsulate a message of an older ring. */
    boolean isOrdinaryMcast() {
        return type() == MCAST && bytes.get(JAVA_BYTE, 4) != ENCAPSULATED;
    }

    int origin() {
        return intAt(13);
    }

    /** Returns the originator's own message counter. */
    long counter() {
        return Integer.toUnsignedLong(intAt(21));
    }

    RingId messageRing() {
        return ringAt(25);
    }

    public int seq() {
        return intAt(17);
    }

    boolean isSafe() {
        return (intAt(41) & 2) != 0;
    }

    boolean isSkip() {
        return (intAt(41) & 8) != 0;
    }

    /** Returns whether this is a skip that its origin has learned from an acknowledgement, and does not own. */
    boolean isRelayedSkip() {
        return isSkip() && shortAt(37) == 0;
    }

    /** Returns the sequence numbers that a skip gives up. */
    int[] skipped() {
        return IntStream.range(0, shortAt(39)).map(i -> seq() + i * shortAt(37)).toArray();
    }

    int hash() {
        return Arrays.hashCode(bytes.asSlice(PAYLOAD).toArray(JAVA_BYTE));
    }

    RingId tokenRing() {
        return ringAt(29);
    }

    public int tokenSeq() {
        return intAt(17);
    }

    public int ringSeq() {
        return intAt(13);
    }

    int aru() {
        return intAt(21);
    }

    int[] requests() {
        return IntStream.range(0, intAt(REQUESTS))
                .map(i -> intAt(REQUESTS + 16 + 16L * i))
                .toArray();
    }

    boolean isParked() {
        return bytes.byteSize() >= requestsEnd() + PARKED + Short.BYTES && shortAt(requestsEnd() + PARKED) != 0;
    }

    private long requestsEnd() {
        return REQUESTS + 4 + 16L * intAt(REQUESTS);
    }

    private boolean isGrant() {
        return type() == HOLD_CANCEL && bytes.byteSize() > GRANT_TABLE && bytes.get(JAVA_BYTE, ENVELOPE_TYPE) == GRANT;
    }

    /** Returns the reservations that a node announces in this frame: those of a grant, or of its own ring's token. */
    List<Reservation> reservations(final int sender) {
        if (type() == TOKEN && tokenRing().representative() == sender) {
            return tableAt(requestsEnd() + TOKEN_TABLE, tokenRing());
        }
        return isGrant() ? tableAt(GRANT_TABLE, ringAt(33)) : List.of();
    }

    private List<Reservation> tableAt(final long offset, final RingId ring) {
        final List<Reservation> table = new ArrayList<>();
        for (long at = offset + 4; at < bytes.byteSize() && table.size() < intAt(offset); ) {
            final int[] owners = bytes.asSlice(at + 12, 4L * intAt(at + 8)).toArray(JAVA_INT_UNALIGNED);
            table.add(new Reservation(
                    ring,
                    intAt(at),
                    intAt(at + 4),
                    Arrays.stream(owners).boxed().toList()));
            at += 12 + 4L * owners.length;
        }
        return table;
    }

    /**
     * Classifies an uncorrupted frame from the receiver's point of view. A token of the current ring counts as
     * {@link RingEvent#TOKEN_AGAIN} until the node reports that it accepted it.
     *
     * @param ring the ring that the node belongs to or is forming
     */
    public RingEvent event(final int nodeId, final RingId ring, final boolean gathering) {
        return switch (type()) {
            case TOKEN ->
                !tokenRing().equals(ring)
                        ? RingEvent.TOKEN_FOREIGN
                        : gathering ? RingEvent.TOKEN_OF_RING_LEFT : RingEvent.TOKEN_AGAIN;
            case MCAST ->
                !messageRing().equals(ring)
                        ? RingEvent.MCAST_FOREIGN
                        : isOrdinaryMcast() ? RingEvent.MCAST_OWN_RING : RingEvent.MCAST_RECOVERED;
            case MERGE_DETECT ->
                ringAt(17).equals(ring) ? RingEvent.MERGE_DETECT_OWN_RING : RingEvent.MERGE_DETECT_FOREIGN;
            case JOIN -> join(nodeId, ring);
            case COMMIT_TOKEN ->
                ringAt(17).equals(ring) ? RingEvent.COMMIT_TOKEN_OWN_RING : RingEvent.COMMIT_TOKEN_FOREIGN;
            default -> ringAt(13).equals(ring) ? RingEvent.HOLD_CANCEL_OWN_RING : RingEvent.HOLD_CANCEL_FOREIGN;
        };
    }

    private RingEvent join(final int nodeId, final RingId ring) {
        if (intAt(5) == 0) {
            return RingEvent.LEAVE;
        }
        final int nodes = intAt(JOIN_PROC);
        for (int i = nodes; i < nodes + intAt(JOIN_FAILED); i++) {
            if (intAt(JOIN_LISTS + 4L * i) == nodeId) {
                return RingEvent.JOIN_THAT_FAILS_THIS_NODE;
            }
        }
        return bytes.get(JAVA_LONG_UNALIGNED, JOIN_LISTS - 8L) - ring.sequence() < 0
                ? RingEvent.JOIN_STALE
                : RingEvent.JOIN;
    }

    private RingId ringAt(final long offset) {
        return new RingId(intAt(offset), bytes.get(JAVA_LONG_UNALIGNED, offset + 4));
    }

    private int intAt(final long offset) {
        return bytes.get(JAVA_INT_UNALIGNED, offset);
    }

    private int shortAt(final long offset) {
        return Short.toUnsignedInt(bytes.get(JAVA_SHORT_UNALIGNED, offset));
    }
}
