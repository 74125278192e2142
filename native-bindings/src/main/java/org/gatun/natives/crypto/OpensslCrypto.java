package org.gatun.natives.crypto;

import java.lang.foreign.MemorySegment;
import java.security.GeneralSecurityException;
import java.util.Locale;

/** Ciphers and MACs from OpenSSL's libcrypto, which need no JIT warm-up and obey the host's crypto policy. */
public final class OpensslCrypto implements CryptoProvider {
    /**
     * Creates a provider that uses OpenSSL's libcrypto.
     *
     * @throws GeneralSecurityException if the library is not installed
     */
    public OpensslCrypto() throws GeneralSecurityException {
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
    public BlockCipher cipher(final Direction direction, final MemorySegment key) throws GeneralSecurityException {
        return CipherContext.cbc(direction, key);
    }

    /** Uses the fastest API that the host's crypto policy permits. */
    @Override
    public Mac hash(final String name, final MemorySegment key) throws GeneralSecurityException {
        final String digest = name.toUpperCase(Locale.ROOT);
        // OpenSSL 3 can be built without the deprecated functions.
        return Libcrypto.hasProviders() && (CryptoPolicy.isRestrictive() || !Libcrypto.has("HMAC_CTX_new"))
                ? new EvpHmac(digest, key)
                : new HmacHash(digest, key);
    }

    @Override
    public Aead aead(final Direction direction, final MemorySegment key) throws GeneralSecurityException {
        return new GcmCipher(direction, key);
    }
}
