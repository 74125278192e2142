package org.gatun.coordination.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.gatun.StateMachine;
import org.gatun.coordination.wire.BackupFormat;
import org.gatun.coordination.wire.Call;
import org.gatun.coordination.wire.KeyValue;
import org.gatun.coordination.wire.Position;
import org.gatun.coordination.wire.Reply;
import org.gatun.coordination.wire.Reply.Status;
import org.gatun.coordination.wire.Request;
import org.gatun.coordination.wire.Request.Kind;
import org.gatun.coordination.wire.Request.Op;
import org.gatun.coordination.wire.ReservedKeys;
import org.gatun.coordination.wire.Wire;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of a store. A command is a {@link Call}, its result is a {@link Reply}, and its log index is the
 * revision of what it changes. A session is a key too, and its deletion deletes the keys that it owns. Confined to the
 * replica's state machine thread, except where noted.
 */
@SuppressWarnings("UndefinedEquals") // Futures are compared by identity.
final class StoreMachine implements StateMachine {
    static final long DEFAULT_QUOTA_BYTES = 256L * 1024 * 1024;

    private static final int SNAPSHOT_FORMAT = 3;
    /** Sessions and locks have a quota of their own, so that a full store can still elect the process that cleans it. */
    private static final long RESERVED_QUOTA_BYTES = 16 * 1024 * 1024;

    /** The end of a session is one revision, which must fit into the history and into the heap of a watcher. */
    private static final int MAX_KEYS_PER_SESSION = 10_000;

    /** How long queries may delay the next command, apart from the last one that begins. */
    private static final long TIME_SLICE_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final Reply NO_SESSION = Reply.failure(Status.SESSION_ENDED, "the store has removed the session");
    private static final Reply UNCHANGED = Reply.of(0, List.of());

    /** By the key of the session. Any thread may read them. */
    final Map<String, Lease> leases = new ConcurrentHashMap<>();
    /** The quota that each voter's server has set, of which the smallest applies. Any thread may read them. */
    final Map<Integer, Long> quotas = new ConcurrentHashMap<>();

    final QueryScheduler queries = new QueryScheduler();

    private volatile Position position = Position.UNKNOWN;
    /** The index at which the store was first created, or 0 before that. */
    private long createdIndex;

    private KeySpace keys = new KeySpace();
    private ReplyCache replies = new ReplyCache();

    /** Returns the position of the last command. Any thread may call this. */
    Position position() {
        return position;
    }

    @Override
    public byte[] apply(final long index, final ByteBuffer command) {
        final Call call = Wire.decode(command, Call::read);
        position = new Position(position.state(), index);
        final Reply reply;
        if (call.seen().conflictsWith(position)) {
            reply = Reply.OTHER_STATE;
        } else if (call.request().kind() == Kind.WRITE) {
            reply = replies.apply(index, call, () -> execute(call.request()));
        } else {
            reply = execute(call.request());
        }
        return Wire.encode(reply, Reply::write);
    }

    /** Begins another state. It ends all sessions, because the lost commands may have acquired or released locks. */
    @Override
    public void onRecovery(final long index) {
        final long longestMs = longestLeaseMs();
        position = new Position(index, index);
        queries.wakeAll(keys.revision());
        write(keys.withPrefix(ReservedKeys.SESSIONS).stream()
                .map(session -> deletionOf(session.key()))
                .toList());
        if (createdIndex == 0) {
            createdIndex = index;
        } else {
            keys.store(KeyValue.of(ReservedKeys.BARRIER, index, "", Wire.EMPTY));
            leases.put(ReservedKeys.BARRIER, new Lease(longestMs, index, /* isRevoked= */ true));
        }
        keys.restartHistory(index);
    }

    private long longestLeaseMs() {
        return leases.values().stream().mapToLong(Lease::durationMs).max().orElse(0);
    }

    private Reply execute(final Request request) {
        if (!request.guard().isEmpty() && keys.get(request.guard()) == null) {
            return Reply.failure(Status.SESSION_ENDED, "the lock of this write is no longer held");
        }
        final String key = request.key();
        final Lease lease = leases.get(key);
        return switch (request.op()) {
            case PUT, DELETE -> write(List.of(request));
            case TRANSACTION ->
                write(Wire.decode(ByteBuffer.wrap(request.value()), in -> Wire.readList(in, Request::read)));
            case ADD -> add(request);
            case ENQUEUE -> write(List.of(request)).andThen(() -> Reply.of(position.index(), predecessorOf(key)));
            case OPEN -> write(List.of(request.withArgument(0))).andThen(() -> renew(key, request.argument()));
            case RENEW -> {
                if (lease == null) {
                    yield NO_SESSION;
                }
                yield lease.isRevoked()
                        ? Reply.failure(Status.SESSION_ENDED, "an operator has revoked the session")
                        : renew(key, Math.max(lease.durationMs(), request.argument()));
            }
            case REVOKE ->
                leases.computeIfPresent(key, (same, found) -> found.revoked()) == null
                        ? UNCHANGED
                        : Reply.of(position.index(), List.of());
            case EXPIRE ->
                lease != null && lease.index() == request.argument() ? write(List.of(deletionOf(key))) : UNCHANGED;
            case RELEASE, EXIT -> endSessions(key);
            case SET_QUOTA -> {
                quotas.keySet().retainAll(request.nodes());
                quotas.put(Integer.valueOf(key), request.argument());
                yield UNCHANGED;
            }
            default -> Reply.failure(Status.FAILED, "not a command: " + request.op());
        };
    }

