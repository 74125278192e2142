package org.gatun.coordination;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import org.gatun.Member;
import org.jspecify.annotations.Nullable;

/** A key of a {@link Store} as one write has left it. Immutable. */
public final class Entry {
    private static final int DELETED = -1;
    /** The heap that an entry takes without its key and value, approximately. */
    private static final int OVERHEAD_BYTES = 192;

    final byte[] bytes;
    /** The key of the session that owns this key, or the empty string. */
    final String session;

    private final String key;
    private final long revision;
    private final boolean isDeleted;

    Entry(final String key, final long revision, final String session, final byte[] bytes, final boolean isDeleted) {
        this.key = key;
        this.revision = revision;
        this.session = session;
        this.bytes = bytes;
        this.isDeleted = isDeleted;
    }

    static Entry deletion(final String key, final long revision, final String session) {
        return new Entry(key, revision, session, Wire.EMPTY, true);
    }

    /** Returns the key. */
    public String key() {
        return key;
    }

    /** Returns a copy of the value, which is empty if the key was deleted. */
    public byte[] value() {
        return bytes.clone();
    }

    /** Returns the revision of the write. */
    public long revision() {
        return revision;
    }

    /** Returns whether the write deleted the key. Only a {@link StoreWatch} returns such entries. */
    public boolean isDeleted() {
        return isDeleted;
    }

    /** Returns the process whose {@linkplain Write#ownedBy session owns} the key, if any does. */
    public Optional<Member> owner() {
        return session.isEmpty() ? Optional.empty() : Optional.of(StoreSession.memberOf(session));
    }

    /** Returns whether the other object is an entry of the same key and write. */
    @Override
    public boolean equals(final @Nullable Object other) {
        return other instanceof final Entry entry
                && key.equals(entry.key)
                && revision == entry.revision
                && Arrays.equals(bytes, entry.bytes);
    }

    @Override
    public int hashCode() {
        return Objects.hash(key, revision);
    }

    /** Returns the key and the revision, such as {@code jobs/7@42}. */
    @Override
    public String toString() {
        return key + "@" + revision + (isDeleted ? " (deleted)" : "");
    }

    long footprint() {
        return OVERHEAD_BYTES + 2L * (key.length() + session.length()) + bytes.length;
    }

    void write(final DataOutputStream out) throws IOException {
        out.writeUTF(key);
        out.writeLong(revision);
        out.writeUTF(session);
        out.writeInt(isDeleted ? DELETED : bytes.length);
        out.write(bytes);
    }

    static Entry read(final DataInputStream in) throws IOException {
        final String key = in.readUTF();
        final long revision = in.readLong();
        final String session = in.readUTF();
        final int length = in.readInt();
        return new Entry(key, revision, session, Wire.readBytes(in, length == DELETED ? 0 : length), length == DELETED);
    }
}
