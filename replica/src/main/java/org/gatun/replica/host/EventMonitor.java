package org.gatun.replica.host;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.gatun.GatunException;
import org.gatun.ipc.api.CsError;
import org.gatun.replica.port.ReplicaFailure;

/**
 * The lock under which a replica's events run, and for whose effects callers wait. It also knows whether the replica has
 * stopped, after which no event runs. Thread-safe.
 */
final class EventMonitor {
    private final String name;
    /** Completes when the replica stops. Its waiters, unlike those of the lock, are not woken by each event. */
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    private volatile boolean isClosed;
    private volatile Throwable failure;

    EventMonitor(final String name) {
        this.name = name;
    }

    /** Runs an event, and returns whether the replica has survived it. */
    synchronized boolean run(final Runnable event) {
        try {
            event.run();
        } catch (final RuntimeException | Error e) {
            fail(e);
        }
        notifyAll();
        return failure == null;
    }

    /** Stops the replica. Called in an event. */
    void fail(final Throwable cause) {
        failure = cause;
        stopped.complete(null);
    }

    /** Marks the replica as closed, and returns whether it was open. */
    synchronized boolean close() {
        final boolean wasOpen = !isClosed;
        isClosed = true;
        stopped.complete(null);
        notifyAll();
        return wasOpen;
    }

    boolean isClosed() {
        return isClosed;
    }

    boolean hasFailed() {
        return failure != null;
    }

    boolean isStopped() {
        return isClosed || hasFailed();
    }

    /** Waits until the replica has stopped, and throws if it has failed. */
    void awaitStopped(final Deadline deadline) {
        await(stopped, deadline, () -> "it is still running");
        checkNotFailed();
    }

    void checkOpen() {
        if (isStopped()) {
            throw reason();
        }
    }

    void checkNotFailed() {
        if (hasFailed()) {
            throw reason();
        }
    }

    /** Returns the exception with which calls fail once the replica has stopped. */
    GatunException reason() {
        return hasFailed()
                ? new GatunException(
                        "replica " + name + " has failed: " + describeFailure(),
                        CsError.FAILED_OPERATION,
                        failure instanceof ReplicaFailure ? failure.getCause() : failure)
                : new GatunException("replica " + name + " is closed", CsError.BAD_HANDLE);
    }

    String describeFailure() {
        return failure instanceof ReplicaFailure ? failure.getMessage() : String.valueOf(failure);
    }

    /** Evaluates a condition under the lock, now and after each event, until it returns a value. */
    synchronized <T> T awaitValue(final Deadline deadline, final Supplier<String> cause, final Supplier<T> condition) {
        while (true) {
            final T value = condition.get();
            if (value != null) {
                return value;
            }
            if (deadline.remainingNs() <= 0) {
                throw timedOut(cause);
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, deadline.remainingNs());
            } catch (final InterruptedException e) {
                throw interrupted(e);
            }
        }
    }

    /** Waits for a future. The cause of a timeout is evaluated under the lock. */
    <T> T await(final CompletableFuture<T> future, final Deadline deadline, final Supplier<String> cause) {
        try {
            return future.get(deadline.remainingNs(), TimeUnit.NANOSECONDS);
        } catch (final TimeoutException e) {
            throw timedOut(cause);
        } catch (final InterruptedException e) {
            throw interrupted(e);
        } catch (final ExecutionException e) {
            throw (GatunException) e.getCause();
        }
    }

    static GatunException interrupted(final InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new GatunException("interrupted", CsError.INTERRUPT, cause);
    }

    private synchronized GatunException timedOut(final Supplier<String> cause) {
        return new GatunException("replica " + name + " timed out: " + cause.get(), CsError.TIMEOUT);
    }
}