    private Reply renew(final String session, final long durationMs) {
        leases.put(session, new Lease(durationMs, position.index(), /* isRevoked= */ false));
        return Reply.of(durationMs, List.of());
    }

    private static Request deletionOf(final String key) {
        return new Request(Op.DELETE, key, Request.ANY);
    }

    /** Deletes as many sessions as fit into one revision. The leases of the others end, so that the servers expire them. */
    private Reply endSessions(final String prefix) {
        final List<Request> deletions = new ArrayList<>();
        int changes = 0;
        for (final KeyValue session : keys.withPrefix(prefix)) {
            if (changes < MAX_KEYS_PER_SESSION) {
                deletions.add(deletionOf(session.key()));
                changes += 1 + keys.ownedBy(session.key()).size();
            } else {
                leases.put(session.key(), new Lease(0, position.index(), /* isRevoked= */ true));
            }
        }
        return write(deletions);
    }

    /** Applies writes of distinct keys, all or none. */
    private Reply write(final List<Request> writes) {
        final long index = position.index();
        final List<KeyValue> changes = new ArrayList<>();
        for (final Request write : writes) {
            final String key = write.key();
            if (!write.accepts(keys.revisionOf(key))) {
                return UNCHANGED;
            }
            if (!write.session().isEmpty() && !leases.containsKey(write.session())) {
                return NO_SESSION;
            }
            if (write.op() != Op.DELETE) {
                final Set<String> siblings = keys.ownedBy(write.session());
                if (siblings.size() >= MAX_KEYS_PER_SESSION && !siblings.contains(key)) {
                    return Reply.failure(
                            Status.FULL, "the session already has " + MAX_KEYS_PER_SESSION + " keys or locks");
                }
                changes.add(KeyValue.of(key, index, write.session(), write.value()));
            } else if (keys.get(key) != null) {
                keys.ownedBy(key).forEach(owned -> changes.add(KeyValue.deletion(owned, index, key)));
                changes.add(KeyValue.deletion(key, index, write.session()));
            }
        }
        return changes.isEmpty() ? UNCHANGED : commit(changes);
    }

    private Reply commit(final List<KeyValue> changes) {
        final boolean isReserved = ReservedKeys.isReserved(changes.getFirst().key());
        final long quota = isReserved ? RESERVED_QUOTA_BYTES : quota();
        long growth = 0;
        for (final KeyValue change : changes) {
            growth += keys.growthBy(change);
        }
        final long used = isReserved ? keys.reservedBytes() : keys.applicationBytes();
        if (growth > 0 && used + growth > quota) {
            return Reply.failure(
                    Status.FULL,
                    isReserved
                            ? "the store has too many sessions and locks"
                            : "the write would exceed the store's quota of " + quota + " bytes, of which "
                                    + keys.applicationBytes()
                                    + " are in use. Delete keys, or raise the quota of every server");
        }
        final long before = keys.revision();
        keys.commit(position.index(), changes);
        for (final KeyValue change : changes) {
            if (change.isDeleted()) {
                leases.remove(change.key());
            }
        }
        queries.wake(changes, before);
        return Reply.of(position.index(), List.of());
    }

    private long quota() {
        return quotas.isEmpty() ? DEFAULT_QUOTA_BYTES : Collections.min(quotas.values());
    }

    /** Returns the next older request for a lock, or else the barrier, if there is either. */
    private List<KeyValue> predecessorOf(final String key) {
        final KeyValue request = keys.get(key);
        final KeyValue older =
                request == null ? null : keys.queue(ReservedKeys.queueOf(key)).lower(request);
        return Stream.ofNullable(older == null ? keys.get(ReservedKeys.BARRIER) : older)
                .toList();
    }

    private Reply add(final Request request) {
        final KeyValue former = keys.get(request.key());
        try {
            final long sum = (former == null ? 0 : former.number()) + request.argument();
            final byte[] value = Long.toString(sum).getBytes(US_ASCII);
            return commit(List.of(KeyValue.of(request.key(), position.index(), "", value)))
                    .andThen(() -> Reply.of(sum, List.of()));
        } catch (final NumberFormatException e) {
            return Reply.notANumber(request.key());
        }
    }

