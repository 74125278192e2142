package org.gatun.engine.totem.srp.wire;

import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * One node's rating of its incoming links, as in link-state routing (RFC 2328, 12). Immutable.
 * <pre>
 *  offset  size  field        type  meaning
 *       0     4  origin       u32
 *       4     4  incarnation  u32   random; new each time the origin starts
 *       8     4  sequence     u32   +1 for each probe of the origin
 *      12     8  ring_seq     u64   sequence of the last ring that the origin installed
 *      20     2  entries      u16   n, 0..384
 *      22   6*n  links              u32 node id, u16 flags
 *
 *  flags  0x07  the {@link PeerStatus} of that node at the origin
 *         0x08  the silence timeout has expired
 *         0x10  the loss timeout has expired
 *         0x20  that node is a member of the origin's ring
 *         0x40  that node has left or withdrawn
 *         0x80  that node is a member, but the ring has broken: the origin is not operational
 *        0x100  the origin has received the exit notice of that node
 * </pre>
 *
 * @param links one {@link #link} for each node; a node without one is {@code SILENT}. The record takes ownership of
 *     the array and sorts it. A boxed map would take a fifth of the CPU time with which a large ring forms.
 */
@SuppressWarnings("ArrayRecordComponent") // Compared only with hasSameContent.
public record LinkStateAdvertisement(int origin, int incarnation, int sequence, long ringSeq, long[] links) {
    public static final int SILENCE_TIMEOUT = 0x08;
    public static final int LOSS_TIMEOUT = 0x10;
    public static final int MEMBER = 0x20;
    public static final int LEFT = 0x40;
    public static final int GATHERING = 0x80;
    public static final int EXITED = 0x100;

    private static final int STATUS = 0x07;
    private static final PeerStatus[] STATUSES = PeerStatus.values();
    private static final int HEADER_LENGTH = 22;
    private static final int ENTRY_LENGTH = 6;

    public static final int LENGTH_MAX = HEADER_LENGTH + ENTRY_LENGTH * NodeSet.MAX;

    public LinkStateAdvertisement {
        Arrays.sort(links);
    }

    /** Returns the element of {@link #links} for a node and its flags. Elements sort by node id. */
    public static long link(final int nodeId, final int flags) {
        return (long) nodeId << Short.SIZE | flags;
    }

    private static int nodeId(final long link) {
        return (int) (link >> Short.SIZE);
    }

    /** Reads an advertisement at the given offset in a frame; returns null if it is malformed. */
    public static LinkStateAdvertisement decode(final Frame frame, final int at) {
        final int remaining = frame.length() - at;
        if (remaining < HEADER_LENGTH) {
            return null;
        }
        final int entries = frame.getShort(at + 20);
        if (entries > NodeSet.MAX || remaining < HEADER_LENGTH + ENTRY_LENGTH * entries) {
            return null;
        }
        final long[] links = new long[entries];
        for (int i = 0; i < entries; i++) {
            final int entry = at + HEADER_LENGTH + ENTRY_LENGTH * i;
            final int flags = frame.getShort(entry + 4);
            if ((flags & STATUS) >= STATUSES.length) {
                return null;
            }
            links[i] = link(frame.getInt(entry), flags);
        }
        final LinkStateAdvertisement advertisement = new LinkStateAdvertisement(
                frame.getInt(at), frame.getInt(at + 4), frame.getInt(at + 8), frame.getLong(at + 12), links);
        for (int i = 1; i < entries; i++) {
            if (nodeId(links[i]) == nodeId(links[i - 1])) {
                return null;
            }
        }
        return advertisement;
    }

    /** Writes the advertisement and returns the offset after it. */
    public int encode(final Frame frame, final int at) {
        frame.putInt(at, origin);
        frame.putInt(at + 4, incarnation);
        frame.putInt(at + 8, sequence);
        frame.putLong(at + 12, ringSeq);
        frame.putShort(at + 20, links.length);
        int entry = at + HEADER_LENGTH;
        for (final long link : links) {
            frame.putInt(entry, nodeId(link));
            frame.putShort(entry + 4, (int) link);
            entry += ENTRY_LENGTH;
        }
        return entry;
    }

    /** Returns the encoded length in bytes. */
    public int length() {
        return HEADER_LENGTH + ENTRY_LENGTH * links.length;
    }

    /** Returns the nodes that have an entry. */
    public IntStream nodeIds() {
        return Arrays.stream(links).mapToInt(LinkStateAdvertisement::nodeId);
    }

    /** Returns the index of a node's entry in {@link #links}, or -1 if it has none. */
    private int indexOf(final int nodeId) {
        final int found = Arrays.binarySearch(links, link(nodeId, 0));
        final int index = found < 0 ? -found - 1 : found;
        return index < links.length && nodeId(links[index]) == nodeId ? index : -1;
    }

    private int flags(final int nodeId) {
        final int index = indexOf(nodeId);
        return index < 0 ? 0 : (int) links[index] & 0xffff;
    }

    /** Returns true if the origin reports a timeout for any member of its ring. */
    public boolean hasTimedOutAMember() {
        for (final long link : links) {
            if ((link & MEMBER) != 0 && (link & (SILENCE_TIMEOUT | LOSS_TIMEOUT)) != 0) {
                return true;
            }
        }
        return false;
    }

    public PeerStatus status(final int nodeId) {
        return STATUSES[flags(nodeId) & STATUS];
    }

    /** Returns true if the entry of a node has any of the flags. */
    public boolean has(final int nodeId, final int flags) {
        return (flags(nodeId) & flags) != 0;
    }

    /** Returns true if the other advertisement, which may be null, has the same origin, ring and links. */
    public boolean hasSameContent(final LinkStateAdvertisement other) {
        final boolean isOfSameNodeAndRing = other != null && origin == other.origin && ringSeq == other.ringSeq;
        return isOfSameNodeAndRing && Arrays.equals(links, other.links);
    }
}
