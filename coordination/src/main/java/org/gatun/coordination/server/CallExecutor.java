package org.gatun.coordination.server;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.gatun.GatunException;
import org.gatun.Replica;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.coordination.wire.Call;
import org.gatun.coordination.wire.Reply;
import org.gatun.coordination.wire.Request.Kind;
import org.gatun.coordination.wire.Wire;
import org.gatun.ipc.api.CsError;
import org.jspecify.annotations.Nullable;

/**
 * Executes a server's commands and queries on its replica. A call gets no reply if the replica stops, because its client
 * sends it to another server. Thread-safe.
 */
// The dependent actions do not throw, and futures are compared by identity.
@SuppressWarnings({"FutureReturnValueIgnored", "UndefinedEquals"})
final class CallExecutor {
    /** How long to wait for another write, which notifies the other replicas of a commit as well as a read does. */
    private static final long LINGER_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Limits the writes that a renewal cannot overtake. The write that exceeds it is still submitted. */
    private static final long WRITE_WINDOW_BYTES = 256 * 1024;

    private final StoreMachine machine;
    private final Replica replica;
    /** The queries for the next linearizable read, which they all share, in order. Guarded by itself. */
    private final Map<CompletableFuture<Reply>, QueryScheduler.Query> queries = new LinkedHashMap<>();
    /** The commands that are not submitted yet, in order. Guarded by itself. */
    private final SequencedMap<CompletableFuture<Reply>, Call> backlog = new LinkedHashMap<>();

    private final AtomicInteger commandsInFlight = new AtomicInteger();
    private final AtomicLong bytesInFlight = new AtomicLong();
    private final Thread reader;
    /** Has the queries evaluated that a change has made due, or that a time slice has left. */
    private final Thread evaluator;

    /** Whether a read is due even without a query. It notifies the other replicas of a commit before their next tick. */
    private volatile boolean isReadDue;

    private volatile long lastCommandNs;

    CallExecutor(final StoreMachine machine, final Replica replica, final Consumer<Throwable> onFailure) {
        this.machine = machine;
        this.replica = replica;
        final Thread.Builder threads =
                Thread.ofPlatform().daemon().uncaughtExceptionHandler((thread, failure) -> onFailure.accept(failure));
        reader = threads.name("gatun-store-reader").start(this::readUntilClosed);
        evaluator = threads.name("gatun-store-queries").start(this::evaluateUntilClosed);
    }

    /** Executes a call without blocking. A query waits in the given queue for its turn. */
    void execute(final Call call, final CompletableFuture<Reply> future, final QueryScheduler.ClientQueue queue) {
        final Kind kind = call.request().kind();
        if (kind == Kind.READ || kind == Kind.WAIT) {
            final QueryScheduler.Query query = machine.queries.create(call, future, queue);
            synchronized (queries) {
                queries.put(future, query);
            }
            LockSupport.unpark(reader);
            return;
        }
        synchronized (backlog) {
            if (kind == Kind.URGENT) {
                backlog.putFirst(future, call);
            } else {
                backlog.putLast(future, call);
            }
            submitBacklog();
        }
    }

    /** Withdraws calls, unless the replica has them. That takes one step, or a write could overtake an earlier one. */
    void cancel(final List<CompletableFuture<Reply>> futures) {
        synchronized (backlog) {
            futures.forEach(backlog::remove);
        }
        synchronized (queries) {
            futures.forEach(queries::remove);
        }
        futures.forEach(future -> future.cancel(false));
    }

    /** Submits commands until the window or the replica is full. Each completion and each tick call this again. */
    void submitBacklog() {
        synchronized (backlog) {
            while (!backlog.isEmpty()) {
                final Call call = backlog.firstEntry().getValue();
                final long bytes = call.request().windowBytes();
                if (bytes > 0 && bytesInFlight.get() >= WRITE_WINDOW_BYTES) {
                    return;
                }
                final CompletableFuture<byte[]> command =
                        replica.submitAsync(Wire.encode(call, Call::write), Duration.ZERO);
                if (command.isCompletedExceptionally()
                        && command.exceptionNow() instanceof final GatunException e
                        && (e.error() == CsError.TIMEOUT || e.error() == CsError.TRY_AGAIN)) {
                    return;
                }
                final CompletableFuture<Reply> future = backlog.pollFirstEntry().getKey();
                commandsInFlight.incrementAndGet();
                bytesInFlight.addAndGet(bytes);
                command.whenComplete((result, failure) -> {
                    bytesInFlight.addAndGet(-bytes);
                    onApplied(future, result, failure);
                });
            }
        }
    }

    private void onApplied(
            final CompletableFuture<Reply> future, final byte[] result, final @Nullable Throwable failure) {
        if (failure == null) {
            future.complete(Wire.decode(ByteBuffer.wrap(result), Reply::read));
        } else if (!isStopped()) {
            future.complete(Reply.failure(Reply.unwrap(failure)));
        }
        // A caller that holds the lock is in that loop already.
        if (!Thread.holdsLock(backlog)) {
            submitBacklog();
        }
        if (commandsInFlight.decrementAndGet() == 0) {
            lastCommandNs = System.nanoTime();
            isReadDue = true;
            LockSupport.unpark(reader);
        }
    }

    boolean isStopped() {
        final Phase phase = replica.status().phase();
        return phase == Phase.FAILED || phase == Phase.CLOSED;
    }

    private void readUntilClosed() {
        while (!Thread.currentThread().isInterrupted()) {
            final Map<CompletableFuture<Reply>, QueryScheduler.Query> batch;
            synchronized (queries) {
                batch = new LinkedHashMap<>(queries);
                batch.keySet().forEach(queries::remove);
            }
            final long idleNs = isReadDue && commandsInFlight.get() == 0
                    ? lastCommandNs + LINGER_NS - System.nanoTime()
                    : Long.MAX_VALUE;
            if (batch.isEmpty() && idleNs > 0) {
                LockSupport.parkNanos(this, idleNs);
                continue;
            }
            isReadDue = false;
            try {
                replica.read(() -> {
                    batch.values().forEach(machine.queries::add);
                    machine.evaluateQueries();
                    return true;
                });
            } catch (final GatunException e) {
                if (e.error() == CsError.INTERRUPT || isStopped()) {
                    return;
                }
                batch.keySet().forEach(future -> future.complete(Reply.failure(e)));
            }
        }
    }

    /** Each slice queues behind the commands that have been committed meanwhile. */
    private void evaluateUntilClosed() {
        try {
            while (true) {
                machine.queries.awaitDue();
                replica.readLocal(
                        () -> {
                            machine.evaluateQueries();
                            return true;
                        },
                        ChronoUnit.FOREVER.getDuration());
            }
        } catch (final InterruptedException e) {
            // The server is closed.
        } catch (final GatunException e) {
            if (e.error() != CsError.INTERRUPT && !isStopped()) {
                throw e;
            }
        }
    }

    void close() {
        reader.interrupt();
        evaluator.interrupt();
    }
}
