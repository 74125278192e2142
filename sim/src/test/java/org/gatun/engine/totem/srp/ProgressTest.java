package org.gatun.engine.totem.srp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import org.gatun.engine.totem.RingProgress;
import org.gatun.engine.totem.RingProgress.Obstacle;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedNode;
import org.gatun.sim.cluster.ScriptedRing;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the watermark of every member, in a ring of Gatun nodes and in one with a stand-in for C corosync. */
@ParameterizedClass
@ValueSource(booleans = {false, true})
class ProgressTest {
    private static final int TOKEN_MS = 3650;

    private final ScriptedRing cluster = new ScriptedRing(3, RingSettings.ofThreeNodes());

    ProgressTest(final boolean isMixed) {
        if (isMixed) {
            cluster.node(3).capabilities.clear();
        }
        cluster.recording = false;
        cluster.latencyNs = ScriptedRing.MS;
        cluster.form(1, 2, 3);
        cluster.runUntil("one ring", 20_000, all -> all.nodes.stream().allMatch(node -> node.operational(1, 2, 3)));
        cluster.run(2000);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void assertStalled(final int lagMs, final Obstacle obstacle, final int nodeId) {
        for (final ScriptedNode node : cluster.nodes) {
            final RingProgress progress = node.ring.progress(node.nowNs());
            assertTrue(progress.lagMs() >= lagMs, progress::toString);
            assertEquals(new RingProgress(progress.lagMs(), obstacle, nodeId), progress);
        }
    }

    private void assertProgress() {
        for (final ScriptedNode node : cluster.nodes) {
            final RingProgress progress = node.ring.progress(node.nowNs());
            assertTrue(progress.lagMs() < TOKEN_MS / 2, progress::toString);
        }
    }

    @Test
    void shouldProveProgressAtAnyLoad() {
        final Random random = new Random(1);
        for (final int stepsPerMessage : new int[] {1000, 100, 30, 1}) {
            for (int step = 0; step < 1500; step++) {
                if (random.nextInt(stepsPerMessage) == 0) {
                    cluster.node(1 + random.nextInt(3)).send(step);
                }
                cluster.run(Math.min(20, 3 * stepsPerMessage));
                assertProgress();
            }
        }
    }

    @Test
    void shouldStallWithoutTheTokenAndWhileARingForms() {
        cluster.loss = hop -> true;
        cluster.run(TOKEN_MS / 2);
        assertStalled(TOKEN_MS / 2, Obstacle.TOKEN, 0);
        cluster.run(TOKEN_MS);
        assertStalled(TOKEN_MS, Obstacle.MEMBERSHIP, 0);
    }

    @Test
    void shouldStallWhileAMemberLacksAMessageAlthoughTheTokenRotates() {
        cluster.loss = hop -> hop.to().id == 3 && hop.type() == TotemHeader.MCAST;
        cluster.node(2).send(1);
        cluster.run(TOKEN_MS / 2 + 10);
        assertStalled(TOKEN_MS / 2, Obstacle.RETRANSMISSION, 3);
        cluster.loss = hop -> false;
        cluster.run(TOKEN_MS / 2);
        assertProgress();
    }

    @Test
    void shouldStallUntilTheServicesHaveSynchronised() {
        cluster.nodes.forEach(node -> node.holdsSynchronisation = true);
        cluster.node(1).ring.forceGather();
        cluster.run(TOKEN_MS);
        assertStalled(TOKEN_MS, Obstacle.SYNCHRONISATION, 0);
        cluster.nodes.forEach(ScriptedNode::completeSynchronisation);
        cluster.run(TOKEN_MS / 4);
        assertProgress();
    }

    @Test
    void shouldCountTheTimeInTheSendQueue() {
        cluster.latencyNs = 20 * ScriptedRing.MS;
        for (int i = 0; i < 1000; i++) {
            cluster.node(2).send(i);
        }
        cluster.run(TOKEN_MS / 2 + 120);
        assertStalled(TOKEN_MS / 2, Obstacle.BACKLOG, 0);
    }
}
