package org.gatun.engine.transport.knet.host;

import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.gatun.engine.transport.knet.CryptoProvider;
import org.gatun.engine.transport.knet.JavaCrypto;

/**
 * Creates the Bouncy Castle {@link CryptoProvider}. A separate class, so that the library's thousands of classes are
 * loaded only when it is selected.
 */
final class BouncyCastle {
    private BouncyCastle() {}

    static CryptoProvider load() {
        return new JavaCrypto(new BouncyCastleProvider());
    }
}
