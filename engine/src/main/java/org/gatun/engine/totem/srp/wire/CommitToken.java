package org.gatun.engine.totem.srp.wire;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import org.gatun.engine.totem.ExitNotice;

/**
 * The commit token.
 * <pre>
 *  offset   size  field          type    meaning
 *       0     13  header         struct  {@link TotemHeader}, nodeid = sender of this hop
 *      13      4  token_seq      u32     +1 at each send
 *      17     12  ring_id        struct  the ring being formed: u32 rep, u64 seq
 *      29      4  retrans_flg    u32     0
 *      33      4  memb_index     i32     members that have filled in their entry, 0..n
 *      37      4  addr_entries   i32     n, 1..384
 *      41    4*n  addr           u32     members, ascending
 *   41+4n   24*n  memb_list      struct  u32 rep, u64 seq of the old ring, u32 aru, u32 high_delivered,
 *                                        u32 received_flg
 * </pre>
 * Source: corosync exec/totemsrp.c, struct memb_commit_token.
 *
 * <p>An {@link ExtensionEnvelope} may follow, with the capabilities that all members so far support and then, 16 bytes
 * for each member, the commitment to its {@link ExitNotice} or zeros. Last come the u64 {@link #quorateSeq} and u64
 * {@link #unconfirmedSeq} of each member, and the u8 {@link #usesLinkState}. A C node forwards the token without the envelope.
 * On the second rotation all members therefore see the same intersection, which is empty if any of them runs C corosync.
 */
public final class CommitToken {
    public static final int LENGTH = 41;
    public static final int ENTRY_LENGTH = 24;
    private static final int HISTORY_LENGTH = 2 * Long.BYTES;
    public static final int LENGTH_MAX = LENGTH
            + ExtensionEnvelope.CAPABILITIES_LENGTH
            + (4 + ENTRY_LENGTH + ExitNotice.COMMITMENT_LENGTH + HISTORY_LENGTH) * NodeSet.MAX
            + Byte.BYTES;

    public int tokenSeq;
    public int ringRep;
    public long ringSeq;
    public int index;
    public final NodeSet members = new NodeSet();
    public final int[] oldRep = new int[NodeSet.MAX];
    public final long[] oldSeq = new long[NodeSet.MAX];
    public final int[] aru = new int[NodeSet.MAX];
    public final int[] highDelivered = new int[NodeSet.MAX];
    public final int[] received = new int[NodeSet.MAX];
    public int capabilities;
    public final byte[] commitments = new byte[ExitNotice.COMMITMENT_LENGTH * NodeSet.MAX];
    /**
     * For each member, the sequence number of its last ring that it knows to have been quorate, or 0. It has counted as
     * quorate there by its {@code QuorumRule}, or has seen that another member has.
     */
    public final long[] quorateSeq = new long[NodeSet.MAX];
    /** For each member, the sequence number of the ring whose last messages it holds back from its clients, or 0. */
    public final long[] unconfirmedSeq = new long[NodeSet.MAX];
    /** Whether all members so far form this ring by link-state rules. The others send no probes. */
    public boolean usesLinkState;

