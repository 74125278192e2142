package org.gatun.impl;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.gatun.GatunException;
import org.gatun.Watch;
import org.gatun.client.CsException;
import org.gatun.client.ServiceClient;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.CsError;

/**
 * A source of events for a listener, which reconnects after an engine restart until it is closed. The event loop drives
 * it, and any thread may close it.
 *
 * @param <P> the type of its connection
 */
abstract class Subscription<P extends ServiceClient> implements Watch {
    /** Maximum number of events dispatched before other subscriptions are served. */
    static final int MAX_EVENTS_PER_STEP = 256;

    /** The timeout of a {@link #step} after which the caller does not sleep, so that the engine need not wake it. */
    static final int BUSY_POLL = -2;

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long REJECTED_RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    final EventLoop loop;
    private final ReentrantLock listenerLock = new ReentrantLock();
    private volatile P connection;
    private volatile boolean isReady;
    private volatile boolean isEnded;
    private volatile Throwable cause;
    private volatile CsException connectFailure;
    private volatile boolean wasReady;
    /** The delivery of the initial state, if that waits for the next poll. Confined to the loop thread. */
    private Runnable deferredState;

    private long nextAttemptNs = System.nanoTime();

    Subscription(final EventLoop loop) {
        this.loop = loop;
    }

    /** Opens the connection, without calling the listener yet. */
    abstract P open(ClientEndpoint endpoint) throws CsException;

    /** Subscribes to events once the connection is open. If this throws, the connection is reopened. */
    abstract void subscribe(P opened) throws CsException;

    /** Called when the engine whose state was last reported has disconnected. By default, the listener is not notified. */
    void onDisconnected() {}

    /** Returns whether the listener is the application's. */
    boolean callsApplication() {
        return true;
    }

    /** Called once, by the thread that has ended the subscription. */
    void onEnded() {}

    void closeLost(final P dead) {
        dead.close();
    }

    /** Closes the connection that was open when the subscription ended. */
    void close(final P last) {
        last.close();
    }

    /**
     * Handles a listener's exception that no caller would see. The listener may have missed events, so by default the
     * subscription ends.
     */
    void onListenerFailure(final Throwable failure) {
        end(failure);
    }

    /** Returns whether the current thread is inside this subscription's listener. */
    final boolean isInListener() {
        return listenerLock.isHeldByCurrentThread();
    }

    /** Returns the current connection, or {@code null}. */
    final P connection() {
        return connection;
    }

    final boolean isEnded() {
        return isEnded;
    }

    /** Returns whether the subscription is waiting to connect or reconnect. */
    final boolean isDisconnected() {
        return connection == null && !isEnded;
    }

    /** Returns whether a connection attempt has failed, even transiently. */
    final boolean hasConnectFailed() {
        return connectFailure != null;
    }

    /** Returns whether the listener has received, or is receiving, the initial state of the current connection. */
    final boolean isReady() {
        return isReady;
    }

    /**
     * Delivers the current state to the listener. If the listener throws, the state still counts as delivered, and the
     * polling thread gets the exception and can continue. On the first delivery, an exception ends the subscription,
     * since the application has no handle to it yet. A thread that subscribes while the application polls on another one leaves the
     * call to that one.
     */
    final void deliverState(final Runnable call) {
        isReady = true;
        try {
            if (!wasReady && callsApplication() && loop.isPolledElsewhere()) {
                deferredState = call;
            } else {
                call.run();
            }
        } catch (final RuntimeException | Error e) {
            if (!wasReady) {
                end(e);
            }
            throw e;
        }
        if (!wasReady) {
            wasReady = true;
            loop.signalChange();
        }
    }

    /**
     * Registers with the loop and waits until the listener has received the initial state.
     *
     * @throws GatunException if the engine rejects the subscription or the timeout expires
     */
    final void start(final String operation) {
        loop.add(this);
        if (!await(operation, () -> wasReady, loop.engine.timeoutNs)) {
            end(null);
            throw connectFailure == null
                    ? new GatunException(operation, CsError.TIMEOUT)
                    : EngineAccess.failure(operation, connectFailure);
        }
    }

    /**
     * Waits, across engine restarts, for a condition that depends on this subscription, which must be registered.
     *
     * @return true if the condition holds, false on timeout
     * @throws GatunException if the subscription ends first, for example because it is rejected
     */
    final boolean await(final String operation, final BooleanSupplier isDone, final long timeoutNs) {
        try {
            if (!loop.awaitFrom(this, () -> isDone.getAsBoolean() || isEnded, timeoutNs)) {
                return false;
            }
        } catch (final RuntimeException | Error e) {
            end(null);
            throw e;
        }
        if (isEnded && !isDone.getAsBoolean()) {
            throw failure(operation);
        }
        return true;
    }

