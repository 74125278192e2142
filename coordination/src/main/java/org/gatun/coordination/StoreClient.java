package org.gatun.coordination;

import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Group;
import org.gatun.GroupListener;
import org.gatun.Member;
import org.gatun.Replica;
import org.gatun.View;
import org.gatun.coordination.Reply.Status;
import org.gatun.coordination.Request.Op;
import org.gatun.ipc.api.CsError;
import org.jspecify.annotations.Nullable;

/**
 * One process's access to a store. All such processes join one group. On each node the oldest is the {@linkplain
 * StoreHost host}, and the others send it their calls as {@linkplain Message messages}. Thread-safe: the fields that are
 * neither volatile nor concurrent are confined to the worker.
 */
// The dependent actions do not throw, and futures are compared by identity.
@SuppressWarnings({"FutureReturnValueIgnored", "UndefinedEquals"})
final class StoreClient implements GroupListener {
    private static final Duration TICK = Duration.ofMillis(100);
    /** The ticks after which a call that has no reply is logged. That is longer than a ring takes to exclude a node. */
    private static final int WARNING_TICKS = 100;

    private record Pending(Request request, CompletableFuture<Reply> reply) {}

    private record CallId(long client, long number) {}

    final String name;
    final SessionMonitor sessions;
    final JobThreads jobs;
    /** Completes when this process has first started the replica, or has left that to another. */
    final CompletableFuture<Boolean> started = new CompletableFuture<>();