    /**
     * Decodes a commit token into this object.
     *
     * @return {@code false} if a count, the member order, the length or the representative is invalid. The contents are
     *     then undefined.
     */
    public boolean decode(final Frame frame) {
        if (frame.length() < LENGTH) {
            return false;
        }
        final int count = frame.getInt(37);
        index = frame.getInt(33);
        final boolean isCountValid = count >= 1 && count <= NodeSet.MAX;
        final boolean isIndexValid = index >= 0 && index <= count;
        if (!isCountValid || !isIndexValid || frame.length() < LENGTH + (4 + ENTRY_LENGTH) * count) {
            return false;
        }
        tokenSeq = frame.getInt(13);
        ringRep = frame.getInt(17);
        ringSeq = frame.getLong(21);
        members.clear();
        for (int i = 0; i < count; i++) {
            final int id = frame.getInt(LENGTH + 4 * i);
            if (i > 0 && Integer.compareUnsigned(members.get(i - 1), id) >= 0) {
                return false;
            }
            members.add(id);
        }
        if (members.get(0) != ringRep) {
            return false;
        }
        for (int i = 0; i < count; i++) {
            final int entry = LENGTH + 4 * count + ENTRY_LENGTH * i;
            oldRep[i] = frame.getInt(entry);
            oldSeq[i] = frame.getLong(entry + 4);
            aru[i] = frame.getInt(entry + 12);
            highDelivered[i] = frame.getInt(entry + 16);
            received[i] = frame.getInt(entry + 20);
        }
        final int end = LENGTH + (4 + ENTRY_LENGTH) * count;
        final int commitmentsLength = ExitNotice.COMMITMENT_LENGTH * count;
        final int first = end + ExtensionEnvelope.CAPABILITIES_LENGTH;
        final int seqs = first + commitmentsLength;
        final int last = seqs + HISTORY_LENGTH * count;
        capabilities = frame.length() <= last ? 0 : ExtensionEnvelope.capabilities(frame, end);
        for (int i = 0; i < count; i++) {
            quorateSeq[i] = capabilities == 0 ? 0 : frame.getLong(seqs + HISTORY_LENGTH * i);
            unconfirmedSeq[i] = capabilities == 0 ? 0 : frame.getLong(seqs + HISTORY_LENGTH * i + Long.BYTES);
        }
        usesLinkState = capabilities != 0 && frame.getByte(last) != 0;
        if (capabilities != 0) {
            MemorySegment.copy(
                    frame.segment(), ValueLayout.JAVA_BYTE, frame.offset() + first, commitments, 0, commitmentsLength);
        }
        return true;
    }

    /** Reinitialises this object as the commit token of a new ring with the given members. */
    public void create(final int rep, final long seq, final NodeSet candidates) {
        tokenSeq = 0;
        ringRep = rep;
        ringSeq = seq;
        index = 0;
        members.set(candidates);
        members.sort();
        Arrays.fill(oldRep, 0);
        Arrays.fill(oldSeq, 0);
        Arrays.fill(aru, 0);
        Arrays.fill(highDelivered, 0);
        Arrays.fill(received, 0);
        capabilities = 0;
        Arrays.fill(commitments, (byte) 0);
        Arrays.fill(quorateSeq, 0);
        Arrays.fill(unconfirmedSeq, 0);
        usesLinkState = true;
    }

    /** Encodes the token and returns its length in bytes. */
    public int encode(final Frame frame, final int nodeId) {
        final int count = members.size();
        frame.putHeader(TotemHeader.COMMIT_TOKEN, 0, nodeId);
        frame.putInt(13, tokenSeq);
        frame.putRingId(17, ringRep, ringSeq);
        frame.putInt(29, 0);
        frame.putInt(33, index);
        frame.putInt(37, count);
        for (int i = 0; i < count; i++) {
            frame.putInt(LENGTH + 4 * i, members.get(i));
            final int entry = LENGTH + 4 * count + ENTRY_LENGTH * i;
            frame.putRingId(entry, oldRep[i], oldSeq[i]);
            frame.putInt(entry + 12, aru[i]);
            frame.putInt(entry + 16, highDelivered[i]);
            frame.putInt(entry + 20, received[i]);
        }
        final int end = ExtensionEnvelope.appendCapabilities(frame, LENGTH + (4 + ENTRY_LENGTH) * count, capabilities);
        if (capabilities == 0) {
            return end;
        }
        final int commitmentsLength = ExitNotice.COMMITMENT_LENGTH * count;
        MemorySegment.copy(
                commitments, 0, frame.segment(), ValueLayout.JAVA_BYTE, frame.offset() + end, commitmentsLength);
        final int seqs = end + commitmentsLength;
        for (int i = 0; i < count; i++) {
            frame.putLong(seqs + HISTORY_LENGTH * i, quorateSeq[i]);
            frame.putLong(seqs + HISTORY_LENGTH * i + Long.BYTES, unconfirmedSeq[i]);
        }
        final int last = seqs + HISTORY_LENGTH * count;
        frame.putByte(last, usesLinkState ? 1 : 0);
        return last + Byte.BYTES;
    }

    /** Returns whether member {@code i} comes from the old ring with the given id. */
    public boolean comesFrom(final int i, final int rep, final long seq) {
        return oldRep[i] == rep && oldSeq[i] == seq;
    }
}
