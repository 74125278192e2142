package org.gatun.coordination;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Replica;
import org.gatun.ReplicaOptions;
import org.gatun.StateLostException;
import org.gatun.coordination.Request.Op;
import org.gatun.ipc.api.CsError;
import org.jspecify.annotations.Nullable;

/**
 * A replicated key-value store, with locks, elections, maps and counters on top of it.
 * {@snippet :
 * try (Gatun gatun = Gatun.connect(); Store store = Store.open(gatun, "shop");
 *      LockGrant grant = store.lock("stock").acquire()) {
 *     warehouse.update(grant.fencingToken());
 * }
 * }
 *
 * <p>Reads and writes are linearizable. Each write that changes a key has a <i>revision</i>, which is greater than all
 * earlier ones. A key or a name has 1 to 4,096 characters and no NUL; any other causes an {@link
 * IllegalArgumentException}.
 *
 * <p>Up to 127 processes of the cluster may open a store, each once. The oldest on a node runs the node's {@link Replica} and serves
 * the others. When it exits, the next takes over, and pending calls still take effect exactly once. All of them therefore
 * need the same options.
 *
 * <p>Calls block until every voter has once opened the store, and later while no majority of them is reachable. They
 * throw {@link GatunException} with TIMEOUT after the {@linkplain #withTimeout timeout}, INTERRUPT if interrupted, and
 * BAD_HANDLE once the store is closed. A write may then have taken effect, or do so later. If the replica of this process
 * fails, the store closes, and calls throw the cause. They throw {@link StateLostException} if a majority of the voters
 * have lost their directories.
 *
 * <p>The store needs the event thread of its connection: the connection must not be polled by the caller, a listener must
 * not call blocking methods, and a slow listener delays the notice that a lock is lost. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // The dependent actions do not throw.
public final class Store implements AutoCloseable {
    /** Runs the application's dependent actions, which may block. */
    static final Executor CALLBACKS = Thread::startVirtualThread;

    static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

    private static final int MAX_KEY_LENGTH = 4096;
    private static final Duration MAX_CLOSE_TIMEOUT = Duration.ofSeconds(5);

    final StoreClient client;

    /** The session that all locks of this process share. */
    private final AtomicReference<@Nullable StoreSession> lockSession;

    private final Duration timeout;
    /** See {@link Request#guard}. */
    private final String guard;

    private Store(
            final StoreClient client,
            final AtomicReference<@Nullable StoreSession> lockSession,
            final Duration timeout,
            final String guard) {
        this.client = client;
        this.lockSession = lockSession;
        this.timeout = timeout;
        this.guard = guard;
    }

    /** Opens a store in memory, with a majority of the configured nodes as its quorum; see {@link #open(Gatun, String, ReplicaOptions)}. */
    public static Store open(final Gatun gatun, final String name) {
        return open(gatun, name, ReplicaOptions.defaults());
    }

    /**
     * Opens a store, which is created once every configured node has opened it and none has a state. Waits only for the
     * transfer of a state that is reachable.
     *
     * <p>With a {@linkplain ReplicaOptions#withPolicy policy}, this method acts like {@link #openExisting}, because a node
     * that has not responded could hold the state.
     *
     * <p>With a {@linkplain ReplicaOptions#withDirectory directory}, every write that has returned survives a restart of
     * all nodes. Without one, the store is volatile: if a majority of its replicas exit together, it continues from the
     * most recent copy that is left, or else empty, once every configured node runs it again.
     *
     * @param name the store's name, at most 114 bytes in UTF-8; its group is named {@code store.} followed by this name
     * @throws GatunException EXIST if this process has the store open; NO_RESOURCES if too many others have; see also {@link Gatun#replicate(String,
     *     org.gatun.StateMachine, ReplicaOptions)}
     */
    public static Store open(final Gatun gatun, final String name, final ReplicaOptions options) {
        return start(gatun, name, options, options.policy().isEmpty());
    }

    /**
     * Opens a store like {@link #open(Gatun, String, ReplicaOptions)}, but never creates or continues a missing state.
     * Calls then throw {@link StateLostException} until the application has chosen through {@link #replica}, for example
     * to restore a backup. All processes must then use this method, or another creates the state first.
     */
    public static Store openExisting(final Gatun gatun, final String name, final ReplicaOptions options) {
        return start(gatun, name, options, false);
    }

    private static Store start(
            final Gatun gatun, final String name, final ReplicaOptions options, final boolean mayRecover) {
        final String group = "store." + checkKey(name);
        final StoreClient client = new StoreClient(
                gatun,
                group,
                options.stallBound(),
                onReady -> new StoreHost(gatun, group, options, mayRecover, onReady));
        final Store store = new Store(client, new AtomicReference<>(), FOREVER, "");
        try {
            gatun.join(group, client);
            store.await(client.started);
            return store;
        } catch (final RuntimeException | Error e) {
            client.close();
            throw e;
        }
    }

    static String checkKey(final String key) {
        if (key.isEmpty() || key.length() > MAX_KEY_LENGTH || key.contains(StoreMachine.RESERVED)) {
            throw new IllegalArgumentException(
                    "a key or name must have 1 to 4096 characters and no NUL: length=" + key.length());
        }
        return key;
    }

    private static String checkPrefix(final String prefix) {
        return prefix.isEmpty() ? prefix : checkKey(prefix);
    }

    /**
     * Returns a view of this store whose calls, and those of its maps and counters, fail after a timeout. By default there
     * is none. It does not limit the wait for a lock. Closing either closes both.
     */
    public Store withTimeout(final Duration callTimeout) {
        return new Store(client, lockSession, Objects.requireNonNull(callTimeout), guard);
    }

    /**
     * Returns a view of this store whose writes, and those of its maps and counters, take effect only while the store
     * counts a grant as held. Afterwards they throw {@link SessionEndedException}, even if they began earlier. A former
     * holder therefore cannot overwrite its successor. Closing either closes both.
     *
     * @param grant a lock or a leadership in this store. It replaces any that this view has
     */
    public Store whileHeld(final LockGrant grant) {
        return new Store(client, lockSession, timeout, grant.key);
    }

    /** Returns the entry of a key, if it exists. */
    public Optional<Entry> get(final String key) {
        return entryOf(call(new Request(Op.GET, checkKey(key), 0)));
    }

    /** Reads like {@link #get} without blocking; see {@link #writeAsync}. */
    public CompletableFuture<Optional<Entry>> getAsync(final String key) {
        return callAsync(new Request(Op.GET, checkKey(key), 0), Store::entryOf);
    }

    private static Optional<Entry> entryOf(final Reply reply) {
        return reply.entries().stream().findFirst();
    }

    /** Returns the keys that begin with a prefix, which may be empty. */
    public Listing list(final String prefix) {
        final Reply reply = call(new Request(Op.LIST, checkPrefix(prefix), 0));
        return new Listing(reply.entries(), reply.number());
    }

    /** Creates or replaces a key like {@link Write#put}, and returns the revision. */
    public long put(final String key, final byte[] value) {
        return write(Write.put(key, value));
    }

    /** Deletes a key, and returns whether it existed. */
    public boolean delete(final String key) {
        return write(Write.delete(key)) != 0;
    }

    /**
     * Applies a write.
     *
     * @return its revision, or 0 if its {@linkplain Write#ifRevision condition} was false or there was no key to delete
     * @throws SessionEndedException if the key's {@linkplain Write#ownedBy owner} has been removed
     */
    public long write(final Write write) {
        return call(write.request).number();
    }

    /**
     * Applies a write like {@link #write} without blocking. A write never takes effect after one that this process has
     * begun later. The caller must limit the number of pending writes.
     *
     * @return a future that completes on a virtual thread. After its cancellation the write may still take effect
     */
    public CompletableFuture<Long> writeAsync(final Write write) {
        return callAsync(write.request, Reply::number);
    }

    /**
     * Returns the changes of the keys with a prefix, from a revision on. The store keeps the last 16 MiB of changes, each
     * counted as its key, its value and 128 bytes. Does not block.
     *
     * @param afterRevision the last revision that the caller has seen, in a {@link Listing} or a watch, or one less than
     *     that of the first change that it wants
     */
    public StoreWatch watch(final String prefix, final long afterRevision) {
        return new StoreWatch(this, checkPrefix(prefix), afterRevision);
    }

    /** Opens a session, to which keys can belong. */
    public StoreSession openSession() {
        while (true) {
            final StoreSession session = new StoreSession(this);
            try {
                await(session.opened);
                return session;
            } catch (final SessionEndedException e) {
                // The view has changed meanwhile.
            } catch (final RuntimeException e) {
                session.end(unwrap(e));
                throw e;
            }
        }
    }

    StoreSession lockSession() {
        synchronized (lockSession) {
            StoreSession session = lockSession.get();
            if (session == null || !session.isOpen()) {
                session = new StoreSession(this);
                lockSession.set(session);
            }
            return session;
        }
    }

    /** Returns the lock with a name. Locks and elections do not appear among the keys. */
    public DistributedLock lock(final String name) {
        return new DistributedLock(this, "lock/" + checkKey(name));
    }

    /** Returns the election with a name. */
    public LeaderElection election(final String name) {
        return new LeaderElection(new DistributedLock(this, "election/" + checkKey(name)), client.jobs);
    }

    /**
     * Returns the map whose entries are the keys that begin with the name and a slash.
     *
     * @throws IllegalArgumentException if the name has a slash, because the map would then be part of another
     */
    public <V> DistributedMap<V> map(final String name, final Codec<V> codec) {
        if (name.contains("/")) {
            throw new IllegalArgumentException("the name of a map must have no slash: " + name);
        }
        return new DistributedMap<>(this, checkKey(name) + "/", Objects.requireNonNull(codec));
    }

    /** Returns the counter that a key holds as a decimal number. */
    public DistributedCounter counter(final String key) {
        return new DistributedCounter(this, checkKey(key));
    }

    /**
     * Returns this node's replica if this process runs it, for its status, backups, recovery and changes of the voters.
     * Do not submit commands to it.
     */
    public Optional<Replica> replica() {
        return client.replica();
    }

    /**
     * Interrupts the {@linkplain LeaderElection#run jobs} of this process, and waits up to ten seconds for them, even
     * after an interrupt. Then ends its sessions and locks, and stops its replica. Idempotent.
     */
    @Override
    public void close() {
        client.jobs.close();
        // An interrupt would end the wait for the replica, whose directory would then still be in use.
        final boolean isInterrupted = Thread.interrupted();
        client.close();
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    Reply call(final Request request) {
        client.checkMayBlock();
        return await(client.call(request.guardedBy(guard)));
    }

    private <T> CompletableFuture<T> callAsync(final Request request, final Function<Reply, T> decoder) {
        final CompletableFuture<Reply> call = client.call(request.guardedBy(guard));
        if (!timeout.equals(FOREVER)) {
            call.orTimeout(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
        }
        final CompletableFuture<T> result = call.handleAsync(
                (reply, failure) -> {
                    if (failure != null) {
                        throw failure instanceof TimeoutException ? timedOut() : unwrap(failure);
                    }
                    return decoder.apply(reply);
                },
                CALLBACKS);
        result.whenComplete((value, failure) -> call.cancel(false));
        return result;
    }

    /** Waits for the store's timeout, and cancels the future unless it has completed. */
    private <T> T await(final CompletableFuture<T> future) {
        try {
            return await(future, TimeUnit.NANOSECONDS.convert(timeout));
        } catch (final TimeoutException e) {
            throw timedOut();
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new GatunException("interrupted while waiting for " + client.name, CsError.INTERRUPT, e);
        } finally {
            future.cancel(false);
        }
    }

    <T> T await(final CompletableFuture<T> future, final long timeoutNs) throws InterruptedException, TimeoutException {
        client.checkMayBlock();
        try {
            return future.get(timeoutNs, TimeUnit.NANOSECONDS);
        } catch (final ExecutionException e) {
            throw unwrap(Objects.requireNonNull(e.getCause()));
        }
    }

    /** Waits briefly for a deletion that continues in any case. Returns at once on a thread that must not block. */
    void awaitQuietly(final CompletableFuture<Boolean> removed) {
        awaitQuietly(removed, Math.min(TimeUnit.NANOSECONDS.convert(timeout), MAX_CLOSE_TIMEOUT.toNanos()));
    }

    void awaitQuietly(final CompletableFuture<Boolean> removed, final long timeoutNs) {
        try {
            await(removed, timeoutNs);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (final TimeoutException | GatunException | IllegalStateException e) {
            // The caller has given up the key, and has no use for a failure.
        }
    }

    GatunException timedOut() {
        return new GatunException(client.name + ": " + client.describeDelay(), CsError.TIMEOUT);
    }

    static GatunException unwrap(final Throwable failure) {
        final Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof final GatunException known
                ? known
                : new GatunException("the call has failed: " + cause, CsError.FAILED_OPERATION, cause);
    }
}
