package org.gatun.impl;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.gatun.GatunException;
import org.gatun.ipc.api.CsError;
import org.gatun.spi.FullHeap;

/**
 * Drives an instance's subscriptions and calls their listeners, either on its own thread or on the threads that poll it,
 * one at a time. Thread-safe.
 */
final class EventLoop {
    private static final long FOREVER_NS = TimeUnit.DAYS.toNanos(365);
    /** Interval for checking whether another thread has stopped polling, or a subscription can reconnect. */
    private static final int RECHECK_INTERVAL_MS = 20;
    /** Interval at which a thread checks for an interrupt, which does not end its wait for events. */
    private static final long INTERRUPT_CHECK_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The longest wait for an event by a thread that drives the loop outside a poll, and so keeps the poller out. */
    private static final int HANDOVER_MS = 1;

    private static final long HANDOVER_PARK_NS = TimeUnit.MICROSECONDS.toNanos(50);

    private static final long TIME_SLICE_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final ScopedValue<Boolean> ON_EVENT_THREAD = ScopedValue.newInstance();

    final EngineAccess engine;
    final EventPoller eventPoller;
    /** Copied on write, and an array because an iterator would be allocated in each pass. */
    private final AtomicReference<Subscription<?>[]> subscriptions = new AtomicReference<>(new Subscription<?>[0]);
    /** The thread that currently calls listeners, or {@code null}. */
    private final AtomicReference<Thread> driver = new AtomicReference<>();
    /**
     * The thread that is polling, or {@code null}. Other threads drive the loop only while there is none, and yield to
     * it.
     */
    private final AtomicReference<Thread> poller = new AtomicReference<>();

    private final AtomicBoolean isWoken = new AtomicBoolean();
    /** A field, because evaluating the lambda in each poll would allocate. */
    @SuppressWarnings("UnnecessaryLambda")
    private final BooleanSupplier consumeWakeup = () -> isWoken.get() && isWoken.getAndSet(false);

    /** Monitor on which threads wait for progress made by the dispatching thread. Guards no field. */
    private final Object changes = new Object();

    private final boolean hasThread;
    private volatile boolean isClosed;
    /** The thread that has polled last, or {@code null}. */
    private volatile Thread lastPoller;
    /** Confined to the driver. */
    private long timeSliceStartNs = System.nanoTime();

    EventLoop(final EngineAccess engine, final EventPoller eventPoller, final boolean hasThread) {
        this.engine = engine;
        this.eventPoller = eventPoller;
        this.hasThread = hasThread;
    }

    /** Starts the loop's thread, unless the application polls. */
    void start() {
        if (hasThread) {
            Thread.ofPlatform()
                    .name("gatun-events")
                    .daemon()
                    .start(() -> ScopedValue.where(ON_EVENT_THREAD, true).run(this::run));
        }
    }

    private void run() {
        driver.set(Thread.currentThread());
        try {
            while (!isClosed) {
                try {
                    dispatchUntil(System.nanoTime() + FOREVER_NS, () -> false);
                } catch (final Error e) {
                    // No event is lost: a subscription has either repeated it, or has ended.
                    FullHeap.awaitSpace(e);
                }
            }
        } finally {
            if (!isClosed) {
                // Without this thread, no listener would ever be called again.
                close();
            }
            release();
        }
    }

    /** Returns whether reconnecting to the engine depends on the calling thread. */
    boolean dependsOnCaller() {
        return !hasThread || isDriver();
    }

    private boolean isDriver() {
        return driver.get() == Thread.currentThread();
    }

    /** Returns whether the caller is inside a poll, or is the loop's own thread. */
    boolean isPolling() {
        return hasThread || poller.get() == Thread.currentThread();
    }

    /** Returns whether the application polls on another thread, so that the caller must run no listener. */
    boolean isPolledElsewhere() {
        final Thread last = lastPoller;
        return last != null && last != Thread.currentThread() && last.isAlive();
    }

    private void acquireForPolling() {
        checkNotInListener();
        final Thread self = Thread.currentThread();
        final Thread other = poller.compareAndExchange(null, self);
        if (other != null) {
            throw new IllegalStateException(
                    "concurrent poll from two threads: thread=" + self.getName() + ", other=" + other.getName());
        }
        lastPoller = self;
        while (!driver.compareAndSet(null, self)) {
            eventPoller.wakeup();
            LockSupport.parkNanos(HANDOVER_PARK_NS);
        }
    }

