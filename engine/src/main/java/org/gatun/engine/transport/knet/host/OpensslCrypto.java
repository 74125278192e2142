package org.gatun.engine.transport.knet.host;

import java.lang.foreign.MemorySegment;
import java.security.GeneralSecurityException;
import java.util.Locale;
import org.gatun.engine.transport.knet.crypto.CryptoProvider;
import org.gatun.natives.crypto.CbcCipher;
import org.gatun.natives.crypto.CryptoPolicy;
import org.gatun.natives.crypto.GcmCipher;
import org.gatun.natives.crypto.Hmac;
import org.gatun.natives.crypto.SegmentCache;

/** Ciphers and MACs from OpenSSL's libcrypto, which need no JIT warm-up and obey the host's crypto policy. */
final class OpensslCrypto implements CryptoProvider {
    /**
     * Creates a provider that uses OpenSSL's libcrypto.
     *
     * @throws GeneralSecurityException if the library is not installed
     */
    OpensslCrypto() throws GeneralSecurityException {
        if (!CryptoPolicy.isOpensslInstalled()) {
            throw new GeneralSecurityException("gatun.crypto_provider is openssl, but neither libcrypto.so.3 nor"
                    + " libcrypto.so.1.1 can be loaded: install version 1.1.1 or later of OpenSSL");
        }
    }

    @Override
    public boolean permitsOtherProviders() {
        return !CryptoPolicy.isRestrictive();
    }

    @Override
    public BlockCipher cipher(final boolean encrypts, final MemorySegment key) throws GeneralSecurityException {
        final CbcCipher cipher = new CbcCipher(encrypts, key);
        final SegmentCache segments = new SegmentCache();
        return new BlockCipher() {
            @Override
            public void update(final byte[] bytes, final int length, final byte[] output) {
                cipher.update(segments.of(bytes), length, segments.of(output));
            }

            @Override
            public void erase() {
                cipher.erase();
            }
        };
    }

    @Override
    public Mac hash(final String name, final MemorySegment key) throws GeneralSecurityException {
        final Hmac hmac = Hmac.create(name.toUpperCase(Locale.ROOT), key);
        final SegmentCache segments = new SegmentCache();
        return new Mac() {
            @Override
            public int length() {
                return hmac.length();
            }

            @Override
            public void compute(final byte[] bytes, final int length, final byte[] hash) {
                hmac.compute(segments.of(bytes), length, segments.of(hash));
            }

            @Override
            public void erase() {
                hmac.erase();
            }
        };
    }

    @Override
    public Aead aead(final boolean encrypts, final MemorySegment key) throws GeneralSecurityException {
        final GcmCipher cipher = new GcmCipher(encrypts, key);
        return new Aead() {
            @Override
            public void seal(final byte[] nonce, final byte[] from, final int length, final byte[] to) {
                cipher.seal(nonce, from, length, to);
            }

            @Override
            public boolean open(final byte[] nonce, final byte[] from, final int length, final byte[] to) {
                return cipher.open(nonce, from, length, to);
            }

            @Override
            public void erase() {
                cipher.erase();
            }
        };
    }
}
