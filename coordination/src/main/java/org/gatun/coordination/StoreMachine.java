package org.gatun.coordination;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.gatun.StateMachine;
import org.gatun.coordination.Reply.Status;
import org.gatun.coordination.Request.Op;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of a store. A command is a {@link Call}, its result is a {@link Reply}, and its log index is the
 * revision of what it changes. A session is a key too, and its deletion deletes the keys that it owns. Confined to the
 * replica's state machine thread, except where noted.
 */
// The dependent actions do not throw, and futures are compared by identity.
@SuppressWarnings({"FutureReturnValueIgnored", "UndefinedEquals"})
final class StoreMachine implements StateMachine {
    /** The first character of the keys of sessions and locks, which applications cannot name. */
    static final String RESERVED = "\0";

    private static final Reply NO_SESSION = Reply.failure(Status.SESSION_ENDED, "the session has ended");

    private static final int SNAPSHOT_FORMAT = 2;

    private final NavigableMap<String, Entry> entries = new ConcurrentSkipListMap<>();
    /** The keys of each session that has owned any. */
    private final Map<String, Set<String>> owned = new HashMap<>();
    /** The queries of this replica that wait for a change. They are not replicated, and any thread may remove one. */
    private final Map<CompletableFuture<Reply>, Request> waiting = new ConcurrentHashMap<>();

    private final Runnable onRestore;

    private ChangeHistory history = new ChangeHistory(0, List.of());
    private ReplyCache replies = new ReplyCache();
    /** The footprint of the changes since all waiting queries were last evaluated. */
    private long changedBytes;

    /**
     * Creates an empty store.
     *
     * @param onRestore must have the waiting queries evaluated again later, because a backup may be restored on trial
     */
    StoreMachine(final Runnable onRestore) {
        this.onRestore = onRestore;
    }

    @Override
    public byte[] apply(final long index, final ByteBuffer command) {
        final Call call = Wire.decode(command, Call::read);
        final List<String> changedKeys = new ArrayList<>();
        final Reply reply = replies.apply(call, () -> write(index, call.request(), changedKeys));
        wake(changedKeys);
        // A repeated request may have a reply from before a recovery, with a token that the lost state has granted too.
        final boolean isRevoked = call.request().op() == Op.ENQUEUE
                && !entries.containsKey(call.request().session());
        return Wire.encode(isRevoked ? NO_SESSION : reply, Reply::write);
    }

    /** Ends all sessions, because the lost commands may have acquired or released locks. */
    @Override
    public void onRecovery(final long index) {
        final List<String> changedKeys = new ArrayList<>();
        for (final Entry session : list(StoreSession.PREFIX)) {
            write(index, new Request(Op.DELETE, session.key(), Request.ANY), changedKeys);
        }
        wake(changedKeys);
    }

    private Reply write(final long index, final Request request, final List<String> changedKeys) {
        final String key = request.key();
        if (!request.session().isEmpty() && !entries.containsKey(request.session())) {
            return NO_SESSION;
        }
        if (!request.guard().isEmpty() && !entries.containsKey(request.guard())) {
            return Reply.failure(Status.SESSION_ENDED, "the lock of this write is no longer held");
        }
        if (request.op() == Op.ADD) {
            return add(index, request, changedKeys);
        }
        if (request.argument() != Request.ANY && request.argument() != revisionOf(key)
                || request.op() == Op.DELETE && !entries.containsKey(key)) {
            return Reply.of(0, List.of());
        }
        if (request.op() == Op.DELETE) {
            for (final String ownedKey : List.copyOf(owned.getOrDefault(key, Set.of()))) {
                change(new Entry(ownedKey, index, key, Wire.EMPTY, true), changedKeys);
            }
            owned.remove(key);
        }
        change(new Entry(key, index, request.session(), request.value(), request.op() == Op.DELETE), changedKeys);
        return Reply.of(index, request.op() == Op.ENQUEUE ? predecessorOf(key, index) : List.of());
    }

    /** Returns the next older key in a queue, if there is one. Its keys are equal up to their last NUL. */
    private List<Entry> predecessorOf(final String key, final long revision) {
        Entry found = null;
        for (final Entry entry : list(key.substring(0, key.lastIndexOf(DistributedLock.SEPARATOR) + 1))) {
            if (entry.revision() < revision && (found == null || entry.revision() > found.revision())) {
                found = entry;
            }
        }
        return found == null ? List.of() : List.of(found);
    }

    private Reply add(final long index, final Request request, final List<String> changedKeys) {
        final Entry former = entries.get(request.key());
        try {
            final long sum = (former == null ? 0 : numberOf(former)) + request.argument();
            change(new Entry(request.key(), index, "", Long.toString(sum).getBytes(US_ASCII), false), changedKeys);
            return Reply.of(sum, List.of());
        } catch (final NumberFormatException e) {
            return notANumber(request.key());
        }
    }

