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
 *  waits        the addressee's overflow queue is empty        it is served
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
        private long dispatchedEvents = -1;
        private long progressNs;

        Wait(final ClientSession sender, final ClientSession addressee) {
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
            waits.add(new Wait(from.session, to.session));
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
        if (wait.addressee.dispatchedEvents() != wait.dispatchedEvents) {
            wait.dispatchedEvents = wait.addressee.dispatchedEvents();
            wait.progressNs = timers.nowNs();
        }
        final boolean isDue = !wait.addressee.isQueueing() || timers.nowNs() - wait.progressNs >= MAX_IDLE_NS;
        if (isDue) {
            wait.sender.resumeRequests();
        }
        return isDue;
    }
}
