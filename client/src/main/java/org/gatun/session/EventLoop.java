package org.gatun.session;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.gatun.GatunException;
import org.gatun.ipc.message.CsError;
import org.gatun.replica.Events;

/**
 * Keeps the subscriptions of a session going, and calls their listeners: on a thread of its own, or on those that poll,
 * one at a time. Any thread.
 */
final class EventLoop implements Events {
    private static final long FOREVER_NS = TimeUnit.DAYS.toNanos(365);
    /** How long it takes to see that another thread has stopped to poll, or that a subscription may try again. */
    private static final int STEP_MS = 20;
    /** A thread that waits for events looks so often whether it was interrupted: the wait itself does not end then. */
    private static final long INTERRUPT_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long ROOM_NS = TimeUnit.MICROSECONDS.toNanos(50);

    private final EnginePort engine;
    private final List<Subscription<?>> subscriptions = new CopyOnWriteArrayList<>();
    /** Who calls listeners now. */
    private final AtomicReference<Thread> driver = new AtomicReference<>();
    /** Who polls. Others drive only while nobody does, and make room for him. */
    private final AtomicReference<Thread> poller = new AtomicReference<>();
    private final AtomicBoolean isWoken = new AtomicBoolean();
    /** Threads wait here for what another one, which calls the listeners, brings about. Guards no field. */
    private final Object changes = new Object();
    private final boolean hasThread;
    private volatile boolean isClosed;

    EventLoop(final EnginePort engine, final boolean hasThread) {
        this.engine = engine;
        this.hasThread = hasThread;
    }

    /** Starts the thread, where there is one. */
    void start() {
        if (hasThread) {
            Thread.ofPlatform().name("gatun-events").daemon().start(this::run);
        }
    }

    private void run() {
        driver.set(Thread.currentThread());
        try {
            turn(System.nanoTime() + FOREVER_NS, () -> false);
        } finally {
            if (!isClosed) {
                // Nobody would hear of anything any more.
                close();
            }
            leave();
        }
    }

    EnginePort engine() {
        return engine;
    }

    /** Whether nobody but this thread can find an engine again for it. */
    boolean dependsOnCaller() {
        return !hasThread || isDriver();
    }

    private boolean isDriver() {
        return driver.get() == Thread.currentThread();
    }

    private void enter() {
        checkListener();
        final Thread self = Thread.currentThread();
        final Thread other = poller.compareAndExchange(null, self);
        if (other != null) {
            throw new IllegalStateException("concurrent poll from two threads: thread=" + self.getName()
                + ", other=" + other.getName());
        }
        while (!driver.compareAndSet(null, self)) {
            engine.wakeup();
            LockSupport.parkNanos(ROOM_NS);
        }
    }

    @Override
    public void checkListener() {
        if (isDriver()) {
            throw new IllegalStateException("blocking call from a listener would deadlock: thread="
                + Thread.currentThread().getName());
        }
    }

    private void leave() {
        driver.set(null);
        closeEngine();
    }

    /** Whoever comes last: the loop may be closed by one thread while another is in it. */
    private void closeEngine() {
        if (isClosed && driver.get() == null) {
            engine.close();
        }
    }

    int poll(final long timeoutNs) {
        if (hasThread) {
            throw new IllegalStateException("poll called from a library thread: thread="
                + Thread.currentThread().getName());
        }
        final long deadlineNs = System.nanoTime() + Math.min(timeoutNs, FOREVER_NS);
        enter();
        try {
            if (isClosed) {
                throw new GatunException("closed", CsError.BAD_HANDLE);
            }
            return turn(deadlineNs, () -> isWoken.getAndSet(false));
        } finally {
            poller.set(null);
            leave();
        }
    }

    void wakeup() {
        isWoken.set(true);
        engine.wakeup();
    }

    /**
     * Goes on until the time, or until something is done; without an end where the loop has a thread.
     *
     * @return how many events there were
     */
    private int turn(final long deadlineNs, final BooleanSupplier isDone) {
        while (true) {
            int events = 0;
            boolean isAway = false;
            for (final Subscription<?> subscription : subscriptions) {
                events += step(subscription, 0);
                isAway |= subscription.isAway();
            }
            if (events == 0) {
                closeWithEngine();
            }
            final long remainingNs = deadlineNs - System.nanoTime();
            if (isClosed || events > 0 && !hasThread || isDone.getAsBoolean() || remainingNs <= 0) {
                return events;
            }
            if (events == 0) {
                // Rounded up, or it would be busy for the last millisecond.
                final int waitMs = (int)Math.min(Integer.MAX_VALUE, TimeUnit.NANOSECONDS.toMillis(remainingNs) + 1);
                engine.await(isAway ? Math.min(STEP_MS, waitMs) : waitMs);
            }
        }
    }

    /** For when there are no more events of an engine that will not be back. */
    private void closeWithEngine() {
        if (engine.isOver()) {
            close();
        }
    }

