package org.gatun.engine.transport.knet;

import java.lang.foreign.MemorySegment;
import java.security.GeneralSecurityException;

/**
 * A provider of the cipher and MAC primitives. The objects that it creates are not thread-safe, and are allocation-free
 * after construction.
 */
public interface CryptoProvider {
    /** An object that holds key material. */
    interface Erasable {
        /** Overwrites the key material, which makes the object unusable. JCA providers cannot do this. */
        default void erase() {}
    }

    /** A cipher for one direction. The CBC chain continues across calls. */
    interface BlockCipher extends Erasable {
        /** Encrypts or decrypts whole blocks from the start of one array to the start of another. */
        void update(byte[] from, int length, byte[] to);
    }

    /** An HMAC as defined in RFC 2104. */
    interface Mac extends Erasable {
        /** Returns the MAC length in bytes. */
        int length();

        /** Writes the MAC of the first {@code length} bytes to the start of {@code hash}. */
        void compute(byte[] bytes, int length, byte[] hash);
    }

    /**
     * Creates an AES-CBC cipher with an all-zero IV.
     *
     * @param key a key of 16, 24 or 32 bytes
     * @throws GeneralSecurityException if the provider does not support the cipher
     */
    BlockCipher cipher(boolean encrypts, MemorySegment key) throws GeneralSecurityException;

    /**
     * Creates an HMAC for a hash algorithm, named as in {@code totem.crypto_hash}.
     *
     * @throws GeneralSecurityException if the provider does not support the algorithm
     */
    Mac hash(String name, MemorySegment key) throws GeneralSecurityException;
}
