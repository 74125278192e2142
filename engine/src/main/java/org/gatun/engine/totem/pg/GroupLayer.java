package org.gatun.engine.totem.pg;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Objects;
import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.MessageKind;
import org.gatun.engine.totem.QuorumRule;
import org.gatun.engine.totem.RingCorruptionError;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.SendQueueLevel;
import org.gatun.engine.totem.TotemGroupListener;
import org.gatun.engine.totem.TotemGroupSender;
import org.gatun.engine.totem.srp.SingleRing;
import org.gatun.engine.totem.srp.buffer.FramePool.PooledFrame;
import org.gatun.engine.totem.srp.ordering.McastSender.SendQueue;
import org.gatun.engine.totem.srp.state.RingCounters;
import org.gatun.engine.totem.srp.state.RingListener;
import org.gatun.engine.totem.srp.unicast.DatagramExchange;
import org.gatun.natives.memory.SegmentView;

/**
 * The Totem process group layer: packs the services' messages into the ring's frames, and unpacks the delivered ones. It
 * is created before the ring and the services, and connected to them with {@link #bind}. Confined to the ring thread.
 *
 * <p>The ring's events may reach this layer late, but in order. The state of the services chooses the send queue, whatever
 * the ring has installed since. The ring sends only the synchronisation queue, from its installation until
 * {@link #applyCommands} reports the end. No ordinary message can therefore enter or block a synchronisation. Receivers
 * reassemble each queue's packets separately, so all fragments of a message must leave through one queue.
 *
 * <pre>
 *  event                                   unsent packets go to       later messages go to
 *  transitional change                     the previous queue         the synchronisation queue
 *  synchronisationComplete                 the ordinary queue         the ordinary queue
 *  the same, but the ring has moved on     the synchronisation queue  the ordinary queue
 *  the same, but a message is partly sent  the synchronisation queue  the ordinary queue
 * </pre>
 */
public final class GroupLayer implements TotemGroupSender, RingListener {
    /** Maximum packing overhead per frame, in bytes, assumed when calculating queue capacity. */
    private static final int PACKING_OVERHEAD = 16;

    private final int localNodeId;
    private final int packetMax;
    private final SegmentView[] groupHeaders = new SegmentView[GroupName.values().length];
    private final SegmentView headView = new SegmentView();
    private final SegmentView bodyView = new SegmentView();
    private final FragmentResendBuffer interrupted = new FragmentResendBuffer();
    private SingleRing ring;
    private DatagramExchange datagrams;
    private TotemGroupListener services;
    private MessagePacker packer;
    private MessageUnpacker unpacker;
    private SendQueueLevel level = SendQueueLevel.GOOD;
    private RingId servicesRingId = RingId.NONE;
    private int maxUnits;
    private int reserved;

    // The commands that wait for applyCommands, because the services may run inside a call of the ring.
    private QuorumRule quorumRule;
    private boolean endsSynchronisation;
    private boolean requestsCallback;

