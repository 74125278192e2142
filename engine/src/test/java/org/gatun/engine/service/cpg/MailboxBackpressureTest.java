package org.gatun.engine.service.cpg;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.gatun.engine.service.ServiceTimers;
import org.gatun.engine.service.TestSession;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A sender has just added a MiB to the overflow queue of its addressee, which then holds ten events. */
final class MailboxBackpressureTest {
    private static final int MIB = 1024 * 1024;

    private long nowNs;
    private final ServiceTimers timers = new ServiceTimers(() -> nowNs);
    private final QueueingSession sender = new QueueingSession();
    private final QueueingSession addressee = new QueueingSession();

    private static final class QueueingSession extends TestSession {
        int queued;
        long dispatched;
        boolean isSuspended;

        QueueingSession() {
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
        new MailboxBackpressure(timers)
                .onDelivered(new CpgConnection(sender, 1, null), new CpgConnection(addressee, 2, null), MIB);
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

    private void pass(final long ms) {
        nowNs += ms * 1_000_000;
        timers.advance(nowNs);
    }
}
