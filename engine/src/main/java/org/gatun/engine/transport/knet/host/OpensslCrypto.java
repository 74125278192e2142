package org.gatun.engine.transport.knet.host;

import java.lang.foreign.MemorySegment;
import java.security.GeneralSecurityException;
import java.util.Locale;
import org.gatun.engine.transport.knet.CryptoProvider;
import org.gatun.engine.transport.knet.JcaCryptoProvider;
import org.gatun.natives.crypto.CbcCipher;
import org.gatun.natives.crypto.HmacHash;

/** Ciphers and MACs from OpenSSL's libcrypto, which need no JIT warm-up. */
final class OpensslCrypto implements CryptoProvider {
    /**
     * Creates a provider that uses OpenSSL's libcrypto.
     *
     * @throws LinkageError if the library is not installed
     */
    OpensslCrypto() {
        HmacHash.load();
    }

    @Override
    public Aead aead(final boolean encrypts, final MemorySegment key) throws GeneralSecurityException {
        return new JcaCryptoProvider(null).aead(encrypts, key);
    }

    @Override
    public BlockCipher cipher(final boolean encrypts, final MemorySegment key) throws GeneralSecurityException {
        final CbcCipher cipher = new CbcCipher(encrypts, key);
        final SegmentCache from = new SegmentCache();
        final SegmentCache to = new SegmentCache();
        return new BlockCipher() {
            @Override
            public void update(final byte[] bytes, final int length, final byte[] output) {
                cipher.update(from.of(bytes), length, to.of(output));
            }

            @Override
            public void erase() {
                cipher.erase();
            }
        };
    }

    @Override
    public Mac hash(final String name, final MemorySegment key) throws GeneralSecurityException {
        final HmacHash hmac = new HmacHash(name.toUpperCase(Locale.ROOT), key);
        final SegmentCache from = new SegmentCache();
        final SegmentCache to = new SegmentCache();
        return new Mac() {
            @Override
            public int length() {
                return hmac.length();
            }

            @Override
            public void compute(final byte[] bytes, final int length, final byte[] hash) {
                hmac.compute(from.of(bytes), length, to.of(hash));
            }

            @Override
            public void erase() {
                hmac.erase();
            }
        };
    }

    /** Caches the {@link MemorySegment} of the most recently used array. Callers use only a few arrays. */
    private static final class SegmentCache {
        private byte[] array;
        private MemorySegment segment;

        MemorySegment of(final byte[] bytes) {
            if (bytes != array) {
                array = bytes;
                segment = MemorySegment.ofArray(bytes);
            }
            return segment;
        }
    }
}
