package org.gatun.engine.transport.knet.host;

import java.lang.foreign.MemorySegment;
import java.security.GeneralSecurityException;
import org.gatun.engine.transport.knet.crypto.JcaCryptoProvider;
import org.gatun.natives.crypto.CryptoPolicy;
import org.gatun.natives.crypto.CryptoProvider;
import org.gatun.natives.crypto.OpensslCrypto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uses OpenSSL, or the JDK if libcrypto is missing and the kernel is not in FIPS mode. An algorithm that OpenSSL refuses
 * is an error. The choice is made on first use, so that a ring without crypto does not load libcrypto. Thread-safe.
 */
final class AutoCryptoProvider implements CryptoProvider {
    private static final Logger LOG = LoggerFactory.getLogger("TOTEM");

    /** Threads that race to set this field make the same choice. */
    private volatile CryptoProvider selected;

    private CryptoProvider selected() throws GeneralSecurityException {
        if (selected == null) {
            selected = select();
        }
        return selected;
    }

    private static CryptoProvider select() throws GeneralSecurityException {
        if (CryptoPolicy.isOpensslInstalled()) {
            return new OpensslCrypto();
        }
        if (CryptoPolicy.isKernelInFipsMode()) {
            throw new GeneralSecurityException("the kernel is in FIPS mode, but OpenSSL's libcrypto cannot be loaded:"
                    + " install it, or name another provider in gatun.crypto_provider");
        }
        LOG.info("Falling back to the JDK's slower crypto provider: OpenSSL's libcrypto cannot be loaded");
        return new JcaCryptoProvider(null);
    }

    @Override
    public BlockCipher cipher(final boolean encrypts, final MemorySegment key) throws GeneralSecurityException {
        return selected().cipher(encrypts, key);
    }

    @Override
    public Mac hash(final String name, final MemorySegment key) throws GeneralSecurityException {
        return selected().hash(name, key);
    }

    @Override
    public Aead aead(final boolean encrypts, final MemorySegment key) throws GeneralSecurityException {
        return selected().aead(encrypts, key);
    }

    @Override
    public boolean permitsOtherProviders() {
        try {
            return selected().permitsOtherProviders();
        } catch (final GeneralSecurityException e) {
            return false;
        }
    }
}
