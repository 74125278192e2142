package org.gatun.natives.crypto;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.ref.Reference;
import java.security.GeneralSecurityException;
import org.gatun.natives.crypto.CryptoProvider.Direction;
import org.gatun.natives.link.CFunction;
import org.gatun.natives.memory.SegmentView;

/**
 * An {@code EVP_CIPHER_CTX} for one direction, which is freed when this object becomes unreachable. Allocation-free.
 * Not thread-safe.
 */
class CipherContext implements CryptoProvider.BlockCipher {
    static final CFunction INIT = Libcrypto.function("EVP_CipherInit_ex");
    private static final CFunction UPDATE = Libcrypto.function("EVP_CipherUpdate");

    private static final CFunction BY_NAME = Libcrypto.function("EVP_get_cipherbyname");
    private static final CFunction NEW = Libcrypto.function("EVP_CIPHER_CTX_new");
    private static final CFunction SET_PADDING = Libcrypto.function("EVP_CIPHER_CTX_set_padding");
    private static final CFunction RESET = Libcrypto.function("EVP_CIPHER_CTX_reset");
    private static final CFunction FREE = Libcrypto.function("EVP_CIPHER_CTX_free");
    private static final int EVP_MAX_IV_LENGTH = 16;

    /** The address of the context. Keep this object reachable during each call with it. */
    final long context;

    /** Receives the number of bytes that a call has written. */
    final SegmentView outputLength = new SegmentView(Arena.ofAuto().allocate(ValueLayout.JAVA_INT));

    private final MemorySegment owner;

    /**
     * Creates a context with an all-zero IV.
     *
     * @throws GeneralSecurityException if OpenSSL lacks the cipher or is not allowed to use it
     */
    CipherContext(final String name, final Direction direction, final MemorySegment key)
            throws GeneralSecurityException {
        final MemorySegment cipher = Libcrypto.find(BY_NAME, name);
        owner = Libcrypto.own(name, NEW.call(), FREE);
        context = owner.address();
        try (Arena scratch = Arena.ofConfined()) {
            final MemorySegment iv = scratch.allocate(EVP_MAX_IV_LENGTH);
            final MemorySegment copy = scratch.allocate(key.byteSize()).copyFrom(key);
            final int rc = (int) INIT.call(
                    context, cipher.address(), 0, copy.address(), iv.address(), direction == Direction.ENCRYPT ? 1 : 0);
            copy.fill((byte) 0);
            Libcrypto.check(name, rc == 1);
        }
        Reference.reachabilityFence(owner);
    }

    /** Creates an AES-CBC context without padding. */
    static CipherContext cbc(final Direction direction, final MemorySegment key) throws GeneralSecurityException {
        final String name = "AES-" + key.byteSize() * Byte.SIZE + "-CBC";
        final CipherContext cipher = new CipherContext(name, direction, key);
        Libcrypto.check(name, (int) SET_PADDING.call(cipher.context, 0) == 1);
        Reference.reachabilityFence(cipher);
        return cipher;
    }

    @Override
    public final void update(
            final SegmentView from, final long offset, final int length, final SegmentView to, final long toOffset) {
        final long written = outputLength.address(0, Integer.BYTES);
        require(
                "EVP_CipherUpdate",
                UPDATE.callDirect(
                        context, to.address(toOffset, length), written, from.address(offset, length), length, 0));
        Reference.reachabilityFence(from);
        Reference.reachabilityFence(to);
        Reference.reachabilityFence(owner);
        if (outputLength.getInt(0) != length) {
            throw new IllegalStateException(
                    "EVP_CipherUpdate: length=" + length + ", written=" + outputLength.getInt(0));
        }
    }

    static void require(final String function, final long rc) {
        if ((int) rc != 1) {
            throw new IllegalStateException(function + ": " + Libcrypto.takeError());
        }
    }

    /** Overwrites and frees the cipher's state. The empty context remains, so that later calls fail safely. */
    @Override
    public final void erase() {
        RESET.call(context);
        Reference.reachabilityFence(owner);
    }
}
