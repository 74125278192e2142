package org.gatun.engine.transport.noise;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.spec.NamedParameterSpec;
import java.security.spec.XECPrivateKeySpec;
import java.security.spec.XECPublicKeySpec;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.KeyAgreement;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.gatun.natives.crypto.CryptoProvider.Direction;

/**
 * Uses the JDK's providers, for embedded engines without Bouncy Castle. The JCA's key objects hold copies of secrets,
 * which cannot be erased and become garbage.
 */
final class JdkPrimitives implements Primitives {
    @Override
    public byte[] hkdf(final byte[] salt, final byte[] inputKey, final int length) throws GeneralSecurityException {
        return KDF.getInstance("HKDF-SHA256")
                .deriveData(HKDFParameterSpec.ofExtract()
                        .addSalt(salt)
                        .addIKM(inputKey)
                        .thenExpand(null, length));
    }

    @Override
    public byte[] x25519(final byte[] privateKey, final byte[] publicKey) throws GeneralSecurityException {
        final KeyFactory keys = KeyFactory.getInstance("X25519");
        final KeyAgreement agreement = KeyAgreement.getInstance("X25519");
        agreement.init(keys.generatePrivate(new XECPrivateKeySpec(NamedParameterSpec.X25519, privateKey)));
        agreement.doPhase(
                keys.generatePublic(new XECPublicKeySpec(NamedParameterSpec.X25519, coordinate(publicKey))), true);
        return agreement.generateSecret();
    }

    /** Decodes a public key, which is little-endian. RFC 7748 ignores the highest bit. */
    private static BigInteger coordinate(final byte[] publicKey) {
        final byte[] bigEndian = new byte[publicKey.length];
        for (int i = 0; i < publicKey.length; i++) {
            bigEndian[i] = publicKey[publicKey.length - 1 - i];
        }
        return new BigInteger(1, bigEndian).clearBit(publicKey.length * Byte.SIZE - 1);
    }

    @Override
    public byte[] gcm(final Direction direction, final byte[] key, final byte[] associatedData, final byte[] input)
            throws GeneralSecurityException {
        final Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(
                direction == Direction.ENCRYPT ? Cipher.ENCRYPT_MODE : Cipher.DECRYPT_MODE,
                new SecretKeySpec(key, "AES"),
                new GCMParameterSpec(TAG_LENGTH * Byte.SIZE, new byte[NONCE_LENGTH]));
        cipher.updateAAD(associatedData);
        return cipher.doFinal(input);
    }
}