    /** Returns whether the caller is a listener of this loop, or runs on the event thread of any instance. */
    boolean isInListener() {
        return isDriver() || ON_EVENT_THREAD.isBound();
    }

    void checkNotInListener() {
        if (isDriver()) {
            throw new IllegalStateException("blocking call from a listener would deadlock: thread="
                    + Thread.currentThread().getName());
        }
    }

    private void release() {
        driver.set(null);
        closePoller();
    }

    /**
     * Closes the event poller if the loop is closed and idle. One thread may close the loop while another drives it, so
     * the last one out does this.
     */
    private void closePoller() {
        if (isClosed && driver.get() == null) {
            eventPoller.close();
        }
    }

    int poll(final long timeoutNs) {
        if (hasThread) {
            throw new IllegalStateException("poll called from a library thread: thread="
                    + Thread.currentThread().getName());
        }
        final long deadlineNs = System.nanoTime() + Math.min(timeoutNs, FOREVER_NS);
        acquireForPolling();
        try {
            if (isClosed) {
                throw new GatunException("closed", CsError.BAD_HANDLE);
            }
            endTimeSlice();
            return dispatchUntil(deadlineNs, consumeWakeup);
        } finally {
            poller.set(null);
            release();
        }
    }

    /**
     * Lets other virtual threads run. They are not preempted, and a poll that finds events or has no timeout does not
     * block. {@link Thread#yield} is not enough, because the scheduler may select the same thread again.
     */
    private void endTimeSlice() {
        if (Thread.currentThread().isVirtual() && System.nanoTime() - timeSliceStartNs > TIME_SLICE_NS) {
            LockSupport.parkNanos(HANDOVER_PARK_NS);
            timeSliceStartNs = System.nanoTime();
        }
    }

    void wakeup() {
        isWoken.set(true);
        eventPoller.wakeup();
    }

    /**
     * Dispatches events until the deadline passes, the condition holds or the loop is closed. A loop without its own
     * thread also returns after the first pass that had events.
     *
     * @return the number of events in the last pass
     */
    private int dispatchUntil(final long deadlineNs, final BooleanSupplier isDone) {
        while (true) {
            int events = 0;
            boolean isDisconnected = false;
            final boolean maySleep = deadlineNs - System.nanoTime() > 0;
            for (final Subscription<?> subscription : subscriptions.get()) {
                events += step(subscription, maySleep ? 0 : Subscription.BUSY_POLL);
                isDisconnected |= subscription.isDisconnected();
            }
            if (events == 0) {
                closeIfEngineTerminated();
            }
            final long remainingNs = deadlineNs - System.nanoTime();
            if (isClosed || (events > 0 && !hasThread) || isDone.getAsBoolean() || remainingNs <= 0) {
                return events;
            }
            if (events == 0) {
                // Round up to avoid spinning during the last millisecond.
                final int waitMs = (int) Math.min(Integer.MAX_VALUE, TimeUnit.NANOSECONDS.toMillis(remainingNs) + 1);
                eventPoller.await(isDisconnected ? Math.min(RECHECK_INTERVAL_MS, waitMs) : waitMs);
            }
        }
    }

    /** Closes the loop if the engine has stopped permanently. Called when there are no more events. */
    private void closeIfEngineTerminated() {
        if (engine.endpoint.isClosed()) {
            close();
        }
    }

    /**
     * Runs one step of a subscription. On the loop's own thread, where no caller would see it, a listener's exception
     * is reported and passed to the subscription.
     */
    private int step(final Subscription<?> subscription, final int timeoutMs) {
        if (!hasThread) {
            return subscription.step(timeoutMs);
        }
        try {
            return subscription.step(timeoutMs);
        } catch (final Throwable e) {
            report(e);
            subscription.onListenerFailure(e);
            return 1;
        }
    }

    static void report(final Throwable failure) {
        final Thread thread = Thread.currentThread();
        try {
            thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
        } catch (final Throwable e) {
            // Ignore an exception from the uncaught exception handler, as the JVM does, because this thread serves all
            // listeners.
        }
    }

    /** Wakes the threads that wait for a state change. */
    void signalChange() {
        synchronized (changes) {
            changes.notifyAll();
        }
        eventPoller.wakeup();
    }

