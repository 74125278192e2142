package org.gatun.coordination;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.gatun.GatunException;
import org.gatun.Member;
import org.gatun.coordination.client.JobThreads;
import org.gatun.coordination.client.StoreClient;
import org.gatun.coordination.wire.ReservedKeys;
import org.gatun.coordination.wire.StoreLog;
import org.jspecify.annotations.Nullable;

/**
 * Chooses one leader among the processes of a {@link Store}, in the order in which they have asked. Leadership is a
 * {@link DistributedLock}, with the same guarantees. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // The dependent actions do not throw.
public final class LeaderElection {
    /** The work of a leader. */
    @FunctionalInterface
    public interface Job {
        /**
         * Does the work, and must return or throw soon after its thread is interrupted.
         *
         * @param grant the leadership, for {@link Store#whileHeld} and its fencing token. Closing it passes the leadership
         *     on, and this process campaigns again
         */
        void run(LockGrant grant) throws Exception;
    }

    /** How often a job that has lost its leadership is interrupted again. */
    private static final Duration INTERRUPT_INTERVAL = Duration.ofSeconds(1);

    private final DistributedLock lock;
    private final StoreClient client;

    LeaderElection(final DistributedLock lock, final StoreClient client) {
        this.lock = lock;
        this.client = client;
    }

    /** Waits until this process is the leader. Closing the grant resigns. */
    public LockGrant campaign() throws InterruptedException {
        final LockGrant grant = lock.acquire();
        try {
            StoreLog.log(
                    Level.INFO,
                    client.name,
                    "this process has won " + ReservedKeys.lockOf(grant.key) + ": token=" + grant.fencingToken());
        } catch (final OutOfMemoryError e) {
            // The caller must get the grant, or nothing would release it.
        }
        return grant;
    }

    /** Returns the leader, if there is one. */
    public Optional<Member> leader() {
        return lock.holder();
    }

    /**
     * Runs a job whenever this process is the leader, on a new platform thread. If leadership may be lost, this method
     * interrupts the job every second until it has stopped, and campaigns again. It resigns and returns once the job has
     * returned while this process was still the leader. The next leader then runs its own job, so work that must be done
     * only once needs a key that records it.
     *
     * @throws ExecutionException if the job has thrown while this process was the leader, which has then resigned
     * @throws InterruptedException if the caller is interrupted. The job has then been interrupted too, and has stopped
     * @throws GatunException if the store is closed or its state is lost, unless the JVM's shutdown has closed it
     */
    public void run(final Job job) throws InterruptedException, ExecutionException {
        try {
            runUntilDone(job);
        } catch (final GatunException e) {
            if (client.isShuttingDown()) {
                // The JVM is about to halt this thread, which has no failure to report.
                new CountDownLatch(1).await();
            }
            throw e;
        }
    }

    private void runUntilDone(final Job job) throws InterruptedException, ExecutionException {
        while (true) {
            try (LockGrant grant = campaign()) {
                final Throwable failure = lead(job, grant);
                client.jobs.checkOpen();
                if (grant.isHeld()) {
                    if (failure != null) {
                        throw new ExecutionException(failure);
                    }
                    return;
                }
                if (failure != null
                        && !(failure instanceof InterruptedException || failure instanceof GatunException)) {
                    StoreLog.LOGGER.log(Level.WARNING, "a job has failed after the loss of its leadership", failure);
                }
            }
        }
    }

    /**
     * Runs a job like {@link #run}, but in the background and until the result is closed. If the job returns or throws, this
     * process resigns, and campaigns again after a second. A failure is logged. The threads are daemons.
     */
    public Candidacy start(final Job job) {
        return new Candidacy(client, this, Objects.requireNonNull(job));
    }

    /** Returns what the job has thrown, or {@code null}. */
    private @Nullable Throwable lead(final Job job, final LockGrant grant) throws InterruptedException {
        final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        final Thread thread = client.jobs.start(
                () -> {
                    try {
                        job.run(grant);
                    } catch (final Throwable e) {
                        failure.set(e);
                    }
                },
                () -> grant.isResigning = true);
        boolean isInterrupted = false;
        boolean isLinked = false;
        int repeats = 0;
        // The grant must outlive the job, even after an interrupt or an error.
        while (client.isShuttingDown() ? JobThreads.isRunning(thread) : thread.isAlive()) {
            try {
                final boolean mustStop = !grant.isHeld();
                if (!isLinked) {
                    isLinked = true;
                    grant.released.whenComplete((value, loss) -> thread.interrupt());
                }
                if (!thread.join(INTERRUPT_INTERVAL) && mustStop) {
                    thread.interrupt();
                    if (repeats++ == 0) {
                        StoreLog.LOGGER.log(
                                Level.WARNING, "a job must give up its leadership, but ignores its interrupt");
                    }
                }
            } catch (final InterruptedException e) {
                isInterrupted = true;
                grant.isResigning = true;
                thread.interrupt();
            } catch (final OutOfMemoryError e) {
                // The loop also interrupts the job.
            }
        }
        if (isInterrupted) {
            throw new InterruptedException();
        }
        return failure.get();
    }
}
