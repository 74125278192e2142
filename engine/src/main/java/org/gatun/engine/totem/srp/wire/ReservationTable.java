package org.gatun.engine.totem.srp.wire;

/**
 * The open reservations of a ring, in ascending order. Each deals a range of sequence numbers round robin to its owners,
 * as in Mencius (Mao, Junqueira and Marzullo, OSDI 2008). On the wire, a u32 count is followed by entries of this form:
 * <pre>
 *  offset  size  field   type   meaning
 *       0     4  first   u32    the first number, which belongs to the first owner
 *       4     4  last    u32    the last number
 *       8     4  k       u32    the number of owners, 1 to 32
 *      12   4*k  owners  u32[]  node ids
 * </pre>
 * Does not allocate. Not thread-safe.
 */
public final class ReservationTable {
    /** The most owners of one range. Of k random senders, (k - 1) / 2 must skip a number for each message. */
    public static final int OWNERS_MAX = 32;

    /** A token with so many entries and owners in all, and a full retransmit list, still fits the base MTU of RFC 8899, 1200 bytes. */
    private static final int ENTRIES_MAX = 16;

    private static final int ALL_OWNERS_MAX = 108;

    private static final int LAST = 4;
    private static final int OWNER_COUNT = 8;
    private static final int OWNERS = 12;

    /** The length of a full table in bytes. */
    public static final int LENGTH_MAX = Integer.BYTES + ENTRIES_MAX * OWNERS + ALL_OWNERS_MAX * Integer.BYTES;

    private final int[] firsts = new int[ENTRIES_MAX];
    private final int[] lasts = new int[ENTRIES_MAX];
    private final int[] ownerCounts = new int[ENTRIES_MAX];
    private final int[] owners = new int[ENTRIES_MAX * OWNERS_MAX];
    private int size;

    public int size() {
        return size;
    }

    /** Returns how many more entries with so many owners fit. */
    public int remaining(final int ownerCount) {
        int room = ALL_OWNERS_MAX;
        for (int entry = 0; entry < size; entry++) {
            room -= ownerCounts[entry];
        }
        return Math.min(ENTRIES_MAX - size, room / ownerCount);
    }

    public void clear() {
        size = 0;
    }

    public int first(final int entry) {
        return firsts[entry];
    }

    public int last(final int entry) {
        return lasts[entry];
    }

    public int ownerCount(final int entry) {
        return ownerCounts[entry];
    }

    /** Returns the node id of the owner of the number {@code first(entry) + position}. */
    public int owner(final int entry, final int position) {
        return owners[entry * OWNERS_MAX + position];
    }

    /** Returns the position of a node among the owners of an entry, or -1. */
    public int positionOf(final int entry, final int nodeId) {
        int position = ownerCounts[entry] - 1;
        while (position >= 0 && owner(entry, position) != nodeId) {
            position--;
        }
        return position;
    }

    /** Returns the highest reserved number, or {@code seq} if that is higher. */
    public int end(final int seq) {
        return size == 0 ? seq : SequenceNumbers.max(seq, lasts[size - 1]);
    }

    /** Appends an entry for the first {@code count} of the given nodes. The table must not be full. */
    public void add(final int first, final int last, final int[] nodeIds, final int count) {
        firsts[size] = first;
        lasts[size] = last;
        ownerCounts[size] = count;
        System.arraycopy(nodeIds, 0, owners, size * OWNERS_MAX, count);
        size++;
    }

    /** Extends the final entry to a number, unless it reaches that already. */
    public void extend(final int last) {
        lasts[size - 1] = end(last);
    }

    /** Removes the entries, and the whole rounds of the next one, whose numbers are all at most {@code aru}. */
    public void prune(final int aru) {
        int used = 0;
        while (used < size && SequenceNumbers.lessOrEqual(lasts[used], aru)) {
            used++;
        }
        if (used > 0) {
            copy(this, used);
        }
        if (size > 0 && SequenceNumbers.lessOrEqual(firsts[0], aru)) {
            firsts[0] += (aru + 1 - firsts[0]) / ownerCounts[0] * ownerCounts[0];
        }
    }

    /** Replaces the content of this table with the entries of another, from the given one on. */
    public void copy(final ReservationTable source, final int from) {
        size = source.size - from;
        System.arraycopy(source.firsts, from, firsts, 0, size);
        System.arraycopy(source.lasts, from, lasts, 0, size);
        System.arraycopy(source.ownerCounts, from, ownerCounts, 0, size);
        System.arraycopy(source.owners, from * OWNERS_MAX, owners, 0, size * OWNERS_MAX);
    }

    /** Encodes the table at an offset of a frame, and returns the offset of its end. */
    public int encode(final Frame frame, final int offset) {
        frame.putInt(offset, size);
        int at = offset + Integer.BYTES;
        for (int entry = 0; entry < size; entry++) {
            frame.putInt(at, firsts[entry]);
            frame.putInt(at + LAST, lasts[entry]);
            frame.putInt(at + OWNER_COUNT, ownerCounts[entry]);
            at += OWNERS;
            for (int position = 0; position < ownerCounts[entry]; position++, at += Integer.BYTES) {
                frame.putInt(at, owner(entry, position));
            }
        }
        return at;
    }

    /** Decodes the table at an offset of a frame, and returns the offset of its end. A malformed or missing table is read as an empty one that ends with the frame. */
    public int decode(final Frame frame, final int offset) {
        size = 0;
        int at = offset + Integer.BYTES;
        final int count = at <= frame.length() ? frame.getInt(offset) : 0;
        if (count < 0 || count > ENTRIES_MAX) {
            return frame.length();
        }
        int room = ALL_OWNERS_MAX;
        for (int entry = 0; entry < count; entry++) {
            final int k = at + OWNERS <= frame.length() ? frame.getInt(at + OWNER_COUNT) : 0;
            if (k < 1 || k > Math.min(OWNERS_MAX, room) || at + OWNERS + k * Integer.BYTES > frame.length()) {
                return frame.length();
            }
            room -= k;
            firsts[entry] = frame.getInt(at);
            lasts[entry] = frame.getInt(at + LAST);
            ownerCounts[entry] = k;
            at += OWNERS;
            for (int position = 0; position < k; position++, at += Integer.BYTES) {
                owners[entry * OWNERS_MAX + position] = frame.getInt(at);
            }
        }
        size = count;
        return at;
    }
}
