package org.gatun.coordination.server;

import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds values under prefixes, and finds those that match a key in a time that is proportional to the key's length. Not
 * thread-safe.
 */
final class PrefixIndex<T> {
    private static final int FILTER_BITS = 1 << 20;
    /** The filter is rebuilt when it has this many more prefixes than the index. */
    private static final int MAX_STALE_PREFIXES = FILTER_BITS / 32;

    /**
     * The first characters of a string. The hash of each prefix is derived from that of the previous one.
     */
    private record Prefix(String text, int length, long hash) {
        /** Random, so that no set of prefixes always collides. */
        private static final long MULTIPLIER = new SplittableRandom().nextLong() | 1;

        static Prefix whole(final String text) {
            long hash = 0;
            for (int i = 0; i < text.length(); i++) {
                hash = extend(hash, text.charAt(i));
            }
            return new Prefix(text, text.length(), hash);
        }

        static long extend(final long hash, final char next) {
            return Long.rotateLeft((hash + next + 1) * MULTIPLIER, 29);
        }

        @Override
        public boolean equals(final @Nullable Object other) {
            return other instanceof final Prefix that
                    && length == that.length
                    && text.regionMatches(0, that.text, 0, length);
        }

        @Override
        public int hashCode() {
            return Long.hashCode(hash);
        }
    }

    private final Map<Prefix, Set<T>> values = new LinkedHashMap<>();
    /** A Bloom filter of the prefixes that are or were in the index, which spares most lookups. */
    private final BitSet filter = new BitSet();

    private int addedToFilter;

    void add(final String text, final T value) {
        final Prefix prefix = Prefix.whole(text);
        values.computeIfAbsent(prefix, absent -> new LinkedHashSet<>()).add(value);
        if (++addedToFilter > values.size() + MAX_STALE_PREFIXES) {
            filter.clear();
            values.keySet().forEach(present -> filter.set(bitOf(present.hash)));
            addedToFilter = values.size();
        }
        filter.set(bitOf(prefix.hash));
    }

    void remove(final String text, final T value) {
        values.computeIfPresent(Prefix.whole(text), (prefix, set) -> set.remove(value) && set.isEmpty() ? null : set);
    }

    /** Removes the values of all prefixes that {@linkplain KeySpace#matches match} a key, and passes them to an action. */
    void drainMatching(final String key, final Consumer<T> action) {
        if (KeySpace.matches("", key)) {
            drain(new Prefix(key, 0, 0), action);
        }
        long hash = 0;
        for (int i = 0; i < key.length(); i++) {
            hash = Prefix.extend(hash, key.charAt(i));
            if (filter.get(bitOf(hash))) {
                drain(new Prefix(key, i + 1, hash), action);
            }
        }
    }

    /** Removes all values, and passes them to an action. */
    void drainAll(final Consumer<T> action) {
        values.values().forEach(set -> set.forEach(action));
        values.clear();
    }

    private void drain(final Prefix prefix, final Consumer<T> action) {
        final Set<T> set = values.remove(prefix);
        if (set != null) {
            set.forEach(action);
        }
    }

    private static int bitOf(final long hash) {
        return (int) hash & (FILTER_BITS - 1);
    }
}
