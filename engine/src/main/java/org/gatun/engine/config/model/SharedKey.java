package org.gatun.engine.config.model;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * The cluster's secret key. It is stored in native memory, because the garbage collector leaves copies of the arrays
 * that it moves. Thread-safe, except that {@link #erase} must be the last use.
 */
public final class SharedKey {
    /** The empty key of a ring without crypto. */
    public static final SharedKey NONE = new SharedKey(MemorySegment.NULL);

    private static final int FINGERPRINT_LENGTH = 8;

    private final MemorySegment bytes;
    private volatile boolean erased;

    /** Creates a key from a copy of the given bytes. */
    public SharedKey(final MemorySegment source) {
        bytes = Arena.ofAuto().allocate(source.byteSize()).copyFrom(source);
    }

    /**
     * Returns a read-only view of the key. A copy on the heap cannot be erased reliably.
     *
     * @throws IllegalStateException if the key has been erased
     */
    public MemorySegment bytes() {
        if (erased) {
            throw new IllegalStateException("the key has been erased");
        }
        return bytes.asReadOnly();
    }

    /** Returns whether both keys have the same content. Not constant-time. */
    public boolean isSameAs(final SharedKey other) {
        return bytes.mismatch(other.bytes) < 0;
    }

    /**
     * Returns a fingerprint that identifies the key without revealing it: the first 16 hex digits of its SHA-256
     * digest, as printed by sha256sum(1). Empty for {@link #NONE}.
     */
    public String fingerprint() {
        if (bytes.byteSize() == 0) {
            return "";
        }
        try {
            final MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
            // A bulk update would keep a copy of the key on the heap.
            for (long i = 0; i < bytes.byteSize(); i++) {
                sha256.update(bytes.get(ValueLayout.JAVA_BYTE, i));
            }
            final byte[] digest = sha256.digest();
            // The whole digest is secret: HMAC-SHA-256 uses it in place of a key longer than 64 bytes.
            Arrays.fill(digest, FINGERPRINT_LENGTH, digest.length, (byte) 0);
            return HexFormat.of().formatHex(digest, 0, FINGERPRINT_LENGTH);
        } catch (final NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM must provide this algorithm", e);
        }
    }

    /** Erases this key, unless it is the very instance that is in use. */
    public void eraseUnless(final SharedKey inUse) {
        if (this != inUse) {
            erase();
        }
    }

    /** Overwrites the key with zeros. */
    public void erase() {
        erased = this != NONE;
        bytes.fill((byte) 0);
    }
}
