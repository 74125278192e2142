package org.gatun.engine.service.cmap;

import java.util.ArrayDeque;
import java.util.Queue;
import org.gatun.engine.service.Timers;

/**
 * Closes the cmap tracks of disconnected clients incrementally. Closing a track scans all keys and tracks, and a client
 * may have thousands, so work that exceeds the budget of one duty cycle is deferred to the next. Not thread-safe.
 */
final class EndingTracks {
    /** Time budget per duty cycle, the same as for client requests. */
    private static final long TURN_NS = 1_000_000L;

    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private final Timers.Timer next;

    EndingTracks(final Timers timers) {
        next = timers.create(this::goOn);
    }

    /** Queues a close action for {@link #goOn}. */
    void add(final Runnable end) {
        waiting.add(end);
    }

    /** Runs queued close actions until the time budget is spent, and schedules the rest for the next cycle. */
    void goOn() {
        final long beginNs = System.nanoTime();
        while (!waiting.isEmpty() && System.nanoTime() - beginNs < TURN_NS) {
            waiting.remove().run();
        }
        if (!waiting.isEmpty()) {
            next.start(0);
        }
    }
}
