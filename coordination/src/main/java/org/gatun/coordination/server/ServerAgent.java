package org.gatun.coordination.server;

import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Member;
import org.gatun.Replica;
import org.gatun.ReplicaOptions;
import org.gatun.ReplicaStatus;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.coordination.runtime.Scheduler;
import org.gatun.coordination.runtime.StoreLog;
import org.gatun.coordination.wire.Call;
import org.gatun.coordination.wire.Message;
import org.gatun.coordination.wire.Position;
import org.gatun.coordination.wire.Reply;
import org.gatun.coordination.wire.Reply.Status;
import org.gatun.coordination.wire.Request;
import org.gatun.coordination.wire.Request.Kind;
import org.gatun.coordination.wire.Request.Op;
import org.gatun.coordination.wire.ReservedKeys;
import org.gatun.coordination.wire.Response;
import org.gatun.spi.Mailbox;
import org.jspecify.annotations.Nullable;

/** Serves the clients of a store from a replica, and removes the sessions that have expired or lost their process. Thread-safe. */
// The dependent actions do not throw, and futures are compared by identity.
@SuppressWarnings({"FutureReturnValueIgnored", "UndefinedEquals"})
public final class ServerAgent implements Mailbox.Listener {
    public static final long DEFAULT_QUOTA_BYTES = StoreMachine.DEFAULT_QUOTA_BYTES;
    /** Large values can take twice their size, and a snapshot keeps those that are replaced while it is written. */
    public static final int HEAP_PER_QUOTA = 4;

    /** How often the ring's timeouts are read, which a reload can change. */
    private static final long TIMEOUTS_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    /** Each expiry may delete thousands of keys, and other commands must run in between. */
    private static final int MAX_EXPIRIES_IN_FLIGHT = 8;

    private static final int KEEPALIVES_PER_STALL_BOUND = 4;
    private static final long FULL_WARNING_INTERVAL_NS = TimeUnit.MINUTES.toNanos(10);

    /**
     * The settings of a server.
     *
     * @param leaseMs returns the lease that is to be granted now. It may throw {@link GatunException}
     */
    public record Settings(ReplicaOptions replica, long quotaBytes, LongSupplier leaseMs) {}

    /** What has stopped this server, unless that was its replica. */
    public volatile @Nullable Throwable failure;

    private final String name;
    private final Settings options;
    private final StoreMachine machine;
    private final Replica replica;
    private final CallExecutor executor;
    private final AdminExecutor admin;
    private final Scheduler scheduler = new Scheduler("gatun-store-server", this::onFailure);
    /** Modified only by the mailbox's thread. */
    private final Map<Member, ClientConnection> connections = new ConcurrentHashMap<>();
    /** The read that precedes the offer to each client that has probed. */
    private final Map<Member, CompletableFuture<Reply>> probes = new ConcurrentHashMap<>();
    /** The keys of this server's own commands that have no result yet. */
    private final Set<String> submitted = ConcurrentHashMap.newKeySet();

    private final QueryScheduler.ClientQueue ownQueue = new QueryScheduler.ClientQueue();
    /** The clients whose version has been logged. */
    private final Set<Member> otherVersions = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean hasWarnedFull = new AtomicBoolean();

    private volatile @Nullable Mailbox mailbox;
    private volatile long leaseMs;

    /** Starts the replica, and blocks like {@link Gatun#replicate}. */
    public ServerAgent(final Gatun gatun, final String name, final String group, final Settings options) {
        this.name = name;
        this.options = options;
        leaseMs = options.leaseMs.getAsLong();
        machine = new StoreMachine();
        replica = gatun.replicate(group, machine, options.replica);
        executor = new CallExecutor(machine, replica, this::onFailure);
        admin = new AdminExecutor(replica, options.replica.directory().orElseThrow(), options.quotaBytes);
    }

    public Replica replica() {
        return replica;
    }

    private Mailbox mailbox() {
        return Objects.requireNonNull(mailbox);
    }

    @Override
    public void onOpen(final Mailbox opened) {
        mailbox = opened;
        scheduler.repeat(Scheduler.TICK_NS, this::onTick);
        scheduler.repeat(TIMEOUTS_INTERVAL_NS, this::readTimeouts);
        final Duration interval = options.replica.stallBound().dividedBy(KEEPALIVES_PER_STALL_BOUND);
        scheduler.repeat(interval.toNanos(), () -> keepAlive(interval));
    }

