package org.gatun.sim.safety;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.stream.IntStream;
import org.gatun.engine.totem.RingId;
import org.gatun.sim.evs.ProcessId;
import org.gatun.sim.plan.ClusterPlan;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Hand-made histories of one message, which node 4 sends in a ring of four. */
final class UniformDeliveryCheckerTest {
    private static final RingId RING = new RingId(1, 8);

    private final ClusterPlan plan = new ClusterPlan(1, 4);
    private final UniformDeliveryChecker checker = new UniformDeliveryChecker(plan);

    UniformDeliveryCheckerTest() {
        ring(RING.sequence(), 1, 2, 3, 4);
    }

    private static ProcessId client(final int node) {
        return new ProcessId(node, 100);
    }

    private void ring(final long sequence, final Integer... nodes) {
        final List<Integer> members = List.of(nodes);
        for (final int node : members) {
            checker.onView(
                    client(node),
                    members.stream().map(UniformDeliveryCheckerTest::client).toList());
            checker.onRing(client(node), new RingId(nodes[0], sequence), members);
        }
    }

    private void deliver(final boolean quorate, final int... nodes) {
        IntStream.of(nodes).forEach(node -> checker.onMessage(client(node), client(4), 0, quorate, 0));
    }

    /** Delivers the message on quorate nodes, and moves all nodes to the next ring. */
    private void deliverOnlyOn(final int... nodes) {
        deliver(/* quorate= */ true, nodes);
        ring(12, 1, 2, 3, 4);
    }

    private void assertLost() {
        assertEquals(
                UniformDeliveryChecker.VIOLATION,
                assertThrows(AssertionError.class, checker::check)
                        .getMessage()
                        .lines()
                        .findFirst()
                        .orElseThrow());
    }

    @Test
    void shouldAcceptDeliveryByAQuorum() {
        deliverOnlyOn(2, 3, 4);
        assertEquals(1, checker.check());
    }

    @Test
    void shouldRejectDeliveryByHalfOfTheVotes() {
        deliverOnlyOn(1, 4);
        assertLost();
    }

    private void report(final long sequence, final Integer... nodes) {
        List.of(nodes)
                .forEach(node ->
                        checker.onQuorum(node, new RingId(nodes[0], sequence), List.of(nodes), /* quorate= */ true));
    }

    @Test
    void shouldAcceptAMessageThatIsCarriedIntoTheNextQuorateRing() {
        report(8, 1, 2, 3, 4);
        report(12, 1, 2, 3, 4);
        deliverOnlyOn(1, 4);
        assertEquals(1, checker.check());
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void shouldRejectAMessageThatIsCarriedPastAQuorateRingUnlessThatWasUnused(
            final boolean restart, final boolean write) {
        write(0, 1, 2, 3, 4);
        report(8, 1, 2, 3, 4);
        if (restart) {
            List.of(1, 2, 3).forEach(checker::onStop);
        }
        report(10, 1, 2, 3);
        if (write) {
            write(1, 1, 2, 3, 4);
        }
        report(12, 1, 2, 3, 4);
        deliverOnlyOn(4);
        if (restart && !write) {
            assertEquals(1, checker.check());
        } else {
            assertLost();
        }
    }

    private void write(final long counter, final int... receivers) {
        IntStream.of(receivers)
                .forEach(node -> checker.onMessage(client(node), client(1), counter, /* quorate= */ true, 0));
    }

    @Test
    void shouldRejectDifferentMessagesThatAreCarriedIntoOneRing() {
        report(8, 1, 2, 3, 4);
        report(12, 1, 2, 3, 4);
        checker.onMessage(client(2), client(2), 0, /* quorate= */ true, 0);
        deliverOnlyOn(1, 4);
        assertLost();
    }

    @Test
    void shouldCountVotes() {
        deliverOnlyOn(2, 3, 4);
        plan.votes = List.of(3, 1, 1, 1);
        assertLost();
    }

    @Test
    void shouldAcceptTheHalfThatTheTieBreakerPrefers() {
        plan.autoTieBreaker = true;
        deliverOnlyOn(1, 4);
        assertEquals(1, checker.check());
    }

    @Test
    void shouldRejectTheOtherHalf() {
        plan.autoTieBreaker = true;
        deliverOnlyOn(3, 4);
        assertLost();
    }

    @Test
    void shouldAcceptAllMembersOfAQuorateHalf() {
        plan.autoTieBreaker = true;
        ring(10, 2, 4);
        report(10, 2, 4);
        deliverOnlyOn(2, 4);
        assertEquals(0, checker.check());
    }

    @Test
    void shouldRejectOneMemberOfAQuorateHalf() {
        plan.autoTieBreaker = true;
        ring(10, 2, 4);
        report(10, 2, 4);
        deliverOnlyOn(2);
        assertLost();
    }

    @Test
    void shouldRejectAHalfThatHasNotBeenReportedAsQuorate() {
        plan.autoTieBreaker = true;
        ring(10, 2, 4);
        deliverOnlyOn(2, 4);
        assertLost();
    }

    @Test
    void shouldAllowAMinorityToDeliverOnlyAfterItHasReportedTheLossOfQuorum() {
        ring(12, 1, 2);
        deliver(/* quorate= */ false, 4);
        assertEquals(0, checker.check());
        deliver(/* quorate= */ true, 3);
        assertLost();
    }

    @Test
    void shouldCountAMemberThatStopsBeforeItsNextRing() {
        deliver(/* quorate= */ true, 3, 4);
        ring(12, 1);
        checker.onRing(new ProcessId(2, 101), new RingId(2, 16), List.of(2));
        assertEquals(1, checker.check());
        ring(12, 2);
        assertLost();
    }

    @Test
    void shouldCountAMemberWithoutAClientInTheGroup() {
        checker.onView(client(3), List.of(client(1), client(3), client(4)));
        deliverOnlyOn(3, 4);
        assertEquals(1, checker.check());
    }

    @Test
    void shouldNotCountANodeOutsideTheRing() {
        ring(10, 2, 3, 4);
        deliverOnlyOn(3, 4);
        assertLost();
    }

    @Test
    void shouldNotApplyToAMixedRing() {
        deliverOnlyOn(4);
        checker.onMixedRing(new RingId(1, 12));
        assertLost();
        checker.onMixedRing(RING);
        assertEquals(0, checker.check());
    }

    @Test
    void shouldNotApplyToAMinorityOfAMixedRing() {
        checker.onMixedRing(RING);
        ring(10, 4);
        deliverOnlyOn(4);
        assertEquals(0, checker.check());
    }

    @Test
    void shouldNotApplyIfQuorumsNeedNotIntersect() {
        deliverOnlyOn(4);
        plan.device = true;
        assertEquals(0, checker.check());
        plan.device = false;
        plan.twoNode = true;
        assertEquals(0, checker.check());
    }
}
