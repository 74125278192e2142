package org.gatun.engine.transport.knet.crypto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.management.ManagementFactory;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import org.gatun.engine.config.model.GatunSettings.Crypto;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.knet.host.CryptoProviders;
import org.gatun.natives.crypto.CryptoProvider;
import org.gatun.natives.crypto.CryptoProvider.Aead;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class AeadTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final String ZERO_KEY_AND_NONCE =
            "0000000000000000000000000000000000000000000000000000000000000000, 000000000000000000000000, ";

    private final byte[] nonce = new byte[Aead.NONCE_LENGTH];
    private final byte[] frame = new byte[KnetFrame.DATAGRAM_MAX];
    private final byte[] sealed = new byte[frame.length + Aead.TAG_LENGTH];
    private final byte[] opened = new byte[frame.length];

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
        final byte[] header = HEX.parseHex(iv + "ffffffff");
        final int length = plaintext.length() / 2;
        for (final Crypto library : Crypto.values()) {
            final CryptoProvider provider = CryptoProviders.of(library);
            final Aead sender = provider.aead(true, MemorySegment.ofArray(HEX.parseHex(key)));
            final Aead receiver;
            try (Arena arena = Arena.ofConfined()) {
                receiver = provider.aead(false, arena.allocateFrom(ValueLayout.JAVA_BYTE, HEX.parseHex(key)));
            }
            final byte[] ciphertext = new byte[length + Aead.TAG_LENGTH];
            final byte[] decrypted = new byte[length];

            sender.seal(header, HEX.parseHex(plaintext), length, ciphertext);

            assertEquals(expected, HEX.formatHex(ciphertext), library.name());
            assertTrue(receiver.open(header, ciphertext, ciphertext.length, decrypted), library.name());
            assertEquals(plaintext, HEX.formatHex(decrypted), library.name());
        }
    }

    @ParameterizedTest
    @CsvSource({"OPENSSL, JAVA", "JAVA, BOUNCYCASTLE", "BOUNCYCASTLE, OPENSSL"})
    void shouldOpenFramesOfAnotherProvider(final Crypto from, final Crypto to) throws GeneralSecurityException {
        final Aead sender = create(from, true);
        final Aead receiver = create(to, false);
        final Random random = new Random(1);
        for (int length = frame.length; length > 0; length = length * 7 / 8) {
            random.nextBytes(nonce);
            random.nextBytes(frame);

            sender.seal(nonce, frame, length, sealed);

            assertTrue(receiver.open(nonce, sealed, length + Aead.TAG_LENGTH, opened));
            assertEquals(-1, Arrays.mismatch(frame, 0, length, opened, 0, length));
        }
    }

    @ParameterizedTest
    @EnumSource(Crypto.class)
    void shouldRejectEveryBitFlipAndTruncationAndStayUsable(final Crypto library) throws GeneralSecurityException {
        final Aead receiver = create(library, false);
        final byte[] datagram = new byte[20 + Aead.TAG_LENGTH];
        create(library, true).seal(nonce, frame, 20, datagram);
        for (final byte[] target : new byte[][] {nonce, datagram}) {
            for (int bit = 0; bit < target.length * Byte.SIZE; bit++) {
                final byte mask = (byte) (1 << (bit % Byte.SIZE));
                target[bit / Byte.SIZE] ^= mask;
                assertFalse(receiver.open(nonce, datagram, datagram.length, opened));
                target[bit / Byte.SIZE] ^= mask;
                assertTrue(receiver.open(nonce, datagram, datagram.length, opened));
            }
        }
        for (int length = Aead.TAG_LENGTH; length < datagram.length; length++) {
            assertFalse(receiver.open(nonce, datagram, length, opened));
        }
    }

    @ParameterizedTest
    @EnumSource(Crypto.class)
    void shouldRefuseAShortKey(final Crypto library) throws GeneralSecurityException {
        final CryptoProvider provider = CryptoProviders.of(library);

        assertThrows(GeneralSecurityException.class, () -> provider.aead(true, MemorySegment.ofArray(new byte[16])));
    }

    @Test
    void shouldAllocateNothingWithOpensslForAlternatingArraysAndForgedInput() throws GeneralSecurityException {
        final Aead sender = create(Crypto.OPENSSL, true);
        final Aead receiver = create(Crypto.OPENSSL, false);
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long allocated = Long.MAX_VALUE;
        // JIT warm-up may allocate on this thread, so one allocation-free run is sufficient.
        for (int attempt = 0; attempt < 10 && allocated != 0; attempt++) {
            final long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 2000; i++) {
                sender.seal(nonce, i % 2 == 0 ? frame : opened, 70, sealed);
                assertTrue(receiver.open(nonce, sealed, 70 + Aead.TAG_LENGTH, opened));
                assertFalse(receiver.open(nonce, sealed, 70, frame));
            }
            allocated = threads.getCurrentThreadAllocatedBytes() - before;
        }
        assertEquals(0, allocated);
    }

    @Test
    void shouldCheckBoundsBeforeCallingOpenssl() throws GeneralSecurityException {
        final Aead receiver = create(Crypto.OPENSSL, false);

        assertThrows(IndexOutOfBoundsException.class, () -> receiver.open(nonce, sealed, 100, new byte[83]));
        assertThrows(IndexOutOfBoundsException.class, () -> receiver.open(nonce, sealed, 15, opened));
    }

    @Test
    void shouldThrowAfterOpensslKeyIsErased() throws GeneralSecurityException {
        final Aead sender = create(Crypto.OPENSSL, true);

        sender.erase();
        sender.erase();

        assertThrows(IllegalStateException.class, () -> sender.seal(nonce, frame, 1, sealed));
    }

    private static Aead create(final Crypto library, final boolean encrypts) throws GeneralSecurityException {
        return CryptoProviders.of(library).aead(encrypts, MemorySegment.ofArray(new byte[Aead.KEY_LENGTH]));
    }
}
