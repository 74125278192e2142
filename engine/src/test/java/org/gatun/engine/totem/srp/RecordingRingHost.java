package org.gatun.engine.totem.srp;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.config.model.TotemParametersBuilder;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.StubRingHost;
import org.gatun.engine.totem.srp.buffer.FramePool.PooledFrame;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.state.RingCounters;
import org.gatun.engine.totem.srp.state.RingEventListener;
import org.gatun.engine.totem.srp.state.RingListener;
import org.gatun.engine.totem.srp.wire.McastMessage;

/** The transport, store and application of node 1 in a test without other nodes. It records what the ring does. */
final class RecordingRingHost extends StubRingHost implements RingListener {
    /** The destination of each frame that was sent, or 0 for a multicast. */
    final List<Integer> destinations = new ArrayList<>();
    /** The sender and first int of each delivered message. */
    final List<String> deliveries = new ArrayList<>();

    /** Returns the shared fields of a ring with the default parameters for this many nodes. */
    RingContext context(final int nodes) {
        return new RingContext(
                new TotemParametersBuilder(nodes).build(1),
                this,
                this,
                this,
                new RingCounters(),
                new RingEventListener() {},
                StubRingHost.options(Arena.ofAuto(), bound -> 0));
    }

    @Override
    public void multicast(final MemorySegment segment, final long offset, final int length) {
        destinations.add(0);
    }

    @Override
    public void sendToken(final int nodeId, final MemorySegment segment, final long offset, final int length) {
        destinations.add(nodeId);
    }

    @Override
    public void onPacket(final PooledFrame packet) {
        deliveries.add(packet.nodeId() + ":" + packet.getInt(McastMessage.LENGTH));
    }

    @Override
    public void onConfigurationChange(
            final boolean transitional,
            final RingId ringId,
            final int[] members,
            final int[] left,
            final int[] joined) {}

    @Override
    public void onSynchronisation() {}

    @Override
    public void onTokenReceived() {}

    @Override
    public void onUnconfirmedMessages() {}

    @Override
    public void onTokenSent() {}
}
