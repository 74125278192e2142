package org.gatun.engine.transport.knet.host;

import java.lang.foreign.MemorySegment;
import java.security.GeneralSecurityException;
import org.gatun.engine.transport.knet.CryptoProvider;
import org.gatun.engine.transport.knet.JcaCryptoProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Uses OpenSSL, and falls back to the JDK if OpenSSL is missing or rejects an algorithm. */
final class FallbackCryptoProvider implements CryptoProvider {
    private static final Logger LOG = LoggerFactory.getLogger("TOTEM");

    private final CryptoProvider java = new JcaCryptoProvider(null);

    @Override
    public Aead aead(final boolean encrypts, final MemorySegment key) throws GeneralSecurityException {
        return java.aead(encrypts, key);
    }

    @Override
    public BlockCipher cipher(final boolean encrypts, final MemorySegment key) throws GeneralSecurityException {
        try {
            return CryptoProviders.openssl().cipher(encrypts, key);
        } catch (final GeneralSecurityException e) {
            return java.cipher(encrypts, key);
        }
    }

    @Override
    public Mac hash(final String name, final MemorySegment key) throws GeneralSecurityException {
        try {
            return CryptoProviders.openssl().hash(name, key);
        } catch (final GeneralSecurityException e) {
            LOG.info("Falling back to the JDK's slower crypto provider: {}", e.getMessage());
            return java.hash(name, key);
        }
    }
}
