package org.gatun.engine.transport.knet.host;

import java.security.GeneralSecurityException;
import org.gatun.engine.config.GatunSettings;
import org.gatun.engine.transport.knet.CryptoLibrary;
import org.gatun.engine.transport.knet.JavaCrypto;

/** Selects the implementation of ciphers and MACs. Thread-safe. */
public final class CryptoProviders {
    private CryptoProviders() {
    }

    /**
     * Returns the configured provider.
     *
     * @throws GeneralSecurityException if it is not installed
     */
    public static CryptoLibrary of(final GatunSettings.Crypto wanted) throws GeneralSecurityException {
        return switch (wanted) {
            case JAVA -> new JavaCrypto(null);
            case BOUNCYCASTLE -> BouncyCastle.load();
            case OPENSSL -> openssl();
            case AUTO -> new AvailableCrypto();
        };
    }

    static CryptoLibrary openssl() throws GeneralSecurityException {
        try {
            return new OpensslCrypto();
        } catch (final LinkageError e) {
            throw new GeneralSecurityException(e.getMessage(), e);
        }
    }
}
