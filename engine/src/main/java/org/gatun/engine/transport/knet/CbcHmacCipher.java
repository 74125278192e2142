package org.gatun.engine.transport.knet;

import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.function.Consumer;
import org.gatun.engine.transport.knet.CryptoLibrary.BlockCipher;
import org.gatun.engine.transport.knet.CryptoLibrary.Mac;

/**
 * Frames that are encrypted and authenticated, or authenticated only.
 * <pre>
 *  offset  size  field
 *       0    16  salt        with a cipher: the initialisation vector
 *      16     n  body        the frame, and 1 to 16 bytes that each say how many they are, by AES in CBC mode;
 *                            without a cipher the frame as it is, from offset 0
 *    16+n     t  hash        HMAC of all before it
 * </pre>
 * The cipher's key are the first bytes of the key, that of the hash is the whole. Source: kronosnet 1.25, {@code
 * crypto_openssl.c}.
 *
 * <p>CBC chains one frame to the next as it does blocks, so that neither direction needs to set a vector for each
 * frame. In front of a frame goes a secret block, whose output nobody can foresee: it is the salt, and what follows is
 * chained to it. The other way round, the salt is decrypted into a block that nobody reads, and the body is chained to
 * it.
 */
final class CbcHmacCipher implements FrameCrypto {
    /** The most bytes by which a sealed frame is longer: salt, filling, and the longest hash. */
    static final int ADDED_MAX = 96;

    private static final int BLOCK = 16;

    private final BlockCipher encryption;
    private final BlockCipher decryption;
    private final Mac hmac;
    private final byte[] hash;
    /** The secret block, and the frame that is sealed. */
    private final byte[] clear = new byte[KnetFrame.DATAGRAM_MAX + 2 * BLOCK];
    private final byte[] opened = new byte[KnetFrame.DATAGRAM_MAX];

    /**
     * Begins to seal.
     *
     * @param cipherName {@code none}, {@code aes128}, {@code aes192} or {@code aes256}
     * @param hashName {@code md5}, {@code sha1}, {@code sha256}, {@code sha384} or {@code sha512}
     * @param key of 128 to 4096 bytes; still the caller's
     * @param random fills an array with unpredictable bytes
     * @throws GeneralSecurityException if the library lacks the cipher or the hash
     */
    CbcHmacCipher(final CryptoLibrary library, final String cipherName, final String hashName, final byte[] key,
        final Consumer<byte[]> random) throws GeneralSecurityException {
        final byte[] secret = new byte[BLOCK];
        random.accept(secret);
        System.arraycopy(secret, 0, clear, 0, BLOCK);
        hmac = library.hash(hashName, key);
        hash = new byte[hmac.length()];
        final byte[] cipherKey = switch (cipherName) {
            case "aes128" -> Arrays.copyOf(key, 16);
            case "aes192" -> Arrays.copyOf(key, 24);
            case "aes256" -> Arrays.copyOf(key, 32);
            default -> null;
        };
        encryption = cipherKey == null ? null : library.cipher(true, cipherKey);
        decryption = cipherKey == null ? null : library.cipher(false, cipherKey);
    }

    @Override
    public int seal(final byte[] frame, final int length, final byte[] sealed) {
        int body = length;
        if (encryption == null) {
            System.arraycopy(frame, 0, sealed, 0, length);
        } else {
            final int padding = BLOCK - length % BLOCK;
            body = BLOCK + length + padding;
            System.arraycopy(frame, 0, clear, BLOCK, length);
            Arrays.fill(clear, BLOCK + length, body, (byte)padding);
            encryption.update(clear, body, sealed);
        }
        hmac.compute(sealed, body, hash);
        System.arraycopy(hash, 0, sealed, body, hash.length);
        return body + hash.length;
    }

    @Override
    public int open(final byte[] sealed, final int length, final byte[] frame) {
        final int body = length - hash.length;
        if (body <= 0 || encryption != null && (body % BLOCK != 0 || body < 2 * BLOCK) || !verifyMac(sealed, body)) {
            return -1;
        }
        if (decryption == null) {
            System.arraycopy(sealed, 0, frame, 0, body);
            return body;
        }
        decryption.update(sealed, body, opened);
        final int padding = opened[body - 1];
        if (padding < 1 || padding > BLOCK) {
            return -1;
        }
        System.arraycopy(opened, BLOCK, frame, 0, body - BLOCK - padding);
        return body - BLOCK - padding;
    }

    /**
     * Whether the hash of the first {@code length} bytes stands behind them. Takes as long for a wrong one as for the
     * right one.
     */
    private boolean verifyMac(final byte[] bytes, final int length) {
        hmac.compute(bytes, length, hash);
        int difference = 0;
        for (int i = 0; i < hash.length; i++) {
            difference |= hash[i] ^ bytes[length + i];
        }
        return difference == 0;
    }

    @Override
    public int blockLength() {
        return encryption == null ? 0 : BLOCK;
    }

    @Override
    public int overhead() {
        return (encryption == null ? 0 : BLOCK) + hash.length;
    }
}
