package org.gatun.engine.totem.srp.wire;

import java.lang.foreign.MemorySegment;

/**
 * Wire format of a sequenced multicast message on the ring.
 * <pre>
 *  offset  size  field        type    meaning
 *       0    13  header       struct  {@link TotemHeader}, nodeid = originator
 *      13     4  system_from  u32     originator again
 *      17     4  seq          u32     sequence number in the ring
 *      21     4  this_seqno   u32     counts all mcasts of the sender; ignored by receivers
 *      25    12  ring_id      struct  u32 rep, u64 seq
 *      37     4  node_id      u32     never set: 0
 *      41     4  guarantee    u32     2 safe, 4 owed, see below; C nodes have 0 and 1 here and ignore it
 *      45     …  payload              a totempg packet, or a whole older mcast when encapsulated
 * </pre>
 * A <em>safe</em> message is delivered only once all members have received it, and is sent only in rings whose members
 * all support that. A message of an old ring is <em>owed</em> if other nodes may have delivered it. It must then be
 * delivered even if an earlier message is missing and its sender is not in the transitional configuration.
 *
 * <p>Source: corosync exec/totemsrp.c, struct mcast.
 */
public final class McastMessage {
    public static final int LENGTH = 45;
    private static final int SYSTEM_FROM = 13;
    private static final int SEQ = 17;
    private static final int THIS_SEQNO = 21;
    private static final int RING_REP = 25;
    private static final int RING_SEQ = 29;
    private static final int NODE_ID = 37;
    private static final int GUARANTEE = 41;
    /** The value of the guarantee field that requests agreed delivery. */
    public static final int AGREED = 0;

    /** The flag in the guarantee field that requests safe delivery; see {@link #isSafe}. */
    public static final int SAFE = 2;

    private static final int OWED = 4;

    private McastMessage() {}

    public static void write(
            final MemorySegment s, final long o, final int encapsulated, final int nodeId, final int guarantee) {
        TotemHeader.write(s, o, TotemHeader.MCAST, encapsulated, nodeId);
        Wire.putInt(s, o + SYSTEM_FROM, nodeId);
        Wire.putInt(s, o + SEQ, 0);
        Wire.putInt(s, o + THIS_SEQNO, 0);
        setRing(s, o, 0, 0);
        Wire.putInt(s, o + NODE_ID, 0);
        Wire.putInt(s, o + GUARANTEE, guarantee);
    }

    public static boolean isSafe(final MemorySegment s, final long o, final boolean bigEndian) {
        return (Wire.getInt(s, o + GUARANTEE, bigEndian) & SAFE) != 0;
    }

    /** Downgrades a message to agreed delivery, regardless of the requested guarantee. */
    public static void setAgreed(final MemorySegment s, final long o) {
        Wire.putInt(s, o + GUARANTEE, AGREED);
    }

    public static boolean isOwed(final MemorySegment s, final long o, final boolean bigEndian) {
        return (Wire.getInt(s, o + GUARANTEE, bigEndian) & OWED) != 0;
    }

    public static void setOwed(final MemorySegment s, final long o, final boolean bigEndian) {
        final int guarantee = Wire.getInt(s, o + GUARANTEE, bigEndian) | OWED;
        Wire.putInt(s, o + GUARANTEE, bigEndian ? Integer.reverseBytes(guarantee) : guarantee);
    }

    public static void stamp(
            final MemorySegment s,
            final long o,
            final int seq,
            final int thisSeqno,
            final int rep,
            final long ringSeq) {
        Wire.putInt(s, o + SEQ, seq);
        Wire.putInt(s, o + THIS_SEQNO, thisSeqno);
        setRing(s, o, rep, ringSeq);
    }

    public static int systemFrom(final MemorySegment s, final long o, final boolean bigEndian) {
        return Wire.getInt(s, o + SYSTEM_FROM, bigEndian);
    }

    public static int seq(final MemorySegment s, final long o, final boolean bigEndian) {
        return Wire.getInt(s, o + SEQ, bigEndian);
    }

    public static int ringRep(final MemorySegment s, final long o, final boolean bigEndian) {
        return Wire.getInt(s, o + RING_REP, bigEndian);
    }

    public static long ringSeq(final MemorySegment s, final long o, final boolean bigEndian) {
        return Wire.getLong(s, o + RING_SEQ, bigEndian);
    }

    private static void setRing(final MemorySegment s, final long o, final int rep, final long ringSeq) {
        Wire.putInt(s, o + RING_REP, rep);
        Wire.putLong(s, o + RING_SEQ, ringSeq);
    }
}
