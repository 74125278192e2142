package org.gatun.replica;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Group;
import org.gatun.GroupListener;
import org.gatun.Member;
import org.gatun.MergeRule;
import org.gatun.Replica;
import org.gatun.StateMachine;
import org.gatun.View;
import org.gatun.ipc.message.CsError;

/** A replica on a group. The group's listener never waits for room to send: threads of its own do that. */
public final class GroupReplica implements Replica {
    /** How long it takes to see that the session was closed. */
    private static final long STEP_MS = 100;

    /** No replica takes so long to answer, unless it hangs. */
    private static final long REMINDER_NS = TimeUnit.SECONDS.toNanos(2);

    private static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

    /** Longer messages take their time. */
    private static final int SHORT = 16 * 1024;

    private final BlockingQueue<ByteBuffer> outbox = new LinkedBlockingQueue<>();
    /** Messages that the others must not overtake: those in the outbox, and the one that was taken out last. */
    private final AtomicInteger waiting = new AtomicInteger();
    /** Guards the core and the state machine. */
    private final Object lock = new Object();
    private final Events events;
    private final ReplicaCore core;
    private final Thread sender = Thread.ofVirtual().name("gatun-replica").unstarted(this::sendAll);
    private volatile Group group;
    /** When the core was last told of a view, or that time has passed. */
    private volatile long remindedNs;
    private Throwable failure;

    private GroupReplica(final Events events, final StateMachine machine, final MergeRule rule) {
        this.events = events;
        core = new ReplicaCore(machine, rule, new ReplicaCore.Outlet() {
            @Override
            public void send(final ByteBuffer message) {
                if (waiting.get() > 0 || !isOffered(message)) {
                    waiting.incrementAndGet();
                    outbox.add(message);
                }
            }

            @Override
            public void sendParts(final List<ByteBuffer> parts) {
                Thread.ofVirtual().name("gatun-replica-state").start(() -> sendAll(parts));
            }
        }, new SecureRandom()::nextLong);
    }

    /**
     * Joins the group.
     *
     * @param events those of {@code gatun}
     */
    public static Replica start(final Gatun gatun, final Events events, final String name, final StateMachine machine,
        final MergeRule rule) {
        final GroupReplica replica = new GroupReplica(events, machine, rule);
        gatun.join(name, replica.new Listener());
        replica.sender.start();
        return replica;
    }

    private void sendAll() {
        try {
            while (!group.isClosed()) {
                final ByteBuffer message = outbox.poll(STEP_MS, TimeUnit.MILLISECONDS);
                if (message != null) {
                    send(message);
                    waiting.decrementAndGet();
                }
                if (System.nanoTime() - remindedNs > REMINDER_NS) {
                    remindedNs = System.nanoTime();
                    change(core::remind);
                }
            }
        } catch (final InterruptedException e) {
            // Closed.
        } catch (final RuntimeException | Error e) {
            fail(e);
        }
        giveUp();
    }

    private void sendAll(final List<ByteBuffer> messages) {
        try {
            messages.forEach(this::send);
        } catch (final RuntimeException | Error e) {
            fail(e);
        }
    }

    /** The quick way, without another thread. */
    private boolean isOffered(final ByteBuffer message) {
        try {
            return message.remaining() <= SHORT && group.offer(message);
        } catch (final GatunException e) {
            return false;
        }
    }

    private void send(final ByteBuffer message) {
        try {
            group.send(message);
        } catch (final GatunException e) {
            // Where there is no engine or no group, the message is of no use any more: there is another view then.
            if (e.error() != CsError.BAD_HANDLE && e.error() != CsError.INTERRUPT && e.error() != CsError.LIBRARY) {
                if (ReplicaCore.isCommand(message)) {
                    change(() -> core.refuse(message, e));
                } else {
                    fail(e);
                }
            }
        }
    }

    private final class Listener implements GroupListener {
        @Override
        public void onMessage(final Member from, final ByteBuffer message) {
            update(() -> core.message(from, message));
        }

        @Override
        public void onJoin(final Group joined) {
            group = joined;
        }

        @Override
        public void onDisconnect() {
            update(core::disconnect);
        }

        @Override
        public void onView(final View view) {
            remindedNs = System.nanoTime();
            update(() -> core.view(view, group.self()));
        }
    }

    private void update(final Runnable event) {
        try {
            change(event);
        } catch (final RuntimeException | Error e) {
            fail(e);
            throw e;
        }
    }

    /** Those who wait are told without the lock, since they may do anything then. */
    private void change(final Runnable event) {
        final List<Submission> done;
        synchronized (lock) {
            event.run();
            done = core.takeDone();
        }
        done.forEach(Submission::tell);
    }

    /** Leaves the others: they must not count on this replica, or get its state, which may be half changed. */
    private void fail(final Throwable reason) {
        synchronized (lock) {
            failure = reason;
        }
        close();
    }

    /** Nothing is answered any more. */
    private void giveUp() {
        change(() -> core.refuseAll(reason()));
    }

    private GatunException reason() {
        return failure == null ? new GatunException("replica " + group.name() + " is closed", CsError.BAD_HANDLE)
            : new GatunException("replica " + group.name() + " has failed: " + failure, CsError.FAILED_OPERATION,
                failure);
    }

    private Submission begin(final byte[] command) {
        final Submission submission;
        synchronized (lock) {
            submission = core.submit(command);
        }
        if (group.isClosed()) {
            // Whoever closed it may have seen nothing of this one.
            giveUp();
        }
        return submission;
    }

    @Override
    public CompletableFuture<byte[]> submitAsync(final byte[] command) {
        return begin(command.clone()).result;
    }

    @Override
    public byte[] submit(final byte[] command) {
        return submit(command, FOREVER);
    }

    @Override
    public byte[] submit(final byte[] command, final Duration timeout) {
        return await(command.clone(), timeout);
    }

    private byte[] await(final byte[] command, final Duration timeout) {
        events.checkListener();
        final long timeoutNs = TimeUnit.NANOSECONDS.convert(timeout);
        final long startNs = System.nanoTime();
        final Submission submission = begin(command);
        try {
            pollFor(submission, timeoutNs);
            return submission.result.get(timeoutNs - (System.nanoTime() - startNs), TimeUnit.NANOSECONDS);
        } catch (final TimeoutException e) {
            throw new GatunException("replica " + group.name()
                + ": timed out. At first start a replica must be running on every node; after that, on a "
                    + "majority. Current members: " + group.view().members(), CsError.TIMEOUT);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new GatunException("interrupted", CsError.INTERRUPT, e);
        } catch (final ExecutionException e) {
            throw (GatunException)e.getCause();
        } finally {
            synchronized (lock) {
                core.abandon(submission);
            }
        }
    }

    /** What the replica itself has failed with is told as the result. */
    private void pollFor(final Submission submission, final long timeoutNs) {
        try {
            events.pollFor(submission.result, timeoutNs);
        } catch (final RuntimeException | Error e) {
            synchronized (lock) {
                if (e != failure) {
                    throw e;
                }
            }
        }
    }

    @Override
    public <T> T read(final Supplier<T> question) {
        return read(question, FOREVER);
    }

    @Override
    public <T> T read(final Supplier<T> question, final Duration timeout) {
        await(null, timeout);
        synchronized (lock) {
            if (failure != null) {
                throw reason();
            }
            return question.get();
        }
    }

    @Override
    public void close() {
        group.close();
        sender.interrupt();
        giveUp();
    }
}
