package org.gatun.engine.transport.knet.host;

import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.gatun.engine.transport.knet.CryptoLibrary;
import org.gatun.engine.transport.knet.JavaCrypto;

/** Apart from {@link CryptoLibrary}, so that its thousands of classes are there for those only who ask for them. */
final class BouncyCastle {
    private BouncyCastle() {
    }

    static CryptoLibrary load() {
        return new JavaCrypto(new BouncyCastleProvider());
    }
}
