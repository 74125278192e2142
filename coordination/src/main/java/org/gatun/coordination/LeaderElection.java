package org.gatun.coordination;

import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.gatun.Member;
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
         * @param fencingToken see {@link LockGrant#fencingToken}
         */
        void run(long fencingToken) throws Exception;
    }

    private final DistributedLock lock;

    LeaderElection(final DistributedLock lock) {
        this.lock = lock;
    }

    /** Waits until this process is the leader. Closing the grant resigns. */
    public LockGrant campaign() throws InterruptedException {
        return lock.acquire();
    }

    /** Returns the leader, if there is one. */
    public Optional<Member> leader() {
        return lock.holder();
    }

    /**
     * Runs a job whenever this process is the leader, on a new platform thread. If leadership may be lost, this method
     * interrupts the job, waits until it has stopped, and campaigns again. It resigns and returns once the job has
     * returned while this process was still the leader.
     *
     * @throws ExecutionException if the job has thrown while this process was the leader, which has then resigned
     * @throws InterruptedException if the caller is interrupted. The job has then been interrupted too, and has stopped
     * @throws org.gatun.GatunException if the store is closed or its state is lost
     */
    public void run(final Job job) throws InterruptedException, ExecutionException {
        while (true) {
            try (LockGrant grant = campaign()) {
                final Throwable failure = lead(job, grant);
                if (grant.isHeld()) {
                    if (failure != null) {
                        throw new ExecutionException(failure);
                    }
                    return;
                }
            }
        }
    }

    /** Returns what the job has thrown, or {@code null}. */
    private static @Nullable Throwable lead(final Job job, final LockGrant grant) throws InterruptedException {
        final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        final Thread thread = Thread.ofPlatform().name("gatun-leader").start(() -> {
            try {
                job.run(grant.fencingToken());
            } catch (final Throwable e) {
                failure.set(e);
            }
        });
        grant.released.whenComplete((value, loss) -> thread.interrupt());
        boolean isInterrupted = false;
        // The grant must outlive the job, even after an interrupt.
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (final InterruptedException e) {
                isInterrupted = true;
                thread.interrupt();
            }
        }
        if (isInterrupted) {
            throw new InterruptedException();
        }
        return failure.get();
    }
}
