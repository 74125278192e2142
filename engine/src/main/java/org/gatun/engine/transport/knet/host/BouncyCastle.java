package org.gatun.engine.transport.knet.host;

import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.gatun.engine.transport.knet.CryptoLibrary;
import org.gatun.engine.transport.knet.JavaCrypto;

/**
 * Creates the Bouncy Castle {@link CryptoLibrary}. A separate class, so that the library's thousands of classes are
 * loaded only when it is selected.
 */
final class BouncyCastle {
    private BouncyCastle() {
    }

    static CryptoLibrary load() {
        return new JavaCrypto(new BouncyCastleProvider());
    }
}