    static long numberOf(final Entry entry) {
        return Long.parseLong(new String(entry.bytes, US_ASCII));
    }

    static Reply notANumber(final String key) {
        return Reply.failure(Status.FAILED, "the value of " + key + " is not a decimal number");
    }

    private void change(final Entry change, final List<String> changedKeys) {
        store(change);
        history.add(change);
        changedKeys.add(change.key());
        changedBytes += change.footprint();
    }

    private void store(final Entry entry) {
        final Entry former = entry.isDeleted() ? entries.remove(entry.key()) : entries.put(entry.key(), entry);
        if (former != null && !former.session.isEmpty()) {
            keysOf(former.session).remove(entry.key());
        }
        if (!entry.isDeleted() && !entry.session.isEmpty()) {
            keysOf(entry.session).add(entry.key());
        }
    }

    private Set<String> keysOf(final String session) {
        return owned.computeIfAbsent(session, key -> new TreeSet<>());
    }

    private long revisionOf(final String key) {
        final Entry entry = entries.get(key);
        return entry == null ? 0 : entry.revision();
    }

    private static boolean matches(final String prefix, final String key) {
        return key.startsWith(prefix) && !(prefix.isEmpty() && key.startsWith(RESERVED));
    }

    /** Returns the entries with a prefix. Any thread may call this, but then sees no consistent state. */
    List<Entry> list(final String prefix) {
        // Not a stream, whose spliterator would walk the whole tail of the map.
        final List<Entry> found = new ArrayList<>();
        for (final Entry entry :
                entries.tailMap(prefix.isEmpty() ? "\1" : prefix).values()) {
            if (!entry.key().startsWith(prefix)) {
                break;
            }
            found.add(entry);
        }
        return found;
    }

    /** Completes the future of a query, now or at the change that it waits for. */
    void query(final Request request, final CompletableFuture<Reply> future) {
        final Reply reply = evaluate(request);
        if (reply != null) {
            future.complete(reply);
        } else if (waiting.put(future, request) == null) {
            future.whenComplete((result, failure) -> waiting.remove(future));
        }
    }

    private @Nullable Reply evaluate(final Request request) {
        final String key = request.key();
        return switch (request.op()) {
            case LIST -> Reply.of(history.revision(), list(key));
            case WATCH -> history.after(request.argument(), changed -> matches(key, changed));
            case AWAIT -> {
                final long waiter = revisionOf(request.session());
                if (entries.containsKey(key)) {
                    yield null;
                }
                yield waiter == 0
                        ? Reply.failure(Status.SESSION_ENDED, "the store has removed the session")
                        : Reply.of(history.revision(), predecessorOf(request.session(), waiter));
            }
            default -> {
                final Entry entry = entries.get(key);
                yield Reply.of(history.revision(), entry == null ? List.of() : List.of(entry));
            }
        };
    }

    private void wake(final List<String> changedKeys) {
        if (changedBytes >= ChangeHistory.PROGRESS_BYTES) {
            changedBytes = 0;
            waiting.forEach((future, request) -> query(request, future));
            return;
        }
        for (final Map.Entry<CompletableFuture<Reply>, Request> query : waiting.entrySet()) {
            for (final String key : changedKeys) {
                if (matches(query.getValue().key(), key)) {
                    query(query.getValue(), query.getKey());
                    break;
                }
            }
        }
    }

    @Override
    public void snapshot(final OutputStream out) throws IOException {
        captureSnapshot().orElseThrow().writeTo(out);
    }

    @Override
    public Optional<SnapshotWriter> captureSnapshot() {
        final List<Entry> keys = List.copyOf(entries.values());
        final long compacted = history.compacted();
        final List<Entry> changes = history.copy();
        final byte[] cache = Wire.encode(replies, ReplyCache::write);
        return Optional.of(out -> {
            final DataOutputStream data = new DataOutputStream(out);
            data.writeInt(SNAPSHOT_FORMAT);
            Wire.writeList(data, keys, Entry::write);
            data.writeLong(compacted);
            Wire.writeList(data, changes, Entry::write);
            data.write(cache);
        });
    }

    @Override
    public void restore(final InputStream in) throws IOException {
        final DataInputStream data = new DataInputStream(in);
        final int format = data.readInt();
        if (format != SNAPSHOT_FORMAT) {
            throw new IOException("not a snapshot of a store of this release: format=" + format);
        }
        entries.clear();
        owned.clear();
        Wire.readList(data, Entry::read).forEach(this::store);
        history = new ChangeHistory(data.readLong(), Wire.readList(data, Entry::read));
        replies = ReplyCache.read(data);
        onRestore.run();
    }
}
