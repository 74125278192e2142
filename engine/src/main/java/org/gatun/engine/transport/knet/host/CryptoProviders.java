package org.gatun.engine.transport.knet.host;

import java.security.GeneralSecurityException;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.transport.knet.crypto.JcaCryptoProvider;
import org.gatun.natives.crypto.CryptoProvider;
import org.gatun.natives.crypto.OpensslCrypto;

/** Selects the implementation of ciphers and MACs. Thread-safe. */
public final class CryptoProviders {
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
            case AUTO -> new AutoCryptoProvider();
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
}
