package org.gatun.engine.totem.srp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.gatun.engine.AllocationAssertions;
import org.gatun.engine.DaemonJvmExtension;
import org.gatun.engine.config.model.TotemParametersBuilder;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.StubRingHost;
import org.gatun.engine.totem.srp.buffer.FramePool.PooledFrame;
import org.gatun.engine.totem.srp.state.RingCounters;
import org.gatun.engine.totem.srp.state.RingEventListener;
import org.gatun.engine.totem.srp.state.RingListener;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.CommitToken;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.JoinMessage;
import org.gatun.engine.totem.srp.wire.McastMessage;
import org.gatun.engine.totem.srp.wire.NodeSet;
import org.gatun.engine.totem.srp.wire.OrfToken;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Verifies that messages and tokens allocate nothing after warm-up, on a two-node ring whose other member is simulated
 * by the test.
 */
final class RingAllocationTest extends StubRingHost implements RingListener {
    private static final int OTHER = 2;
    private static final int MESSAGES_PER_VISIT = 5;

    private final Frame view = new Frame();
    private final MemorySegment toOther = Arena.ofAuto().allocate(CommitToken.LENGTH_MAX);
    private final MemorySegment frame = Arena.ofAuto().allocate(2000);
    private int toOtherLength;
    private long nowNs = 1_000_000_000L;
    private SingleRing ring;
    private long delivered;
    private long sent;

    @Test
    @ExtendWith(DaemonJvmExtension.class)
    void shouldAllocateNothingWhenWarm() {
        ring = new SingleRing(
                new TotemParametersBuilder(3).build(1),
                this,
                this,
                this,
                new RingCounters(),
                new RingEventListener() {},
                StubRingHost.options(Arena.ofAuto(), bound -> 0));
        ring.start(nowNs);
        ring.onInterfaceChange(/* up= */ true, nowNs);
        form();
        final OrfToken token = new OrfToken(Arena.ofAuto().allocate(OrfToken.LENGTH_MAX));
        visits(token, 30_000);
        AllocationAssertions.assertNone(() -> {
            final long deliveredBefore = delivered;
            final long sentBefore = sent;
            visits(token, 20_000);
            assertEquals(2 * MESSAGES_PER_VISIT * 20_000L, delivered - deliveredBefore);
            assertEquals(MESSAGES_PER_VISIT * 20_000L, sent - sentBefore);
        });
    }

    /** Forms a singleton ring, joins it as the second member and simulates both rotations of the commit token. */
    private void form() {
        work();
        final NodeSet both = new NodeSet();
        both.add(1);
        both.add(OTHER);
        final MemorySegment join = Arena.ofAuto().allocate(JoinMessage.LENGTH_MAX);
        for (int i = 0; i < 3; i++) {
            ring.onFrame(join, 0, JoinMessage.encode(new Frame(join), OTHER, 1, both, new NodeSet()), nowNs);
            work();
        }
        final CommitToken token = new CommitToken();
        for (int rotation = 0; rotation < 2; rotation++) {
            assertTrue(token.decode(view.wrap(toOther, 0, toOtherLength)), "a commit token");
            if (rotation == 0) {
                token.oldRep[1] = OTHER;
                token.oldSeq[1] = 1;
                token.received[1] = 1;
                token.index = 2;
            }
            token.tokenSeq++;
            final MemorySegment out = Arena.ofAuto().allocate(CommitToken.LENGTH_MAX);
            ring.onFrame(out, 0, token.encode(new Frame(out), OTHER), nowNs);
        }
    }

    private void visits(final OrfToken token, final int count) {
        for (int i = 0; i < count; i++) {
            nowNs += 100_000;
            token.decode(view.wrap(toOther, 0, toOtherLength));
            if (ring.state() == RingState.OPERATIONAL) {
                ring.synchronisationComplete();
                sendAndReceive(token);
            }
            token.aru = token.seq;
            token.aruAddr = 0;
            token.tokenSeq++;
            ring.onFrame(token.encoded.segment(), 0, token.encode(OTHER), nowNs);
            work();
        }
    }

    private void sendAndReceive(final OrfToken token) {
        for (int i = 0; i < MESSAGES_PER_VISIT; i++) {
            final PooledFrame own = ring.sender().claim(1000);
            own.setLength(McastMessage.LENGTH + 1000);
            ring.sender().ordinaryQueue().add(own, /* isSafe= */ false);
            token.seq++;
            McastMessage.write(view.wrap(frame, 0, McastMessage.LENGTH), TotemHeader.NOT_ENCAPSULATED, OTHER, 0);
            McastMessage.stamp(view, token.seq, 0, token.ringRep, token.ringSeq);
            ring.onFrame(frame, 0, McastMessage.LENGTH + 1000, nowNs);
        }
    }

    private void work() {
        while (ring.doWork(nowNs) > 0) {
            continue;
        }
    }

    @Override
    public void multicast(final MemorySegment segment, final long offset, final int length) {
        if (view.wrap(segment, offset, length).type() == TotemHeader.MCAST) {
            sent++;
        }
    }

    @Override
    public void sendToken(final int nodeId, final MemorySegment segment, final long offset, final int length) {
        MemorySegment.copy(segment, offset, toOther, 0, length);
        toOtherLength = length;
    }

    @Override
    public void onPacket(final PooledFrame packet) {
        delivered++;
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
