package org.gatun.engine.totem.pg;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Objects;
import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.MessageKind;
import org.gatun.engine.totem.Packet;
import org.gatun.engine.totem.PacketListener;
import org.gatun.engine.totem.QuorumRule;
import org.gatun.engine.totem.RingCorruptionError;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.SendQueue;
import org.gatun.engine.totem.srp.SingleRing;
import org.gatun.engine.totem.srp.state.RingListener;
import org.gatun.natives.memory.SegmentView;

/**
 * The Totem process group layer: packs and fragments outgoing messages.
 * Delivered packets are passed on to a {@link MessageUnpacker}. Confined to the ring thread.
 *
 * <p>It is created before the ring, as the ring's listener, and then connected to it with {@link #bind}.
 */
public final class GroupLayer implements SendQueue, RingListener {
    /** Maximum packing overhead per frame, in bytes, assumed when calculating queue capacity. */
    private static final int PACKING_OVERHEAD = 16;

    private final int localNodeId;
    private final int netMtu;
    private final PacketListener packets;
    private final SegmentView[] groupHeaders = new SegmentView[GroupName.values().length];
    private final SegmentView headView = new SegmentView();
    private final SegmentView bodyView = new SegmentView();
    private final FragmentResendBuffer interrupted = new FragmentResendBuffer();
    private SingleRing ring;
    private MessagePacker packer;
    private boolean synchronising = true;
    private long largest;

    /**
     * Creates the layer.
     *
     * @param arena the arena that owns the group headers
     * @param netMtu the ring's frame size, see {@code TotemParameters.netMtu}
     * @param packets receives the packets that the ring delivers
     */
    public GroupLayer(final Arena arena, final int localNodeId, final int netMtu, final PacketListener packets) {
        this.localNodeId = localNodeId;
        this.netMtu = netMtu;
        this.packets = packets;
        for (final GroupName name : GroupName.values()) {
            final SegmentView header = new SegmentView(arena.allocate(headerLength(name)));
            header.putShort(0, (short) 1);
            header.putShort(2, (short) name.length());
            for (int i = 0; i < name.length(); i++) {
                header.putByte(4 + i, name.byteAt(i));
            }
            groupHeaders[name.ordinal()] = header;
        }
    }

    private static int headerLength(final GroupName group) {
        return 4 + group.length();
    }

    /**
     * Checks that a message is small enough for other nodes to reassemble.
     *
     * @param length the total length of both parts, in bytes
     * @throws IllegalArgumentException if the message is too long
     */
    public static void checkLength(final GroupName group, final int length) {
        final int max = MessageReassemblyBuffer.MAX - headerLength(group);
        if (length < 0 || length > max) {
            throw new IllegalArgumentException("message too long: length=" + length + ", max=" + max);
        }
    }

    /** Connects this layer to its ring. Must be called exactly once. */
    public void bind(final SingleRing singleRing) {
        ring = singleRing;
        ring.sender().setPacketHandlers(interrupted, new PacketFragmenter());
        packer = new MessagePacker(ring.sender(), netMtu - PacketFormat.HEADER_LENGTH);
        largest = (long) (ring.sender().available() - 1) * bytesPerUnit();
    }

    @Override
    public int bytesPerUnit() {
        return netMtu - PacketFormat.HEADER_LENGTH - PACKING_OVERHEAD;
    }

    @Override
    public long maximumBytes() {
        return largest;
    }

    @Override
    public int capacity() {
        return ring.sender().queueCapacity();
    }

    @Override
    public int freeUnits() {
        return Math.max(0, ring.sender().available() - 1);
    }

    @Override
    public boolean isSynchronising() {
        return synchronising;
    }

    @Override
    public int localNodeId() {
        return localNodeId;
    }

    @Override
    public boolean multicast(
            final MessageKind kind,
            final GroupName group,
            final MemorySegment head,
            final long headOffset,
            final int headLength,
            final MemorySegment body,
            final long bodyOffset,
            final int bodyLength) {
        checkLength(group, headLength + bodyLength);
        // Validate the arguments first, so that any later exception indicates corrupt ring state.
        Objects.checkFromIndexSize(headOffset, headLength, head.byteSize());
        Objects.checkFromIndexSize(bodyOffset, bodyLength, body.byteSize());
        try {
            final SegmentView groupHeader = groupHeaders[group.ordinal()];
            final int headerLength = headerLength(group);
            final int total = headerLength + headLength + bodyLength;
            ring.requestSend();
            // C corosync's capacity estimate is too low when both parts are large, so also count packets exactly. The
            // queue holds one more frame than it reports, for the packet pending in the packer.
            final int available = ring.sender().available();
            if ((total + packer.pendingLengths()) / bytesPerUnit() + 1 > available
                    || packer.packetsFor(kind, headerLength, headLength, bodyLength) > available) {
                return false;
            }
            packer.begin(kind, total);
            packer.append(groupHeader, 0, headerLength, headLength + bodyLength == 0);
            packer.append(headView.wrap(head), headOffset, headLength, bodyLength == 0);
            packer.append(bodyView.wrap(body), bodyOffset, bodyLength, true);
            packer.end();
            return true;
        } catch (final RuntimeException e) {
            throw new RingCorruptionError(e);
        }
    }

    @Override
    public void synchronisationComplete() {
        ring.synchronisationComplete();
    }

    @Override
    public void requestTokenCallback() {
        ring.requestTokenCallback();
    }

    @Override
    public void forceGather() {
        ring.forceGather();
    }

    @Override
    public void updateQuorumRule(final QuorumRule rule) {
        ring.updateQuorumRule(rule);
    }

    @Override
    public void onTokenReceived() {
        packer.flush();
    }

    @Override
    public void onUnacknowledgedMessages() {
        packets.onUnacknowledgedMessages();
    }

    @Override
    public void onTokenSent() {
        packets.onTokenSent();
    }

    @Override
    public void onSynchronisation(final boolean waiting) {
        synchronising = waiting;
        packets.onSynchronisation(waiting);
    }

    @Override
    public void onConfigurationChange(
            final boolean transitional,
            final RingId ringId,
            final int[] members,
            final int[] left,
            final int[] joined) {
        if (transitional) {
            // The services may have answered a delivery since the visit began. The ring switches its queue next.
            packer.flush();
            synchronising = true;
        } else {
            interrupted.onNewRing();
        }
        packets.onConfigurationChange(transitional, ringId, members, left, joined);
    }

    @Override
    public void onPacket(final Packet packet) {
        packets.onPacket(packet);
    }
}
