package org.gatun.engine.transport.knet.host;

import java.lang.foreign.MemorySegment;
import java.security.GeneralSecurityException;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.transport.knet.crypto.JcaCryptoProvider;
import org.gatun.natives.crypto.CryptoPolicy;
import org.gatun.natives.crypto.CryptoProvider;
import org.gatun.natives.crypto.OpensslCrypto;
import org.slf4j.Logger;

/** Selects the implementation of ciphers and MACs. Thread-safe. */
public final class CryptoProviders {
    private static final Logger LOG = Loggers.get("TOTEM");

    /** A separate class, so that the library's thousands of classes are loaded only when it is selected. */
    private static final class BouncyCastle {
        static CryptoProvider load() {
            return new JcaCryptoProvider(new BouncyCastleProvider());
        }
    }

    private CryptoProviders() {}

    /**
     * Returns the configured provider.
     *
     * @throws GeneralSecurityException if it is not installed
     */
    public static CryptoProvider of(final GatunSettings.Crypto configured) throws GeneralSecurityException {
        return switch (configured) {
            case JAVA -> new JcaCryptoProvider(null);
            case BOUNCYCASTLE -> bouncyCastle();
            case OPENSSL -> new OpensslCrypto();
            case AUTO -> new Auto();
        };
    }

    private static CryptoProvider bouncyCastle() throws GeneralSecurityException {
        try {
            return BouncyCastle.load();
        } catch (final NoClassDefFoundError e) {
            throw new GeneralSecurityException(
                    "gatun.crypto_provider is bouncycastle, but org.bouncycastle:bcprov-jdk18on is missing: add it to the"
                            + " class path, or to the module path with --add-modules org.bouncycastle.provider",
                    e);
        }
    }

    /**
     * Uses OpenSSL, or the JDK if libcrypto is missing and the kernel is not in FIPS mode. An algorithm that OpenSSL
     * refuses is an error. The choice is made on first use, so that a ring without crypto does not load libcrypto.
     */
    private static final class Auto implements CryptoProvider {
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
                throw new GeneralSecurityException(
                        "the kernel is in FIPS mode, but OpenSSL's libcrypto cannot be loaded:"
                                + " install it, or name another provider in gatun.crypto_provider");
            }
            LOG.info("Falling back to the JDK's slower crypto provider: OpenSSL's libcrypto cannot be loaded");
            return new JcaCryptoProvider(null);
        }

        @Override
        public BlockCipher cipher(final Direction direction, final MemorySegment key) throws GeneralSecurityException {
            return selected().cipher(direction, key);
        }

        @Override
        public Mac hash(final String name, final MemorySegment key) throws GeneralSecurityException {
            return selected().hash(name, key);
        }

        @Override
        public Aead aead(final Direction direction, final MemorySegment key) throws GeneralSecurityException {
            return selected().aead(direction, key);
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
}
