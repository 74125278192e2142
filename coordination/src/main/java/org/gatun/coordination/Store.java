package org.gatun.coordination;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.StateLostException;
import org.gatun.coordination.client.SessionLease;
import org.gatun.coordination.client.StoreClient;
import org.gatun.coordination.wire.KeyValue;
import org.gatun.coordination.wire.Message;
import org.gatun.coordination.wire.Reply;
import org.gatun.coordination.wire.Request;
import org.gatun.coordination.wire.Request.Op;
import org.gatun.coordination.wire.ReservedKeys;
import org.gatun.coordination.wire.Wire;
import org.gatun.ipc.api.CsError;
import org.gatun.spi.Mailbox;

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
 * <p>This is only a client, which keeps no data. The {@linkplain StoreServer servers} do, so clients may come and go freely. It uses
 * the server of its node, or another if that is absent or silent. Pending calls then still take effect exactly once.
 *
 * <p>Calls block while no majority of the servers is reachable. They
 * throw {@link GatunException} with TIMEOUT after the {@linkplain #withTimeout timeout}, INTERRUPT if interrupted, and
 * BAD_HANDLE once the store is closed. A write may then have taken effect, or do so later. One that would exceed the {@linkplain
 * StoreServer.Options#withQuota quota} throws NO_SPACE, and changes nothing.
 *
 * <p>Calls throw {@link StateLostException} while the store is not created, or a majority of its servers have lost their
 * directories. If it is then recovered, restored or created again, a client that has used it before throws that for good.
 *
 * <p>The client survives an {@link OutOfMemoryError}, and continues once the heap has space again. A call that throws that
 * error may still take effect. A server or an engine in the same JVM does not survive it.
 *
 * <p>The client has its own threads, which no listener can delay. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // The dependent actions do not throw.
public final class Store implements AutoCloseable {
    /** Runs the application's dependent actions, which may block. */
    static final Executor CALLBACKS = Thread::startVirtualThread;

    /** Like {@link #CALLBACKS}, for the loss of a lease. Virtual threads do not run while others occupy all carriers. */
    static final Executor LOSS_CALLBACKS = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            1,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            Thread.ofPlatform().name("gatun-store-callback").daemon().factory());

    static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

    private static final int MAX_KEY_LENGTH = 4096;
    private static final Duration MAX_CLOSE_TIMEOUT = Duration.ofSeconds(5);

    final StoreClient client;

    final Duration timeout;
    /** See {@link Request#guard}. */
    private final String guard;

    private Store(final StoreClient client, final Duration timeout, final String guard) {
        this.client = client;
        this.timeout = timeout;
        this.guard = guard;
    }

    /**
     * Opens a client of a store. It waits for the engine, but not for a server. Closing the connection closes it too.
     *
     * @param name the store's name, at most 114 bytes in UTF-8; its group is named {@code store.} followed by this name
     * @throws GatunException NOT_SUPPORTED if this node runs C corosync; see also {@link Gatun#join}
     */
    public static Store open(final Gatun gatun, final String name) {
        final StoreClient client = new StoreClient(name);
        try {
            join(gatun, name, Mailbox.Role.CLIENT, client);
            return new Store(client, FOREVER, "");
        } catch (final RuntimeException | Error e) {
            client.onClose();
            throw e;
        }
    }

    static String groupOf(final String name) {
        return Message.groupOf(checkKey(name));
    }

    static void join(final Gatun gatun, final String name, final Mailbox.Role role, final Mailbox.Listener listener) {
        if (!(gatun instanceof final Mailbox.Provider provider)) {
            throw new IllegalArgumentException(
                    "not a connection of this library: " + gatun.getClass().getName());
        }
        provider.openMailbox(groupOf(name), role, listener);
    }

    static String checkKey(final String key) {
        if (key.isEmpty() || key.length() > MAX_KEY_LENGTH || key.contains(ReservedKeys.PREFIX)) {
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
        return new Store(client, Objects.requireNonNull(callTimeout), guard);
    }

    /**
     * Returns a view of this store whose writes, and those of its maps and counters, take effect only while the store
     * counts a grant as held. Afterwards they throw {@link SessionEndedException}, even if they began earlier. A former
     * holder therefore cannot overwrite its successor. Closing either closes both.
     *
     * @param grant a lock or a leadership in this store. It replaces any that this view has
     */
    public Store whileHeld(final LockGrant grant) {
        return new Store(client, timeout, grant.key);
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
        return reply.entries().stream().findFirst().map(Entry::new);
    }

    /** Returns the keys that begin with a prefix, which may be empty. */
    public Listing list(final String prefix) {
        return new Listing(this, checkPrefix(prefix));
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
     * Applies several writes atomically, with one revision. If the condition of any is false, none takes effect.
     *
     * @return the revision, or 0 if nothing has changed
     * @throws IllegalArgumentException if two writes have the same key, or all together exceed 2 MiB
     * @throws SessionEndedException see {@link #write}
     */
    public long writeAll(final List<Write> writes) {
        final Set<String> keys = new HashSet<>();
        long bytes = 0;
        for (final Write write : writes) {
            final Request request = write.request;
            if (!keys.add(request.key())) {
                throw new IllegalArgumentException("two writes have the key " + request.key());
            }
            bytes += KeyValue.of(request.key(), 0, request.session(), request.value())
                    .footprint();
        }
        if (bytes > Request.MAX_TRANSACTION_BYTES) {
            throw new IllegalArgumentException("the writes exceed 2 MiB, as the quota counts them: bytes=" + bytes);
        }
        final byte[] encoded =
                Wire.encode(writes, (all, out) -> Wire.writeList(out, all, (write, data) -> write.request.write(data)));
        return call(new Request(Op.TRANSACTION, "", 0, "", encoded)).number();
    }

    /**
     * Applies a write like {@link #write} without blocking. A write never takes effect after one that this client has
     * begun later. The caller must limit the number of pending writes.
     *
     * @return a future that completes on a virtual thread. After its cancellation the write may still take effect
     */
    public CompletableFuture<Long> writeAsync(final Write write) {
        return callAsync(write.request, Reply::number);
    }

    /**
     * Returns the changes of the keys with a prefix, from a revision on. The store keeps the last 16 MiB of changes,
     * counted as for its quota. Does not block.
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
            final SessionLease session = new SessionLease(client);
            try {
                await(session.opened);
                checkOpen(session);
                return new StoreSession(session, timeout);
            } catch (final SessionEndedException e) {
                // The reply took longer than the lease.
                session.close();
            } catch (final RuntimeException | Error e) {
                session.end(Reply.unwrap(e));
                throw e;
            }
        }
    }

    /** Returns the lock with a name. Locks and elections do not appear among the keys. */
    public DistributedLock lock(final String name) {
        return new DistributedLock(this, "lock/" + checkKey(name));
    }

    /** Returns the election with a name. */
    public LeaderElection election(final String name) {
        return new LeaderElection(new DistributedLock(this, "election/" + checkKey(name)), this);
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

    /** Returns the operations of an operator, with the timeout of this view. */
    public StoreAdmin admin() {
        return new StoreAdmin(this);
    }

    /**
     * Interrupts the {@linkplain LeaderElection#run jobs} of this client, and waits up to ten seconds for them, even
     * after an interrupt. Then releases its sessions and locks, so other holders must have stopped before.
     * If no server responds within two stall bounds, they
     * expire with their lease. Idempotent.
     */
    @Override
    public void close() {
        client.onClose();
    }

    Reply call(final Request request) {
        return await(client.call(request.guardedBy(guard)));
    }

    private <T> CompletableFuture<T> callAsync(final Request request, final Function<Reply, T> decoder) {
        final CompletableFuture<T> result = new CompletableFuture<>();
        final CompletableFuture<Reply> call =
                client.call(request.guardedBy(guard), done -> CALLBACKS.execute(() -> complete(result, done, decoder)));
        if (!timeout.equals(FOREVER)) {
            call.orTimeout(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
        }
        result.whenComplete((value, failure) -> call.cancel(false));
        return result;
    }

    private <T> void complete(
            final CompletableFuture<T> result, final CompletableFuture<Reply> call, final Function<Reply, T> decoder) {
        try {
            if (call.state() == Future.State.SUCCESS) {
                result.complete(decoder.apply(call.resultNow()));
            } else if (call.state() == Future.State.FAILED) {
                throw call.exceptionNow() instanceof TimeoutException ? timedOut() : rethrown(call.exceptionNow());
            }
        } catch (final RuntimeException | Error e) {
            result.completeExceptionally(e);
        }
    }

    /** Returns the exception for the failure of a call, or throws that if it is an error. */
    private static GatunException rethrown(final Throwable failure) {
        if (failure instanceof final Error error) {
            throw error;
        }
        return withCallerStack(Reply.unwrap(failure));
    }

    /** Waits for the store's timeout, and cancels the future unless it has completed. */
    private <T> T await(final CompletableFuture<T> future) {
        try {
            return await(future, TimeUnit.NANOSECONDS.convert(timeout));
        } catch (final TimeoutException e) {
            throw timedOut();
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new GatunException("interrupted while waiting for store " + client.name, CsError.INTERRUPT, e);
        } finally {
            future.cancel(false);
        }
    }

    static <T> T await(final CompletableFuture<T> future, final long timeoutNs)
            throws InterruptedException, TimeoutException {
        try {
            return future.get(timeoutNs, TimeUnit.NANOSECONDS);
        } catch (final ExecutionException e) {
            throw rethrown(Objects.requireNonNull(e.getCause()));
        }
    }

    /** Converts a failure of the client to the exception of the API, whose stack trace shows the call that has failed. */
    static GatunException withCallerStack(final GatunException failure) {
        final String message = Reply.descriptionOf(failure);
        if (failure instanceof final StateLostException loss) {
            return new StateLostException(message, loss.hasSurvivor());
        }
        return switch (failure.error()) {
            case CONTEXT_NOT_FOUND -> new SessionEndedException(message);
            case NAME_NOT_FOUND -> new RevisionUnavailableException(message);
            default -> new GatunException(message, failure.error(), failure.getCause());
        };
    }

    /** Throws the reason if a session has ended. */
    static void checkOpen(final SessionLease session) {
        final GatunException reason = session.endReason();
        if (reason != null) {
            throw withCallerStack(reason);
        }
    }

    /** Waits briefly for a deletion that continues in any case. */
    static void awaitRelease(final CompletableFuture<?> removed, final Duration timeout) {
        StoreClient.awaitQuietly(removed, Math.min(TimeUnit.NANOSECONDS.convert(timeout), MAX_CLOSE_TIMEOUT.toNanos()));
    }

    GatunException timedOut() {
        return new GatunException("store " + client.name + ": " + client.describeDelay(), CsError.TIMEOUT);
    }
}
