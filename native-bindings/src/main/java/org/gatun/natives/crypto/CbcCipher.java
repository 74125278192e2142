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

    private static final CFunction SET_PADDING = Libcrypto.function("EVP_CIPHER_CTX_set_padding");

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
        context = CipherContexts.create(name, encrypts, key);
        Libcrypto.check(name, (int) SET_PADDING.call(context.address(), 0) == 1);
        Reference.reachabilityFence(context);
    }

    /**
     * Encrypts or decrypts whole blocks from the start of one segment to the start of a different one.
     *
     * @param length the number of bytes, a multiple of 16
     */
    public void update(final MemorySegment from, final int length, final MemorySegment to) {
        final int rc = (int)
                CipherContexts.UPDATE.callCritical(context.address(), to, outputLength.address(), from, length, 0);
        Reference.reachabilityFence(context);
        if (rc != 1 || outputLength.get(ValueLayout.JAVA_INT, 0) != length) {
            throw new IllegalStateException("EVP_CipherUpdate: length=" + length + ", rc=" + rc);
        }
    }

    /** Overwrites the key material. The object must not be used afterwards. */
    public void erase() {
        CipherContexts.erase(context);
    }
}
