package org.gatun.engine.transport.noise;

import static org.gatun.engine.transport.noise.NoiseHandshake.KEY_LENGTH;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import org.gatun.natives.crypto.CryptoProvider.Direction;

/**
 * The SymmetricState object of the Noise specification, section 5.2. There is no nonce counter, because NNpsk0 derives
 * a new key before each payload. Not thread-safe.
 */
final class SymmetricState {
    /** Exactly as long as a hash, so it is neither padded nor hashed. */
    private static final byte[] PROTOCOL_NAME = "Noise_NNpsk0_25519_AESGCM_SHA256".getBytes(StandardCharsets.US_ASCII);

    private final Primitives primitives;
    private final byte[] chainingKey = PROTOCOL_NAME.clone();
    private final byte[] key = new byte[KEY_LENGTH];
    private byte[] hash = PROTOCOL_NAME;

    SymmetricState(final Primitives primitives) {
        this.primitives = primitives;
    }

    void mixHash(final byte[] data) throws GeneralSecurityException {
        final MessageDigest digest = MessageDigest.getInstance("SHA-256");
        digest.update(hash);
        hash = digest.digest(data);
    }

    void mixKey(final byte[] inputKey) throws GeneralSecurityException {
        takeKeys(primitives.hkdf(chainingKey, inputKey, 2 * KEY_LENGTH));
    }

    void mixKeyAndHash(final byte[] inputKey) throws GeneralSecurityException {
        final byte[] output = primitives.hkdf(chainingKey, inputKey, 3 * KEY_LENGTH);
        final byte[] middle = Arrays.copyOfRange(output, KEY_LENGTH, 2 * KEY_LENGTH);
        takeKeys(output);
        mixHash(middle);
        Arrays.fill(middle, (byte) 0);
    }

    /** Moves the first HKDF output into the chaining key and the last one into the cipher key. */
    private void takeKeys(final byte[] output) {
        System.arraycopy(output, 0, chainingKey, 0, KEY_LENGTH);
        System.arraycopy(output, output.length - KEY_LENGTH, key, 0, KEY_LENGTH);
        Arrays.fill(output, (byte) 0);
    }

    byte[] encryptAndHash(final byte[] plaintext) throws GeneralSecurityException {
        final byte[] ciphertext = primitives.gcm(Direction.ENCRYPT, key, hash, plaintext);
        mixHash(ciphertext);
        return ciphertext;
    }

    byte[] decryptAndHash(final byte[] ciphertext) throws GeneralSecurityException {
        final byte[] plaintext = primitives.gcm(Direction.DECRYPT, key, hash, ciphertext);
        mixHash(ciphertext);
        return plaintext;
    }

    void erase() {
        Arrays.fill(chainingKey, (byte) 0);
        Arrays.fill(key, (byte) 0);
    }
}
