package org.gatun.engine.totem.srp.wire;

import java.lang.foreign.MemorySegment;

/**
 * Wire format of the hold-cancel message, which requests that the node holding the token forward it.
 * <pre>
 *  offset  size  field    type    meaning
 *       0    13  header   struct  {@link TotemHeader}
 *      13    12  ring_id  struct  the sender's ring: u32 rep, u64 seq
 * </pre>
 * Source: corosync exec/totemsrp.c, struct token_hold_cancel.
 */
public final class HoldCancelMessage {
    public static final int LENGTH = 25;
    public static final int RING_ID = 13;

    private HoldCancelMessage() {}

    /** Encodes a message at the start of the segment and returns its length. */
    public static int encode(final MemorySegment s, final int nodeId, final int rep, final long ringSeq) {
        TotemHeader.write(s, 0, TotemHeader.HOLD_CANCEL, 0, nodeId);
        Wire.putRingId(s, RING_ID, rep, ringSeq);
        return LENGTH;
    }
}
