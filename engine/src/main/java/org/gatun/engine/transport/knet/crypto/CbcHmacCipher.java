package org.gatun.engine.transport.knet.crypto;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.security.GeneralSecurityException;
import java.util.function.Consumer;
import org.gatun.natives.crypto.CryptoProvider;
import org.gatun.natives.crypto.CryptoProvider.BlockCipher;
import org.gatun.natives.crypto.CryptoProvider.Direction;
import org.gatun.natives.crypto.CryptoProvider.Mac;
import org.gatun.natives.memory.SegmentView;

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

    private static final int BLOCK = 16;

    private final BlockCipher encryption;
    private final BlockCipher decryption;
    private final Mac hmac;
    private final int hashLength;
    private final SegmentView hash;
    /** The block that is encrypted before each frame. */
    private final byte[] secret = new byte[BLOCK];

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
        random.accept(secret);
        try {
            hmac = provider.hash(hashName, key);
        } catch (final GeneralSecurityException e) {
            throw new GeneralSecurityException("totem.crypto_hash is " + hashName + ": " + e.getMessage(), e);
        }
        hashLength = hmac.length();
        hash = new SegmentView(Arena.ofAuto().allocate(hashLength));
        final MemorySegment cipherKey = switch (cipherName) {
            case "aes128" -> key.asSlice(0, 16);
            case "aes192" -> key.asSlice(0, 24);
            case "aes256" -> key.asSlice(0, 32);
            default -> null;
        };
        try {
            encryption = cipherKey == null ? null : provider.cipher(Direction.ENCRYPT, cipherKey);
            decryption = cipherKey == null ? null : provider.cipher(Direction.DECRYPT, cipherKey);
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
    public int seal(final SegmentView datagram, final long offset, final int length) {
        int body = length;
        if (encryption != null) {
            final int padding = BLOCK - length % BLOCK;
            body = BLOCK + length + padding;
            datagram.putBytes(offset, secret, BLOCK);
            for (int i = BLOCK + length; i < body; i++) {
                datagram.putByte(offset + i, (byte) padding);
            }
            encryption.update(datagram, offset, body, datagram, offset);
        }
        hmac.compute(datagram, offset, body, datagram, offset + body);
        return body + hashLength;
    }

    @Override
    public int open(
            final SegmentView from, final long offset, final int length, final SegmentView to, final long toOffset) {
        final int body = length - hashLength;
        if (body <= 0
                || (encryption != null && (body % BLOCK != 0 || body < 2 * BLOCK))
                || !verifyMac(from, offset, body)) {
            return -1;
        }
        if (decryption == null) {
            return CLEAR.open(from, offset, body, to, toOffset);
        }
        decryption.update(from, offset, body, to, toOffset - BLOCK);
        final int padding = to.getByte(toOffset - BLOCK + body - 1L);
        return padding < 1 || padding > BLOCK ? -1 : body - BLOCK - padding;
    }

    /** Returns whether a range is followed by its correct MAC. The comparison takes constant time. */
    private boolean verifyMac(final SegmentView bytes, final long offset, final int length) {
        hmac.compute(bytes, offset, length, hash, 0);
        int difference = 0;
        for (int i = 0; i < hashLength; i += Integer.BYTES) {
            difference |= hash.getInt(i) ^ bytes.getInt(offset + length + i);
        }
        return difference == 0;
    }

    @Override
    public int blockLength() {
        return encryption == null ? 0 : BLOCK;
    }

    @Override
    public int overhead() {
        return (encryption == null ? 0 : BLOCK) + hashLength;
    }
}
