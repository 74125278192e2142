package org.gatun.coordination;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.gatun.Member;
import org.gatun.coordination.wire.KeyValue;
import org.gatun.coordination.wire.Reply;
import org.gatun.coordination.wire.ReservedKeys;
import org.jspecify.annotations.Nullable;

/** A key of a {@link Store} as one write has left it. Immutable. */
public final class Entry {
    final KeyValue stored;

    Entry(final KeyValue stored) {
        this.stored = stored;
    }

    static List<Entry> listOf(final Reply reply) {
        return reply.entries().stream().map(Entry::new).toList();
    }

    /** Returns the key. */
    public String key() {
        return stored.key();
    }

    /** Returns a copy of the value, which is empty if the key was deleted. */
    public byte[] value() {
        return stored.value().clone();
    }

    /** Returns the revision of the write. */
    public long revision() {
        return stored.revision();
    }

    /** Returns whether the write deleted the key. Only a {@link StoreWatch} returns such entries. */
    public boolean isDeleted() {
        return stored.isDeleted();
    }

    /** Returns the process whose {@linkplain Write#ownedBy session owns} the key, if any does. */
    public Optional<Member> owner() {
        return stored.session().isEmpty() ? Optional.empty() : Optional.of(ReservedKeys.memberOf(stored.session()));
    }

    /** Returns whether the other object is an entry of the same key and write. */
    @Override
    public boolean equals(final @Nullable Object other) {
        return other instanceof final Entry entry
                && key().equals(entry.key())
                && revision() == entry.revision()
                && Arrays.equals(stored.value(), entry.stored.value());
    }

    @Override
    public int hashCode() {
        return Objects.hash(key(), revision());
    }

    /** Returns the key and the revision, such as {@code jobs/7@42}. */
    @Override
    public String toString() {
        return stored.toString();
    }
}
