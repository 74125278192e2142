package org.gatun.engine.totem.srp.wire;

/**
 * Wire format of a sequenced multicast message on the ring.
 * <pre>
 *  offset  size  field        type    meaning
 *       0    13  header       struct  {@link TotemHeader}, nodeid = originator
 *      13     4  system_from  u32     originator again
 *      17     4  seq          u32     sequence number in the ring
 *      21     4  this_seqno   u32     counts all mcasts of the sender, and is ignored; in a skip, its aru
 *      25    12  ring_id      struct  u32 rep, u64 seq
 *      37     4  node_id      u32     0; in a skip, u16 stride and u16 count; in a uniform message, u16 each: how far
 *                                    its dependency and its sender's aru are below its seq
 *      41     4  guarantee    u32     the flags below; C nodes have 0 and 1 here and ignore it
 *      45     …  payload              a totempg packet, a whole older mcast when encapsulated, or in a
 *                                    skip an optional u64 mask of the held numbers above the aru
 * </pre>
 * A <em>safe</em> message is delivered only once all members have received it, and is sent only in rings whose members
 * all support that. A message of an old ring is <em>owed</em> if other nodes may have delivered it. It must then be
 * delivered even if an earlier message is missing and its sender is not in the transitional configuration. A
 * <em>uniform</em> message is delivered only once a quorum holds it. Its <em>dependency</em> is the highest number that its
 * sender had delivered or used for a message. A <em>skip</em> gives up {@code count} reserved numbers: its own, and the next
 * ones at intervals of {@code stride}. With a stride of 0, its sender only repeats the skip of an owner.
 *
 * <p>Source: corosync exec/totemsrp.c, struct mcast.
 */
public final class McastMessage {
    public static final int LENGTH = 45;
    public static final int RING_ID = 25;
    private static final int SYSTEM_FROM = 13;
    private static final int SEQ = 17;
    private static final int THIS_SEQNO = 21;
    private static final int RING_SEQ = 29;
    private static final int NODE_ID = 37;
    private static final int GUARANTEE = 41;
    /** The value of the guarantee field that requests agreed delivery. */
    public static final int AGREED = 0;

    /** The flag in the guarantee field that requests safe delivery; see {@link #isSafe}. */
    public static final int SAFE = 2;

    private static final int OWED = 4;
    private static final int SKIP = 8;
    private static final int UNIFORM = 16;

    /** The flag of a uniform message whose sender collects the acknowledgements. */
    public static final int ACKNOWLEDGE_TO_SENDER = 32;
    /** The flag of a uniform message whose acknowledgements are multicast. */
    public static final int ACKNOWLEDGE_TO_ALL = 64;

    /** The length of a skip with a mask. */
    public static final int SKIP_LENGTH = LENGTH + Long.BYTES;

    /** The most numbers in one skip, which bounds the work of a receiver. */
    public static final int SKIP_MAX = 255;

    private McastMessage() {}

    /** Writes the header of a message that has no sequence number and no ring id yet. */
    public static void write(final Frame frame, final int encapsulated, final int nodeId, final int guarantee) {
        frame.putHeader(TotemHeader.MCAST, encapsulated, nodeId);
        frame.putInt(SYSTEM_FROM, nodeId);
        stamp(frame, 0, 0, 0, 0);
        frame.putInt(NODE_ID, 0);
        frame.putInt(GUARANTEE, guarantee);
    }

    /** Numbers a message whose header comes from {@link #write}. */
    public static void stamp(final Frame frame, final int seq, final int thisSeqno, final int rep, final long ringSeq) {
        frame.putInt(SEQ, seq);
        frame.putInt(THIS_SEQNO, thisSeqno);
        frame.putRingId(RING_ID, rep, ringSeq);
    }

    /** Returns whether the guarantee field has any of the given flags. */
    public static boolean hasFlag(final Frame frame, final int flags) {
        return (frame.getInt(GUARANTEE) & flags) != 0;
    }

    public static boolean isSafe(final Frame frame) {
        return hasFlag(frame, SAFE);
    }

    /** Downgrades a message to agreed delivery, regardless of the requested guarantee. */
    public static void setAgreed(final Frame frame) {
        frame.putInt(GUARANTEE, AGREED);
    }

    public static boolean isOwed(final Frame frame) {
        return hasFlag(frame, OWED);
    }

    public static void setOwed(final Frame frame) {
        frame.putInt(GUARANTEE, frame.getInt(GUARANTEE) | OWED);
    }

    public static boolean isUniform(final Frame frame) {
        return hasFlag(frame, UNIFORM);
    }

    /**
     * Makes a message uniform. Its numbers must be within one receive window.
     *
     * @param request {@link #ACKNOWLEDGE_TO_SENDER}, {@link #ACKNOWLEDGE_TO_ALL} or 0
     */
    public static void setUniform(
            final Frame frame, final int seq, final int dependency, final int aru, final int request) {
        frame.putShort(NODE_ID, seq - dependency);
        frame.putShort(NODE_ID + Short.BYTES, seq - aru);
        frame.putInt(GUARANTEE, frame.getInt(GUARANTEE) | UNIFORM | request);
    }

    /** Marks a message that a quorum holds as one that need not wait for it. */
    public static void clearUniform(final Frame frame) {
        frame.putInt(GUARANTEE, frame.getInt(GUARANTEE) & ~UNIFORM);
    }

    /** Returns the number up to which a message depends on earlier ones. Unless it is uniform, that is all of them. */
    public static int dependency(final Frame frame) {
        return seq(frame) - (isUniform(frame) ? frame.getShort(NODE_ID) : 1);
    }

    /** Returns whether a frame carries the {@link #senderAru}. */
    public static boolean acknowledges(final Frame frame) {
        return hasFlag(frame, UNIFORM | SKIP);
    }

    public static int senderAru(final Frame frame) {
        return isSkip(frame) ? frame.getInt(THIS_SEQNO) : seq(frame) - frame.getShort(NODE_ID + Short.BYTES);
    }

    /** Returns the mask of the numbers above {@link #senderAru} that the sender held. Only a skip can have one. */
    public static long senderHeld(final Frame frame) {
        return isSkip(frame) && frame.length() >= SKIP_LENGTH ? frame.getLong(LENGTH) : 0;
    }

    public static boolean isSkip(final Frame frame) {
        return hasFlag(frame, SKIP);
    }

    /** Turns a message into a skip of {@code count} numbers, from {@code seq} on. */
    public static void setSkip(final Frame frame, final int seq, final int stride, final int count) {
        frame.putInt(SEQ, seq);
        frame.putShort(NODE_ID, stride);
        frame.putShort(NODE_ID + Short.BYTES, count);
        frame.putInt(GUARANTEE, SKIP);
    }

    public static int skipStride(final Frame frame) {
        return frame.getShort(NODE_ID);
    }

    public static int skipCount(final Frame frame) {
        return Math.min(SKIP_MAX, frame.getShort(NODE_ID + Short.BYTES));
    }

    public static int systemFrom(final Frame frame) {
        return frame.getInt(SYSTEM_FROM);
    }

    public static int seq(final Frame frame) {
        return frame.getInt(SEQ);
    }

    public static long ringSeq(final Frame frame) {
        return frame.getLong(RING_SEQ);
    }
}