    /**
     * Creates the layer.
     *
     * @param arena the arena that owns the group headers
     * @param netMtu the ring's frame size, see {@code TotemParameters.netMtu}
     */
    public GroupLayer(final Arena arena, final int localNodeId, final int netMtu) {
        this.localNodeId = localNodeId;
        this.packetMax = netMtu - PacketFormat.HEADER_LENGTH;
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

    /** Connects this layer. Call it once, before the ring starts. Invalid packets count as dropped messages. */
    public void bind(final SingleRing singleRing, final TotemGroupListener listener, final RingCounters counters) {
        ring = singleRing;
        services = listener;
        datagrams = ring.exchangeDatagrams(listener);
        ring.sender().setPacketHandlers(interrupted, new PacketFragmenter());
        packer = new MessagePacker(ring.sender(), packetMax);
        unpacker = new MessageUnpacker(listener, counters);
        maxUnits = freeUnits();
    }

    @Override
    public int localNodeId() {
        return localNodeId;
    }

    @Override
    public int reserve(final int bodyBytes) {
        final int units = (bodyBytes + GroupName.SERVICES.length()) / (packetMax - PACKING_OVERHEAD) + 1;
        if (units > freeUnits()) {
            return units > maxUnits ? -1 : 0;
        }
        reserved += units;
        return units;
    }

    @Override
    public void release(final int units) {
        reserved -= units;
    }

    /** Returns the reserved frames of the send queue, including the one that C corosync always keeps. */
    public int reserved() {
        return 1 + reserved;
    }

    /** Returns the frames of the send queue that are free or reserved. */
    public int available() {
        return packer.queue.available();
    }

    private int freeUnits() {
        return Math.max(0, available() - reserved());
    }

    @Override
    public SendQueueLevel queueLevel() {
        level = level.at(100 - freeUnits() * 100 / ring.sender().queueCapacity());
        return level;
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
        // Validate the arguments first, so that any later exception indicates corrupt ring state.
        final int headerLength = headerLength(group);
        final int length = headLength + bodyLength;
        final int max = MessageReassemblyBuffer.MAX - headerLength;
        if (length < 0 || length > max) {
            throw new IllegalArgumentException("message too long: length=" + length + ", max=" + max);
        }
        Objects.checkFromIndexSize(headOffset, headLength, head.byteSize());
        Objects.checkFromIndexSize(bodyOffset, bodyLength, body.byteSize());
        try {
            ring.requestSend();
            if (packer.queue.isFull()) {
                return false;
            }
            packer.begin(kind, headerLength + length);
            packer.append(groupHeaders[group.ordinal()], 0, headerLength, length == 0);
            packer.append(headView.wrap(head), headOffset, headLength, bodyLength == 0);
            packer.append(bodyView.wrap(body), bodyOffset, bodyLength, /* last= */ true);
            packer.end();
            return true;
        } catch (final RuntimeException e) {
            throw new RingCorruptionError(e);
        }
    }

    @Override
    public void sendDatagram(
            final int nodeId,
            final MemorySegment head,
            final int headLength,
            final MemorySegment body,
            final long bodyOffset,
            final int bodyLength) {
        datagrams.send(nodeId, head, headLength, body, bodyOffset, bodyLength);
    }

    @Override
    public void synchronisationComplete() {
        final SendQueue ordinary = ring.sender().ordinaryQueue();
        if (servicesRingId.equals(ring.ringId()) && !packer.isMessagePartlySent()) {
            ordinary.takeAll(ring.sender().synchronisationQueue());
        } else {
            packer.flush();
        }
        packer.queue = ordinary;
        unpacker.onSynchronisationEnd();
        endsSynchronisation = true;
    }

    @Override
    public void requestTokenCallback() {
        requestsCallback = true;
    }

    @Override
    public void forceGather() {
        ring.forceGather();
    }

    @Override
    public void updateQuorumRule(final QuorumRule rule) {
        quorumRule = rule;
    }

    /** Returns whether {@link #applyCommands} is due. */
    public boolean hasCommands() {
        return quorumRule != null || endsSynchronisation || requestsCallback;
    }

    /** Passes the services' commands to the ring. All events of the ring must have reached this layer. */
    public void applyCommands() {
        if (quorumRule != null) {
            ring.updateQuorumRule(quorumRule);
            quorumRule = null;
        }
        if (endsSynchronisation) {
            endsSynchronisation = false;
            ring.synchronisationComplete();
        }
        if (requestsCallback) {
            requestsCallback = false;
            ring.requestTokenCallback();
        }
    }

    @Override
    public void onTokenReceived() {
        packer.flush();
    }

    @Override
    public void onUnconfirmedMessages() {
        services.onUnconfirmedMessages();
    }

    @Override
    public void onContestedMessages() {
        services.onContestedMessages();
    }

    @Override
    public void onTokenSent() {
        services.onTokenSent();
    }

    @Override
    public void onSynchronisation() {
        unpacker.onSynchronisationBegin();
    }

    @Override
    public void onConfigurationChange(
            final boolean transitional,
            final RingId ringId,
            final int[] members,
            final int[] left,
            final int[] joined) {
        if (transitional) {
            packer.flush();
            packer.queue = ring.sender().synchronisationQueue();
            // The end of the previous ring's synchronisation must not end this one.
            endsSynchronisation = false;
        } else {
            servicesRingId = ringId;
            interrupted.onNewRing();
        }
        unpacker.onConfigurationChange(transitional, ringId, members, left, joined);
    }

    @Override
    public void onPacket(final PooledFrame packet) {
        unpacker.onPacket(packet);
    }
}
