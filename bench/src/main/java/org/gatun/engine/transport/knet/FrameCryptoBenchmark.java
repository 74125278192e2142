package org.gatun.engine.transport.knet;

import java.lang.foreign.MemorySegment;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import org.gatun.bench.micro.Microbenchmark;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.transport.knet.host.CryptoProviders;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures sealing and opening one frame with aes256 and sha256 for each value of {@code gatun.crypto_provider}. It
 * lives in this package to reach package-private classes. The JVM runs with C1 only, like the daemon.
 */
@Fork(2)
@Warmup(iterations = 2, time = 1)
@Measurement(iterations = 3, time = 1)
public class FrameCryptoBenchmark extends Microbenchmark {
    @Param({"OPENSSL", "JAVA", "BOUNCYCASTLE"})
    private GatunSettings.Crypto library;

    /** The sizes of a token and of a full packet. */
    @Param({"90", "1350"})
    private int bytes;

    private final byte[] frame = new byte[KnetFrame.DATAGRAM_MAX];
    private final byte[] sealed = new byte[KnetFrame.DATAGRAM_MAX];
    private FrameCrypto crypto;

    @Setup
    public void setUp() throws GeneralSecurityException {
        crypto = new CbcHmacCipher(
                CryptoProviders.of(library),
                "aes256",
                "sha256",
                MemorySegment.ofArray(new byte[128]),
                new SecureRandom()::nextBytes);
    }

    @Benchmark
    public int sealAndOpen() {
        return crypto.open(sealed, crypto.seal(frame, bytes, sealed), frame);
    }
}
