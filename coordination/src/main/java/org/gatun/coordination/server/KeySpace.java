package org.gatun.coordination.server;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.gatun.StateMachine;
import org.gatun.coordination.wire.KeyValue;
import org.gatun.coordination.wire.Reply;
import org.gatun.coordination.wire.ReservedKeys;
import org.gatun.coordination.wire.Wire;
import org.jspecify.annotations.Nullable;

/** The keys of a store, with their owners, their size and their recent past. Not thread-safe. */
final class KeySpace {
    /** A page ends with the entry or the revision that reaches this footprint. */
    private static final long PAGE_BYTES = 256 * 1024;

    private static final String FIRST_APPLICATION_KEY = "\1";

    private static final Comparator<KeyValue> OLDEST_FIRST =
            Comparator.comparingLong(KeyValue::revision).thenComparing(KeyValue::key);

    private final NavigableMap<String, KeyValue> entries = new TreeMap<>();
    private final Map<String, Set<String>> keysBySession = new HashMap<>();

    /** The requests for each lock, by their common prefix. */
    private final Map<String, NavigableSet<KeyValue>> queues = new HashMap<>();

    /** The changes, for watches. */
    private ChangeHistory changes = new ChangeHistory(0);
    /** What each change has replaced, for the later pages of a list. This is not replicated. */
    private ChangeHistory replaced = new ChangeHistory(0);

    private long applicationBytes;
    private long reservedBytes;

    static boolean matches(final String prefix, final String key) {
        return key.startsWith(prefix) && !(prefix.isEmpty() && ReservedKeys.isReserved(key));
    }

    @Nullable
    KeyValue get(final String key) {
        return entries.get(key);
    }

    /** Returns the revision of a key, or 0 if it is absent. */
    long revisionOf(final String key) {
        final KeyValue entry = entries.get(key);
        return entry == null ? 0 : entry.revision();
    }

    long revision() {
        return changes.revision();
    }

    /** Returns the footprint of all keys that are not reserved. */
    long applicationBytes() {
        return applicationBytes;
    }

    long reservedBytes() {
        return reservedBytes;
    }

    long growthBy(final KeyValue change) {
        return sizeOf(change) - sizeOf(entries.get(change.key()));
    }

    private static long sizeOf(final @Nullable KeyValue entry) {
        return entry == null || entry.isDeleted() ? 0 : entry.footprint();
    }

    Set<String> ownedBy(final String session) {
        return keysBySession.getOrDefault(session, Set.of());
    }

    /** Returns the requests for a lock, the oldest first. The caller must not modify them. */
    NavigableSet<KeyValue> queue(final String prefix) {
        return queues.getOrDefault(prefix, new TreeSet<>(OLDEST_FIRST));
    }

    private static boolean isLockRequest(final KeyValue entry) {
        return !entry.isDeleted() && !entry.session().isEmpty() && ReservedKeys.isReserved(entry.key());
    }

    /** Returns a view of the entries that are not reserved. */
    Collection<KeyValue> applicationKeys() {
        return entries.tailMap(FIRST_APPLICATION_KEY).values();
    }

    /** Returns a view of the entries with a prefix, which must end with an ASCII character. */
    Collection<KeyValue> withPrefix(final String prefix) {
        final int last = prefix.length() - 1;
        return entries.subMap(prefix, prefix.substring(0, last) + (char) (prefix.charAt(last) + 1))
                .values();
    }

    /** Applies the changes of one revision. */
    void commit(final long revision, final List<KeyValue> changed) {
        final List<KeyValue> formers = new ArrayList<>(changed.size());
        for (final KeyValue change : changed) {
            final KeyValue former = store(change);
            formers.add(former == null ? KeyValue.deletion(change.key(), 0, "") : former);
        }
        changes.add(revision, changed);
        replaced.add(revision, formers);
    }

