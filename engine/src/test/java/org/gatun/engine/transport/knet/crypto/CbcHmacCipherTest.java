package org.gatun.engine.transport.knet.crypto;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.lang.foreign.MemorySegment;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.gatun.engine.AllocationAssertions;
import org.gatun.engine.DaemonJvmExtension;
import org.gatun.engine.NativeBytes;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.knet.host.CryptoProviders;
import org.gatun.natives.memory.SegmentView;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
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

    private final SegmentView opened = NativeBytes.allocate(KnetFrame.DATAGRAM_MAX);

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
            final byte[] decrypted = NativeBytes.open(create(library, cipher, hash), bytes);

            assertEquals(frame, HEX.formatHex(decrypted), library.toString());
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

            final byte[] sealed = NativeBytes.seal(sender, Arrays.copyOf(frame, length));
            final int sealedLength = sealed.length;

            assertEquals((block == 0 ? length : (length / block + 1) * block) + receiver.overhead(), sealedLength);
            assertEquals(block + tag, receiver.overhead());
            assertArrayEquals(Arrays.copyOf(frame, length), NativeBytes.open(receiver, sealed));
            sealed[length * 7 % sealedLength] ^= 1;
            assertEquals(-1, receiver.open(NativeBytes.copyOf(sealed), 0, sealedLength, opened, FrameCrypto.HEADROOM));
            assertEquals(
                    -1,
                    receiver.open(
                            NativeBytes.copyOf(sealed), 0, length * 5 % sealedLength, opened, FrameCrypto.HEADROOM));
        }
    }

    @ParameterizedTest
    @EnumSource(GatunSettings.Crypto.class)
    void shouldSealTheSameFrameDifferentlyEachTime(final GatunSettings.Crypto library) throws GeneralSecurityException {
        final FrameCrypto crypto = create(library, "aes256", "sha256");
        final byte[] frame = new byte[32];
        final byte[] before = NativeBytes.seal(crypto, frame);

        final byte[] sealed = NativeBytes.seal(crypto, frame);

        for (int block = 0; block < 48; block += 16) {
            assertFalse(Arrays.equals(before, block, block + 16, sealed, block, block + 16));
        }
    }

    @Test
    @ExtendWith(DaemonJvmExtension.class)
    void shouldAllocateNothingPerFrame() throws GeneralSecurityException {
        final SegmentView sealed = NativeBytes.allocate(KnetFrame.DATAGRAM_MAX);
        for (final GatunSettings.Crypto library : List.of(GatunSettings.Crypto.OPENSSL, GatunSettings.Crypto.JAVA)) {
            final FrameCrypto crypto = create(library, "aes256", "sha256");
            AllocationAssertions.assertNone(() -> {
                for (int length = 1; length < 2000; length++) {
                    assertEquals(
                            length,
                            crypto.open(sealed, 1, crypto.seal(sealed, 1, length), opened, FrameCrypto.HEADROOM));
                }
            });
        }
    }

    private static FrameCrypto create(final GatunSettings.Crypto library, final String cipher, final String hash)
            throws GeneralSecurityException {
        return new CbcHmacCipher(
                CryptoProviders.of(library), cipher, hash, MemorySegment.ofArray(KEY), new SecureRandom()::nextBytes);
    }
}