    /** Shows the waiting clients that this server works. Otherwise they would repeat their calls on a network that is already slow. */
    private void keepAlive(final Duration timeout) {
        final List<ClientConnection> waiting = connections.values().stream()
                .filter(ClientConnection::owesReply)
                .toList();
        try {
            if (!waiting.isEmpty()
                    && replica.status().phase() == Phase.READY
                    && replica.readLocal(() -> true, timeout)) {
                waiting.forEach(ClientConnection::keepAlive);
            }
        } catch (final GatunException e) {
            // The state machine is busy or has stopped, so the clients should use another server.
        }
    }

    private void readTimeouts() {
        try {
            leaseMs = options.leaseMs.getAsLong();
        } catch (final GatunException e) {
            // The engine is down, so no lease is granted meanwhile.
        }
    }

    @Override
    public void onChange(final List<Member> joined, final List<Member> left) {
        left.forEach(this::forget);
    }

    @Override
    public void onDisconnect() {
        List.copyOf(connections.keySet()).forEach(this::forget);
    }

    private void forget(final Member client) {
        otherVersions.remove(client);
        disconnect(client);
        executor.cancel(Stream.ofNullable(probes.get(client)).toList());
    }

    private void disconnect(final Member client) {
        final ClientConnection connection = connections.remove(client);
        if (connection != null) {
            executor.cancel(connection.close());
            admin.onDisconnect(client.incarnation());
        }
    }

    @Override
    public void onExit(final long incarnation) {
        // The incarnation 0 would match the barrier.
        if (incarnation != 0) {
            final String prefix = ReservedKeys.sessionsOf(incarnation);
            submit(
                    new Request(Op.EXIT, prefix, 0),
                    Level.INFO,
                    "removed the sessions " + ReservedKeys.idOf(prefix) + "*, whose process has exited");
        }
    }

    @Override
    public void onMessage(final Member from, final ByteBuffer bytes) {
        final ClientConnection connection = connections.get(from);
        switch (Message.decode(bytes)) {
            case Message.Probe _ -> onProbe(from);
            case Message.OtherVersion other -> {
                mailbox().offer(from, new Message.OtherVersion(Message.MAGIC & Message.VERSION_MASK).encode());
                if (otherVersions.add(from)) {
                    StoreLog.log(
                            Level.WARNING,
                            name,
                            other.describe(
                                    "a client on node " + Integer.toUnsignedString(from.nodeId()), "this server"));
                }
            }
            case Message.Frame frame
            when connection != null && frame.channel() == connection.id() -> onFrame(from, connection, frame);
            case Message.Frame frame -> {
                disconnect(from);
                final ClientConnection opened =
                        new ClientConnection(mailbox(), scheduler, machine.queries, from, frame.channel());
                connections.put(from, opened);
                onFrame(from, opened, frame);
            }
            case Message.Reset(long id) when connection != null && id == connection.id() -> disconnect(from);
            case null, default -> {}
        }
    }

    private void onProbe(final Member client) {
        final ReplicaStatus status = replica.status();
        final Message.Report report = new Message.Report(
                mailbox().self().nodeId(),
                status.phase(),
                status.description(),
                status.voters(),
                Duration.ofMillis(leaseMs));
        mailbox().offer(client, report.encode());
        final CompletableFuture<Reply> read = new CompletableFuture<>();
        if (probes.putIfAbsent(client, read) == null) {
            read.whenComplete((reply, cancellation) -> {
                probes.remove(client);
                if (cancellation == null) {
                    mailbox()
                            .offer(
                                    client,
                                    new Message.Offer(
                                                    positionOf(reply),
                                                    options.replica.stallBound().toNanos())
                                            .encode());
                }
            });
            executor.execute(Call.ofServer(Position.UNKNOWN, Request.PING), read, ownQueue);
        }
    }

    private Position positionOf(final Reply reply) {
        return reply.isLoss() || reply.status() == Status.FAILED ? Position.UNKNOWN : machine.position();
    }

    private void onFrame(final Member client, final ClientConnection connection, final Message.Frame frame) {
        final Call call;
        try {
            call = connection.receive(frame);
        } catch (final UncheckedIOException e) {
            disconnect(client);
            return;
        }
        if (call != null && call.request().op() == Op.CANCEL) {
            executor.cancel(connection.withdraw(call.number()));
        } else if (call != null) {
            serve(connection, call);
        }
    }

