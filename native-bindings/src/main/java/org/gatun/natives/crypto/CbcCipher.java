package org.gatun.natives.crypto;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.ref.Reference;
import java.security.GeneralSecurityException;
import org.gatun.natives.link.CFunction;

/**
 * OpenSSL's AES-CBC for one direction. The IV is all zeros, and the CBC chain continues across calls. Allocation-free
 * after construction. Not thread-safe.
 */
public final class CbcCipher {
    /** The AES block size in bytes. */
    public static final int BLOCK = 16;

    private static final CFunction BY_NAME = Libcrypto.function("EVP_get_cipherbyname");
    private static final CFunction NEW = Libcrypto.function("EVP_CIPHER_CTX_new");
    private static final CFunction RESET = Libcrypto.function("EVP_CIPHER_CTX_reset");
    private static final CFunction FREE = Libcrypto.function("EVP_CIPHER_CTX_free");
    private static final CFunction INIT = Libcrypto.function("EVP_CipherInit_ex");
    private static final CFunction SET_PADDING = Libcrypto.function("EVP_CIPHER_CTX_set_padding");
    private static final CFunction UPDATE = Libcrypto.function("EVP_CipherUpdate");

    private final MemorySegment context;
    private final MemorySegment outputLength = Arena.ofAuto().allocate(ValueLayout.JAVA_INT);

    /**
     * Creates a cipher.
     *
     * @param key a key of 16, 24 or 32 bytes; the caller keeps ownership
     * @throws GeneralSecurityException if OpenSSL does not provide the cipher
     */
    public CbcCipher(final boolean encrypts, final MemorySegment key) throws GeneralSecurityException {
        final String name = "AES-" + key.byteSize() * Byte.SIZE + "-CBC";
        final MemorySegment cipher = Libcrypto.find(BY_NAME, name);
        context = Libcrypto.create(name, NEW, FREE);
        try (Arena scratch = Arena.ofConfined()) {
            final MemorySegment iv = scratch.allocate(BLOCK);
            final MemorySegment copy = scratch.allocate(key.byteSize()).copyFrom(key);
            // Do not use an FFM critical call: initialization may read a file, which would stall JVM safepoints.
            final int rc = (int)
                    INIT.call(context.address(), cipher.address(), 0, copy.address(), iv.address(), encrypts ? 1 : 0);
            copy.fill((byte) 0);
            Libcrypto.check(name, rc == 1);
            Libcrypto.check(name, (int) SET_PADDING.call(context.address(), 0) == 1);
        }
        Reference.reachabilityFence(context);
    }

    /**
     * Encrypts or decrypts whole blocks from the start of one segment to the start of a different one.
     *
     * @param length the number of bytes, a multiple of {@link #BLOCK}
     */
    public void update(final MemorySegment from, final int length, final MemorySegment to) {
        final int rc = (int) UPDATE.callCritical(context.address(), to, outputLength.address(), from, length, 0);
        Reference.reachabilityFence(context);
        if (rc != 1 || outputLength.get(ValueLayout.JAVA_INT, 0) != length) {
            throw new IllegalStateException("EVP_CipherUpdate: length=" + length + ", rc=" + rc);
        }
    }

    /** Overwrites the key material. The object must not be used afterwards. */
    public void erase() {
        RESET.call(context.address());
        Reference.reachabilityFence(context);
    }
}
