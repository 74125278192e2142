package org.gatun.engine.service.cpg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.gatun.engine.service.ServiceTimers;
import org.gatun.engine.service.TestConnection;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A sender has just added a MiB to the overflow queue of its addressee, which then holds ten events. */
final class MailboxBackpressureTest {
    private static final int MIB = 1024 * 1024;

    private long nowNs;
    private final ServiceTimers timers = new ServiceTimers(() -> nowNs);
    private final QueueingClient sender = new QueueingClient();
    private final QueueingClient addressee = new QueueingClient();

    private final MailboxBackpressure backpressure = new MailboxBackpressure(timers);
    private final CpgConnection server = new CpgConnection(addressee, 2, null);

    private static final class QueueingClient extends TestConnection {
        int queued;
        long dispatched;
        boolean isSuspended;
        double backlogShare;

        QueueingClient() {
            super(1);
        }

        @Override
        public boolean isQueueing() {
            return queued > 0;
        }

        @Override
        public int queued() {
            return queued;
        }

        @Override
        public double backlogShare() {
            return backlogShare;
        }

        @Override
        public long dispatchedEvents() {
            return dispatched;
        }

        @Override
        public void suspendRequests() {
            isSuspended = true;
        }

        @Override
        public void resumeRequests() {
            isSuspended = false;
        }
    }

    @BeforeEach
    void fillQueue() {
        addressee.queued = 10;
        server.isMailbox = true;
        server.incarnation = -1;
        backpressure.onDelivered(new CpgConnection(sender, 1, null), server, MIB);
    }

    @Test
    void shouldServeTheSenderOnceItsEventsHaveLeftAlthoughOthersRefillTheQueue() {
        for (int event = 0; event < 10; event++) {
            assertTrue(sender.isSuspended, "before event " + event);
            addressee.dispatched++;
            pass(400);
        }
        assertFalse(sender.isSuspended);
    }

    @Test
    void shouldServeTheSenderIfTheAddresseeReadsNothing() {
        pass(499);
        assertTrue(sender.isSuspended);
        pass(1);
        assertFalse(sender.isSuspended);
    }

    @Test
    void shouldNotProlongTheWaitWhenTheStatisticsAreCleared() {
        addressee.dispatched = 9;
        pass(1);
        addressee.dispatched = 0;
        pass(1);
        assertTrue(sender.isSuspended);
        addressee.dispatched = 1;
        pass(1);
        assertFalse(sender.isSuspended);
    }

    @ParameterizedTest
    @CsvSource({"0.05, false", "0.07, true"})
    void shouldMakeEachSenderWaitBehindALongBacklog(final double backlogShare, final boolean waits) {
        final QueueingClient other = new QueueingClient();
        addressee.backlogShare = backlogShare;
        backpressure.onDelivered(new CpgConnection(other, 3, null), server, 100);
        assertEquals(waits, other.isSuspended);
    }

    @Test
    void shouldDropOnlyTheExcessOfARemoteSenderBehindALongBacklog() {
        assertTrue(backpressure.admitsRemote(7, server, 2 * MIB));
        addressee.backlogShare = 0.1;
        assertTrue(backpressure.admitsRemote(7, server, MIB));
        assertFalse(backpressure.admitsRemote(7, server, 1));
        assertTrue(backpressure.admitsRemote(8, server, MIB));
        addressee.dispatched += 10;
        pass(1);
        assertTrue(backpressure.admitsRemote(7, server, MIB));
    }

    /** The server reads nothing, and is evicted at 256 MiB. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldBoundTheBacklogForAnyNumberOfSenders(final boolean areRemote) {
        for (long from = 0; from < 1000; from++) {
            final boolean isAdmitted =
                    areRemote ? backpressure.admitsRemote(from, server, MIB) : backpressure.admits(server);
            addressee.backlogShare += isAdmitted ? 1 / 256.0 : 0;
            pass(10);
        }
        assertEquals(0.5, addressee.backlogShare);
    }

    private void pass(final long ms) {
        nowNs += ms * 1_000_000;
        timers.advance(nowNs);
    }
}
