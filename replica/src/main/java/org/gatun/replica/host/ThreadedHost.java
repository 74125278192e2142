package org.gatun.replica.host;

import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.gatun.GatunException;
import org.gatun.Replica;
import org.gatun.ipc.api.CsError;
import org.gatun.replica.port.ReplicaHost;
import org.gatun.replica.wire.ReplicaMessages;
import org.gatun.spi.DatagramGroup;

/** The threads and the group of a {@link GroupReplica}. Each thread starts when it is first needed. */
final class ThreadedHost implements ReplicaHost {
    private static final int MAX_QUEUED_LINES = 1000;

    private final String name;
    private final Consumer<Runnable> events;
    private final Consumer<Runnable> guard;
    private final BiConsumer<Long, GatunException> onRefused;
    private final Map<Worker, TaskThread> workers = new EnumMap<>(Worker.class);
    private final Outbox outbox = new Outbox();
    /** A blocked appender must not delay an event, so it loses the oldest lines. The thread exits when it is idle. */
    private final Executor logWriter = new ThreadPoolExecutor(
            0,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(MAX_QUEUED_LINES),
            Thread.ofPlatform().name("gatun-replica-log").daemon().factory(),
            new ThreadPoolExecutor.DiscardOldestPolicy());

    private volatile DatagramGroup group;
    private volatile Thread sender;
    /** Whether {@link #shutdown} is queueing the last write. Guarded by the core's lock. */
    private boolean isClosing;

    /**
     * Creates a host without a group.
     *
     * @param events runs an event of the core
     * @param guard runs a task unless the replica is closed, and stops the replica if it throws
     * @param onRefused receives the sequence number of a command that the engine has refused, and the reason
     */
    ThreadedHost(
            final String name,
            final Consumer<Runnable> events,
            final Consumer<Runnable> guard,
            final BiConsumer<Long, GatunException> onRefused) {
        this.name = name;
        this.events = events;
        this.guard = guard;
        this.onRefused = onRefused;
        for (final Worker worker : Worker.values()) {
            workers.put(worker, new TaskThread("gatun-replica-" + worker.name().toLowerCase(Locale.ROOT)));
        }
    }

    /** Sets the group, before the first view. */
    void start(final DatagramGroup joined) {
        group = joined;
        sender = Thread.ofPlatform()
                .name("gatun-replica-sender")
                .daemon()
                .start(() -> guard.accept(() -> outbox.drain(joined, this::sendBlocking)));
    }

    @Override
    public void send(final ByteBuffer message) {
        outbox.add(group, Outbox.ALL, message);
    }

    @Override
    public void sendDatagram(final int nodeId, final ByteBuffer message) {
        outbox.add(group, nodeId, message);
    }

    private void sendBlocking(final ByteBuffer message) {
        try {
            group.send(message);
        } catch (final GatunException e) {
            // If the engine or the group is gone, the message is obsolete, because a new view will follow.
            if (e.error() != CsError.BAD_HANDLE && e.error() != CsError.INTERRUPT && e.error() != CsError.LIBRARY) {
                if (!ReplicaMessages.isCommand(message)
                        || ReplicaMessages.batchOf(message).count() != 1) {
                    throw e;
                }
                onRefused.accept(ReplicaMessages.batchOf(message).firstNumber(), e);
            }
        }
    }

    @Override
    public void run(final Worker worker, final Runnable task) {
        workers.get(worker)
                .execute(worker == Worker.STORAGE && isClosing ? () -> runLast(task) : () -> guard.accept(task));
    }

    private void runLast(final Runnable write) {
        try {
            write.run();
        } catch (final RuntimeException e) {
            log(Level.WARNING, "cannot store the last commit index", e);
        }
    }

    @Override
    public void update(final Runnable event) {
        events.accept(event);
    }

    @Override
    public void log(final Level level, final String message, final Throwable cause) {
        logWriter.execute(
                () -> System.getLogger(Replica.class.getName()).log(level, "replica " + name + ": " + message, cause));
    }

    boolean isApplier() {
        return workers.get(Worker.APPLIER).isCurrent();
    }

    /**
     * Lets the threads exit. Called under the core's lock, once the replica is closed.
     *
     * @param queueLastWrite may queue one more task for the storage thread
     * @param closeDisk the last task of that thread
     */
    void shutdown(final Runnable queueLastWrite, final Runnable closeDisk) {
        isClosing = true;
        queueLastWrite.run();
        workers.get(Worker.STORAGE).execute(closeDisk);
        workers.values().forEach(TaskThread::shutdown);
    }

    /** Waits until the disk is closed, and stops the sender. */
    void awaitTermination(final long timeoutNs) {
        workers.get(Worker.STORAGE).awaitTermination(timeoutNs);
        if (sender != null) {
            sender.interrupt();
        }
    }
}
