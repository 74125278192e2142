package org.gatun.embedded;

import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.gatun.engine.runtime.EmbeddedEngine;
import org.gatun.spi.OpenMailboxes;
import org.jspecify.annotations.Nullable;

/**
 * Closes the stores and the engines that are still open when the JVM shuts down, after all other shutdown hooks have finished.
 * Those may still need the cluster, as Spring's does while it closes its beans.
 *
 * <p>Hooks run concurrently, and the JDK has no API that orders them. But after the last one, it deletes the files of {@link
 * java.io.File#deleteOnExit}, for which it locks a class. This hook leaves a thread behind that holds that lock, and so stops the
 * shutdown at that point. On a JDK that works differently, the process exits without leaving the ring, as after a crash.
 *
 * <p>The hook is registered only while an engine runs, so that it keeps no class loader alive. Thread-safe.
 */
final class EngineShutdownHook extends Thread {
    private static final String LAST_STEP = "java.io.DeleteOnExitHook";
    private static final long POLL_MS = 5;
    /** After so many polls, the lock is released for an instant, because another hook may be calling {@code deleteOnExit}. */
    private static final int POLLS_PER_RELEASE = 200;

    private static final Set<EmbeddedEngine> ENGINES = ConcurrentHashMap.newKeySet();
    private static final EngineShutdownHook HOOK = new EngineShutdownHook();

    private final Semaphore locked = new Semaphore(0);
    private volatile @Nullable Thread shutdownThread;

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

    /** Called by the thread that runs the shutdown. */
    @Override
    public void start() {
        shutdownThread = Thread.currentThread();
        super.start();
    }

    @Override
    public void run() {
        final Class<?> lastStep;
        try {
            lastStep = Class.forName(LAST_STEP);
        } catch (final ClassNotFoundException e) {
            return;
        }
        Thread.ofPlatform().name("gatun-shutdown").daemon().start(() -> closeBefore(lastStep));
        locked.acquireUninterruptibly();
    }

    private void closeBefore(final Class<?> lastStep) {
        synchronized (lastStep) {
            locked.release();
            try {
                for (int polls = 1; !ENGINES.isEmpty() && !haveHooksFinished(); polls++) {
                    if (polls % POLLS_PER_RELEASE == 0) {
                        lastStep.wait(1);
                    }
                    Thread.sleep(POLL_MS);
                }
                if (!ENGINES.isEmpty()) {
                    OpenMailboxes.shutDownAll();
                }
            } catch (final InterruptedException e) {
                // Only the application can have done that, so it does not want to wait.
            } finally {
                ENGINES.forEach(EmbeddedEngine::close);
            }
        }
    }

    private boolean haveHooksFinished() {
        final Thread thread = Objects.requireNonNull(shutdownThread);
        return thread.getState() == State.BLOCKED
                && Stream.of(thread.getStackTrace())
                        .anyMatch(frame -> frame.getClassName().equals(LAST_STEP));
    }
}
