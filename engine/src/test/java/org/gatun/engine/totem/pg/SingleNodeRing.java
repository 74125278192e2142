package org.gatun.engine.totem.pg;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.gatun.engine.config.model.TotemParametersBuilder;
import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.MessageKind;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.StubRingHost;
import org.gatun.engine.totem.TotemGroupListener;
import org.gatun.engine.totem.TransportControl;
import org.gatun.engine.totem.srp.SingleRing;
import org.gatun.engine.totem.srp.state.RingCounters;
import org.gatun.engine.totem.srp.state.RingEventListener;
import org.gatun.engine.totem.srp.state.RingOptions;
import org.gatun.engine.totem.srp.state.RingState;

/**
 * A single-node ring for tests. Records sent packets and delivered messages while {@link #recording} is set. Not
 * thread-safe.
 */
final class SingleNodeRing extends StubRingHost implements TotemGroupListener, TransportControl, AutoCloseable {
    static final int NODE = 1;
    static final int NET_MTU = 1410;
    static final int MCAST_LENGTH = 45;
    private static final int TYPE_OFFSET = 3;
    private static final int TYPE_MCAST = 1;
    private static final long STEP_NS = 1_000_000;
    /** Omits link state, which makes an isolated node stop multicasting after the consensus timeout. */
    private static final Set<ProtocolExtension> EXTENSIONS =
            Set.of(ProtocolExtension.SAFE_DELIVERY, ProtocolExtension.FAST_RETRANSMIT);

    /** Payloads of the multicasts sent. */
    final List<byte[]> packets = new ArrayList<>();
    /** Messages delivered, without their group headers. */
    final List<byte[]> messages = new ArrayList<>();

    final List<GroupName> groups = new ArrayList<>();
    final RingCounters counters = new RingCounters();
    final GroupLayer layer;
    final SingleRing ring;
    boolean recording = true;
    /** The longest frame that fits one datagram. */
    int maxFrameLength = Integer.MAX_VALUE;

    long delivered;
    private int visitsUntilGather;
    private final Arena arena = Arena.ofConfined();
    private long nowNs = 1_000_000_000L;
    private boolean regular;

    SingleNodeRing() {
        this(NET_MTU);
    }

    SingleNodeRing(final int netMtu) {
        this(netMtu, new TotemParametersBuilder(1));
    }

    SingleNodeRing(final int netMtu, final TotemParametersBuilder parameters) {
        layer = new GroupLayer(arena, NODE, netMtu);
        ring = new SingleRing(
                parameters.with("token", 1000).withNetMtu(netMtu).build(NODE),
                this,
                this,
                layer,
                new RingCounters(),
                new RingEventListener() {},
                new RingOptions(arena, bound -> 0, _ -> 0, RingOptions.SMALL_RING_MAX, this, EXTENSIONS, null));
        layer.bind(ring, this, counters);
    }

    /** Starts the ring and completes its first synchronisation. */
    SingleNodeRing started() {
        ring.start(nowNs);
        ring.onInterfaceChange(/* up= */ true, nowNs);
        for (int i = 0; i < 10_000 && !regular; i++) {
            run(1);
        }
        if (ring.state() != RingState.OPERATIONAL) {
            throw new AssertionError("no ring: state=" + ring.state());
        }
        completeSynchronisation();
        run(10);
        packets.clear();
        return this;
    }

    void run(final int ms) {
        for (int i = 0; i < ms; i++) {
            nowNs += STEP_NS;
            for (int calls = 0; calls < 64 && ring.doWork(nowNs) > 0; calls++) {
                continue;
            }
        }
    }

    /** Runs the ring until it has multicast at least one more packet. */
    void runUntilNextPacket() {
        final int before = packets.size();
        for (int i = 0; i < 10_000 && packets.size() == before; i++) {
            nowNs += STEP_NS;
            ring.doWork(nowNs);
        }
    }

    /** Enters the gather state, in which nothing is sent. */
    void gather() {
        regular = false;
        ring.forceGather();
        ring.doWork(nowNs);
    }

    /** Runs the ring for the given number of token visits, and then enters the gather state. */
    void gatherAfterVisits(final int visits) {
        visitsUntilGather = visits;
        ring.requestTokenCallback();
        regular = false;
        while (ring.state() == RingState.OPERATIONAL && !regular) {
            ring.doWork(nowNs += STEP_NS);
        }
    }

    @Override
    public int maxUnfragmentedLength() {
        return maxFrameLength;
    }

    /** Installs and synchronises the ring after {@link #gather}. {@link #packets} then starts with that ring. */
    void installRing() {
        for (int i = 0; i < 10_000 && !regular; i++) {
            run(1);
        }
        run(10);
        packets.clear();
        completeSynchronisation();
    }

    void completeSynchronisation() {
        layer.synchronisationComplete();
        layer.applyCommands();
    }

    boolean send(final MemorySegment s, final int headLength, final int bodyLength) {
        return layer.multicast(MessageKind.AGREED, GroupName.SERVICES, s, 0, headLength, s, headLength, bodyLength);
    }

    boolean sendInNewPacket(final MemorySegment s, final int length) {
        return layer.multicast(MessageKind.NEW_PACKET, GroupName.SERVICES, s, 0, length, s, 0, 0);
    }

    @Override
    public void close() {
        arena.close();
    }

    @Override
    public void multicast(final MemorySegment segment, final long offset, final int length) {
        if (recording && segment.get(ValueLayout.JAVA_BYTE, offset + TYPE_OFFSET) == TYPE_MCAST) {
            packets.add(bytes(segment, offset + MCAST_LENGTH, length - MCAST_LENGTH));
        }
    }

    static byte[] bytes(final MemorySegment segment, final long offset, final int length) {
        final byte[] bytes = new byte[length];
        MemorySegment.copy(segment, ValueLayout.JAVA_BYTE, offset, bytes, 0, length);
        return bytes;
    }

    @Override
    public void onDeliver(
            final GroupName group,
            final int nodeId,
            final MemorySegment message,
            final long offset,
            final int length,
            final boolean foreignOrder) {
        delivered += length;
        if (recording) {
            groups.add(group);
            messages.add(bytes(message, offset, length));
        }
    }

    @Override
    public void onConfigurationChange(
            final boolean transitional,
            final RingId ringId,
            final int[] members,
            final int[] left,
            final int[] joined) {
        regular |= !transitional;
    }

    @Override
    public void onUnconfirmedMessages() {}

    @Override
    public void onTokenSent() {
        if (--visitsUntilGather > 0) {
            ring.requestTokenCallback();
        } else if (visitsUntilGather == 0) {
            ring.onInterfaceChange(/* up= */ true, nowNs);
        }
    }

    @Override
    public void sendToken(final int nodeId, final MemorySegment segment, final long offset, final int length) {
        throw new AssertionError("a single-node ring has no peer: nodeid=" + nodeId);
    }
}
