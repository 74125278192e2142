package org.gatun.engine.totem.srp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.JoinMessage;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedRing;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the member health and frame originators that the ring reports to a transport that filters multicasts by source.
 */
class MemberHealthTest {
    private final ScriptedRing cluster = new ScriptedRing(3, RingSettings.ofThreeNodes());

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void shouldReportStallLongBeforeFailingToReceive() {
        cluster.form(1, 2);
        final SingleRing ring = cluster.node(1).ring;
        assertTrue(ring.isHealthyMember(2));
        assertFalse(ring.isHealthyMember(3));

        cluster.loss = hop -> hop.from() == 2 && hop.type() == TotemHeader.MCAST;
        cluster.node(2).send(7);
        cluster.runUntil("the stall is reported", 1000, c -> !ring.isHealthyMember(2));
        assertEquals(RingState.OPERATIONAL, ring.state());

        cluster.loss = hop -> false;
        cluster.runUntil("the ring recovers", 1000, c -> ring.isHealthyMember(2));
        assertFalse(cluster.node(1).failedToReceive);
    }

    @Test
    void shouldFindOriginatorOfEveryMulticastIncludingLeave() {
        cluster.form(1, 2, 3);
        cluster.node(2).send(7);
        cluster.run(1000);
        cluster.node(3).leave();

        final SingleRing ring = cluster.node(1).ring;
        assertTrue(cluster.sent(0, TotemHeader.JOIN).getLast().join().leave);
        cluster.wire.stream()
                .filter(sent -> sent.to() == 0)
                .forEach(sent -> assertEquals(
                        sent.from(), ring.originatorOf(MemorySegment.ofArray(sent.bytes()), 0, sent.bytes().length)));
        assertEquals(0, ring.originatorOf(MemorySegment.ofArray(new byte[JoinMessage.LENGTH]), 0, JoinMessage.LENGTH));
    }
}
