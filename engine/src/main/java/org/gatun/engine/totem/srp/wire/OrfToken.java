package org.gatun.engine.totem.srp.wire;

import java.lang.foreign.MemorySegment;

/**
 * The ordering, reliability and flow-control (ORF) token.
 * <pre>
 *  offset  size  field             type    meaning
 *       0    13  header            struct  {@link TotemHeader}, nodeid = sender of this hop
 *      13     4  seq               u32     highest message sequence number of the ring
 *      17     4  token_seq         u32     +1 at each hop
 *      21     4  aru               u32     all messages received up to here
 *      25     4  aru_addr          u32     node that lowered aru, 0 = none
 *      29    12  ring_id           struct  u32 rep, u64 seq
 *      41     4  backlog           u32     messages waiting, summed over the ring
 *      45     4  fcc               u32     messages multicast in the last rotation
 *      49     4  retrans_flg       i32     1 while a node still has recovery messages to send
 *      53     4  rtr_list_entries  i32     0..30
 *      57  16*n  rtr_list          struct  u32 rep, u64 ring seq, u32 message seq
 * </pre>
 * Source: corosync exec/totemsrp.c, struct orf_token. In a ring of Gatun nodes, an {@link ExtensionEnvelope} follows:
 * <pre>
 *  offset  size  field         type    meaning
 *       0     2  parked        u16     1 if {@link #parked}, otherwise 0
 *       2     2  rotations     u16     see {@link #rotations}
 *       4     4  delays        u32     see {@link #delays}
 *       8     4  confirmed     u32     see {@link #confirmed}; omitted with the next fields if all are empty
 *      12     4  rotation_us   u32     see {@link #rotationUs}
 *      16     n  reservations  struct  {@link ReservationTable}
 *    16+n     8  late          u64     see {@link #late}; omitted if 0
 * </pre>
 */
public final class OrfToken {
    public static final int LENGTH = 57;
    public static final int ENTRY_LENGTH = 16;
    public static final int ENTRIES_MAX = 30;

    private static final int PARKED = ExtensionEnvelope.HEADER_LENGTH;
    private static final int ROTATIONS = PARKED + Short.BYTES;
    private static final int DELAYS = ROTATIONS + Short.BYTES;
    private static final int CONFIRMED = DELAYS + Integer.BYTES;
    private static final int ROTATION_US = CONFIRMED + Integer.BYTES;
    private static final int RESERVATIONS = ROTATION_US + Integer.BYTES;
    public static final int LENGTH_MAX =
            LENGTH + ENTRIES_MAX * ENTRY_LENGTH + RESERVATIONS + ReservationTable.LENGTH_MAX + Long.BYTES;
    private static final int SEQ = 13;
    private static final int TOKEN_SEQ = 17;
    private static final int ARU = 21;
    private static final int ARU_ADDR = 25;
    private static final int RING_REP = 29;
    private static final int RING_SEQ = 33;
    private static final int BACKLOG = 41;
    private static final int FCC = 45;
    private static final int RETRANS_FLG = 49;
    private static final int ENTRIES = 53;

    public final Frame encoded;
    public int seq;
    public int tokenSeq;
    public int aru;
    public int aruAddr;
    public int ringRep;
    public long ringSeq;
    public int backlog;
    public int fcc;
    public int retransFlg;
    public int entries;
    /**
     * A number that changes when a member holds the token, and in each retransmitted copy. If it returns unchanged,
     * the rotation needed no retransmission, however long it took. Always 0 in a ring that does not count delays.
     */
    public int delays;
    /** Whether the representative keeps the numbering. Visitors then only raise {@link #seq} to the highest in use. */
    public boolean parked;
    /** How many more times the representative must pass the token on, for a busy member or after a token loss. */
    public int rotations;
    /** In a parked token, the time of its last rotation in microseconds, or 0 if that is unknown. */
    public int rotationUs;
    /** The number up to which a quorum is known to hold all messages, or 0 if that is unknown. */
    public int confirmed;
    /** For the representative: the members that have answered a message late, one bit for each position in the ring modulo 64. */
    public long late;

    public final ReservationTable reservations = new ReservationTable();

    public final int[] entryRep = new int[ENTRIES_MAX];
    public final long[] entryRing = new long[ENTRIES_MAX];
    public final int[] entrySeq = new int[ENTRIES_MAX];

    /**
     * Creates a token.
     *
     * @param bytes the buffer that {@link #encode} writes to, of at least {@link #LENGTH_MAX} bytes
     */
    public OrfToken(final MemorySegment bytes) {
        encoded = new Frame(bytes);
    }

