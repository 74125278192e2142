package org.gatun.sim.evs;

import static org.gatun.sim.evs.EvsProperty.HOLDER_NUMBERS;
import static org.gatun.sim.evs.EvsProperty.NO_HOLES;
import static org.gatun.sim.evs.EvsProperty.NO_HOLES_BUT_DEPARTED;
import static org.gatun.sim.evs.EvsProperty.NUMBERED_AFTER_DELIVERY;
import static org.gatun.sim.evs.EvsProperty.ONE_MESSAGE_A_NUMBER;
import static org.gatun.sim.evs.EvsProperty.REQUESTS;
import static org.gatun.sim.evs.EvsProperty.RESERVED;
import static org.gatun.sim.evs.EvsProperty.WINDOWS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import org.gatun.engine.totem.RingId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the rules for a parked token with hand-written traces. Each starts when the representative holds the token and
 * has reserved the numbers 1, 3, 5 and 7 for b, and 2, 4, 6 and 8 for c.
 */
final class ReservationTraceTest {
    private static final RingId RING = new RingId(1, 4);
    private static final int WINDOW = 4;
    private static final int VISIT = 3;

    private static final boolean PARKED = true;
    private static final boolean NOT_PARKED = false;

    private final Trace trace = new Trace();
    private final ProcessTrace rep = trace.process(1);
    private final ProcessTrace b = trace.process(2);
    private final ProcessTrace c = trace.process(3);
    private int tokenSeq;

    @BeforeEach
    void park() {
        for (final ProcessTrace process : trace.processes()) {
            process.limits(WINDOW, VISIT, /* whileParked= */ true);
            process.install(ConfigurationId.regular(RING), 1, 2, 3);
        }
        visit(b, 0, NOT_PARKED);
        visit(c, 0, NOT_PARKED);
        accept(rep, 0, NOT_PARKED);
        rep.reserve(RING, 1, 8, List.of(2, 3));
    }

    @Test
    void shouldAcceptParkingProbingAndUnparking() {
        b.skip(0, 1);
        send(c, 2);
        deliver(rep, c, 2);
        pass(rep, 0, PARKED);
        accept(b, 0, PARKED);
        pass(b, 1, PARKED);
        accept(c, 1, PARKED);
        pass(c, 2, PARKED);
        accept(rep, 2, PARKED);
        send(rep, 9);
        pass(rep, 9, NOT_PARKED);
        accept(b, 9, NOT_PARKED);
        List.of(3, 5, 7).forEach(seq -> b.skip(0, seq));
        send(b, 10);
        pass(b, 10, NOT_PARKED);
        require();
    }

    @Test
    void shouldDetectMessageWithAnotherNodesNumber() {
        send(b, 2);
        require(RESERVED);
    }

    @Test
    void shouldDetectSkipOfAnotherNodesNumber() {
        b.skip(0, 2);
        require(RESERVED);
    }

    @Test
    void shouldDetectNumberThatIsSkippedAndSent() {
        b.skip(0, 1);
        send(b, 1);
        require(ONE_MESSAGE_A_NUMBER);
    }

    @Test
    void shouldDetectRetransmittedSkipOfAMessage() {
        send(b, 1);
        rep.retransmit(2, 0, ProcessTrace.skipCounter(1), RING, 1, 0);
        require(ONE_MESSAGE_A_NUMBER);
    }

    @Test
    void shouldDetectUnreservedNumberWithoutTheToken() {
        b.skip(0, 9);
        require(HOLDER_NUMBERS);
    }

    @Test
    void shouldDetectNumberAssignedWithAParkedToken() {
        send(c, 8);
        pass(rep, 8, PARKED);
        accept(b, 8, PARKED);
        send(b, 9);
        require(HOLDER_NUMBERS);
    }

    @Test
    void shouldDetectNumberUsedBeforeItsReservation() {
        send(b, 9);
        rep.reserve(RING, 9, 9, List.of(2));
        require(RESERVED, HOLDER_NUMBERS);
    }

    @Test
    void shouldDetectOverlappingReservations() {
        rep.reserve(RING, 8, 9, List.of(2));
        require(RESERVED);
    }

    @Test
    void shouldDetectReservationByAnotherMember() {
        pass(rep, 0, PARKED);
        accept(b, 0, PARKED);
        b.reserve(RING, 1, 1, List.of(2));
        require(RESERVED);
    }

    @Test
    void shouldDetectReservationOfAnAssignedNumber() {
        send(rep, 9);
        rep.reserve(RING, 9, 9, List.of(2));
        require(RESERVED);
    }