    /** Evaluates due queries for one time slice. Each gets its reply, or waits for a change. */
    void evaluateQueries() {
        final long startNs = System.nanoTime();
        for (QueryScheduler.Query query = queries.poll(); query != null; query = queries.poll()) {
            final Call call = query.call;
            final Reply reply = call.seen().conflictsWith(position) ? Reply.OTHER_STATE : evaluate(call.request());
            if (reply == null) {
                // It must fail in any other state, even if its client has seen none.
                query.call = new Call(call.client(), call.number(), call.firstPending(), position, call.request());
                queries.await(query);
            } else {
                query.reply.complete(reply);
            }
            if (System.nanoTime() - startNs >= TIME_SLICE_NS) {
                queries.signal();
                return;
            }
        }
    }

    private @Nullable Reply evaluate(final Request request) {
        final String key = request.key();
        final long argument = request.argument();
        return switch (request.op()) {
            case LIST -> keys.list(key, request.session(), argument == Request.ANY ? keys.revision() : argument);
            case CHANGES, WATCH -> {
                final Reply page = keys.changesAfter(key, argument == 0 ? createdIndex : argument);
                yield request.op() == Op.WATCH
                                && page.isSuccess()
                                && page.entries().isEmpty()
                        ? null
                        : page;
            }
            case AWAIT -> {
                if (keys.get(request.session()) == null) {
                    yield NO_SESSION;
                }
                yield keys.get(key) != null ? null : Reply.of(keys.revision(), predecessorOf(request.session()));
            }
            case HOLDER ->
                Reply.of(
                        keys.revision(),
                        keys.queue(key).stream()
                                .findFirst()
                                .filter(first -> predecessorOf(first.key()).isEmpty())
                                .stream()
                                .toList());
            case USAGE -> {
                final byte[] sizes = ByteBuffer.allocate(3 * Long.BYTES)
                        .putLong(keys.applicationBytes())
                        .putLong(quota())
                        .putLong(longestLeaseMs())
                        .array();
                yield Reply.of(keys.revision(), List.of(KeyValue.of("", keys.revision(), "", sizes)));
            }
            case GET, PING -> {
                final KeyValue entry = keys.get(key);
                yield Reply.of(keys.revision(), entry == null ? List.of() : List.of(entry));
            }
            default -> Reply.failure(Status.FAILED, "not a query: " + request.op());
        };
    }

    /** Writes the keys to a file, and returns their revision. */
    long backup(final Path file) throws IOException {
        return BackupFormat.write(file, longestLeaseMs(), out -> {
            for (final KeyValue entry : keys.applicationKeys()) {
                BackupFormat.writeEntry(entry, out);
            }
            return keys.revision();
        });
    }

    @Override
    public void snapshot(final OutputStream out) throws IOException {
        captureSnapshot().orElseThrow().writeTo(out);
    }

    @Override
    public Optional<SnapshotWriter> captureSnapshot() {
        final byte[] head = Wire.encode(this, StoreMachine::writeHead);
        final SnapshotWriter body = keys.capture();
        return Optional.of(out -> {
            out.write(head);
            body.writeTo(out);
        });
    }

    private void writeHead(final DataOutputStream out) throws IOException {
        out.writeInt(SNAPSHOT_FORMAT);
        position.write(out);
        out.writeLong(createdIndex);
        Wire.writeList(out, new TreeMap<>(quotas).entrySet(), (quota, data) -> {
            data.writeInt(quota.getKey());
            data.writeLong(quota.getValue());
        });
        Wire.writeList(out, new TreeMap<>(leases).entrySet(), (lease, data) -> {
            data.writeUTF(lease.getKey());
            data.writeLong(lease.getValue().durationMs());
            data.writeLong(lease.getValue().index());
            data.writeBoolean(lease.getValue().isRevoked());
        });
        replies.write(out);
    }

    @Override
    public void restore(final InputStream in) throws IOException {
        final DataInputStream data = new DataInputStream(in);
        final long before = keys.revision();
        keys = new KeySpace();
        quotas.clear();
        leases.clear();
        switch (data.readInt()) {
            case SNAPSHOT_FORMAT -> restoreSnapshot(data);
            case BackupFormat.MAGIC -> restoreBackup(data);
            default -> throw new IOException("not a snapshot or a backup of a store of this release");
        }
        queries.wakeAll(before);
    }

    private void restoreSnapshot(final DataInputStream in) throws IOException {
        position = Position.read(in);
        createdIndex = in.readLong();
        for (int i = in.readInt(); i > 0; i--) {
            quotas.put(in.readInt(), in.readLong());
        }
        for (int i = in.readInt(); i > 0; i--) {
            leases.put(in.readUTF(), new Lease(in.readLong(), in.readLong(), in.readBoolean()));
        }
        replies = ReplyCache.read(in);
        keys.restore(in);
    }

    /** A recovery always follows. */
    private void restoreBackup(final DataInputStream in) throws IOException {
        position = Position.UNKNOWN;
        createdIndex = 1;
        leases.put(ReservedKeys.BARRIER, new Lease(in.readLong(), 0, /* isRevoked= */ true));
        replies = new ReplyCache();
        while (in.readBoolean()) {
            keys.store(KeyValue.read(in));
        }
    }
}
