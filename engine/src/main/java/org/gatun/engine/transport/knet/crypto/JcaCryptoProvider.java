package org.gatun.engine.transport.knet.crypto;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.security.DigestException;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.Provider;
import java.util.Arrays;
import java.util.Locale;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.ShortBufferException;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.gatun.natives.crypto.CryptoProvider;
import org.gatun.natives.memory.SegmentView;

/** Ciphers and MACs from the JDK or another JCA provider. They are fast only when compiled by C2. */
public final class JcaCryptoProvider implements CryptoProvider {
    private static final int BLOCK = 16;
    private static final int SHORT_BLOCK = 64;
    private static final int LONG_BLOCK = 128;
    /** Digests longer than this many bytes use the larger block size. */
    private static final int SHORT_BLOCK_RESULT_MAX = 32;

    private final Provider provider;

    /**
     * Creates a source of ciphers and MACs that is backed by a JCA provider.
     *
     * @param provider the JCA provider, or {@code null} for the JDK's default
     */
    public JcaCryptoProvider(final Provider provider) {
        this.provider = provider;
    }

    @Override
    public BlockCipher cipher(final Direction direction, final MemorySegment key) throws GeneralSecurityException {
        final Cipher cipher = newCipher("AES/CBC/NoPadding");
        cipher.init(
                direction == Direction.ENCRYPT ? Cipher.ENCRYPT_MODE : Cipher.DECRYPT_MODE,
                new SecretKeySpec(key.toArray(ValueLayout.JAVA_BYTE), "AES"),
                new IvParameterSpec(new byte[BLOCK]));
        final Scratch input = new Scratch();
        final Scratch output = new Scratch();
        return (from, offset, length, to, toOffset) -> {
            update(cipher, input.copyOf(from, offset, length), length, output.array(length));
            to.putBytes(toOffset, output.array(length), length);
        };
    }

    private Cipher newCipher(final String name) throws GeneralSecurityException {
        return provider == null ? Cipher.getInstance(name) : Cipher.getInstance(name, provider);
    }

    private static void update(final Cipher cipher, final byte[] from, final int length, final byte[] to) {
        try {
            final int done = cipher.update(from, 0, length, to, 0);
            if (done != length) {
                throw new IllegalStateException(
                        "the cipher returned fewer bytes than expected: length=" + length + ", done=" + done);
            }
        } catch (final ShortBufferException e) {
            throw new IllegalStateException("the buffers must fit the largest datagram", e);
        }
    }

    @Override
    public Mac hash(final String name, final MemorySegment key) throws GeneralSecurityException {
        final String digestName = name.toUpperCase(Locale.ROOT);
        final MessageDigest digest = provider == null
                ? MessageDigest.getInstance(digestName)
                : MessageDigest.getInstance(digestName, provider);
        return new Hmac(
                digest,
                digest.getDigestLength() > SHORT_BLOCK_RESULT_MAX ? LONG_BLOCK : SHORT_BLOCK,
                key.toArray(ValueLayout.JAVA_BYTE));
    }

    @Override
    public Aead aead(final Direction direction, final MemorySegment key) throws GeneralSecurityException {
        if (key.byteSize() != Aead.KEY_LENGTH) {
            throw new GeneralSecurityException("AES-256-GCM: invalid key length: " + key.byteSize());
        }
        final byte[] bytes = key.toArray(ValueLayout.JAVA_BYTE);
        try {
            return new Gcm(newCipher("AES/GCM/NoPadding"), new SecretKeySpec(bytes, "AES"), new Scratch());
        } finally {
            Arrays.fill(bytes, (byte) 0);
        }
    }

    /** An array that grows to the longest datagram. The JCA would allocate for each call with native memory. */
    private static final class Scratch {
        private byte[] bytes = {};

        byte[] array(final int length) {
            if (bytes.length < length) {
                bytes = new byte[length];
            }
            return bytes;
        }

        byte[] copyOf(final SegmentView from, final long offset, final int length) {
            from.getBytes(offset, array(length), length);
            return bytes;
        }
    }

    /** The JCA has no way to set a nonce or to report a wrong tag without allocating. */
    private record Gcm(Cipher cipher, SecretKeySpec key, Scratch scratch) implements Aead {
        @Override
        public void seal(final SegmentView bytes, final long nonce, final long offset, final int length) {
            try {
                final byte[] sealed = run(Cipher.ENCRYPT_MODE, bytes, nonce, offset, length);
                bytes.putBytes(offset, sealed, sealed.length);
            } catch (final GeneralSecurityException e) {
                throw new IllegalStateException("AES-256-GCM encryption failed: length=" + length, e);
            }
        }

        @Override
        public boolean open(
                final SegmentView from,
                final long nonce,
                final long offset,
                final int length,
                final SegmentView to,
                final long toOffset) {
            try {
                final byte[] frame = run(Cipher.DECRYPT_MODE, from, nonce, offset, length);
                to.putBytes(toOffset, frame, frame.length);
                return true;
            } catch (final AEADBadTagException e) {
                return false;
            } catch (final GeneralSecurityException e) {
                throw new IllegalStateException("AES-256-GCM decryption failed: length=" + length, e);
            }
        }

        private byte[] run(
                final int mode, final SegmentView from, final long nonce, final long offset, final int length)
                throws GeneralSecurityException {
            cipher.init(
                    mode,
                    key,
                    new GCMParameterSpec(
                            TAG_LENGTH * Byte.SIZE, scratch.copyOf(from, nonce, NONCE_LENGTH), 0, NONCE_LENGTH));
            return cipher.doFinal(scratch.copyOf(from, offset, length), 0, length);
        }
    }

    /** An allocation-free replacement for {@link javax.crypto.Mac}, which allocates an array for each result. */
    private static final class Hmac implements Mac {
        private static final byte INNER = 0x36;
        private static final byte OUTER = 0x5c;

        private final MessageDigest digest;
        private final byte[] inner;
        private final byte[] outer;
        private final int length;
        private final Scratch input = new Scratch();
        private final byte[] hash;

        /**
         * Creates an HMAC from a message digest and a key.
         *
         * @param blockLength the digest's block size in bytes
         */
        Hmac(final MessageDigest digest, final int blockLength, final byte[] key) {
            this.digest = digest;
            length = digest.getDigestLength();
            hash = new byte[length];
            final byte[] shortKey = key.length > blockLength ? digest.digest(key) : key;
            inner = pad(shortKey, blockLength, INNER);
            outer = pad(shortKey, blockLength, OUTER);
        }

        private static byte[] pad(final byte[] key, final int blockLength, final byte with) {
            final byte[] padded = Arrays.copyOf(key, blockLength);
            for (int i = 0; i < blockLength; i++) {
                padded[i] ^= with;
            }
            return padded;
        }

        @Override
        public int length() {
            return length;
        }

        @Override
        public void compute(
                final SegmentView from, final long offset, final int count, final SegmentView to, final long toOffset) {
            try {
                digest.update(inner);
                digest.update(input.copyOf(from, offset, count), 0, count);
                digest.digest(hash, 0, length);
                digest.update(outer);
                digest.update(hash, 0, length);
                digest.digest(hash, 0, length);
                to.putBytes(toOffset, hash, length);
            } catch (final DigestException e) {
                throw new IllegalStateException("the buffer must fit the digest", e);
            }
        }
    }
}
