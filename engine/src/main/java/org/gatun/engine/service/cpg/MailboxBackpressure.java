package org.gatun.engine.service.cpg;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.log.RateLimiter;
import org.gatun.engine.service.ServiceTimers;
import org.gatun.ipc.message.MailboxMessages;
import org.slf4j.Logger;

/**
 * Bounds the backlog of a mailbox that reads more slowly than others send, so that the engine need not evict a server as a
 * slow consumer. A client of its own node waits. One of another node cannot, so its excess is dropped. The addressee notices
 * that gap as it does one after a change of the ring.
 *
 * <pre>
 *  the sender   event                                             effect
 *  is served    it has added another MiB to overflow queues       its requests are no longer read
 *  is served    it adds to a long backlog that is being read      the same
 *  waits        the events that were queued then have left        it is served
 *  waits        the addressee has read nothing for 500 ms         it is served, so that it can turn to another server
 *  is remote    it adds over a MiB to a server's long backlog,    the message is dropped
 *               before the events that were queued have left
 *  any          a server's backlog has reached its bound          the message is dropped
 * </pre>
 *
 * A client of a store has a quarter of a MiB in flight, so it loses nothing to a few that flood. A server never waits, or
 * one slow client would delay all others. Confined to the ring thread.
 */
final class MailboxBackpressure {
    private static final Logger LOGGER = Loggers.get("CPG");
    private static final long MAX_QUEUED_BYTES = 1024 * 1024;
    /** A long backlog and the bound, as shares of the backlog that evicts a client: by default 16 MiB and 128 MiB. */
    private static final double LONG_BACKLOG = 1 / 16.0;

    private static final double MAX_BACKLOG = 1 / 2.0;
    private static final long MAX_IDLE_NS = 500_000_000L;
    /** The interval at which the engine itself refills the queues of slow readers. */
    private static final long CHECK_INTERVAL_NS = 1_000_000L;

    /** The time until the events that an addressee has queued now have left, or it is found to be stuck. */
    private static final class Wait {
        private final CpgConnection addressee;
        private final Runnable onEnd;
        private long dispatchedEvents;
        /** Later events do not count, because remote senders could keep the queue from ever being empty. */
        private long eventsAhead;

        private long progressNs;

        Wait(final CpgConnection addressee, final long nowNs, final Runnable onEnd) {
            dispatchedEvents = addressee.client.dispatchedEvents();
            eventsAhead = addressee.client.queued();
            progressNs = nowNs;
            this.addressee = addressee;
            this.onEnd = onEnd;
        }
    }

    private final ServiceTimers timers;
    private final ServiceTimers.Timer checkTimer;
    private final List<Wait> waits = new ArrayList<>();
    /** For each server with a long backlog, the bytes that each remote sender has added during the current wait. */
    private final Map<CpgConnection, Map<Long, Long>> remoteBytes = new HashMap<>();

    private final RateLimiter drops = new RateLimiter();

    MailboxBackpressure(final ServiceTimers timers) {
        this.timers = timers;
        checkTimer = timers.create(this::check);
    }

    /** Returns whether a message of another node may be passed to a mailbox. */
    boolean admitsRemote(final long from, final CpgConnection to, final int length) {
        if (!to.isServerMailbox() || to.client.backlogShare() < LONG_BACKLOG) {
            return true;
        }
        if (!remoteBytes.containsKey(to)) {
            remoteBytes.put(to, new HashMap<>());
            await(to, () -> remoteBytes.remove(to));
        }
        return remoteBytes.get(to).merge(from, (long) length, Long::sum) <= MAX_QUEUED_BYTES ? admits(to) : drop(to);
    }

    /** Returns whether a message of this node may be passed to a mailbox. */
    boolean admits(final CpgConnection to) {
        return !to.isServerMailbox() || to.client.backlogShare() < MAX_BACKLOG || drop(to);
    }

    private boolean drop(final CpgConnection to) {
        if (drops.permits(timers.nowNs())) {
            LOGGER.warn(
                    "Dropped a message for a server that reads too slowly: pid={} ({} similar messages suppressed)",
                    to.client.pid(),
                    drops.takeSuppressed());
        }
        return false;
    }

    void onDelivered(final CpgConnection from, final CpgConnection to, final int length) {
        if (!to.client.isQueueing() || MailboxMessages.isServer(from.incarnation)) {
            return;
        }
        from.queuedBytes += length;
        final boolean isReading = to.client.dispatchedEvents() != to.eventsWhenStuck;
        if (from.queuedBytes >= MAX_QUEUED_BYTES || (isReading && to.client.backlogShare() >= LONG_BACKLOG)) {
            from.queuedBytes = 0;
            from.client.suspendRequests();
            await(to, from.client::resumeRequests);
        }
    }

    private void await(final CpgConnection addressee, final Runnable onEnd) {
        waits.add(new Wait(addressee, timers.nowNs(), onEnd));
        checkTimer.start(CHECK_INTERVAL_NS);
    }

    private void check() {
        waits.removeIf(this::endIfDue);
        if (!waits.isEmpty()) {
            checkTimer.start(CHECK_INTERVAL_NS);
        }
    }

    private boolean endIfDue(final Wait wait) {
        final long dispatched = wait.addressee.client.dispatchedEvents();
        if (dispatched != wait.dispatchedEvents) {
            // The counter falls when the statistics are cleared.
            wait.eventsAhead -= Math.max(0, dispatched - wait.dispatchedEvents);
            wait.dispatchedEvents = dispatched;
            wait.progressNs = timers.nowNs();
        }
        final boolean hasCaughtUp = wait.eventsAhead <= 0 || !wait.addressee.client.isQueueing();
        final boolean isStuck = timers.nowNs() - wait.progressNs >= MAX_IDLE_NS;
        if (isStuck) {
            wait.addressee.eventsWhenStuck = dispatched;
        }
        if (hasCaughtUp || isStuck) {
            wait.onEnd.run();
        }
        return hasCaughtUp || isStuck;
    }
}
