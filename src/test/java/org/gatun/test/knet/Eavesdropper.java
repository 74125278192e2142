package org.gatun.test.knet;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.gatun.test.hosts.Datagram;

/**
 * Decrypts captured datagrams with the cluster's key, in knet's format with aes256 and sha256. It shares no code with
 * the engine. Not thread-safe.
 */
final class Eavesdropper {
    private static final int IV_LENGTH = 16;
    private static final int AES_KEY_LENGTH = 32;
    private static final int TYPE_OFFSET = 1;
    private static final int DATA = 0x00;
    /** Ping, offer, initiation and response. */
    private static final Set<Integer> HANDSHAKE_TYPES = Set.of(0x81, 0x85, 0x86, 0x87);

    private final SecretKeySpec aesKey;
    private final Mac hmac;
    private final Cipher aes;

    Eavesdropper(final String authkey) {
        // An inline key includes its terminating NUL.
        final byte[] key = (authkey + "\0").getBytes(StandardCharsets.US_ASCII);
        aesKey = new SecretKeySpec(key, 0, AES_KEY_LENGTH, "AES");
        try {
            aes = Cipher.getInstance("AES/CBC/PKCS5Padding");
            hmac = Mac.getInstance("HmacSHA256");
            hmac.init(new SecretKeySpec(key, "HmacSHA256"));
        } catch (final GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the datagrams that the key authenticates, with the plaintext as their payload. */
    List<Datagram> decrypt(final List<Datagram> datagrams) {
        return datagrams.stream()
                .flatMap(datagram -> open(datagram.payload()).map(datagram::withPayload).stream())
                .toList();
    }

    private Optional<byte[]> open(final byte[] sealed) {
        final int end = sealed.length - hmac.getMacLength();
        if (end <= IV_LENGTH) {
            return Optional.empty();
        }
        hmac.update(sealed, 0, end);
        if (!Arrays.equals(hmac.doFinal(), Arrays.copyOfRange(sealed, end, sealed.length))) {
            return Optional.empty();
        }
        try {
            aes.init(Cipher.DECRYPT_MODE, aesKey, new IvParameterSpec(sealed, 0, IV_LENGTH));
            return Optional.of(aes.doFinal(sealed, IV_LENGTH, end - IV_LENGTH));
        } catch (final GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns whether a decrypted datagram is a data frame. */
    static boolean isData(final Datagram frame) {
        return frame.payload()[TYPE_OFFSET] == DATA;
    }

    /** Asserts that the decrypted datagrams contain every type of frame that sets up a session, and no other. */
    static void assertOnlyHandshakes(final List<Datagram> frames) {
        assertEquals(
                new TreeSet<>(HANDSHAKE_TYPES),
                frames.stream()
                        .map(frame -> frame.payload()[TYPE_OFFSET] & 0xff)
                        .collect(Collectors.toCollection(TreeSet::new)),
                "frame types that authkey decrypts");
    }
}
