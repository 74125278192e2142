package org.gatun.engine.transport.knet.crypto;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.concurrent.TimeUnit;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.knet.host.CryptoProviders;
import org.gatun.natives.crypto.CryptoProvider;
import org.gatun.natives.crypto.CryptoProvider.Aead;
import org.gatun.natives.crypto.CryptoProvider.Direction;
import org.gatun.natives.memory.SegmentView;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures sealing and opening one frame for each value of {@code gatun.crypto_provider}: in knet's format with aes256
 * and sha256, and with the AES-256-GCM of session keys. It lives in this package to reach package-private classes.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(2)
@Warmup(iterations = 2, time = 1)
@Measurement(iterations = 3, time = 1)
public class FrameCryptoBenchmark {
    @Param({"OPENSSL", "JAVA", "BOUNCYCASTLE"})
    private GatunSettings.Crypto library;

    /** The sizes of a token and of a full packet. */
    @Param({"70", "1400"})
    private int bytes;

    private final SegmentView opened = allocate();
    private final SegmentView sealed = allocate();
    /** The nonce, followed by the frame. */
    private final SegmentView gcmSealed = allocate();

    private FrameCrypto crypto;
    private int sealedLength;
    private Aead encryption;
    private Aead decryption;
    private long counter;

    private static SegmentView allocate() {
        return new SegmentView(Arena.ofAuto().allocate(KnetFrame.DATAGRAM_MAX, 64));
    }

    @Setup
    public void setUp() throws GeneralSecurityException {
        final CryptoProvider provider = CryptoProviders.of(library);
        final MemorySegment key = MemorySegment.ofArray(new byte[128]);
        crypto = new CbcHmacCipher(provider, "aes256", "sha256", key, new SecureRandom()::nextBytes);
        encryption = provider.aead(Direction.ENCRYPT, key.asSlice(0, Aead.KEY_LENGTH));
        decryption = provider.aead(Direction.DECRYPT, key.asSlice(0, Aead.KEY_LENGTH));
        sealedLength = cbcHmacSeal();
        gcmSeal();
        if (cbcHmacOpen() != bytes || !gcmOpen()) {
            throw new IllegalStateException("a sealed frame was rejected");
        }
    }

    @Benchmark
    public int cbcHmacSeal() {
        return crypto.seal(sealed, 0, bytes);
    }

    @Benchmark
    public int cbcHmacOpen() {
        return crypto.open(sealed, 0, sealedLength, opened, FrameCrypto.HEADROOM);
    }

    @Benchmark
    public void gcmSeal() {
        gcmSealed.putLong(Integer.BYTES, ++counter);
        encryption.seal(gcmSealed, 0, Aead.NONCE_LENGTH, bytes);
    }

    @Benchmark
    public boolean gcmOpen() {
        return decryption.open(gcmSealed, 0, Aead.NONCE_LENGTH, bytes + Aead.TAG_LENGTH, opened, 0);
    }
}