    private final SecureRandom random = new SecureRandom();
    private final long id = random.nextLong();
    private final Function<Runnable, StoreHost> hostFactory;
    private final ScheduledThreadPoolExecutor worker = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().name("gatun-store").daemon().factory(), new ThreadPoolExecutor.DiscardPolicy());
    private final AtomicReference<@Nullable GatunException> closeReason = new AtomicReference<>();
    /** The results that closing must fail. */
    private final Set<CompletableFuture<?>> results = ConcurrentHashMap.newKeySet();

    private final Map<Long, Pending> pending = new TreeMap<>();
    private final NavigableSet<Long> pendingWrites = new TreeSet<>();
    /** The calls of other processes on the current connection. */
    private final Map<CallId, CompletableFuture<Reply>> served = new HashMap<>();

    private final HostSuccession succession = new HostSuccession();

    private volatile @Nullable Group group;
    private volatile @Nullable Thread listenerThread;
    private volatile @Nullable StoreHost host;
    private boolean isInGroup;
    private boolean isHostReady;
    /** The connection that this node's host has last offered, or 0. */
    private long connection;

    private long lastNumber;
    /** The oldest call that only waits for the replicas, or 0, and the ticks for which it has been that. */
    private long oldestNumber;

    private long oldestTicks;

    /**
     * Creates a client that starts when it has joined the group.
     *
     * @param hostFactory starts a host, given its callback
     */
    StoreClient(
            final Gatun gatun,
            final String name,
            final Duration stallBound,
            final Function<Runnable, StoreHost> hostFactory) {
        this.name = name;
        this.hostFactory = hostFactory;
        sessions = new SessionMonitor(this, gatun.keys(), stallBound);
        jobs = new JobThreads(name);
        track(started);
    }

    private <T> CompletableFuture<T> track(final CompletableFuture<T> result) {
        results.add(result);
        result.whenComplete((value, failure) -> results.remove(result));
        final GatunException reason = closeReason.get();
        if (reason != null) {
            result.completeExceptionally(reason);
        }
        return result;
    }

    private void post(final Runnable task) {
        worker.execute(() -> runOrClose(task));
    }

    private void runOrClose(final Runnable task) {
        try {
            task.run();
        } catch (final GatunException e) {
            close(e);
        } catch (final RuntimeException | Error e) {
            close(new GatunException(name + " has failed: " + e, CsError.FAILED_OPERATION, e));
        }
    }

    Member self() {
        return Objects.requireNonNull(group).self();
    }

    void send(final Message message) {
        Objects.requireNonNull(group).send(Wire.encode(message, Message::write));
    }

    /** A message that is too long for the engine fails only its call. */
    private void sendOrReport(final Message message, final Consumer<Reply> onTooLong) {
        try {
            send(message);
        } catch (final GatunException e) {
            if (e.error() != CsError.TOO_BIG) {
                throw e;
            }
            onTooLong.accept(Reply.failure(e));
        }
    }

    /** Begins a linearizable read, which succeeds only if this process reaches a majority of the current voters. */
    CompletableFuture<Reply> reachMajority() {
        return call(new Request(Op.GET, StoreMachine.RESERVED, 0));
    }

    Optional<Replica> replica() {
        return Optional.ofNullable(host).map(running -> running.replica);
    }

    /** Returns whether this process has left the group, which the others may see before its sessions have ended. */
    boolean hasLeft() {
        return Objects.requireNonNull(group).isClosed();
    }

    void checkMayBlock() {
        if (Thread.currentThread() == listenerThread) {
            throw new IllegalStateException("blocking call on the thread that runs the listeners: " + name);
        }
    }

    /**
     * Begins a call without blocking. The writes of this process take effect in the order of these calls.
     *
     * @return the successful reply. Its dependent actions must not block. Completing it withdraws the call, which may
     *     already have taken effect
     */
    CompletableFuture<Reply> call(final Request request) {
        final CompletableFuture<Reply> result = track(new CompletableFuture<>());
        post(() -> begin(request, result));
        return result;
    }

    /** Deletes a key, however many attempts it takes, and then completes the future. */
    void remove(final String key, final CompletableFuture<Boolean> removed) {
        call(new Request(Op.DELETE, key, Request.ANY)).whenComplete((reply, failure) -> {
            if (failure == null || closeReason.get() != null) {
                removed.complete(true);
            } else {
                worker.schedule(() -> remove(key, removed), TICK.toNanos(), TimeUnit.NANOSECONDS);
            }
        });
    }

    private void begin(final Request request, final CompletableFuture<Reply> result) {
        final long number = ++lastNumber;
        final Pending call = new Pending(request, new CompletableFuture<>());
        pending.put(number, call);
        if (request.op().isWrite()) {
            pendingWrites.add(number);
        }
        call.reply.thenAccept(reply -> {
            if (reply.status() == Status.OK) {
                result.complete(reply);
            } else {
                result.completeExceptionally(reply.exception());
            }
        });
        result.whenComplete((reply, failure) -> post(() -> end(number, call)));
        if (!result.isDone()) {
            dispatch(number, call);
        }
    }

    private void end(final long number, final Pending call) {
        pending.remove(number);
        pendingWrites.remove(number);
        if (call.reply.cancel(false) && host == null && connection != 0) {
            send(new Message.Cancel(id, number));
        }
    }

    private void dispatch(final long number, final Pending waiting) {
        if (!isInGroup) {
            // The replica may rejoin first, and would then open a session whose process is in no view.
            return;
        }
        final Call call = new Call(id, number, pendingWrites.isEmpty() ? 0 : pendingWrites.first(), waiting.request);
        final StoreHost own = host;
        if (own != null && isHostReady) {
            own.execute(call, waiting.reply);
        } else if (own == null && connection != 0) {
            sendOrReport(new Message.Forward(connection, call), waiting.reply::complete);
        }
    }

    @Override
    public void onJoin(final Group joined) {
        group = joined;
        Thread.ofPlatform()
                .name("gatun-store-monitor")
                .daemon()
                .start(() -> runOrClose(() -> {
                    // Closing the connection calls no listener.
                    joined.awaitClosed();
                    close();
                }));
        worker.scheduleWithFixedDelay(
                () -> runOrClose(this::onTick), TICK.toNanos(), TICK.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void onView(final View view) {
        listenerThread = Thread.currentThread();
        sessions.onView(view);
        post(() -> followView(view));
    }

    @Override
    public void onDisconnect() {
        // First, because the waiters of the ended sessions make new calls at once.
        post(() -> isInGroup = false);
        sessions.endAll("this process has lost its engine");
    }

    private void followView(final View view) {
        if (!started.isDone() && view.members().size() > SessionMonitor.MAX_PROCESSES) {
            throw new GatunException(
                    name + " is already open in " + SessionMonitor.MAX_PROCESSES + " processes", CsError.NO_RESOURCES);
        }
        connection = 0;
        if (!isInGroup) {
            isInGroup = true;
            succession.onJoin(view);
            resend();
        }
        succession.onView(view, self());
        takeOverIfDue();
        started.complete(true);
        sendCensus(true);
        offer();
    }

    private void takeOverIfDue() {
        if (host != null || !isInGroup || !succession.isDue()) {
            return;
        }
        try {
            final StoreHost own = hostFactory.apply(() -> post(this::onHostReady));
            host = own;
            if (closeReason.get() != null) {
                own.close();
            }
        } catch (final GatunException e) {
            if (!started.isDone() || closeReason.get() != null || !succession.postpone()) {
                throw e;
            }
            // The former host may only hang, and still have the directory.
            StoreHost.LOG.log(System.Logger.Level.WARNING, name + " will try again to start its replica: " + e);
        }
    }

    private void onHostReady() {
        isHostReady = true;
        sendCensus(true);
        resend();
        offer();
    }

    /** Dispatches all calls again, in order. The other processes do so at the offer that must follow. */
    private void resend() {
        Optional.ofNullable(host).ifPresent(StoreHost::clearBacklog);
        pending.forEach(this::dispatch);
    }

    private void offer() {
        if (isHostReady) {
            Objects.requireNonNull(host).cancel(List.copyOf(served.values()));
            served.clear();
            connection = random.nextLong(1, Long.MAX_VALUE);
            send(new Message.Offer(connection));
        }
    }

    private void sendCensus(final boolean isDue) {
        final StoreHost own = host;
        if (own != null) {
            sessions.sendCensus(own.replica.status().voters(), own.machine.list(StoreSession.PREFIX), isDue);
        }
    }

    private void onTick() {
        final StoreHost own = host;
        if (own != null && own.isStopped()) {
            own.replica.awaitClosed();
            close();
            return;
        }
        if (own != null) {
            own.submitBacklog();
        }
        takeOverIfDue();
        sendCensus(false);
        warnIfBlocked();
    }

    private void warnIfBlocked() {
        final long oldest = pending.entrySet().stream()
                .filter(call -> !call.getValue().request.op().waitsForAChange())
                .mapToLong(Map.Entry::getKey)
                .findFirst()
                .orElse(0);
        oldestTicks = oldest == oldestNumber ? oldestTicks + 1 : 0;
        oldestNumber = oldest;
        if (oldest != 0 && oldestTicks == WARNING_TICKS) {
            StoreHost.LOG.log(System.Logger.Level.WARNING, name + " is blocked: " + describeDelay());
        }
    }

    @Override
    public void onMessage(final Member from, final ByteBuffer bytes) {
        if (from.nodeId() != self().nodeId()) {
            // Not even the census of another node counts: its replica may have missed a change of the voters.
            return;
        }
        final Message message;
        try {
            message = Wire.decode(bytes, Message::read);
        } catch (final UncheckedIOException e) {
            // It comes from another program or a later release, and must not stop this process.
            return;
        }
        if (message instanceof final Message.Census census) {
            sessions.onCensus(census, from.equals(self()));
        }
        if (!from.equals(self())) {
            post(() -> onLocalMessage(from, message));
        }
    }

    private void onLocalMessage(final Member from, final Message message) {
        switch (message) {
            case Message.Census _ -> succession.onHost(from);
            case Message.Offer(long offered) -> {
                if (host == null) {
                    connection = offered;
                    pending.forEach(this::dispatch);
                }
            }
            case Message.Forward(long used, Call call) -> {
                if (isHostReady && used == connection) {
                    serve(call);
                }
            }
            case Message.Cancel(long client, long number) -> {
                final CompletableFuture<Reply> reply = served.remove(new CallId(client, number));
                if (reply != null) {
                    reply.cancel(false);
                }
            }
            case Message.Response(long client, long number, Reply reply) -> {
                final Pending call = pending.get(number);
                if (client == id && call != null) {
                    call.reply.complete(reply);
                }
            }
        }
    }

    private void serve(final Call call) {
        final CallId callId = new CallId(call.client(), call.number());
        final CompletableFuture<Reply> future = new CompletableFuture<>();
        served.put(callId, future);
        future.thenAccept(reply -> post(() -> {
            served.remove(callId, future);
            sendOrReport(
                    new Message.Response(call.client(), call.number(), reply),
                    failure -> send(new Message.Response(call.client(), call.number(), failure)));
        }));
        Objects.requireNonNull(host).execute(call, future);
    }

    /** Describes what a call is waiting for. */
    String describeDelay() {
        return replica()
                .map(replica -> replica.status().description())
                .orElse("another process of this node runs the replica, and has no quorum or does not respond");
    }

    void close() {
        close(new GatunException(name + " is closed", CsError.BAD_HANDLE));
    }

    /** Notifies the holders, and frees the directory, before the other processes see this one leave. */
    private void close(final GatunException reason) {
        if (!closeReason.compareAndSet(null, reason)) {
            return;
        }
        sessions.close(reason);
        results.forEach(result -> result.completeExceptionally(reason));
        final StoreHost own = host;
        if (own != null) {
            own.close();
        }
        if (group != null) {
            group.close();
        }
        worker.shutdownNow();
    }
}
