package org.gatun.coordination;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Replica;
import org.gatun.ReplicaOptions;
import org.gatun.StateLostException;
import org.gatun.ipc.api.CsError;
import org.jspecify.annotations.Nullable;

/**
 * A node's replica of a store, which executes the calls of all processes of that node. A call gets no reply if the
 * replica stops, because its caller sends it again to the next host. Thread-safe.
 */
// The dependent actions do not throw, and futures are compared by identity.
@SuppressWarnings({"FutureReturnValueIgnored", "UndefinedEquals"})
final class StoreHost {
    static final System.Logger LOG = System.getLogger(Store.class.getName());
    /** How long to wait for another write, which tells the other replicas of a commit as well as a read does. */
    private static final long LINGER_NS = TimeUnit.MILLISECONDS.toNanos(1);

    final StoreMachine machine = new StoreMachine(this::requestResend);
    final Replica replica;

    private final String name;
    private final boolean isDurable;
    private final boolean mayRecover;
    private final Runnable onReady;
    /** The queries for the next linearizable read, which they all share. */
    private final Map<CompletableFuture<Reply>, Request> queries = new ConcurrentHashMap<>();

    /** The writes for which the replica has had no room yet, in order. Guarded by itself. */
    private final SequencedMap<CompletableFuture<Reply>, Call> backlog = new LinkedHashMap<>();

    private final AtomicInteger writesInFlight = new AtomicInteger();
    private final Thread reader =
            Thread.ofPlatform().name("gatun-store-reader").daemon().unstarted(this::readUntilClosed);

    /** Whether a read is due even without a query. It tells the other replicas of a commit before their next tick. */
    private volatile boolean isReadDue;

    private volatile long lastWriteNs;
    /** Whether all calls must be sent again after the next read. */
    private volatile boolean isResendDue = true;

    /**
     * Starts the replica, and blocks like {@link Gatun#replicate}.
     *
     * @param mayRecover whether to create a missing state, and to continue a lost one in memory
     * @param onReady called when all calls must be sent, or sent again
     */
    StoreHost(
            final Gatun gatun,
            final String name,
            final ReplicaOptions options,
            final boolean mayRecover,
            final Runnable onReady) {
        this.name = name;
        this.mayRecover = mayRecover;
        this.onReady = onReady;
        isDurable = options.directory().isPresent();
        replica = gatun.replicate(name, machine, options);
        reader.start();
    }

    /** Executes a call without blocking. Completing its future withdraws it, unless the replica has it already. */
    void execute(final Call call, final CompletableFuture<Reply> future) {
        if (call.request().op().isWrite()) {
            synchronized (backlog) {
                backlog.putLast(future, call);
                submitBacklog();
                if (backlog.containsKey(future)) {
                    future.whenComplete((result, failure) -> withdraw(future));
                }
            }
        } else {
            queries.put(future, call.request());
            future.whenComplete((result, failure) -> queries.remove(future));
            LockSupport.unpark(reader);
        }
    }

    private void withdraw(final CompletableFuture<Reply> future) {
        synchronized (backlog) {
            backlog.remove(future);
        }
    }

    /** Forgets the waiting writes before all calls are sent again, which they would otherwise overtake. */
    void clearBacklog() {
        synchronized (backlog) {
            backlog.clear();
        }
    }

    /** Cancels calls in one step, or a later write could be submitted without an earlier one. */
    void cancel(final List<CompletableFuture<Reply>> futures) {
        synchronized (backlog) {
            futures.forEach(future -> future.cancel(false));
        }
    }

    /** Submits writes until the replica is full. Each completion and each tick call this again. */
    void submitBacklog() {
        synchronized (backlog) {
            while (!backlog.isEmpty()) {
                final CompletableFuture<byte[]> command =
                        replica.submitAsync(Wire.encode(backlog.firstEntry().getValue(), Call::write), Duration.ZERO);
                if (command.isCompletedExceptionally()
                        && command.exceptionNow() instanceof final GatunException e
                        && (e.error() == CsError.TIMEOUT || e.error() == CsError.TRY_AGAIN)) {
                    return;
                }
                final CompletableFuture<Reply> future = backlog.pollFirstEntry().getKey();
                writesInFlight.incrementAndGet();
                command.whenComplete((result, failure) -> onWritten(future, result, failure));
            }
        }
    }

    private void onWritten(
            final CompletableFuture<Reply> future, final byte[] result, final @Nullable Throwable failure) {
        if (failure == null) {
            future.complete(Wire.decode(ByteBuffer.wrap(result), Reply::read));
        } else if (failure instanceof final GatunException e) {
            fail(future, e);
        }
        // A caller that holds the lock is in that loop already.
        if (!Thread.holdsLock(backlog)) {
            submitBacklog();
        }
        if (writesInFlight.decrementAndGet() == 0) {
            lastWriteNs = System.nanoTime();
            isReadDue = true;
            LockSupport.unpark(reader);
        }
    }

    private void fail(final CompletableFuture<Reply> future, final GatunException failure) {
        if (failure instanceof final StateLostException loss && canRecover(loss)) {
            requestResend();
        } else if (!isStopped()) {
            future.complete(Reply.failure(failure));
        }
    }

    private void requestResend() {
        isResendDue = true;
        LockSupport.unpark(reader);
    }

    private boolean canRecover(final StateLostException loss) {
        return mayRecover && !(isDurable && loss.hasSurvivor());
    }

    boolean isStopped() {
        return switch (replica.status().phase()) {
            case FAILED, CLOSED -> true;
            default -> false;
        };
    }

    private void readUntilClosed() {
        while (!Thread.currentThread().isInterrupted()) {
            final long idleNs = isReadDue && writesInFlight.get() == 0
                    ? lastWriteNs + LINGER_NS - System.nanoTime()
                    : Long.MAX_VALUE;
            if (queries.isEmpty() && !isResendDue && idleNs > 0) {
                LockSupport.parkNanos(this, idleNs);
                continue;
            }
            isReadDue = false;
            final Map<CompletableFuture<Reply>, Request> batch = Map.copyOf(queries);
            queries.keySet().removeAll(batch.keySet());
            try {
                read(batch);
            } catch (final GatunException e) {
                if (e.error() == CsError.INTERRUPT || isStopped()) {
                    return;
                }
                batch.keySet().forEach(future -> future.complete(Reply.failure(e)));
            }
            if (isResendDue) {
                isResendDue = false;
                onReady.run();
            }
        }
    }

    private void read(final Map<CompletableFuture<Reply>, Request> batch) {
        while (true) {
            try {
                replica.read(() -> {
                    batch.forEach((future, request) -> machine.query(request, future));
                    return true;
                });
                return;
            } catch (final StateLostException loss) {
                if (!canRecover(loss)) {
                    throw loss;
                }
                recover(loss);
            }
        }
    }

    private void recover(final StateLostException loss) {
        try {
            if (loss.hasSurvivor()) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        name + " continues from the most recent copy in memory: " + Reply.descriptionOf(loss));
                replica.recoverFromSurvivor();
            } else {
                replica.initialize();
            }
        } catch (final StateLostException changed) {
            // A survivor has come or gone, which the next read reports.
        }
    }

    void close() {
        replica.close();
        reader.interrupt();
    }
}
