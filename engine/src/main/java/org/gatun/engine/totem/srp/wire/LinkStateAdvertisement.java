package org.gatun.engine.totem.srp.wire;

import java.lang.foreign.MemorySegment;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One node's rating of its incoming links, as in link-state routing (RFC 2328, 12). Immutable.
 * <pre>
 *  offset  size  field        type  meaning
 *       0     4  origin       u32
 *       4     4  incarnation  u32   random; new each time the origin starts
 *       8     4  sequence     u32   +1 for each probe of the origin
 *      12     8  ring_seq     u64   sequence of the last ring that the origin installed
 *      20     2  entries      u16   n, 0..384
 *      22   5*n  links              u32 node id, u8 flags
 *
 *  flags  0x07  the {@link PeerStatus} of that node at the origin
 *         0x08  the silence timeout has expired
 *         0x10  the loss timeout has expired
 *         0x20  that node is a member of the origin's ring
 *         0x40  that node has left or exited
 *         0x80  that node is a member, but the ring has broken: the origin is not operational
 * </pre>
 *
 * @param links flags by node id; a node without an entry is {@code SILENT}
 */
public record LinkStateAdvertisement(
        int origin, int incarnation, int sequence, long ringSeq, SortedMap<Integer, Integer> links) {
    public static final int SILENCE_TIMEOUT = 0x08;
    public static final int LOSS_TIMEOUT = 0x10;
    public static final int MEMBER = 0x20;
    public static final int DEPARTED = 0x40;
    public static final int GATHERING = 0x80;

    private static final int STATUS = 0x07;
    private static final PeerStatus[] STATUSES = PeerStatus.values();
    private static final int HEADER_LENGTH = 22;
    private static final int ENTRY_LENGTH = 5;

    public static final int LENGTH_MAX = HEADER_LENGTH + ENTRY_LENGTH * NodeSet.MAX;

    public LinkStateAdvertisement {
        links = Collections.unmodifiableSortedMap(links);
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
        final SortedMap<Integer, Integer> links = new TreeMap<>();
        for (int i = 0; i < entries; i++) {
            final int entry = at + HEADER_LENGTH + ENTRY_LENGTH * i;
            final int flags = frame.getByte(entry + 4);
            if ((flags & STATUS) >= STATUSES.length || links.put(frame.getInt(entry), flags) != null) {
                return null;
            }
        }
        return new LinkStateAdvertisement(
                frame.getInt(at), frame.getInt(at + 4), frame.getInt(at + 8), frame.getLong(at + 12), links);
    }

    /** Writes the advertisement and returns the offset after it. */
    public int encode(final MemorySegment s, final int o) {
        Wire.putInt(s, o, origin);
        Wire.putInt(s, o + 4, incarnation);
        Wire.putInt(s, o + 8, sequence);
        Wire.putLong(s, o + 12, ringSeq);
        Wire.putShort(s, o + 20, links.size());
        int entry = o + HEADER_LENGTH;
        for (final var link : links.entrySet()) {
            Wire.putInt(s, entry, link.getKey());
            Wire.putByte(s, entry + 4, link.getValue());
            entry += ENTRY_LENGTH;
        }
        return entry;
    }

    /** Returns the encoded length in bytes. */
    public int length() {
        return HEADER_LENGTH + ENTRY_LENGTH * links.size();
    }

    public PeerStatus status(final int nodeId) {
        return STATUSES[links.getOrDefault(nodeId, 0) & STATUS];
    }

    /** Returns true if the entry of a node has any of the flags. */
    public boolean has(final int nodeId, final int flags) {
        return (links.getOrDefault(nodeId, 0) & flags) != 0;
    }

    /** Returns true if the other advertisement, which may be null, has the same origin, ring and links. */
    public boolean hasSameContent(final LinkStateAdvertisement other) {
        return other != null && origin == other.origin && ringSeq == other.ringSeq && links.equals(other.links);
    }
}
