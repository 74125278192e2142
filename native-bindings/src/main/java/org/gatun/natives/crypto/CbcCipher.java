package org.gatun.natives.crypto;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.ref.Reference;
import java.security.GeneralSecurityException;
import org.gatun.natives.link.CFunction;

/** OpenSSL's AES-CBC for one direction. Allocation-free as long as the caller reuses its arrays. Not thread-safe. */
final class CbcCipher extends CipherContext implements CryptoProvider.BlockCipher {
    private static final CFunction SET_PADDING = Libcrypto.function("EVP_CIPHER_CTX_set_padding");

    private final MemorySegment outputLength = Arena.ofAuto().allocate(ValueLayout.JAVA_INT);

    CbcCipher(final boolean encrypts, final MemorySegment key) throws GeneralSecurityException {
        final String name = "AES-" + key.byteSize() * Byte.SIZE + "-CBC";
        super(name, encrypts, key);
        Libcrypto.check(name, (int) SET_PADDING.call(context, 0) == 1);
        Reference.reachabilityFence(this);
    }

    @Override
    public void update(final byte[] from, final int length, final byte[] to) {
        final int rc = (int)
                UPDATE.callCritical(context, segments.of(to), outputLength.address(), segments.of(from), length, 0);
        Reference.reachabilityFence(this);
        if (rc != 1 || outputLength.get(ValueLayout.JAVA_INT, 0) != length) {
            throw new IllegalStateException("EVP_CipherUpdate: length=" + length + ", rc=" + rc);
        }
    }
}
