package org.gatun.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.sim.cluster.SimCluster;
import org.gatun.sim.cluster.SimHost;
import org.gatun.sim.cluster.SimObserver;
import org.gatun.sim.network.Datagram;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.plan.FaultKind;
import org.gatun.sim.plan.SimWorkload;
import org.gatun.sim.ring.TotemFrame;
import org.gatun.sim.run.SimResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Checks what the event loop adds to the protocol: wake-ups and early delivery. Settings are the defaults. */
@ExtendWith(DisableLoggingExtension.class)
final class EventLoopTest {
    private static final int SENDER = 2;
    private static final int IDLE_MS = 100;

    /** For each token that the sender has forwarded after a message, whether its clients had their messages by then. */
    private final List<Boolean> visits = new ArrayList<>();

    private final ClusterPlan plan = new ClusterPlan(1, 3);
    private SimCluster cluster;

    /** Plays a script on an idle ring of three nodes. */
    private void play(final Runnable script) {
        plan.load = SimWorkload.SERIAL;
        final SimObserver observer = new SimObserver() {
            private boolean sentMessage;

            @Override
            public void sent(final long nowNs, final Datagram datagram, final long arrivalNs) {
                final TotemFrame frame = new TotemFrame(datagram.bytes());
                if (datagram.from() == SENDER && frame.type() == TotemFrame.MCAST) {
                    sentMessage = true;
                } else if (datagram.from() == SENDER && sentMessage && frame.type() == TotemFrame.TOKEN) {
                    sentMessage = false;
                    visits.add(cluster.host(SENDER).clients.areDone());
                }
            }
        };
        assertNull(SimResult.of(plan, observer, started -> {
                    cluster = started;
                    cluster.hosts().forEach(SimHost::start);
                    cluster.awaitRings(List.of(cluster.hosts()));
                    visits.clear();
                    script.run();
                    cluster.awaitRings(List.of(cluster.hosts()));
                    cluster.settled();
                })
                .failure());
    }

    @Test
    void shouldDeliverToTheSenderBeforeTheTokenLeaves() {
        // With a C member, the message is sent at a token visit.
        plan.engines = List.of(ClusterPlan.Engine.GATUN, ClusterPlan.Engine.GATUN, ClusterPlan.Engine.C_STAND_IN);
        play(() -> cluster.host(SENDER).clients.send(1));
        assertEquals(List.of(true), visits, "delivered before the token left");
    }

    /** The token is held for hundreds of milliseconds, and the earliest retransmission takes one. */
    @Test
    void shouldWakeAnIdleRingWithoutWaitingForATimer() {
        play(() -> {
            for (final SimHost host : cluster.hosts().reversed()) {
                host.clients.send(1);
                cluster.run(1);
                assertTrue(host.clients.areDone(), "delivered within a millisecond");
                cluster.run(IDLE_MS);
            }
        });
    }

    @Test
    void shouldWakeForATimerWhenNothingArrives() {
        play(() -> {
            final SimHost host = cluster.host(SENDER);
            host.clients.send(1);
            cluster.run(1);
            final Fault cut = cluster.begin(Fault.ofPaths(FaultKind.CUT, Fault.paths(3, (_, _) -> true), 0, 0));
            cluster.run(host.ring().parameters().token() + 3);
            assertEquals(RingState.GATHER, host.ring().state());
            cluster.end(cut);
        });
    }

    /** Two clients each send a message when their last one is delivered. Without reservations, a visit carries two. */
    @Test
    void shouldSendASeriesWithFewerTokenVisitsThanMessages() {
        final int messages = 1000;
        play(() -> cluster.host(SENDER).clients.send(messages));
        assertTrue(visits.size() < messages / 4, () -> visits.size() + " visits");
    }
}