    private void serve(final ClientConnection connection, final Call call) {
        final Request request = call.request();
        final CompletableFuture<Reply> future = new CompletableFuture<>();
        final boolean hasCapacity = connection.add(call, future);
        future.thenAccept(reply -> {
            try {
                final Position position = request.kind() == Kind.ADMIN ? Position.UNKNOWN : positionOf(reply);
                connection.respond(
                        new Response(call.number(), position, explain(reply)), request.kind() == Kind.URGENT);
            } catch (final Error e) {
                // A later reply must not follow a lost one, because it would make a watch skip that change.
                connection.close();
                scheduler.runAfter(0, () -> onFailure(e));
            }
        });
        // A client limits its commands itself, and needs its ping to detect a silent server.
        if (!hasCapacity && (request.kind() == Kind.WAIT || (request.kind() == Kind.READ && request.op() != Op.PING))) {
            future.complete(Reply.failure(
                    Status.FAILED, "this client has more than " + ClientConnection.MAX_CALLS + " calls and watches"));
        } else if (request.kind() == Kind.ADMIN) {
            admin.execute(call, future);
        } else if (request.op() == Op.OPEN || request.op() == Op.RENEW) {
            executor.execute(call.with(request.withArgument(leaseMs)), future, connection.queue);
        } else {
            executor.execute(call, future, connection.queue);
        }
    }

    /** Adds the remedy to a failure that needs an operator. */
    private Reply explain(final Reply reply) {
        if (reply.status() == Status.FULL && !hasWarnedFull.getAndSet(true)) {
            StoreLog.log(Level.WARNING, name, "refused a write: " + reply.message());
            scheduler.runAfter(FULL_WARNING_INTERVAL_NS, () -> hasWarnedFull.set(false));
        }
        if (!reply.isLoss()) {
            return reply;
        }
        final String advice = reply.status() == Status.STATE_LOST
                ? "no server has data of the store %1$s. If it is new, run \"gatun store create %1$s\""
                : "a majority of the servers have lost the store %1$s. To continue from the latest copy that is left, run \"gatun store recover %1$s\"";
        return Reply.failure(
                reply.status(), advice.formatted(name) + ". Otherwise check their directories, or restore a backup");
    }

    private void onTick() {
        if (executor.isStopped()) {
            close();
            return;
        }
        executor.submitBacklog();
        final ReplicaStatus status = replica.status();
        if (status.phase() == Phase.READY) {
            expireDueSessions();
            publishQuota(status.voters());
        }
    }

    private void expireDueSessions() {
        for (final Map.Entry<String, Lease> lease : machine.leases.entrySet()) {
            if (submitted.size() >= MAX_EXPIRIES_IN_FLIGHT) {
                return;
            }
            expireIfDue(lease.getKey(), lease.getValue());
        }
    }

    private void expireIfDue(final String session, final Lease lease) {
        final boolean isBarrier = session.equals(ReservedKeys.BARRIER);
        if (lease.ageMs() >= Math.max(lease.durationMs(), isBarrier ? leaseMs : 0)) {
            submit(
                    new Request(Op.EXPIRE, session, lease.index()),
                    isBarrier ? Level.INFO : Level.WARNING,
                    isBarrier
                            ? "grants locks again, because the leases from before its recovery have expired"
                            : "removed the session " + ReservedKeys.idOf(session) + ", which was "
                                    + (lease.isRevoked()
                                            ? "revoked or released"
                                            : "not renewed for " + lease.durationMs() + " ms"));
        }
    }

    private void publishQuota(final Set<Integer> voters) {
        final int node = mailbox().self().nodeId();
        if (voters.contains(node)
                && !(machine.quotas.getOrDefault(node, 0L) == options.quotaBytes
                        && voters.containsAll(machine.quotas.keySet()))) {
            submit(Request.ofNodes(Op.SET_QUOTA, Integer.toString(node), options.quotaBytes, voters), Level.DEBUG, "");
        }
    }

    /** Submits a command that all servers may submit. Only the one whose command changes a key logs it. */
    private void submit(final Request request, final Level level, final String effect) {
        if (submitted.add(request.key())) {
            final CompletableFuture<Reply> future = new CompletableFuture<>();
            future.thenAccept(reply -> {
                submitted.remove(request.key());
                if (request.op() == Op.EXPIRE && reply.isSuccess() && submitted.isEmpty()) {
                    scheduler.runAfter(0, this::expireDueSessions);
                }
                if (reply.number() != 0) {
                    StoreLog.log(level, name, effect);
                }
            });
            executor.execute(Call.ofServer(Position.UNKNOWN, request), future, ownQueue);
        }
    }

    @Override
    public void onFailure(final Throwable cause) {
        StoreLog.LOGGER.log(Level.ERROR, "store " + name + ": the server has failed", cause);
        failure = cause;
        close();
    }

    @Override
    public void onClose() {
        close();
    }

    /** Leaves the clients first, so that they need not wait for the disk. */
    public void close() {
        scheduler.close();
        Optional.ofNullable(mailbox).ifPresent(Mailbox::close);
        // An interrupt would end the wait for the replica, whose directory would then still be in use.
        final boolean isInterrupted = Thread.interrupted();
        replica.close();
        executor.close();
        admin.close();
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
