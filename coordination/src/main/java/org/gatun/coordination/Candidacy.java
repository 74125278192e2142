package org.gatun.coordination;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.gatun.GatunException;
import org.gatun.coordination.client.JobThreads;
import org.gatun.coordination.client.StoreClient;
import org.gatun.coordination.runtime.StoreLog;
import org.gatun.ipc.api.CsError;
import org.gatun.spi.FullHeap;
import org.jspecify.annotations.Nullable;

/** A process's part in an election that runs in the background; see {@link LeaderElection#start}. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored") // The dependent actions do not throw.
public final class Candidacy implements AutoCloseable {
    /** Keeps a job that ends at once from loading the store. */
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private final StoreClient client;
    private final Thread campaigner;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    private volatile @Nullable LockGrant grant;
    private volatile @Nullable Thread jobThread;
    /** The last failure in the log. Confined to the campaigner. */
    private String logged = "";

    Candidacy(final StoreClient client, final LeaderElection election, final LeaderElection.Job job) {
        this.client = client;
        campaigner = Thread.ofPlatform().name("gatun-election").daemon().unstarted(() -> {
            try {
                campaign(election, granted -> {
                    jobThread = Thread.currentThread();
                    grant = granted;
                    job.run(granted);
                });
            } catch (final InterruptedException e) {
                stopped.complete(null);
            } catch (final RuntimeException | Error e) {
                stopped.completeExceptionally(e);
            }
        });
        campaigner.start();
    }

    private void campaign(final LeaderElection election, final LeaderElection.Job job) throws InterruptedException {
        while (true) {
            try {
                runOnce(election, job);
                Thread.sleep(RETRY_INTERVAL);
            } catch (final Error e) {
                FullHeap.awaitSpace(e);
            }
        }
    }

    private void runOnce(final LeaderElection election, final LeaderElection.Job job) throws InterruptedException {
        try {
            election.run(job);
            logged = "";
        } catch (final ExecutionException | GatunException e) {
            if (e instanceof final GatunException fatal && (client.isClosed() || fatal.error() == CsError.BAD_HANDLE)) {
                throw fatal;
            }
            if (!logged.equals(e.toString())) {
                logged = e.toString();
                StoreLog.LOGGER.log(
                        Level.WARNING,
                        "store " + client.name + ": an election or its job has failed, and will be repeated",
                        e);
            }
        }
    }

    /** Returns whether this process leads, like {@link LockGrant#isHeld}. */
    public boolean isLeader() {
        final LockGrant last = grant;
        return last != null && last.isHeld();
    }

    /**
     * Returns a new future that completes, on a virtual thread, when this process no longer campaigns. It fails with a {@link
     * GatunException} if the store was closed or replaced first.
     */
    public CompletableFuture<Void> whenStopped() {
        return stopped.whenCompleteAsync((value, failure) -> {}, Store.CALLBACKS);
    }

    /**
     * Leaves the election. A running job is interrupted, and finds {@link LockGrant#isHeld} false. It can still use {@link
     * Store#whileHeld}, because the leadership passes on only when it has stopped. Waits up to ten
     * seconds for that, unless the caller is the job or is interrupted, or the job has called {@link System#exit}. Idempotent.
     */
    @Override
    public void close() {
        campaigner.interrupt();
        final Thread job = jobThread;
        final boolean jobAwaitsCaller =
                job != null && (job.equals(Thread.currentThread()) || JobThreads.isExiting(job));
        if (!jobAwaitsCaller) {
            StoreClient.awaitQuietly(stopped, JobThreads.STOP_TIMEOUT.toNanos());
        }
    }
}
