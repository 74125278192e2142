package org.gatun.engine.transport.noise;

import java.security.GeneralSecurityException;
import org.gatun.natives.crypto.CryptoProvider.Direction;

/** The keyed functions of the handshake. No method modifies or retains its arguments. Thread-safe. */
interface Primitives {
    int NONCE_LENGTH = 12;
    int TAG_LENGTH = 16;

    /** Returns Bouncy Castle's implementation, or the JDK's if this optional library is missing. */
    static Primitives load() {
        try {
            return new BouncyCastlePrimitives();
        } catch (final LinkageError e) {
            // Also if the library is on the class path and the engine, a named module, cannot read it.
            return new JdkPrimitives();
        }
    }

    /** Returns {@code length} bytes of HKDF-SHA-256 (RFC 5869) with empty info. */
    byte[] hkdf(byte[] salt, byte[] inputKey, int length) throws GeneralSecurityException;

    /**
     * Returns the result of X25519 (RFC 7748).
     *
     * @throws GeneralSecurityException if the public key has low order, so that the result is all zeros
     */
    byte[] x25519(byte[] privateKey, byte[] publicKey) throws GeneralSecurityException;

    /**
     * Encrypts with AES-256-GCM and appends the tag, or reverses that. The nonce is zero, so a key must encrypt only
     * one message.
     *
     * @throws GeneralSecurityException if authentication fails
     */
    byte[] gcm(Direction direction, byte[] key, byte[] associatedData, byte[] input) throws GeneralSecurityException;
}
