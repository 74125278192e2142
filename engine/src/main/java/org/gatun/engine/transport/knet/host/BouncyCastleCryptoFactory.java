package org.gatun.engine.transport.knet.host;

import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.gatun.engine.transport.knet.crypto.CryptoProvider;
import org.gatun.engine.transport.knet.crypto.JcaCryptoProvider;

/**
 * Creates the Bouncy Castle {@link CryptoProvider}. A separate class, so that the library's thousands of classes are
 * loaded only when it is selected.
 */
final class BouncyCastleCryptoFactory {
    private BouncyCastleCryptoFactory() {}

    static CryptoProvider load() {
        return new JcaCryptoProvider(new BouncyCastleProvider());
    }
}
