package org.gatun.engine.transport.knet.crypto;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.gatun.engine.AllocationAssertions;
import org.gatun.engine.DaemonJvmExtension;
import org.gatun.engine.NativeBytes;
import org.gatun.engine.config.model.GatunSettings.Crypto;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.knet.host.CryptoProviders;
import org.gatun.natives.crypto.CryptoProvider;
import org.gatun.natives.crypto.CryptoProvider.Aead;
import org.gatun.natives.crypto.CryptoProvider.Direction;
import org.gatun.natives.memory.SegmentView;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class AeadTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final String ZERO_KEY_AND_NONCE =
            "0000000000000000000000000000000000000000000000000000000000000000, 000000000000000000000000, ";

    /** The offset of the frame in {@link #sealed}, after the nonce. */
    private static final int FRAME = Aead.NONCE_LENGTH;

    private final SegmentView sealed = NativeBytes.allocate(FRAME + KnetFrame.DATAGRAM_MAX + Aead.TAG_LENGTH);
    private final SegmentView opened = NativeBytes.allocate(KnetFrame.DATAGRAM_MAX);

    /** Test cases 13 to 15 of McGrew and Viega, "The Galois/Counter Mode of Operation (GCM)". */
    @ParameterizedTest
    @CsvSource({
        ZERO_KEY_AND_NONCE + "'', 530f8afbc74536b9a963b4f1c4cb738b",
        ZERO_KEY_AND_NONCE
                + "00000000000000000000000000000000, cea7403d4d606b6e074ec5d3baf39d18d0d1c8a799996bf0265b98b5d48ab919",
        "feffe9928665731c6d6a8f9467308308feffe9928665731c6d6a8f9467308308, cafebabefacedbaddecaf888, "
                + "d9313225f88406e5a55909c5aff5269a86a7a9531534f7da2e4c303d8a318a72"
                + "1c3c0c95956809532fcf0e2449a6b525b16aedf5aa0de657ba637b391aafd255, "
                + "522dc1f099567d07f47f37a32a84427d643a8cdcbfe5c0c97598a2bd2555d1aa"
                + "8cb08e48590dbb3da7b08b1056828838c5f61e6393ba7a0abcc9f662898015ad"
                + "b094dac5d93471bdec1a502270e3cc6c"
    })
    void shouldMatchPublishedVectors(final String key, final String iv, final String plaintext, final String expected)
            throws GeneralSecurityException {
        final int offset = Aead.NONCE_LENGTH + Integer.BYTES;
        final int length = plaintext.length() / 2;
        for (final Crypto library : Crypto.values()) {
            final CryptoProvider provider = CryptoProviders.of(library);
            final Aead sender = provider.aead(Direction.ENCRYPT, MemorySegment.ofArray(HEX.parseHex(key)));
            final Aead receiver;
            try (Arena arena = Arena.ofConfined()) {
                receiver =
                        provider.aead(Direction.DECRYPT, arena.allocateFrom(ValueLayout.JAVA_BYTE, HEX.parseHex(key)));
            }
            final SegmentView datagram =
                    NativeBytes.copyOf(HEX.parseHex(iv + "ffffffff" + plaintext + "00".repeat(Aead.TAG_LENGTH)));
            final SegmentView decrypted = NativeBytes.allocate(length);

            sender.seal(datagram, 0, offset, length);

            assertEquals(iv + "ffffffff" + expected, hex(datagram), library.name());
            assertTrue(receiver.open(datagram, 0, offset, length + Aead.TAG_LENGTH, decrypted, 0), library.name());
            assertEquals(plaintext, hex(decrypted), library.name());
        }
    }

    @ParameterizedTest
    @CsvSource({"OPENSSL, JAVA", "JAVA, BOUNCYCASTLE", "BOUNCYCASTLE, OPENSSL"})
    void shouldOpenFramesOfAnotherProvider(final Crypto from, final Crypto to) throws GeneralSecurityException {
        final Aead sender = encryptor(from);
        final Aead receiver = decryptor(to);
        final Random random = new Random(1);
        for (int length = KnetFrame.DATAGRAM_MAX; length > 0; length = length * 7 / 8) {
            final byte[] nonceAndFrame = new byte[FRAME + length];
            random.nextBytes(nonceAndFrame);
            sealed.putBytes(0, nonceAndFrame, nonceAndFrame.length);

            sender.seal(sealed, 0, FRAME, length);

            assertTrue(open(receiver, length + Aead.TAG_LENGTH));
            assertArrayEquals(
                    Arrays.copyOfRange(nonceAndFrame, FRAME, FRAME + length), NativeBytes.toArray(opened, 0, length));
        }
    }

    @ParameterizedTest
    @EnumSource(Crypto.class)
    @Tag("full")
    void shouldSealATailLikeTheSameBytesInPlace(final Crypto library) throws GeneralSecurityException {
        final byte[] plain = new byte[FRAME + 100];
        new Random(1).nextBytes(plain);
        sealed.putBytes(0, plain, plain.length);
        encryptor(library).seal(sealed, 0, FRAME, 100);
        final byte[] expected = NativeBytes.toArray(sealed, 0, plain.length + Aead.TAG_LENGTH);
        for (final SegmentView tail :
                List.of(NativeBytes.copyOf(plain), new SegmentView(MemorySegment.ofArray(plain)))) {
            for (int head = 0; head <= 100; head++) {
                final SegmentView datagram = NativeBytes.allocate(expected.length);
                datagram.putBytes(0, plain, FRAME + head);

                encryptor(library).seal(datagram, 0, FRAME, head, tail, FRAME + head, 100 - head);

                assertArrayEquals(expected, NativeBytes.toArray(datagram, 0, expected.length));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Crypto.class)
    void shouldRejectEveryBitFlipAndTruncationAndStayUsable(final Crypto library) throws GeneralSecurityException {
        final Aead receiver = decryptor(library);
        final int sealedLength = 20 + Aead.TAG_LENGTH;
        encryptor(library).seal(sealed, 0, FRAME, 20);
        for (int bit = 0; bit < (FRAME + sealedLength) * Byte.SIZE; bit++) {
            final int at = bit / Byte.SIZE;
            final byte original = sealed.getByte(at);
            sealed.putByte(at, (byte) (original ^ 1 << bit % Byte.SIZE));
            assertFalse(open(receiver, sealedLength));
            sealed.putByte(at, original);
            assertTrue(open(receiver, sealedLength));
        }
        for (int length = Aead.TAG_LENGTH; length < sealedLength; length++) {
            assertFalse(open(receiver, length));
        }
    }

    @ParameterizedTest
    @EnumSource(Crypto.class)
    void shouldRefuseAShortKey(final Crypto library) throws GeneralSecurityException {
        final CryptoProvider provider = CryptoProviders.of(library);

        assertThrows(
                GeneralSecurityException.class,
                () -> provider.aead(Direction.ENCRYPT, MemorySegment.ofArray(new byte[16])));
    }

    @Test
    @ExtendWith(DaemonJvmExtension.class)
    void shouldAllocateNothingWithOpensslForAuthenticAndForgedInput() throws GeneralSecurityException {
        final Aead sender = encryptor(Crypto.OPENSSL);
        final Aead receiver = decryptor(Crypto.OPENSSL);
        AllocationAssertions.assertNone(() -> {
            for (int i = 0; i < 2000; i++) {
                sender.seal(sealed, 0, FRAME, 70);
                assertTrue(open(receiver, 70 + Aead.TAG_LENGTH));
                assertFalse(open(receiver, 70));
            }
        });
    }

    @Test
    void shouldCheckBoundsBeforeCallingOpenssl() throws GeneralSecurityException {
        final Aead receiver = decryptor(Crypto.OPENSSL);

        assertThrows(
                IndexOutOfBoundsException.class,
                () -> receiver.open(sealed, 0, FRAME, 100, NativeBytes.allocate(83), 0));
        assertThrows(
                IndexOutOfBoundsException.class,
                () -> receiver.open(NativeBytes.allocate(FRAME + 99), 0, FRAME, 100, opened, 0));
        assertThrows(IndexOutOfBoundsException.class, () -> receiver.open(sealed, -1, FRAME, 100, opened, 0));
        assertThrows(
                IndexOutOfBoundsException.class,
                () -> encryptor(Crypto.OPENSSL).seal(NativeBytes.allocate(FRAME + 99), 0, FRAME, 84));
        assertThrows(IndexOutOfBoundsException.class, () -> open(receiver, 15));
    }

    @Test
    void shouldThrowAfterOpensslKeyIsErased() throws GeneralSecurityException {
        final Aead sender = encryptor(Crypto.OPENSSL);

        sender.erase();
        sender.erase();

        assertThrows(IllegalStateException.class, () -> sender.seal(sealed, 0, FRAME, 1));
    }

    private boolean open(final Aead receiver, final int length) {
        return receiver.open(sealed, 0, FRAME, length, opened, 0);
    }

    private static String hex(final SegmentView bytes) {
        return HEX.formatHex(bytes.segment().toArray(ValueLayout.JAVA_BYTE));
    }

    private static Aead encryptor(final Crypto library) throws GeneralSecurityException {
        return CryptoProviders.of(library).aead(Direction.ENCRYPT, MemorySegment.ofArray(new byte[Aead.KEY_LENGTH]));
    }

    private static Aead decryptor(final Crypto library) throws GeneralSecurityException {
        return CryptoProviders.of(library).aead(Direction.DECRYPT, MemorySegment.ofArray(new byte[Aead.KEY_LENGTH]));
    }
}
