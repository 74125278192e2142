package org.gatun.engine.service.cpg;

import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.service.ServiceTimers;
import org.gatun.ipc.message.MailboxMessages;
import org.gatun.ipc.server.ClientSession;

/**
 * Makes a client mailbox wait for a local addressee that reads more slowly than it sends. No token limits such a sender, so
 * the engine would otherwise evict the addressee as a slow consumer.
 *
 * <pre>
 *  the sender   event                                          effect
 *  is served    it has added another MiB to overflow queues    its requests are no longer read
 *  waits        the events that were queued then have left     it is served
 *  waits        the addressee has read nothing for 500 ms      it is served, so that it can turn to another server
 * </pre>
 *
 * A server never waits, or one slow client would delay all others. Confined to the ring thread.
 */
final class MailboxBackpressure {
    private static final long MAX_QUEUED_BYTES = 1024 * 1024;
    private static final long MAX_IDLE_NS = 500_000_000L;
    /** The interval at which the engine itself refills the queues of slow readers. */
    private static final long CHECK_INTERVAL_NS = 1_000_000L;

    private static final class Wait {
        private final ClientSession sender;
        private final ClientSession addressee;
        private long dispatchedEvents;
        /** Later events do not count, because remote senders could keep the queue from ever being empty. */
        private long eventsAhead;

        private long progressNs;

        Wait(final ClientSession sender, final ClientSession addressee, final long nowNs) {
            dispatchedEvents = addressee.dispatchedEvents();
            eventsAhead = addressee.queued();
            progressNs = nowNs;
            this.sender = sender;
            this.addressee = addressee;
        }
    }

    private final ServiceTimers timers;
    private final ServiceTimers.Timer checkTimer;
    private final List<Wait> waits = new ArrayList<>();

    MailboxBackpressure(final ServiceTimers timers) {
        this.timers = timers;
        checkTimer = timers.create(this::check);
    }

    void onDelivered(final CpgConnection from, final CpgConnection to, final int length) {
        if (!to.session.isQueueing() || MailboxMessages.isServer(from.incarnation)) {
            return;
        }
        from.queuedBytes += length;
        if (from.queuedBytes >= MAX_QUEUED_BYTES) {
            from.queuedBytes = 0;
            from.session.suspendRequests();
            waits.add(new Wait(from.session, to.session, timers.nowNs()));
            checkTimer.start(CHECK_INTERVAL_NS);
        }
    }

    private void check() {
        waits.removeIf(this::endIfDue);
        if (!waits.isEmpty()) {
            checkTimer.start(CHECK_INTERVAL_NS);
        }
    }

    private boolean endIfDue(final Wait wait) {
        final long dispatched = wait.addressee.dispatchedEvents();
        if (dispatched != wait.dispatchedEvents) {
            // The counter falls when the statistics are cleared.
            wait.eventsAhead -= Math.max(0, dispatched - wait.dispatchedEvents);
            wait.dispatchedEvents = dispatched;
            wait.progressNs = timers.nowNs();
        }
        final boolean hasCaughtUp = wait.eventsAhead <= 0 || !wait.addressee.isQueueing();
        final boolean isDue = hasCaughtUp || timers.nowNs() - wait.progressNs >= MAX_IDLE_NS;
        if (isDue) {
            wait.sender.resumeRequests();
        }
        return isDue;
    }
}
