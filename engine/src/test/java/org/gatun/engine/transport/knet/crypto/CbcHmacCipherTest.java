package org.gatun.engine.transport.knet.crypto;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.sun.management.ThreadMXBean;
import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.knet.host.CryptoProviders;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class CbcHmacCipherTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final byte[] KEY = new byte[128];

    static {
        for (int i = 0; i < KEY.length; i++) {
            KEY[i] = (byte) i;
        }
    }

    private final byte[] opened = new byte[KnetFrame.DATAGRAM_MAX];
    private final byte[] sealed = new byte[KnetFrame.DATAGRAM_MAX];

    /** The test vectors are frames exchanged by two libknet 1.25 nodes. */
    @ParameterizedTest
    @CsvSource({
        "aes256, sha256, 018100010000006d0700000000000042fca90500000000000001, "
                + "1938d0e915e675fda34c3338be38cfe9830c61af273dcd27a29c3f4df8e23b3a3ec761ff08495822dbded7b97683a5591dde5bbba49bc8"
                + "af6d21453b92f283660c187797391e36384612acf313a98965",
        "aes256, sha256, 01840002000000dc05, "
                + "1b396940883d887b632cb5a5a9c7cec444cea80f6ee0bff21012756da2c24d6970bb581af6ef1947b6fc8623f6e9a83c38606232e84b7c"
                + "98d00f18417c633e4a",
        "aes128, sha1, 01840002000000d005, "
                + "bde3e93f8fa07d02039b168ee326b0f69dc994f72cb87891ff80789806a523dbbb01c93dcc6b87a69248421a3bf0a2f69d34a316",
        "none, sha256, 01810001000000c30d00000000000014df442000000000000001, "
                + "01810001000000c30d00000000000014df4420000000000000015f162094843d4b39183b85561d0b1f4b6b365a3031206d06c71f67d43b"
                + "15a29f",
    })
    void shouldDecryptLibknetFrames(final String cipher, final String hash, final String frame, final String wire)
            throws GeneralSecurityException {
        final byte[] bytes = HEX.parseHex(wire);
        for (final GatunSettings.Crypto library : GatunSettings.Crypto.values()) {
            final int length = create(library, cipher, hash).open(bytes, bytes.length, opened);

            assertEquals(frame, HEX.formatHex(opened, 0, length), library.toString());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "aes128, md5, 16, 16",
        "aes192, sha1, 16, 20",
        "aes256, sha256, 16, 32",
        "aes256, sha384, 16, 48",
        "none, sha512, 0, 64"
    })
    void shouldRoundTripEveryLengthAndRejectCorruptFrames(
            final String cipher, final String hash, final int block, final int tag) throws GeneralSecurityException {
        final FrameCrypto sender = create(GatunSettings.Crypto.JAVA, cipher, hash);
        final FrameCrypto receiver = create(GatunSettings.Crypto.OPENSSL, cipher, hash);
        final byte[] frame = new byte[100];
        for (int length = 1; length < frame.length; length++) {
            frame[length - 1] = (byte) length;

            final int sealedLength = sender.seal(frame, length, sealed);

            assertEquals((block == 0 ? length : (length / block + 1) * block) + receiver.overhead(), sealedLength);
            assertEquals(block + tag, receiver.overhead());
            assertEquals(length, receiver.open(sealed, sealedLength, opened));
            assertArrayEquals(Arrays.copyOf(frame, length), Arrays.copyOf(opened, length));
            sealed[length * 7 % sealedLength] ^= 1;
            assertEquals(-1, receiver.open(sealed, sealedLength, opened));
            assertEquals(-1, receiver.open(sealed, length * 5 % sealedLength, opened));
        }
    }

    @ParameterizedTest
    @EnumSource(GatunSettings.Crypto.class)
    void shouldSealTheSameFrameDifferentlyEachTime(final GatunSettings.Crypto library) throws GeneralSecurityException {
        final FrameCrypto crypto = create(library, "aes256", "sha256");
        final byte[] frame = new byte[32];
        final int length = crypto.seal(frame, frame.length, sealed);
        final byte[] before = Arrays.copyOf(sealed, length);

        crypto.seal(frame, frame.length, sealed);

        for (int block = 0; block < 48; block += 16) {
            assertFalse(Arrays.equals(before, block, block + 16, sealed, block, block + 16));
        }
    }

    @ParameterizedTest
    @EnumSource(
            value = GatunSettings.Crypto.class,
            names = {"OPENSSL", "JAVA"})
    void shouldAllocateNothingPerFrame(final GatunSettings.Crypto library) throws GeneralSecurityException {
        final FrameCrypto crypto = create(library, "aes256", "sha256");
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long allocated = Long.MAX_VALUE;
        // JIT warm-up may allocate on this thread, so one allocation-free run is sufficient.
        for (int attempt = 0; attempt < 10 && allocated != 0; attempt++) {
            final long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 2000; i++) {
                crypto.open(sealed, crypto.seal(KEY, KEY.length, sealed), opened);
            }
            allocated = threads.getCurrentThreadAllocatedBytes() - before;
        }
        assertEquals(0, allocated);
    }

    private static FrameCrypto create(final GatunSettings.Crypto library, final String cipher, final String hash)
            throws GeneralSecurityException {
        return new CbcHmacCipher(
                CryptoProviders.of(library), cipher, hash, MemorySegment.ofArray(KEY), new SecureRandom()::nextBytes);
    }
}
