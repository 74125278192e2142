package org.gatun.engine.service.cmap;

import java.util.ArrayDeque;
import java.util.Queue;
import org.gatun.engine.service.ServiceTimers;

/**
 * Closes the cmap tracks of disconnected clients incrementally. Closing a track scans all keys and tracks, and a client
 * may have thousands, so work that exceeds the budget of one duty cycle is deferred to the next. Not thread-safe.
 */
final class TrackReaper {
    /** The time that may be spent on closing cmap tracks per duty cycle, the same as for client requests. */
    private static final long CYCLE_BUDGET_NS = 1_000_000L;

    private final Queue<Runnable> pending = new ArrayDeque<>();
    private final ServiceTimers.Timer next;

    TrackReaper(final ServiceTimers timers) {
        next = timers.create(this::drain);
    }

    /** Queues a close action for {@link #drain}. */
    void add(final Runnable closeAction) {
        pending.add(closeAction);
    }

    /** Runs queued close actions until the time budget is spent, and schedules the rest for the next cycle. */
    void drain() {
        final long beginNs = System.nanoTime();
        while (!pending.isEmpty() && System.nanoTime() - beginNs < CYCLE_BUDGET_NS) {
            pending.remove().run();
        }
        if (!pending.isEmpty()) {
            next.start(0);
        }
    }
}