    private GatunException failure(final String operation) {
        return switch (cause) {
            case null -> new GatunException(operation + ": closed concurrently", CsError.BAD_HANDLE);
            case final CsException e -> EngineAccess.failure(operation, e);
            default -> new GatunException(operation + ": the listener failed", CsError.FAILED_OPERATION, cause);
        };
    }

    /**
     * Connects if necessary and dispatches events. Call only on the loop thread.
     *
     * @return the number of events
     */
    final int step(final int timeoutMs) {
        listenerLock.lock();
        try {
            final Runnable state = deferredState;
            if (state != null && !isEnded && !loop.isPolledElsewhere()) {
                deferredState = null;
                state.run();
                return 1;
            }
            if (isDisconnected() && System.nanoTime() - nextAttemptNs >= 0) {
                connect();
            }
            final P now = connection;
            if (now == null) {
                return 0;
            }
            final int events = dispatch(now, timeoutMs);
            if (events < 0 && !isEnded) {
                disconnect(now);
                return 1;
            }
            return Math.max(0, events);
        } finally {
            listenerLock.unlock();
        }
    }

    /** Dispatches one batch of events; see {@link ServiceClient#dispatch}. */
    int dispatch(final P now, final int timeoutMs) {
        return now.dispatch(maxEvents(), timeoutMs == BUSY_POLL ? 0 : timeoutMs);
    }

    /** Returns the size of the next batch. Outside a poll, the thread that waits for the initial state must dispatch nothing after it. */
    final int maxEvents() {
        return wasReady || loop.isPolling() ? MAX_EVENTS_PER_STEP : 1;
    }

    /** Returns whether to retry after this error even though the subscription has never been connected. */
    boolean isRetriable(final CsError error) {
        return EngineAccess.RETRIABLE_ERRORS.contains(error);
    }

    private void connect() {
        try {
            begin(loop.engine.open(this::open));
        } catch (final CsException e) {
            connectFailure = e;
            nextAttemptNs = System.nanoTime()
                    + (EngineAccess.RETRIABLE_ERRORS.contains(e.error()) ? RETRY_NS : REJECTED_RETRY_NS);
            if (!wasReady && !isRetriable(e.error())) {
                end(e);
            }
            loop.signalChange();
        }
    }

    private void begin(final P opened) throws CsException {
        try {
            loop.eventPoller.watch(opened.fd());
            if (opened.hangUpFd() >= 0) {
                loop.eventPoller.watch(opened.hangUpFd());
            }
        } catch (final CsException e) {
            opened.close();
            throw e;
        }
        synchronized (this) {
            connection = isEnded ? null : opened;
        }
        if (connection == null) {
            opened.close();
            return;
        }
        boolean isSubscribed = false;
        try {
            subscribe(opened);
            isSubscribed = true;
        } finally {
            if (!isSubscribed) {
                disconnect(opened);
            }
        }
    }

    private void disconnect(final P dead) {
        synchronized (this) {
            if (isEnded) {
                return;
            }
            connection = null;
        }
        closeLost(dead);
        if (isReady) {
            isReady = false;
            onDisconnected();
        }
    }

    /**
     * Ends the subscription. Thread-safe.
     *
     * @param reason the cause, or {@code null} for a normal close
     */
    final void end(final Throwable reason) {
        final P last;
        synchronized (this) {
            if (isEnded) {
                return;
            }
            cause = reason;
            isEnded = true;
            last = connection;
            connection = null;
        }
        loop.remove(this);
        if (last != null) {
            close(last);
        }
        loop.signalChange();
        onEnded();
    }

    @Override
    public void close() {
        end(null);
    }

    /** Waits until the subscription has ended and its listener has returned. */
    @SuppressWarnings("LockNotBeforeTry") // Takes the lock only to wait for the listener.
    final void awaitEnd(final String operation) {
        if (isInListener()) {
            throw new IllegalStateException("a listener cannot wait for its own termination: " + operation);
        }
        loop.awaitPolling(() -> isEnded);
        listenerLock.lock();
        listenerLock.unlock();
        if (cause != null) {
            throw failure(operation);
        }
    }
}
