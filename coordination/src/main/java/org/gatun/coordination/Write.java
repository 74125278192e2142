package org.gatun.coordination;

import org.gatun.coordination.wire.Request;
import org.gatun.coordination.wire.Request.Op;

/** A change of one key, for {@link Store#write}. Immutable: each method returns a changed copy. */
public final class Write {
    private static final int MAX_VALUE_BYTES = 1024 * 1024;

    final Request request;

    private Write(final Request request) {
        this.request = request;
    }

    /**
     * Creates or replaces a key. The key then has no owner, unless {@link #ownedBy} names one.
     *
     * @throws IllegalArgumentException if the key is {@linkplain Store invalid}, or the value exceeds 1 MiB
     */
    public static Write put(final String key, final byte[] value) {
        if (value.length > MAX_VALUE_BYTES) {
            throw new IllegalArgumentException("the value of " + key + " exceeds 1 MiB: length=" + value.length);
        }
        return new Write(new Request(Op.PUT, Store.checkKey(key), Request.ANY, "", value.clone()));
    }

    /**
     * Deletes a key.
     *
     * @throws IllegalArgumentException if the key is {@linkplain Store invalid}
     */
    public static Write delete(final String key) {
        return new Write(new Request(Op.DELETE, Store.checkKey(key), Request.ANY));
    }

    /**
     * Makes this a compare-and-set, which takes effect only if the key has the given {@linkplain Entry#revision
     * revision}.
     *
     * @param revision the expected revision, or 0 if the key must not exist
     * @throws IllegalArgumentException if the revision is negative
     */
    public Write ifRevision(final long revision) {
        if (revision < 0) {
            throw new IllegalArgumentException("negative revision: " + revision);
        }
        return new Write(request.withArgument(revision));
    }

    /** Makes this write take effect only if the key exists. This replaces any other condition. */
    public Write ifPresent() {
        return new Write(request.withArgument(Request.PRESENT));
    }

    /**
     * Makes the key belong to a session of the same store, so that it is deleted when the session ends. If the store
     * has already removed the session, the write fails with {@link SessionEndedException}.
     */
    public Write ownedBy(final StoreSession session) {
        return ownedBy(session.session.key);
    }

    Write ownedBy(final String session) {
        return new Write(new Request(request.op(), request.key(), request.argument(), session, request.value()));
    }
}
