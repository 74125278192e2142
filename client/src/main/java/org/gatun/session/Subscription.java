package org.gatun.session;

import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.gatun.GatunException;
import org.gatun.client.CsException;
import org.gatun.ipc.message.CsError;

/**
 * Something that has events for a listener, for as long as somebody wants them: when the engine ends, it is opened
 * again at the next one. The loop drives it; any thread ends it.
 *
 * @param <P> what it has open
 */
abstract class Subscription<P extends EventPort> {
    /**
     * What passes by itself: there is no engine, it has no ring yet, or something that has just ended is not quite
     * gone.
     */
    static final Set<CsError> PASSING =
        EnumSet.of(CsError.TRY_AGAIN, CsError.LIBRARY, CsError.BAD_HANDLE, CsError.BUSY, CsError.INTERRUPT);
    /** Others have their turn then. */
    static final int EVENTS_A_TURN = 256;
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long REFUSED_NS = TimeUnit.SECONDS.toNanos(1);

    private final EventLoop loop;
    private final ReentrantLock calls = new ReentrantLock();
    private volatile P port;
    private volatile boolean isReady;
    private volatile boolean isEnded;
    private volatile Throwable cause;
    private volatile CsException refusal;
    private volatile boolean wasReady;
    private long nextAttemptNs = System.nanoTime();

    Subscription(final EventLoop loop) {
        this.loop = loop;
    }

    /** Opens it, and asks for events; the listener is not called yet. */
    abstract P open(EnginePort engine) throws CsException;

    /** It is open: events come from now on. Where this throws, it is opened again. */
    void opened(final P opened) throws CsException {
    }

    /** The engine ended whose state was told last. */
    abstract void lost();

    /** Closes what was open at the end. */
    void close(final P last) {
        last.close();
    }

    /** The listener has thrown this where nobody else would see it: it may have missed something. */
    void failed(final Throwable failure) {
        end(failure);
    }

    final EventLoop loop() {
        return loop;
    }

    /** Whether this thread calls its listener now. */
    final boolean isInListener() {
        return calls.isHeldByCurrentThread();
    }

    /** What is open now, or {@code null}. */
    final P port() {
        return port;
    }

    final boolean isEnded() {
        return isEnded;
    }

    /** Whether it is to be opened, and may have to wait for that. */
    final boolean isAway() {
        return port == null && !isEnded;
    }

    /** Whether an attempt to open it has failed, if only for now. */
    final boolean isRefused() {
        return refusal != null;
    }

    /** Whether the listener has been told the state of what is open now, or is being told. */
    final boolean isReady() {
        return isReady;
    }

    /**
     * Tells the listener the state as it is. A listener that throws counts as told: whoever polls gets the exception,
     * and goes on. The first time, that ends the subscription, since nobody has it yet.
     */
    final void tellState(final Runnable call) {
        isReady = true;
        try {
            call.run();
        } catch (final RuntimeException | Error e) {
            if (!wasReady) {
                end(e);
            }
            throw e;
        }
        if (!wasReady) {
            wasReady = true;
            loop.changed();
        }
    }

    /**
     * Lets the loop drive it, and waits until its listener has been told the state.
     *
     * @throws GatunException if that is refused, or not so in time
     */
    final void start(final String what, final long patienceNs) {
        if (!start(what, () -> wasReady, patienceNs)) {
            end(null);
            throw refusal == null ? new GatunException(what, CsError.TIMEOUT) : Failures.of(what, refusal);
        }
    }

    /**
     * Lets the loop drive it, and waits until something is so that it brings about, for as many engines as that takes.
     *
     * @return whether it is so; {@code false} = not in time
     * @throws GatunException if it has ended before, as when it is refused
     */
    final boolean start(final String what, final BooleanSupplier isDone, final long timeoutNs) {
        loop.add(this);
        return await(what, isDone, timeoutNs);
    }

    /** As {@link #start(String, BooleanSupplier, long)}, for one that has been started. */
    final boolean await(final String what, final BooleanSupplier isDone, final long timeoutNs) {
        try {
            if (!loop.awaitFrom(this, () -> isDone.getAsBoolean() || isEnded, timeoutNs)) {
                return false;
            }
        } catch (final RuntimeException | Error e) {
            end(null);
            throw e;
        }
        if (isEnded && !isDone.getAsBoolean()) {
            throw failure(what);
        }
        return true;
    }

    private GatunException failure(final String what) {
        return switch (cause) {
            case null -> new GatunException(what + ": closed concurrently", CsError.BAD_HANDLE);
            case final CsException e -> Failures.of(what, e);
            default -> new GatunException(what + ": the listener failed", CsError.FAILED_OPERATION, cause);
        };
    }

    /** Hands events over, or tries to open it; how many there were. Inside of the loop only. */
    final int step(final int timeoutMs) {
        calls.lock();
        try {
            if (isAway() && System.nanoTime() - nextAttemptNs >= 0) {
                connect();
            }
            final P now = port;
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
            calls.unlock();
        }
    }

    /** As {@link EventPort#dispatch}, for one turn. */
    int dispatch(final P now, final int timeoutMs) {
        return now.dispatch(EVENTS_A_TURN, timeoutMs);
    }

    /** Whether it is to be tried again after such an error, though it has never been open. */
    boolean isPassing(final CsError error) {
        return PASSING.contains(error);
    }

    private void connect() {
        try {
            final P opened = open(loop.engine());
            synchronized (this) {
                port = isEnded ? null : opened;
            }
            if (port == null) {
                opened.close();
            } else {
                begin(opened);
            }
        } catch (final CsException e) {
            refusal = e;
            nextAttemptNs = System.nanoTime() + (PASSING.contains(e.error()) ? RETRY_NS : REFUSED_NS);
            if (!wasReady && !isPassing(e.error())) {
                end(e);
            }
            loop.changed();
        }
    }

    private void begin(final P opened) throws CsException {
        boolean isBegun = false;
        try {
            opened(opened);
            isBegun = true;
        } finally {
            if (!isBegun) {
                disconnect(opened);
            }
        }
    }

    private void disconnect(final P gone) {
        synchronized (this) {
            if (isEnded) {
                return;
            }
            port = null;
        }
        gone.close();
        if (isReady) {
            isReady = false;
            lost();
        }
    }

    /** Ends it, for a reason or {@code null}. {@code false} if it has ended before. Any thread. */
    final boolean end(final Throwable reason) {
        final P last;
        synchronized (this) {
            if (isEnded) {
                return false;
            }
            cause = reason;
            isEnded = true;
            last = port;
            port = null;
        }
        loop.remove(this);
        if (last != null) {
            close(last);
        }
        loop.changed();
        return true;
    }

    /** Waits until it has ended, and no listener is at work for it any more. */
    final void awaitEnd(final String what) {
        if (isInListener()) {
            throw new IllegalStateException("a listener cannot wait for its own termination: " + what);
        }
        loop.await(() -> isEnded, Long.MAX_VALUE);
        calls.lock();
        calls.unlock();
        if (cause != null) {
            throw failure(what);
        }
    }
}
