package org.gatun.engine.transport.noise;

import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.engines.AESEngine;
import org.bouncycastle.crypto.generators.HKDFBytesGenerator;
import org.bouncycastle.crypto.modes.GCMBlockCipher;
import org.bouncycastle.crypto.modes.GCMModeCipher;
import org.bouncycastle.crypto.params.AEADParameters;
import org.bouncycastle.crypto.params.HKDFParameters;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.math.ec.rfc7748.X25519;
import org.bouncycastle.util.Arrays;
import org.gatun.natives.crypto.CryptoProvider.Direction;

/**
 * Uses Bouncy Castle's lightweight API, which needs no JCA provider. The library's internal copies of secrets cannot be
 * erased and become garbage: the X25519 scalar and field elements, HKDF's parameters and HMAC state, and the AES key
 * schedule.
 */
final class BouncyCastlePrimitives implements Primitives {
    /** Throws {@link LinkageError} if the library is missing or inaccessible. */
    BouncyCastlePrimitives() {
        new SHA256Digest().reset();
    }

    @Override
    public byte[] hkdf(final byte[] salt, final byte[] inputKey, final int length) {
        final HKDFBytesGenerator generator = new HKDFBytesGenerator(new SHA256Digest());
        generator.init(new HKDFParameters(inputKey, salt, null));
        final byte[] output = new byte[length];
        generator.generateBytes(output, 0, length);
        return output;
    }

    @Override
    public byte[] x25519(final byte[] privateKey, final byte[] publicKey) throws InvalidKeyException {
        final byte[] result = new byte[X25519.POINT_SIZE];
        if (!X25519.calculateAgreement(privateKey, 0, publicKey, 0, result, 0)) {
            throw new InvalidKeyException("the public key has low order");
        }
        return result;
    }

    @Override
    public byte[] gcm(final Direction direction, final byte[] key, final byte[] associatedData, final byte[] input)
            throws GeneralSecurityException {
        final KeyParameter keyCopy = new KeyParameter(key);
        final GCMModeCipher cipher = GCMBlockCipher.newInstance(AESEngine.newInstance());
        cipher.init(
                direction == Direction.ENCRYPT,
                new AEADParameters(keyCopy, TAG_LENGTH * Byte.SIZE, new byte[NONCE_LENGTH], associatedData));
        final byte[] output = new byte[cipher.getOutputSize(input.length)];
        try {
            cipher.doFinal(output, cipher.processBytes(input, 0, input.length, output, 0));
            return output;
        } catch (final InvalidCipherTextException e) {
            Arrays.clear(output);
            throw new GeneralSecurityException("authentication failed", e);
        } finally {
            Arrays.clear(keyCopy.getKey());
        }
    }
}
