package org.gatun.coordination;

import java.io.IOException;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.gatun.GatunException;
import org.gatun.ipc.api.CsError;

/**
 * A linearizable map from strings to values, kept in a {@link Store}. Methods block and fail like those of the store. They
 * also throw {@link GatunException} with MESSAGE_ERROR if the codec fails, and have then changed nothing. Thread-safe.
 *
 * @param <V> the type of the values
 */
public final class DistributedMap<V> {
    private final Store store;
    private final String prefix;
    private final Codec<V> codec;

    DistributedMap(final Store store, final String prefix, final Codec<V> codec) {
        this.store = store;
        this.prefix = prefix;
        this.codec = codec;
    }

    /** Returns the value of a key, if it has one. */
    public Optional<V> get(final String key) {
        return store.get(prefix + key).map(this::decode);
    }

    /** Creates or replaces a key. */
    public void put(final String key, final V value) {
        store.write(putting(key, value));
    }

    /** Creates a key, and returns whether it was absent. If it was not, nothing changes. */
    public boolean putIfAbsent(final String key, final V value) {
        return store.write(putting(key, value).ifRevision(0)) != 0;
    }

    /** Removes a key, and returns whether it existed. */
    public boolean remove(final String key) {
        return store.delete(prefix + key);
    }

    /**
     * Replaces the value of a key atomically. An empty value stands for an absent key. A key that a session owns keeps its owner.
     *
     * @param update computes the new value from the current one. It is called again after a concurrent change, so it
     *     should have no side effects
     * @return the new value
     */
    public Optional<V> compute(final String key, final UnaryOperator<Optional<V>> update) {
        while (true) {
            final Optional<Entry> current = store.get(prefix + key);
            final Optional<V> next = update.apply(current.map(this::decode));
            final String owner = current.map(entry -> entry.stored.session()).orElse("");
            final Write write =
                    next.map(value -> putting(key, value).ownedBy(owner)).orElseGet(() -> Write.delete(prefix + key));
            if ((current.isEmpty() && next.isEmpty())
                    || store.write(write.ifRevision(current.map(Entry::revision).orElse(0L))) != 0) {
                return next;
            }
        }
    }

    /** Returns a new map with all keys and values at one moment. */
    public SortedMap<String, V> toMap() {
        final SortedMap<String, V> copy = new TreeMap<>();
        store.list(prefix).forEach(entry -> copy.put(keyOf(entry), decode(entry)));
        return copy;
    }

    /** Returns a watch that delivers the current content, and then each change. The caller must close it. */
    public MapWatch<V> watch() {
        final Listing content = store.list(prefix);
        return new MapWatch<>(this, content, store.watch(prefix, content.revision()));
    }

    /** Returns the write that creates or replaces a key, for {@link Store#writeAll}, a condition or an owner. */
    public Write putting(final String key, final V value) {
        try {
            return Write.put(prefix + key, codec.encode(value));
        } catch (final IOException e) {
            throw new GatunException("cannot encode the value of " + prefix + key + ": " + e, CsError.MESSAGE_ERROR, e);
        }
    }

    /** Returns the write that removes a key, like {@link #putting}. */
    public Write removing(final String key) {
        return Write.delete(prefix + key);
    }

    String keyOf(final Entry entry) {
        return entry.key().substring(prefix.length());
    }

    V decode(final Entry entry) {
        try {
            return codec.decode(entry.value());
        } catch (final IOException e) {
            throw new GatunException("cannot decode the value of " + entry.key() + ": " + e, CsError.MESSAGE_ERROR, e);
        }
    }
}
