package org.gatun.engine.totem.pg;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.TotemGroupListener;

/**
 * Splits packets into messages and reassembles fragmented ones. Each sender has two fragment chains, one for
 * synchronisation and one for regular traffic. A packet's position in the total order determines its chain, so the end
 * of synchronisation must be reported before the next packet. Confined to the service thread.
 */
public final class MessageUnpacker implements PacketListener {
    private final TotemGroupListener listener;
    private final GroupCounters counters;
    private final GroupName[] groupNames = GroupName.values();
    private final AssemblyTable assemblies = new AssemblyTable();
    private int phase = 1;
    private int[] departed = {};

    /** Creates an unpacker that passes complete messages to a listener and counts the dropped ones. */
    public MessageUnpacker(final TotemGroupListener listener, final GroupCounters counters) {
        this.listener = listener;
        this.counters = counters;
    }

    @Override
    public void onConfigurationChange(
            final boolean transitional,
            final RingId ringId,
            final int[] members,
            final int[] left,
            final int[] joined) {
        if (transitional) {
            departed = left;
        } else {
            // Discard only now: safe messages of departed nodes are still delivered in the transitional configuration.
            for (final int id : departed) {
                assemblies.discard(id);
            }
        }
        listener.onConfigurationChange(transitional, ringId, members, left, joined);
    }

    @Override
    public void onSynchronisation(final boolean begins) {
        phase = begins ? 1 : 0;
    }

    @Override
    public void onTokenSent() {
        listener.onTokenSent();
    }

    @Override
    public void onPacket(
            final int nodeId, final MemorySegment s, final long offset, final int length, final boolean bigEndian) {
        if (!PacketFormat.isValid(s, offset, length, bigEndian)) {
            counters.packetsDropped++;
            return;
        }
        final int fragmented = PacketFormat.fragmented(s, offset);
        final int continuation = PacketFormat.continuation(s, offset);
        final int count = PacketFormat.count(s, offset, bigEndian);
        final long pieces = offset + PacketFormat.HEADER_LENGTH + 2L * count;
        final MessageReassemblyBuffer assembly = assemblies.unfinished(nodeId, phase);
        if (assembly == null && fragmented == 0 && continuation == 0) {
            deliverPieces(nodeId, s, offset, pieces, 0, count, bigEndian);
            return;
        }
        deliverFragments(
                assembly == null ? assemblies.getOrCreate(nodeId, phase) : assembly,
                nodeId,
                s,
                offset,
                pieces,
                fragmented,
                continuation,
                count,
                bigEndian);
    }

    private void deliverFragments(
            final MessageReassemblyBuffer assembly,
            final int nodeId,
            final MemorySegment s,
            final long offset,
            final long pieces,
            final int fragmented,
            final int continuation,
            final int count,
            final boolean bigEndian) {
        if (assembly.throwsAway()) {
            throwAway(assembly, s, offset, pieces, fragmented, count, bigEndian);
            return;
        }
        if (continuation != assembly.lastFragment()) {
            if (fragmented == 0) {
                assembly.reset();
            } else {
                assembly.clearData();
                assembly.setThrowAway(true);
            }
            return;
        }
        assembly.setLastFragment(fragmented);
        final int first = PacketFormat.pieceLength(s, offset, 0, bigEndian);
        int from = 0;
        long at = pieces;
        final boolean firstUnfinished = count == 1 && fragmented != 0;
        if (assembly.length() > 0 || firstUnfinished) {
            if (!assembly.append(s, pieces, first)) {
                counters.messagesTooLong++;
                assembly.reset();
                assembly.setThrowAway(fragmented != 0);
                return;
            }
            if (firstUnfinished) {
                return;
            }
            final int total = assembly.length();
            final MemorySegment buffer = assembly.buffer();
            assembly.clearData();
            deliverMessage(nodeId, buffer, 0, total, bigEndian);
            from = 1;
            at += first;
        }
        final int complete = fragmented == 0 ? count : count - 1;
        at = deliverPieces(nodeId, s, offset, at, from, complete, bigEndian);
        if (fragmented != 0) {
            assembly.append(s, at, PacketFormat.pieceLength(s, offset, count - 1, bigEndian));
        } else {
            assembly.reset();
        }
    }

    /**
     * Discards a packet of a broken fragment chain. A packet that starts a new chain ends the discarding but, as in C
     * corosync, leaves the last fragment number unchanged. The new chain is therefore usually discarded too, up to and
     * including the first unfragmented packet.
     */
    private static void throwAway(
            final MessageReassemblyBuffer assembly,
            final MemorySegment s,
            final long offset,
            final long pieces,
            final int fragmented,
            final int count,
            final boolean bigEndian) {
        if (fragmented == 0) {
            assembly.reset();
        } else if (fragmented == 1) {
            assembly.setThrowAway(false);
            assembly.clearData();
            long at = pieces;
            for (int i = 0; i < count - 1; i++) {
                at += PacketFormat.pieceLength(s, offset, i, bigEndian);
            }
            assembly.append(s, at, PacketFormat.pieceLength(s, offset, count - 1, bigEndian));
        }
    }

    private long deliverPieces(
            final int nodeId,
            final MemorySegment s,
            final long offset,
            final long from,
            final int first,
            final int end,
            final boolean bigEndian) {
        long at = from;
        for (int i = first; i < end; i++) {
            final int length = PacketFormat.pieceLength(s, offset, i, bigEndian);
            deliverMessage(nodeId, s, at, length, bigEndian);
            at += length;
        }
        return at;
    }

    private void deliverMessage(
            final int nodeId, final MemorySegment s, final long offset, final int length, final boolean bigEndian) {
        final int groups = length < 2 ? 0 : PacketFormat.getShort(s, offset, bigEndian);
        if (groups == 0 || 2 + 2 * groups > length) {
            counters.packetsDropped++;
            return;
        }
        final long names = offset + 2 + 2L * groups;
        long body = names;
        for (int i = 0; i < groups; i++) {
            body += PacketFormat.getShort(s, offset + 2 + 2L * i, bigEndian);
        }
        if (body - offset > length) {
            counters.packetsDropped++;
            return;
        }
        for (final GroupName name : groupNames) {
            if (isAddressed(name, s, offset, groups, names, bigEndian)) {
                listener.onDeliver(name, nodeId, s, body, length - (int) (body - offset), bigEndian);
            }
        }
    }

    /**
     * Returns whether a message is addressed to the given group. A message that lists the group several times is
     * delivered only once.
     */
    private static boolean isAddressed(
            final GroupName name,
            final MemorySegment s,
            final long offset,
            final int groups,
            final long names,
            final boolean bigEndian) {
        long at = names;
        for (int i = 0; i < groups; i++) {
            final int nameLength = PacketFormat.getShort(s, offset + 2 + 2L * i, bigEndian);
            if (matches(name, s, at, nameLength)) {
                return true;
            }
            at += nameLength;
        }
        return false;
    }

    private static boolean matches(final GroupName name, final MemorySegment s, final long offset, final int length) {
        if (name.length() != length) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if (s.get(ValueLayout.JAVA_BYTE, offset + i) != name.byteAt(i)) {
                return false;
            }
        }
        return true;
    }
}
