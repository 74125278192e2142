package org.gatun.engine.totem.srp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.gatun.engine.config.model.TotemParametersBuilder;
import org.gatun.engine.totem.StubRingHost;
import org.gatun.engine.totem.srp.buffer.FramePool.PooledFrame;
import org.gatun.engine.totem.srp.state.FailureDetector;
import org.gatun.engine.totem.srp.state.RingCounters;
import org.gatun.engine.totem.srp.state.RingEventListener;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.JoinMessage;
import org.gatun.engine.totem.srp.wire.LinkStateAdvertisement;
import org.gatun.engine.totem.srp.wire.McastMessage;
import org.gatun.engine.totem.srp.wire.NodeSet;
import org.gatun.engine.totem.srp.wire.PeerStatus;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.junit.jupiter.api.Test;

/** Tests one node's ring without a cluster. The scenarios with several nodes are in the module {@code sim}. */
final class SingleRingTest {
    private static final long MS = 1_000_000;
    /** The duration of each duty cycle that the counters are told. */
    private static final int TOKEN_WORKLOAD_MS = 3;

    private final RecordingRingHost host = new RecordingRingHost();
    private long nowNs = 5000 * MS;
    private final RingCounters counters = new RingCounters();
    private SingleRing ring;

    private void start(final Arena arena) {
        ring = new SingleRing(
                new TotemParametersBuilder(3).build(1),
                host,
                host,
                host,
                counters,
                new RingEventListener() {},
                StubRingHost.options(arena, bound -> bound / 2));
        ring.start(nowNs);
    }

    private void form(final Arena arena) {
        start(arena);
        ring.onInterfaceChange(/* up= */ true, nowNs);
        run(1000);
        ring.synchronisationComplete();
    }

    /** Runs the timers that expire within the given time. */
    private void run(final long ms) {
        final long endNs = nowNs + ms * MS;
        for (int steps = 0; ring.nextDeadlineNs(nowNs) <= endNs; steps++) {
            assertTrue(steps < 10_000, "livelock");
            nowNs = Math.max(nowNs, ring.nextDeadlineNs(nowNs));
            ring.doWork(nowNs);
            counters.onCycleEnd(TOKEN_WORKLOAD_MS * MS);
        }
        nowNs = endNs;
    }

    private void receive(final byte[] frame, final int length) {
        ring.onFrame(MemorySegment.ofArray(frame), 0, length, nowNs);
    }

    private void send(final int value) {
        ring.requestSend();
        final PooledFrame frame = ring.sender().claim(Integer.BYTES);
        frame.putInt(McastMessage.LENGTH, value);
        frame.setLength(McastMessage.LENGTH + Integer.BYTES);
        ring.sender().ordinaryQueue().add(frame, /* isSafe= */ false);
    }

    @Test
    void shouldDoNothingBeforeTheInterfaceIsUp() {
        start(Arena.ofAuto());
        final NodeSet other = new NodeSet();
        other.add(2);
        final byte[] join = new byte[JoinMessage.LENGTH_MAX];
        receive(join, JoinMessage.encode(new Frame(MemorySegment.ofArray(join)), 2, 4, other, new NodeSet()));
        assertEquals(List.of(), host.destinations);
        ring.onInterfaceChange(/* up= */ true, nowNs);
        assertEquals(RingState.GATHER, ring.state());
        assertFalse(host.destinations.isEmpty());
    }

    @Test
    void shouldMeasureTheTimeOfATokenVisit() {
        form(Arena.ofAuto());
        send(7);
        run(700);
        assertEquals(TOKEN_WORKLOAD_MS, counters.meanTokenWorkloadMs());
    }

    /** Each frame is a heap segment of its exact length, so any out-of-bounds read throws. */
    @Property(tries = 500)
    void shouldDropRandomBytes(@ForAll @Size(max = 200) final byte[] bytes, @ForAll @IntRange(max = 6) final int type) {
        try (Arena arena = Arena.ofConfined()) {
            host.deliveries.clear();
            counters.clear();
            form(arena);
            receive(bytes, bytes.length);
            assertEquals(1, counters.rxMsgDropped);
            final byte[] framed = Arrays.copyOf(bytes, Math.max(bytes.length, TotemHeader.LENGTH));
            framed[0] = 0x70;
            framed[1] = (byte) 0xc0;
            framed[2] = 3;
            framed[3] = (byte) type;
            receive(framed, framed.length);
            run(1);
            // Random bytes can be a valid merge detect or join, which starts a gather.
            send(7);
            for (int second = 0; second < 20 && host.deliveries.isEmpty(); second++) {
                run(990);
                if (ring.state() == RingState.OPERATIONAL) {
                    ring.synchronisationComplete();
                }
                run(10);
            }
            assertEquals(RingState.OPERATIONAL, ring.state());
            assertEquals(List.of(1), Arrays.stream(ring.members()).boxed().toList());
            assertEquals(List.of("1:7"), host.deliveries);
        }
    }

    /**
     * A node that resumes reads the probes from the start of its pause, and so sees no silence before the gap that
     * follows while its knet links are down.
     */
    @Test
    void shouldTakeALongGapInTheProbesForAnOutageAndNotForLoss() {
        final FailureDetector detector = host.context(3).detector;
        IntStream.concat(IntStream.range(0, 32), IntStream.range(50, 53))
                .forEach(sequence -> detector.onProbe(new LinkStateAdvertisement(2, 1, sequence, 0, new long[0]), 0));
        assertEquals(PeerStatus.USABLE, detector.status(2, 0));
    }
}
