package org.gatun.engine.totem.pg;

import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.TotemGroupListener;
import org.gatun.engine.totem.srp.state.RingCounters;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.McastMessage;
import org.gatun.natives.memory.SegmentView;

/**
 * Splits packets into messages and reassembles fragmented ones. Each sender has two fragment chains, one for
 * synchronisation and one for regular traffic. A packet's position in the total order determines its chain, so the end
 * of synchronisation must be reported before the next packet. Confined to the ring thread.
 */
final class MessageUnpacker {
    private final TotemGroupListener listener;
    private final RingCounters counters;
    private final GroupName[] groupNames = GroupName.values();
    private final AssemblyTable assemblies = new AssemblyTable();
    private int phase = 1;
    private int[] departed = {};

    // The packet that is being unpacked, and its originator.
    private SegmentView packet;
    private long packetOffset;
    private boolean bigEndian;
    private int originator;

    /** Creates an unpacker that passes complete messages to a listener and counts the dropped ones. */
    MessageUnpacker(final TotemGroupListener listener, final RingCounters counters) {
        this.listener = listener;
        this.counters = counters;
    }

    void onConfigurationChange(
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

    void onSynchronisationBegin() {
        phase = 1;
    }

    void onSynchronisationEnd() {
        phase = 0;
    }

    void onPacket(final Frame next) {
        packet = next.view();
        packetOffset = next.offset() + McastMessage.LENGTH;
        bigEndian = next.isBigEndian();
        originator = next.nodeId();
        if (!PacketFormat.isValid(packet, packetOffset, next.length() - McastMessage.LENGTH, bigEndian)) {
            counters.rxMsgDropped++;
            return;
        }
        final int fragmented = PacketFormat.fragmented(packet, packetOffset);
        final int continuation = PacketFormat.continuation(packet, packetOffset);
        final int count = PacketFormat.count(packet, packetOffset, bigEndian);
        if (fragmented == 0 && continuation == 0 && !assemblies.isInUse(originator, phase)) {
            deliverPieces(0, count);
            return;
        }
        final MessageReassemblyBuffer assembly = assemblies.getOrCreate(originator, phase);
        if (assembly.throwsAway || continuation != assembly.lastFragment) {
            throwAway(assembly, fragmented, count);
        } else {
            deliverFragments(assembly, fragmented, count);
        }
    }

    private void deliverFragments(final MessageReassemblyBuffer assembly, final int fragmented, final int count) {
        assembly.lastFragment = fragmented;
        final int complete = fragmented == 0 ? count : count - 1;
        final boolean assemblesFirst = assembly.length > 0 || complete == 0;
        if (assemblesFirst) {
            if (!assembly.append(packet, packetOffset, 0, bigEndian)) {
                counters.rxMsgDropped++;
                assembly.reset();
                assembly.throwsAway = fragmented != 0;
                return;
            }
            if (complete == 0) {
                return;
            }
            final int total = assembly.length;
            assembly.length = 0;
            deliverMessage(assembly.buffer, 0, total);
        }
        deliverPieces(assemblesFirst ? 1 : 0, complete);
        if (fragmented != 0) {
            assembly.append(packet, packetOffset, count - 1, bigEndian);
        } else {
            assembly.reset();
        }
    }

    /**
     * Discards a packet of a broken fragment chain. A packet that starts a new chain ends the discarding but, as in C
     * corosync, leaves the last fragment number unchanged. The new chain is therefore usually discarded too, up to and
     * including the first unfragmented packet.
     */
    private void throwAway(final MessageReassemblyBuffer assembly, final int fragmented, final int count) {
        assembly.length = 0;
        if (fragmented == 0) {
            assembly.reset();
        } else if (assembly.throwsAway && fragmented == 1) {
            assembly.throwsAway = false;
            assembly.append(packet, packetOffset, count - 1, bigEndian);
        } else {
            assembly.throwsAway = true;
        }
    }

    private void deliverPieces(final int first, final int end) {
        long at = PacketFormat.pieceOffset(packet, packetOffset, first, bigEndian);
        for (int i = first; i < end; i++) {
            final int length = PacketFormat.pieceLength(packet, packetOffset, i, bigEndian);
            deliverMessage(packet, at, length);
            at += length;
        }
    }

    private void deliverMessage(final SegmentView s, final long offset, final int length) {
        final int groups = length < 2 ? 0 : PacketFormat.getShort(s, offset, bigEndian);
        if (groups == 0 || 2 + 2 * groups > length) {
            counters.rxMsgDropped++;
            return;
        }
        long body = offset + 2 + 2L * groups;
        for (int i = 0; i < groups; i++) {
            body += PacketFormat.getShort(s, offset + 2 + 2L * i, bigEndian);
        }
        if (body - offset > length) {
            counters.rxMsgDropped++;
            return;
        }
        for (final GroupName name : groupNames) {
            if (isAddressed(name, s, offset, groups)) {
                listener.onDeliver(name, originator, s.segment(), body, length - (int) (body - offset), bigEndian);
            }
        }
    }

    /**
     * Returns whether a message is addressed to the given group. A message that lists the group several times is
     * delivered only once.
     */
    private boolean isAddressed(final GroupName name, final SegmentView s, final long offset, final int groups) {
        long at = offset + 2 + 2L * groups;
        for (int i = 0; i < groups; i++) {
            final int nameLength = PacketFormat.getShort(s, offset + 2 + 2L * i, bigEndian);
            if (matches(name, s, at, nameLength)) {
                return true;
            }
            at += nameLength;
        }
        return false;
    }

    private static boolean matches(final GroupName name, final SegmentView s, final long offset, final int length) {
        if (name.length() != length) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if (s.getByte(offset + i) != name.byteAt(i)) {
                return false;
            }
        }
        return true;
    }
}
