package org.gatun.engine.transport.noise;

import static org.gatun.engine.transport.noise.NoiseHandshake.KEY_LENGTH;
import static org.gatun.engine.transport.noise.NoiseHandshake.OVERHEAD;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.gatun.natives.crypto.CryptoProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.MethodSource;

final class NoiseHandshakeTest {
    private static final byte[] PROLOGUE = {1, 2, 3};
    private static final byte[] PAYLOAD = {4, 5};

    static List<Primitives> implementations() {
        return List.of(new BouncyCastlePrimitives(), new JdkPrimitives());
    }

    private static byte[] hex(final String text) {
        return HexFormat.of().parseHex(text);
    }

    private static byte[] key(final int value) {
        final byte[] key = new byte[KEY_LENGTH];
        Arrays.fill(key, (byte) value);
        return key;
    }

    private static NoiseHandshake handshake(final Primitives primitives, final int ephemeral) {
        return new NoiseHandshake(PROLOGUE, key(7), key(ephemeral), primitives);
    }

    private static byte[] respond(final Primitives primitives, final byte[] initiation)
            throws GeneralSecurityException {
        final NoiseHandshake responder = handshake(primitives, 2);
        responder.readInitiation(initiation);
        return responder.writeResponse(PAYLOAD);
    }

    private static List<byte[]> corruptions(final byte[] message) {
        final List<byte[]> all = new ArrayList<>();
        all.add(Arrays.copyOf(message, message.length + 1));
        for (int i = 0; i < message.length; i++) {
            all.add(Arrays.copyOf(message, i));
            final byte[] flipped = message.clone();
            flipped[i] ^= (byte) 0x80;
            all.add(flipped);
        }
        return all;
    }

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "vectors.csv")
    void shouldMatchPublishedVector(
            final String source,
            final String prologue,
            final String psk,
            final String initiatorKey,
            final String responderKey,
            final String firstPayload,
            final String initiation,
            final String secondPayload,
            final String response)
            throws GeneralSecurityException {
        for (final Primitives primitives : implementations()) {
            final String name = source + " with " + primitives.getClass().getSimpleName();
            final NoiseHandshake initiator = new NoiseHandshake(hex(prologue), hex(psk), hex(initiatorKey), primitives);
            final NoiseHandshake responder = new NoiseHandshake(hex(prologue), hex(psk), hex(responderKey), primitives);
            assertArrayEquals(hex(initiation), initiator.writeInitiation(hex(firstPayload)), name);
            assertArrayEquals(hex(firstPayload), responder.readInitiation(hex(initiation)), name);
            assertArrayEquals(hex(response), responder.writeResponse(hex(secondPayload)), name);
            assertArrayEquals(hex(secondPayload), initiator.readResponse(hex(response)), name);
        }
    }

    @Test
    void shouldInteroperateWhenBouncyCastleIsMissing()
            throws IOException, ReflectiveOperationException, GeneralSecurityException {
        final URL[] gatunOnly = {
            NoiseHandshake.class.getProtectionDomain().getCodeSource().getLocation(),
            CryptoProvider.class.getProtectionDomain().getCodeSource().getLocation()
        };
        try (URLClassLoader loader = new URLClassLoader(gatunOnly, null)) {
            final Class<?> type = loader.loadClass(NoiseHandshake.class.getName());
            final Object initiator = type.getConstructor(byte[].class, byte[].class, byte[].class)
                    .newInstance(PROLOGUE, key(7), key(1));
            final byte[] initiation =
                    (byte[]) type.getMethod("writeInitiation", byte[].class).invoke(initiator, PAYLOAD);
            final byte[] response = respond(new BouncyCastlePrimitives(), initiation);
            assertArrayEquals(PAYLOAD, (byte[])
                    type.getMethod("readResponse", byte[].class).invoke(initiator, response));
        }
    }

    @Test
    void shouldPreferBouncyCastle() {
        assertInstanceOf(BouncyCastlePrimitives.class, Primitives.load());
    }

    @ParameterizedTest
    @MethodSource("implementations")
    void shouldRejectCorruptOrForeignInitiation(final Primitives primitives) throws GeneralSecurityException {
        final List<byte[]> invalid = corruptions(handshake(primitives, 1).writeInitiation(PAYLOAD));
        invalid.add(new NoiseHandshake(PROLOGUE, key(8), key(1)).writeInitiation(PAYLOAD));
        invalid.add(new NoiseHandshake(new byte[0], key(7), key(1)).writeInitiation(PAYLOAD));
        final byte[] underErasedKey = new NoiseHandshake(PROLOGUE, key(0), key(1)).writeInitiation(PAYLOAD);
        for (final byte[] message : invalid) {
            final NoiseHandshake responder = handshake(primitives, 2);
            assertThrows(GeneralSecurityException.class, () -> responder.readInitiation(message));
            assertThrows(GeneralSecurityException.class, () -> responder.readInitiation(underErasedKey));
            assertThrows(GeneralSecurityException.class, () -> responder.writeResponse(PAYLOAD));
        }
    }

    @ParameterizedTest
    @MethodSource("implementations")
    void shouldAcceptOnlyTheValidResponseAndOnlyOnce(final Primitives primitives) throws GeneralSecurityException {
        final NoiseHandshake initiator = handshake(primitives, 1);
        final byte[] initiation = initiator.writeInitiation(new byte[0]);
        assertEquals(OVERHEAD, initiation.length);
        final byte[] response = respond(primitives, initiation);
        final List<byte[]> invalid = corruptions(response);
        invalid.add(initiation);
        invalid.add(respond(primitives, handshake(primitives, 3).writeInitiation(new byte[0])));
        for (final byte[] message : invalid) {
            final NoiseHandshake attacked = handshake(primitives, 1);
            assertArrayEquals(initiation, attacked.writeInitiation(new byte[0]));
            assertThrows(GeneralSecurityException.class, () -> attacked.readResponse(message));
            assertThrows(GeneralSecurityException.class, () -> attacked.readResponse(response));
        }
        assertArrayEquals(PAYLOAD, initiator.readResponse(response));
        assertThrows(GeneralSecurityException.class, () -> initiator.readResponse(response));
    }

    @ParameterizedTest
    @MethodSource("implementations")
    void shouldRejectLowOrderPublicKey(final Primitives primitives) throws GeneralSecurityException {
        // 0, 1, 0 with the ignored bit set, p - 1 and p.
        for (final String point : List.of(
                "00", "01", "00".repeat(31) + "80", "ec" + "ff".repeat(30) + "7f", "ed" + "ff".repeat(30) + "7f")) {
            final NoiseHandshake initiator = handshake(primitives, 1);
            initiator.writeInitiation(PAYLOAD);
            assertThrows(
                    InvalidKeyException.class,
                    () -> initiator.readResponse(Arrays.copyOf(hex(point), OVERHEAD)),
                    point);
        }
    }

    @Test
    void shouldEraseKeysWhenCompletedOrAbandoned() throws GeneralSecurityException {
        final byte[][] keys = {key(7), key(1), key(7), key(2), key(7), key(3)};
        final NoiseHandshake initiator = new NoiseHandshake(PROLOGUE, keys[0], keys[1]);
        final NoiseHandshake responder = new NoiseHandshake(PROLOGUE, keys[2], keys[3]);
        final NoiseHandshake abandoned = new NoiseHandshake(PROLOGUE, keys[4], keys[5]);
        responder.readInitiation(initiator.writeInitiation(PAYLOAD));
        initiator.readResponse(responder.writeResponse(PAYLOAD));
        abandoned.erase();
        abandoned.erase();
        assertArrayEquals(new byte[keys.length][KEY_LENGTH], keys);
        assertThrows(GeneralSecurityException.class, () -> responder.writeResponse(PAYLOAD));
        assertThrows(GeneralSecurityException.class, () -> abandoned.writeInitiation(PAYLOAD));
    }
}
