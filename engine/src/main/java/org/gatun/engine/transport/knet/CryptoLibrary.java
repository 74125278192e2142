package org.gatun.engine.transport.knet;

import java.security.GeneralSecurityException;

/** Who encrypts and hashes. What it makes belongs to one thread, and allocates nothing once made. */
public interface CryptoLibrary {
    /** A cipher in one direction, whose chain goes on from each call to the next. */
    interface BlockCipher {
        /** Takes whole blocks from the start of one array to the start of another. */
        void update(byte[] from, int length, byte[] to);
    }

    /** The keyed hash of RFC 2104. */
    interface Mac {
        /** Bytes of a hash. */
        int length();

        /** Writes the hash of the first bytes of an array to the start of another. */
        void compute(byte[] bytes, int length, byte[] hash);
    }

    /**
     * AES in CBC mode, that begins with a block of zeroes.
     *
     * @param key of 16, 24 or 32 bytes
     * @throws GeneralSecurityException if the library lacks it
     */
    BlockCipher cipher(boolean encrypts, byte[] key) throws GeneralSecurityException;

    /**
     * A hash by the name that {@code totem.crypto_hash} has for it.
     *
     * @throws GeneralSecurityException if the library lacks it
     */
    Mac hash(String name, byte[] key) throws GeneralSecurityException;
}
