package org.gatun.natives.crypto;

import java.lang.foreign.MemorySegment;
import java.security.GeneralSecurityException;
import org.gatun.natives.memory.SegmentView;

/**
 * A provider of the cipher and MAC primitives. The objects that it creates are not thread-safe, and are allocation-free
 * after warm-up, except for the {@link Aead} of a JCA provider. They work on native memory, and offsets and lengths are
 * in bytes.
 */
public interface CryptoProvider {
    /** What a cipher does with its input. */
    enum Direction {
        ENCRYPT,
        DECRYPT
    }

    /** An object that holds key material. */
    interface Erasable {
        /** Overwrites the key material, which makes the object unusable. JCA providers cannot do this. */
        default void erase() {}
    }

    /** A cipher for one direction. The CBC chain continues across calls. */
    interface BlockCipher extends Erasable {
        /** Encrypts or decrypts whole blocks. The two ranges must be the same, or must not overlap. */
        void update(SegmentView from, long offset, int length, SegmentView to, long toOffset);
    }

    /** An HMAC as defined in RFC 2104. */
    interface Mac extends Erasable {
        /** Returns the MAC length in bytes. */
        int length();

        /** Writes the MAC of a range to an offset in {@code to}. */
        void compute(SegmentView from, long offset, int length, SegmentView to, long toOffset);
    }

    /** AES-256-GCM without associated data, for one direction. */
    interface Aead extends Erasable {
        /** The key length in bytes. */
        int KEY_LENGTH = 32;
        /** The nonce length in bytes. */
        int NONCE_LENGTH = 12;
        /** The length of the authentication tag in bytes. */
        int TAG_LENGTH = 16;

        /**
         * Encrypts a range in place, and appends the tag. The caller must never use a nonce twice with one key.
         *
         * @param nonce the offset of the nonce in {@code bytes}
         */
        void seal(SegmentView bytes, long nonce, long offset, int length);

        /**
         * Seals a range together with a tail from another buffer, as if that had first been copied behind the range. The
         * tail is not modified, and may be on the heap.
         */
        default void seal(
                final SegmentView bytes,
                final long nonce,
                final long offset,
                final int length,
                final SegmentView tail,
                final long tailOffset,
                final int tailLength) {
            bytes.putBytes(offset + length, tail, tailOffset, tailLength);
            seal(bytes, nonce, offset, length + tailLength);
        }

        /**
         * Verifies a ciphertext and decrypts it to an offset in {@code to}.
         *
         * @param nonce the offset of the nonce in {@code from}
         * @param length the number of bytes including the tag, at least {@link #TAG_LENGTH}
         * @return whether the input is authentic; if not, the content of {@code to} is undefined and must not be used
         */
        boolean open(SegmentView from, long nonce, long offset, int length, SegmentView to, long toOffset);
    }

    /**
     * Creates an AES-CBC cipher with an all-zero IV.
     *
     * @param key a key of 16, 24 or 32 bytes
     * @throws GeneralSecurityException if the provider does not support the cipher
     */
    BlockCipher cipher(Direction direction, MemorySegment key) throws GeneralSecurityException;

    /**
     * Creates an HMAC for a hash algorithm, named as in {@code totem.crypto_hash}.
     *
     * @throws GeneralSecurityException if the provider does not support the algorithm
     */
    Mac hash(String name, MemorySegment key) throws GeneralSecurityException;

    /**
     * Creates an AES-256-GCM cipher that either seals or opens.
     *
     * @param key a heap or native segment of {@link Aead#KEY_LENGTH} bytes; the caller keeps ownership
     * @throws GeneralSecurityException if the provider does not support the cipher
     */
    Aead aead(Direction direction, MemorySegment key) throws GeneralSecurityException;

    /** Returns false if the host's crypto policy forbids using any other implementation beside this provider. */
    default boolean permitsOtherProviders() {
        return true;
    }
}