    void add(final Subscription<?> subscription) {
        subscriptions.updateAndGet(
                all -> Stream.concat(Stream.of(all), Stream.of(subscription)).toArray(Subscription<?>[]::new));
        if (isClosed) {
            subscription.end(null);
        }
        eventPoller.wakeup();
    }

    void remove(final Subscription<?> subscription) {
        subscriptions.updateAndGet(
                all -> Stream.of(all).filter(other -> other != subscription).toArray(Subscription<?>[]::new));
    }

    /**
     * Waits for a condition that depends on one subscription. Unless the loop has a driver, only that subscription is dispatched
     * meanwhile. The same holds for a listener, which may wait for a subscription other than its own.
     *
     * @return true if the condition holds, false on timeout
     * @throws GatunException INTERRUPT if the thread is interrupted
     */
    boolean awaitFrom(final Subscription<?> subscription, final BooleanSupplier isDone, final long timeoutNs) {
        if (!isDriver()) {
            return await(isDone, timeoutNs, () -> true, _ -> stepAlone(subscription, HANDOVER_MS));
        }
        final long deadlineNs = System.nanoTime() + timeoutNs;
        while (!isDone.getAsBoolean()) {
            checkInterrupt();
            if (System.nanoTime() - deadlineNs > 0) {
                return false;
            }
            stepAlone(subscription, RECHECK_INTERVAL_MS);
        }
        return true;
    }

    private void stepAlone(final Subscription<?> subscription, final int timeoutMs) {
        if (step(subscription, timeoutMs) == 0 && subscription.isDisconnected()) {
            closeIfEngineTerminated();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(HANDOVER_MS));
        }
    }

    /** Waits for a condition, and polls meanwhile unless another thread is the application's poller. Not for a listener. */
    void awaitPolling(final BooleanSupplier isDone) {
        await(
                isDone,
                FOREVER_NS,
                () -> !isPolledElsewhere(),
                remainingNs -> dispatchUntil(
                        System.nanoTime() + Math.min(remainingNs, INTERRUPT_CHECK_NS),
                        () -> isDone.getAsBoolean() || poller.get() != null));
    }

    /** Waits for a condition. While no thread drives the loop and {@code mayDrive} holds, it calls {@code drive} with the remaining time. */
    private boolean await(
            final BooleanSupplier isDone,
            final long timeoutNs,
            final BooleanSupplier mayDrive,
            final LongConsumer drive) {
        checkNotInListener();
        final long deadlineNs = System.nanoTime() + Math.min(timeoutNs, FOREVER_NS);
        while (!isDone.getAsBoolean()) {
            checkInterrupt();
            final long remainingNs = deadlineNs - System.nanoTime();
            if (remainingNs <= 0) {
                return false;
            }
            final boolean needsDriver = !hasThread && poller.get() == null && mayDrive.getAsBoolean();
            if (needsDriver && driver.compareAndSet(null, Thread.currentThread())) {
                try {
                    drive.accept(remainingNs);
                } finally {
                    release();
                }
            } else {
                // Several waiters take turns at driving.
                final long recheckNs = TimeUnit.MILLISECONDS.toNanos(needsDriver ? HANDOVER_MS : RECHECK_INTERVAL_MS);
                awaitChange(isDone, hasThread ? remainingNs : Math.min(remainingNs, recheckNs));
            }
        }
        return true;
    }

    private void awaitChange(final BooleanSupplier isDone, final long timeoutNs) {
        synchronized (changes) {
            if (!isDone.getAsBoolean()) {
                try {
                    TimeUnit.NANOSECONDS.timedWait(changes, timeoutNs);
                } catch (final InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }

    /** Throws if the current thread is interrupted, leaving its interrupt status set. */
    static void checkInterrupt() {
        if (Thread.currentThread().isInterrupted()) {
            throw new GatunException("interrupted", CsError.INTERRUPT);
        }
    }

    boolean isClosed() {
        return isClosed || engine.endpoint.isClosed();
    }

    /**
     * Checks that the loop is open.
     *
     * @throws GatunException BAD_HANDLE if it is closed
     */
    void checkOpen() {
        if (isClosed()) {
            throw new GatunException("closed", CsError.BAD_HANDLE);
        }
    }

    /** Closes the loop and all its subscriptions. */
    void close() {
        isClosed = true;
        Stream.of(subscriptions.get()).forEach(subscription -> subscription.end(null));
        signalChange();
        closePoller();
    }
}