    /** Applies a change without recording it, and returns the former entry or {@code null}. */
    @Nullable
    KeyValue store(final KeyValue entry) {
        final String key = entry.key();
        final KeyValue former = entry.isDeleted() ? entries.remove(key) : entries.put(key, entry);
        if (ReservedKeys.isReserved(key)) {
            reservedBytes += sizeOf(entry) - sizeOf(former);
        } else {
            applicationBytes += sizeOf(entry) - sizeOf(former);
        }
        if (former != null) {
            keysBySession.computeIfPresent(
                    former.session(), (session, keys) -> keys.remove(key) && keys.isEmpty() ? null : keys);
        }
        if (!entry.isDeleted() && !entry.session().isEmpty()) {
            keysBySession
                    .computeIfAbsent(entry.session(), session -> new TreeSet<>())
                    .add(key);
        }
        if (former != null && isLockRequest(former)) {
            queues.computeIfPresent(
                    ReservedKeys.queueOf(key),
                    (prefix, queue) -> queue.remove(former) && queue.isEmpty() ? null : queue);
        }
        if (isLockRequest(entry)) {
            queues.computeIfAbsent(ReservedKeys.queueOf(key), prefix -> new TreeSet<>(OLDEST_FIRST))
                    .add(entry);
        }
        return former;
    }

    /** Forgets the past, and continues from a revision. */
    void restartHistory(final long revision) {
        changes = new ChangeHistory(revision);
        replaced = new ChangeHistory(revision);
    }

    /** Returns a page of the keys with a prefix, as they were at a revision. It begins after a key, which may be empty. */
    Reply list(final String prefix, final String after, final long revision) {
        if (!replaced.covers(revision)) {
            return replaced.unavailable(revision);
        }
        final NavigableMap<String, KeyValue> past = new TreeMap<>();
        for (final List<KeyValue> formers : replaced.after(revision, prefix)) {
            for (final KeyValue former : formers) {
                if (matches(prefix, former.key())) {
                    past.putIfAbsent(former.key(), former);
                }
            }
        }
        final List<KeyValue> page = new ArrayList<>();
        String from = !after.isEmpty() ? successorOf(after) : prefix.isEmpty() ? FIRST_APPLICATION_KEY : prefix;
        long bytes = 0;
        while (bytes < PAGE_BYTES) {
            final Map.Entry<String, KeyValue> now = entries.ceilingEntry(from);
            final Map.Entry<String, KeyValue> then = past.ceilingEntry(from);
            final Map.Entry<String, KeyValue> next =
                    then == null || (now != null && now.getKey().compareTo(then.getKey()) < 0) ? now : then;
            if (next == null || !next.getKey().startsWith(prefix)) {
                return Reply.of(revision, page);
            }
            if (!next.getValue().isDeleted()) {
                page.add(next.getValue());
                bytes += next.getValue().footprint();
            }
            from = successorOf(next.getKey());
        }
        return Reply.partial(revision, page);
    }

    private static String successorOf(final String key) {
        return key + '\0';
    }

    /** Returns a page of the changes with a prefix after a revision, and the revision up to which it is complete. */
    Reply changesAfter(final String prefix, final long revision) {
        if (!changes.covers(revision)) {
            return changes.unavailable(revision);
        }
        final List<KeyValue> page = new ArrayList<>();
        long bytes = 0;
        for (final List<KeyValue> changed : changes.after(revision, prefix)) {
            if (bytes >= PAGE_BYTES) {
                return Reply.partial(page.getLast().revision(), page);
            }
            for (final KeyValue change : changed) {
                if (matches(prefix, change.key())) {
                    page.add(change);
                    bytes += change.footprint();
                }
            }
        }
        return Reply.of(revision(), page);
    }

    /** Captures the keys and the changes, which another thread may then write. */
    StateMachine.SnapshotWriter capture() {
        final List<KeyValue> keys = List.copyOf(entries.values());
        final long compacted = changes.compacted();
        final List<List<KeyValue>> revisions = List.copyOf(changes.after(compacted));
        return out -> {
            final DataOutputStream data = new DataOutputStream(out);
            Wire.writeList(data, keys, KeyValue::write);
            data.writeLong(compacted);
            Wire.writeList(data, revisions, (changed, same) -> Wire.writeList(same, changed, KeyValue::write));
        };
    }

    /** Fills an empty key space with what {@link #capture} has written. */
    void restore(final DataInputStream in) throws IOException {
        for (int i = in.readInt(); i > 0; i--) {
            store(KeyValue.read(in));
        }
        changes = new ChangeHistory(in.readLong());
        for (int i = in.readInt(); i > 0; i--) {
            final List<KeyValue> changed = Wire.readList(in, KeyValue::read);
            changes.add(changed.getFirst().revision(), changed);
        }
        replaced = new ChangeHistory(revision());
    }
}
