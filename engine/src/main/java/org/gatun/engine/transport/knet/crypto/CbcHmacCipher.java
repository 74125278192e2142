package org.gatun.engine.transport.knet.crypto;

import java.lang.foreign.MemorySegment;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.function.Consumer;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.natives.crypto.CryptoProvider;
import org.gatun.natives.crypto.CryptoProvider.BlockCipher;
import org.gatun.natives.crypto.CryptoProvider.Mac;

/**
 * The knet frame cipher: AES-CBC with HMAC (encrypt-then-MAC), or HMAC only.
 * <pre>
 *  offset  size  field
 *       0    16  salt        the IV; only with a cipher
 *      16     n  body        AES-CBC of the frame and 1 to 16 bytes of PKCS#7 padding;
 *                            without a cipher, the plaintext frame from offset 0
 *    16+n     t  hash        HMAC of all preceding bytes
 * </pre>
 * The AES key is a prefix of the shared key; the HMAC uses the whole key. Source: kronosnet 1.25,
 * {@code crypto_openssl.c}.
 *
 * <p>The CBC chain continues from one frame to the next, so neither direction sets an IV per frame. The sender prepends
 * a secret block, whose unpredictable ciphertext serves as the IV of the frame. The receiver decrypts the IV as an
 * ordinary block and discards the result.
 */
public final class CbcHmacCipher implements FrameCrypto {
    /** Maximum number of bytes that sealing adds to a frame: IV, padding and the longest MAC. */
    static final int MAX_OVERHEAD = 96;

    private static final int BLOCK = 16;

    private final BlockCipher encryption;
    private final BlockCipher decryption;
    private final Mac hmac;
    private final byte[] hash;
    /** The buffer that is encrypted: one secret block, followed by the frame. */
    private final byte[] plaintext = new byte[KnetFrame.DATAGRAM_MAX + 2 * BLOCK];

    private final byte[] decrypted = new byte[KnetFrame.DATAGRAM_MAX];

    /**
     * Creates a cipher.
     *
     * @param cipherName {@code none}, {@code aes128}, {@code aes192} or {@code aes256}
     * @param hashName {@code md5}, {@code sha1}, {@code sha256}, {@code sha384} or {@code sha512}
     * @param key the shared key of 128 to 4096 bytes; the caller keeps ownership
     * @param random fills an array with cryptographically secure random bytes
     * @throws GeneralSecurityException if the provider does not support the cipher or the hash
     */
    public CbcHmacCipher(
            final CryptoProvider provider,
            final String cipherName,
            final String hashName,
            final MemorySegment key,
            final Consumer<byte[]> random)
            throws GeneralSecurityException {
        final byte[] secret = new byte[BLOCK];
        random.accept(secret);
        System.arraycopy(secret, 0, plaintext, 0, BLOCK);
        try {
            hmac = provider.hash(hashName, key);
        } catch (final GeneralSecurityException e) {
            throw new GeneralSecurityException("totem.crypto_hash is " + hashName + ": " + e.getMessage(), e);
        }
        hash = new byte[hmac.length()];
        final MemorySegment cipherKey = switch (cipherName) {
            case "aes128" -> key.asSlice(0, 16);
            case "aes192" -> key.asSlice(0, 24);
            case "aes256" -> key.asSlice(0, 32);
            default -> null;
        };
        try {
            encryption = cipherKey == null ? null : provider.cipher(true, cipherKey);
            decryption = cipherKey == null ? null : provider.cipher(false, cipherKey);
        } catch (final GeneralSecurityException e) {
            hmac.erase();
            throw new GeneralSecurityException("totem.crypto_cipher is " + cipherName + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void erase() {
        hmac.erase();
        if (encryption != null) {
            encryption.erase();
            decryption.erase();
        }
    }

    @Override
    public int seal(final byte[] frame, final int length, final byte[] sealed) {
        int body = length;
        if (encryption == null) {
            System.arraycopy(frame, 0, sealed, 0, length);
        } else {
            final int padding = BLOCK - length % BLOCK;
            body = BLOCK + length + padding;
            System.arraycopy(frame, 0, plaintext, BLOCK, length);
            Arrays.fill(plaintext, BLOCK + length, body, (byte) padding);
            encryption.update(plaintext, body, sealed);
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
        decryption.update(sealed, body, decrypted);
        final int padding = decrypted[body - 1];
        if (padding < 1 || padding > BLOCK) {
            return -1;
        }
        System.arraycopy(decrypted, BLOCK, frame, 0, body - BLOCK - padding);
        return body - BLOCK - padding;
    }

    /**
     * Returns whether the first {@code length} bytes are followed by their correct MAC. The comparison takes constant
     * time.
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
