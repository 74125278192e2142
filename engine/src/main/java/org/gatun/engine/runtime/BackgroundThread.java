package org.gatun.engine.runtime;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.gatun.engine.service.Background;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One thread for work that may wait, started by {@link #start} or the first work. It does one thing after the other, so
 * what must not wait for each other needs a thread each. As an agent, it runs on the services' thread what the work has
 * returned.
 */
final class BackgroundThread implements Background, Agent {
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");

    private static final int FINISH_S = 2;

    private final ThreadPoolExecutor thread;
    private final ConcurrentLinkedQueue<Runnable> returned = new ConcurrentLinkedQueue<>();
    private final Runnable wake;

    /**
     * @param name the thread's
     * @param wake ends a sleep of the services' thread; any thread
     */
    BackgroundThread(final String name, final Runnable wake) {
        // A daemon: the process does not wait for a disk that never answers.
        thread = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(),
            work -> Thread.ofPlatform().name(name).daemon().unstarted(() -> {
                Scheduling.stepBehindEngine();
                work.run();
            }));
        this.wake = wake;
    }

    /**
     * Starts the thread before there is work: later the host may have none to give. It goes behind the caller's, which
     * is the engine's.
     */
    void start() {
        thread.prestartCoreThread();
    }

    @Override
    public void execute(final Supplier<Runnable> work, final Runnable whenFailed) {
        thread.execute(() -> {
            Runnable next = whenFailed;
            try {
                next = work.get();
            } catch (final RuntimeException | Error e) {
                LOG.error("Background task failed", e);
            }
            returned.add(next);
            wake.run();
        });
    }

    /** Has something done after which nothing follows, not even a wake-up. */
    void executeAlone(final Runnable work) {
        thread.execute(() -> {
            try {
                work.run();
            } catch (final RuntimeException | Error e) {
                // With it the thread would end.
                LOG.error("Background task failed", e);
            }
        });
    }

    /** Takes no more; the thread ends after what is under way. */
    void end() {
        thread.shutdown();
    }

    /** As {@link #end}, and waits for it, but not for ever. */
    void finish() {
        end();
        try {
            thread.awaitTermination(FINISH_S, TimeUnit.SECONDS);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public int doWork(final long nowNs) {
        final Runnable next = returned.poll();
        if (next == null) {
            return 0;
        }
        next.run();
        return 1;
    }

    @Override
    public long nextDeadlineNs(final long nowNs) {
        return returned.isEmpty() ? nowNs + AgentLoop.LONGEST_SLEEP_NS : nowNs;
    }
}
