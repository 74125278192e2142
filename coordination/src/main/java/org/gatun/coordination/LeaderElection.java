package org.gatun.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.gatun.GatunException;
import org.gatun.Member;
import org.gatun.coordination.client.JobThreads;
import org.gatun.coordination.client.StoreClient;
import org.gatun.coordination.runtime.StoreLog;
import org.gatun.coordination.wire.Reply;
import org.gatun.coordination.wire.Request;
import org.gatun.coordination.wire.Request.Op;
import org.gatun.coordination.wire.ReservedKeys;
import org.gatun.spi.FullHeap;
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

    /**
     * One leadership, as a follower sees it.
     *
     * @param value what the leader has {@linkplain #publish published}, if anything
     */
    public record Leader(Member member, long fencingToken, Optional<String> value) {}

    private static final int MAX_VALUE_LENGTH = 1024;
    /** The first leadership after a recovery begins without a change of the election's keys. */
    private static final long RECHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    /** How often a job that has lost its leadership is interrupted again. */
    private static final Duration INTERRUPT_INTERVAL = Duration.ofSeconds(1);

    private final DistributedLock lock;
    private final Store store;
    private final StoreClient client;

    LeaderElection(final DistributedLock lock, final Store store) {
        this.lock = lock;
        this.store = store;
        client = store.client;
    }

    /** Waits until this process is the leader. Closing the grant resigns. */
    public LockGrant campaign() throws InterruptedException {
        return lock.tryAcquire(
                        Store.FOREVER,
                        grant -> StoreLog.log(
                                Level.INFO,
                                client.name,
                                "this process has won " + ReservedKeys.lockOf(grant.key) + ": token="
                                        + grant.fencingToken()))
                .orElseThrow();
    }

    /** Returns the leader, if there is one. */
    public Optional<Member> leader() {
        return lock.holder();
    }

    /**
     * Publishes a value, such as the leader's address, for as long as this leadership lasts.
     *
     * @param value at most 1,024 characters
     * @throws SessionEndedException if the grant is no longer held
     */
    public void publish(final LockGrant grant, final String value) {
        if (value.length() > MAX_VALUE_LENGTH || !grant.key.startsWith(lock.prefix)) {
            throw new IllegalArgumentException("needs a grant of this election, and at most " + MAX_VALUE_LENGTH
                    + " characters: length=" + value.length());
        }
        final byte[] text = (grant.key + '\0' + value).getBytes(UTF_8);
        store.whileHeld(grant)
                .call(new Request(Op.PUT, ReservedKeys.valueOf(lock.prefix), Request.ANY, grant.session.key, text));
    }

    /** Returns the present leadership, if there is one. */
    public Optional<Leader> current() {
        return leaderOf(lock.askHolder());
    }

    private Optional<Leader> leaderOf(final Reply holder) {
        return holder.entries().stream().findFirst().map(request -> {
            // A value begins with the key of its leader's request, and then a NUL.
            final Optional<String> value =
                    store.call(new Request(Op.GET, ReservedKeys.valueOf(lock.prefix), 0)).entries().stream()
                            .map(entry -> new String(entry.value(), UTF_8))
                            .filter(text -> text.startsWith(request.key() + '\0'))
                            .map(text -> text.substring(request.key().length() + 1))
                            .findFirst();
            return new Leader(ReservedKeys.memberOf(request.session()), request.revision(), value);
        });
    }

    /**
     * Waits until the leadership or its value differs from the one that the caller knows. A brief one in between may be missed.
     *
     * @param known the last result of this method or of {@link #current}
     * @return the present leadership, which after the timeout is the known one
     * @throws GatunException like {@link StoreWatch#poll}
     */
    public Optional<Leader> awaitChange(final Optional<Leader> known, final Duration timeout)
            throws InterruptedException {
        final long startNs = System.nanoTime();
        while (true) {
            final Reply holder = lock.askHolder();
            final Optional<Leader> now = leaderOf(holder);
            final long remainingNs = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout)) - (System.nanoTime() - startNs);
            if (!now.equals(known) || remainingNs <= 0) {
                return now;
            }
            try (StoreWatch changes = new StoreWatch(store, lock.prefix, holder.number())) {
                changes.poll(
                        Duration.ofNanos(now.isPresent() ? remainingNs : Math.min(remainingNs, RECHECK_INTERVAL_NS)));
            } catch (final RevisionUnavailableException e) {
                // The next read has the present state.
            }
        }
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
            } catch (final Error e) {
                // The loop also interrupts the job.
                FullHeap.awaitSpace(e);
            }
        }
        if (isInterrupted) {
            throw new InterruptedException();
        }
        return failure.get();
    }
}