    /** Where nobody else would see what a listener throws, its subscription is told. */
    private int step(final Subscription<?> subscription, final int timeoutMs) {
        if (!hasThread) {
            return subscription.step(timeoutMs);
        }
        try {
            return subscription.step(timeoutMs);
        } catch (final Throwable e) {
            report(e);
            subscription.failed(e);
            return 1;
        }
    }

    private static void report(final Throwable failure) {
        final Thread thread = Thread.currentThread();
        try {
            thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
        } catch (final Throwable e) {
            // Ignored, as the Java VM does with what handlers throw: the thread is for all listeners.
        }
    }

    /** Something has changed that others may wait for. */
    void changed() {
        synchronized (changes) {
            changes.notifyAll();
        }
        engine.wakeup();
    }

    void add(final Subscription<?> subscription) {
        subscriptions.add(subscription);
        if (isClosed) {
            subscription.end(null);
        }
        engine.wakeup();
    }

    void remove(final Subscription<?> subscription) {
        subscriptions.remove(subscription);
    }

    /**
     * Waits until something is so that a subscription brings about. A listener may do that with one that is not its
     * own, which alone goes on meanwhile.
     *
     * @return whether it is so; {@code false} = not in time
     * @throws GatunException INTERRUPT
     */
    boolean awaitFrom(final Subscription<?> subscription, final BooleanSupplier isDone, final long timeoutNs) {
        if (!isDriver()) {
            return await(isDone, timeoutNs);
        }
        final long deadlineNs = System.nanoTime() + timeoutNs;
        while (!isDone.getAsBoolean()) {
            checkInterrupt();
            if (System.nanoTime() - deadlineNs > 0) {
                return false;
            }
            if (step(subscription, STEP_MS) == 0 && subscription.isAway()) {
                closeWithEngine();
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
            }
        }
        return true;
    }

    /**
     * Waits until something is so that any of the subscriptions brings about, or another thread. As {@link #awaitFrom},
     * but not for listeners.
     */
    boolean await(final BooleanSupplier isDone, final long timeoutNs) {
        checkListener();
        final long deadlineNs = System.nanoTime() + Math.min(timeoutNs, FOREVER_NS);
        while (!isDone.getAsBoolean()) {
            checkInterrupt();
            final long remainingNs = deadlineNs - System.nanoTime();
            if (remainingNs <= 0) {
                return false;
            }
            if (hasThread || poller.get() != null || !driver.compareAndSet(null, Thread.currentThread())) {
                awaitChange(isDone, hasThread
                    ? remainingNs : Math.min(remainingNs, TimeUnit.MILLISECONDS.toNanos(STEP_MS)));
            } else {
                try {
                    turn(System.nanoTime() + Math.min(remainingNs, INTERRUPT_NS),
                        () -> isDone.getAsBoolean() || poller.get() != null);
                } finally {
                    leave();
                }
            }
        }
        return true;
    }

    @Override
    public void pollFor(final CompletableFuture<?> event, final long timeoutNs) {
        if (!hasThread) {
            event.whenComplete((value, failure) -> changed());
            await(event::isDone, timeoutNs);
        }
    }

    /** Whether there is a subscription of this kind. */
    boolean has(final Class<? extends Subscription<?>> kind) {
        return subscriptions.stream().anyMatch(kind::isInstance);
    }

    /**
     * Asks an engine something that it answers only after a subscription has had events: on another thread where this
     * one may have to bring them.
     *
     * @throws IllegalStateException if a listener calls it
     */
    <T> T askWithEvents(final Supplier<T> question) {
        checkListener();
        if (hasThread) {
            return question.get();
        }
        final CompletableFuture<T> answer = CompletableFuture.supplyAsync(question,
            asking -> Thread.ofPlatform().name("gatun-question").daemon().start(asking));
        answer.whenComplete((value, failure) -> changed());
        // A loop that is closed has no events that the engine could wait for.
        await(() -> answer.isDone() || isClosed, Long.MAX_VALUE);
        try {
            return answer.join();
        } catch (final CompletionException e) {
            throw e.getCause() instanceof final GatunException failure ? failure : e;
        }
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

    /** An interrupt ends what waits, and stays for whoever called it. */
    static void checkInterrupt() {
        if (Thread.currentThread().isInterrupted()) {
            throw new GatunException("interrupted", CsError.INTERRUPT);
        }
    }

    boolean isClosed() {
        return isClosed || engine.isOver();
    }

    /** @throws GatunException BAD_HANDLE = it is closed */
    void checkOpen() {
        if (isClosed()) {
            throw new GatunException("closed", CsError.BAD_HANDLE);
        }
    }

    /** Ends all subscriptions. */
    void close() {
        isClosed = true;
        subscriptions.forEach(subscription -> subscription.end(null));
        changed();
        closeEngine();
    }
}
