package org.gatun.embedded;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.gatun.engine.runtime.EmbeddedEngine;
import org.gatun.spi.OpenMailboxes;

/**
 * Closes the stores and the engines that are still open when the JVM shuts down, after all other shutdown hooks have finished.
 * Those may still need the cluster, as Spring's does while it closes its beans.
 *
 * <p>The JDK has no API that orders hooks. Its shutdown thread starts all of them, and then joins them in the same order. So the
 * earlier hooks have finished when it joins this one. The later ones are the threads that existed when this one was started, but
 * ran only afterwards. A later hook that is a virtual thread is not found, and a thread that such a hook starts at once is
 * mistaken for one if it was created long before.
 *
 * <p>The hook is registered only while an engine runs, so that it keeps no class loader alive. Thread-safe.
 */
final class EngineShutdownHook extends Thread {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
    private static final Duration START_DELAY = Duration.ofMillis(100);
    /** Ends the wait for a thread that was mistaken for a hook, or on a JDK that works differently. */
    private static final Duration MAX_WAIT = Duration.ofMinutes(5);

    private static final Set<EmbeddedEngine> ENGINES = ConcurrentHashMap.newKeySet();
    private static final EngineShutdownHook HOOK = new EngineShutdownHook();

    // Written before the thread starts.
    private Thread shutdownThread = this;
    private Set<Thread> earlierThreads = Set.of();
    private long firstNewThreadId;

    private EngineShutdownHook() {
        super(null, null, "gatun-shutdown-hook", 0, false);
    }

    /** Makes the JVM's shutdown close an engine, unless that has terminated before. */
    @SuppressWarnings("FutureReturnValueIgnored") // The dependent action does not throw.
    static void register(final EmbeddedEngine engine) {
        update(() -> ENGINES.add(engine));
        engine.terminated().whenComplete((result, failure) -> update(() -> ENGINES.remove(engine)));
    }

    private static synchronized void update(final Runnable change) {
        final boolean wasEmpty = ENGINES.isEmpty();
        change.run();
        try {
            if (wasEmpty) {
                Runtime.getRuntime().addShutdownHook(HOOK);
            } else if (ENGINES.isEmpty()) {
                Runtime.getRuntime().removeShutdownHook(HOOK);
            }
        } catch (final IllegalStateException e) {
            // The shutdown has begun.
        }
    }

    /** Called by the shutdown thread. */
    @Override
    public void start() {
        shutdownThread = Thread.currentThread();
        firstNewThreadId = Thread.ofVirtual().unstarted(() -> {}).threadId();
        // No later hook can start meanwhile, but a thread that a pool has just created does.
        final long endNs = System.nanoTime() + START_DELAY.toNanos();
        while (endNs - System.nanoTime() > 0) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        earlierThreads = Thread.getAllStackTraces().keySet();
        super.start();
    }

    @Override
    public void run() {
        final long deadlineNs = System.nanoTime() + MAX_WAIT.toNanos();
        try {
            await(() -> shutdownThread.getState() == State.WAITING, deadlineNs);
            final List<Thread> laterHooks = Thread.getAllStackTraces().keySet().stream()
                    .filter(this::isLaterHook)
                    .toList();
            await(() -> laterHooks.stream().noneMatch(Thread::isAlive) && isJoined(), deadlineNs);
            if (!ENGINES.isEmpty()) {
                OpenMailboxes.shutDownAll();
            }
        } catch (final InterruptedException e) {
            // Only the application can have done that, so it does not want to wait.
        } finally {
            ENGINES.forEach(EmbeddedEngine::close);
        }
    }

    private static void await(final BooleanSupplier condition, final long deadlineNs) throws InterruptedException {
        while (!ENGINES.isEmpty() && deadlineNs - System.nanoTime() > 0 && !condition.getAsBoolean()) {
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private boolean isLaterHook(final Thread thread) {
        return thread != this && thread.threadId() < firstNewThreadId && !earlierThreads.contains(thread);
    }

    /** Tests twice, because the shutdown thread may also be blocked by a hook that holds its own monitor. It then stays so. */
    private boolean isJoined() {
        if (!blocksShutdownThread()) {
            return false;
        }
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        return blocksShutdownThread();
    }

    /** A thread that joins this one waits on its monitor. A notification therefore blocks it until the monitor is free. */
    private synchronized boolean blocksShutdownThread() {
        final boolean wasWaiting = shutdownThread.getState() == State.WAITING;
        notifyAll();
        // The end of another hook blocks it too, but only for an instant.
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        return wasWaiting && shutdownThread.getState() == State.BLOCKED;
    }
}