    @Test
    void shouldDetectReservationAfterUnparking() {
        pass(rep, 8, NOT_PARKED);
        rep.reserve(RING, 9, 9, List.of(2));
        require(HOLDER_NUMBERS);
    }

    @Test
    void shouldDetectUnparkingBelowAReservedNumber() {
        pass(rep, 7, NOT_PARKED);
        require(HOLDER_NUMBERS);
    }

    @Test
    void shouldDetectUnparkingByAnotherMember() {
        pass(rep, 0, PARKED);
        accept(b, 0, PARKED);
        pass(b, 0, NOT_PARKED);
        require(HOLDER_NUMBERS);
    }

    @Test
    void shouldDetectParkedTokenRaisedToAnUnusedNumber() {
        pass(rep, 1, PARKED);
        require(HOLDER_NUMBERS);
    }

    @Test
    void shouldDetectRequestAboveTheRaisedSeq() {
        send(c, 2);
        pass(rep, 0, PARKED);
        accept(b, 0, PARKED);
        b.requestRetransmit(RING, 2, 0);
        pass(b, 2, PARKED);
        require();
        accept(c, 2, PARKED);
        c.requestRetransmit(RING, 3, 0);
        pass(c, 2, PARKED);
        require(REQUESTS);
    }

    @Test
    void shouldDetectHoleWithoutASkip() {
        send(b, 1);
        send(b, 3);
        deliver(rep, b, 1);
        deliver(rep, b, 3);
        require(NO_HOLES);
    }

    @Test
    void shouldDetectSkipAfterTheDeliveryOfAHigherNumber() {
        send(c, 2);
        deliver(rep, c, 2);
        b.skip(0, 1);
        require(NUMBERED_AFTER_DELIVERY);
    }

    @Test
    void shouldExcuseOnlyUnusedNumbersOfASurvivor() {
        send(b, 1);
        send(b, 3);
        deliver(rep, b, 1);
        rep.install(new ConfigurationId(new RingId(1, 8), RING), 1, 2, 3);
        deliver(rep, b, 3);
        require();
        send(c, 2);
        require(NO_HOLES_BUT_DEPARTED);
    }

    @Test
    void shouldDetectTooManyMessagesBetweenTwoVisits() {
        List.of(1, 3, 5).forEach(seq -> send(b, seq));
        require();
        send(b, 7);
        require(WINDOWS);
    }

    @Test
    void shouldCountOnlyMessagesSentWithTheTokenTowardsTheWindow() {
        List.of(1, 3, 5).forEach(seq -> send(b, seq));
        rep.burst();
        send(rep, 9);
        rep.burst();
        send(rep, 10);
        pass(rep, 10, NOT_PARKED);
        accept(b, 10, NOT_PARKED);
        List.of(11, 12, 13).forEach(seq -> send(b, seq));
        pass(b, 13, NOT_PARKED);
        require();
        accept(c, 13, NOT_PARKED);
        send(c, 14);
        pass(c, 14, NOT_PARKED);
        require(WINDOWS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCountABurstOfTheRepresentativeOnlyIfItsTokenLeaves(final boolean leaves) {
        rep.limits(2 * WINDOW, VISIT, /* whileParked= */ false);
        rep.burst();
        List.of(9, 10, 11, 12).forEach(seq -> send(rep, seq));
        if (leaves) {
            pass(rep, 12, NOT_PARKED);
            require(WINDOWS);
        } else {
            rep.gather();
            rep.passToken(new RingId(1, 8), 0, 0, 0, /* parked= */ false);
            require();
        }
    }

    private void visit(final ProcessTrace process, final int seq, final boolean parked) {
        accept(process, seq, parked);
        pass(process, seq, parked);
    }

    private void accept(final ProcessTrace process, final int seq, final boolean parked) {
        process.token(RING, tokenSeq, seq, 0, parked);
    }

    private void pass(final ProcessTrace process, final int seq, final boolean parked) {
        process.passToken(RING, ++tokenSeq, seq, 0, parked);
    }

    private static void send(final ProcessTrace process, final int seq) {
        process.send(0, seq, seq, /* safe= */ false, seq);
    }

    private static void deliver(final ProcessTrace process, final ProcessTrace origin, final int seq) {
        process.deliver(origin.id.nodeId(), 0, seq, seq, seq);
    }

    private void require(final EvsProperty... broken) {
        final CheckReport report = EvsChecker.check(trace);
        assertEquals(Set.of(broken), report.violated(), report::toString);
    }
}