    /**
     * Decodes a token into this object.
     *
     * @return {@code false} if its lengths are invalid, in which case this object is unchanged
     */
    public boolean decode(final Frame frame) {
        if (frame.length() < LENGTH) {
            return false;
        }
        final int count = frame.getInt(ENTRIES);
        if (count < 0 || count > ENTRIES_MAX || frame.length() < LENGTH + count * ENTRY_LENGTH) {
            return false;
        }
        seq = frame.getInt(SEQ);
        tokenSeq = frame.getInt(TOKEN_SEQ);
        aru = frame.getInt(ARU);
        aruAddr = frame.getInt(ARU_ADDR);
        ringRep = frame.getInt(RING_REP);
        ringSeq = frame.getLong(RING_SEQ);
        backlog = frame.getInt(BACKLOG);
        fcc = frame.getInt(FCC);
        retransFlg = frame.getInt(RETRANS_FLG);
        entries = count;
        final int end = LENGTH + count * ENTRY_LENGTH;
        final boolean extended =
                frame.length() - end >= CONFIRMED && ExtensionEnvelope.typeAt(frame, end) == ExtensionEnvelope.TOKEN;

        delays = extended ? frame.getInt(end + DELAYS) : 0;
        final boolean reserves = extended && frame.length() - end >= RESERVATIONS;
        parked = extended && frame.getShort(end + PARKED) != 0;
        rotations = extended ? frame.getShort(end + ROTATIONS) : 0;
        confirmed = reserves ? frame.getInt(end + CONFIRMED) : 0;
        rotationUs = reserves ? frame.getInt(end + ROTATION_US) : 0;
        final int tableEnd = reservations.decode(frame, reserves ? end + RESERVATIONS : frame.length());
        late = frame.length() - tableEnd >= Long.BYTES ? frame.getLong(tableEnd) : 0;
        for (int i = 0; i < count; i++) {
            final int entry = LENGTH + i * ENTRY_LENGTH;
            entryRep[i] = frame.getInt(entry);
            entryRing[i] = frame.getLong(entry + 4);
            entrySeq[i] = frame.getInt(entry + 12);
        }
        return true;
    }

    /** Encodes the token into {@link #encoded} and returns its length. */
    public int encode(final int nodeId) {
        encoded.putHeader(TotemHeader.ORF_TOKEN, 0, nodeId);
        encoded.putInt(SEQ, seq);
        encoded.putInt(TOKEN_SEQ, tokenSeq);
        encoded.putInt(ARU, aru);
        encoded.putInt(ARU_ADDR, aruAddr);
        encoded.putRingId(RING_REP, ringRep, ringSeq);
        encoded.putInt(BACKLOG, backlog);
        encoded.putInt(FCC, fcc);
        encoded.putInt(RETRANS_FLG, retransFlg);
        encoded.putInt(ENTRIES, entries);
        for (int i = 0; i < entries; i++) {
            final int entry = LENGTH + i * ENTRY_LENGTH;
            encoded.putRingId(entry, entryRep[i], entryRing[i]);
            encoded.putInt(entry + 12, entrySeq[i]);
        }
        final int end = LENGTH + entries * ENTRY_LENGTH;
        if (delays == 0) {
            return end;
        }
        ExtensionEnvelope.putHeader(encoded, end, ExtensionEnvelope.TOKEN);
        encoded.putShort(end + PARKED, parked ? 1 : 0);
        encoded.putShort(end + ROTATIONS, rotations);
        encoded.putInt(end + DELAYS, delays);
        final boolean hasNoReservations = reservations.size() == 0 && late == 0;
        if (confirmed == 0 && rotationUs == 0 && hasNoReservations) {
            return end + CONFIRMED;
        }
        encoded.putInt(end + CONFIRMED, confirmed);
        encoded.putInt(end + ROTATION_US, rotationUs);
        final int tableEnd = reservations.encode(encoded, end + RESERVATIONS);
        if (late == 0) {
            return tableEnd;
        }
        encoded.putLong(tableEnd, late);
        return tableEnd + Long.BYTES;
    }

    /** Changes {@link #delays} in a frame that this node has encoded, if it is an ORF token that counts them. */
    public static void countDelay(final Frame token) {
        final int at = envelopeOf(token) + DELAYS;
        if (at < token.length()) {
            token.putInt(at, Math.max(1, token.getInt(at) + 1));
        }
    }

    /** Sets {@link #rotations} in a frame that this node has encoded, if it is an ORF token with an envelope. */
    public static void setRotations(final Frame token, final int count) {
        final int at = envelopeOf(token) + ROTATIONS;
        if (at < token.length()) {
            token.putShort(at, count);
        }
    }

    /** Returns the offset of the envelope in an ORF token, or the length of any other frame. */
    private static int envelopeOf(final Frame token) {
        return token.type() == TotemHeader.ORF_TOKEN ? LENGTH + token.getInt(ENTRIES) * ENTRY_LENGTH : token.length();
    }

    /** Limits the aru in a frame that this node has encoded, if it is an ORF token. Only the given node may raise it. */
    public static void lowerAru(final Frame token, final int aru, final int nodeId) {
        if (token.type() == TotemHeader.ORF_TOKEN && SequenceNumbers.less(aru, token.getInt(ARU))) {
            token.putInt(ARU, aru);
            token.putInt(ARU_ADDR, nodeId);
        }
    }

    public void removeEntry(final int index) {
        final int after = entries - index - 1;
        System.arraycopy(entryRep, index + 1, entryRep, index, after);
        System.arraycopy(entryRing, index + 1, entryRing, index, after);
        System.arraycopy(entrySeq, index + 1, entrySeq, index, after);
        entries--;
    }

    public void addEntry(final int rep, final long ring, final int messageSeq) {
        entryRep[entries] = rep;
        entryRing[entries] = ring;
        entrySeq[entries] = messageSeq;
        entries++;
    }

    public boolean requests(final int messageSeq) {
        for (int i = 0; i < entries; i++) {
            if (entrySeq[i] == messageSeq) {
                return true;
            }
        }
        return false;
    }
}
