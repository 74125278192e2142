package org.gatun.natives.crypto;

import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import org.gatun.natives.crypto.CryptoProvider.Direction;
import org.gatun.natives.link.CFunction;
import org.gatun.natives.memory.SegmentView;

/**
 * OpenSSL's AES-256-GCM for one direction. It throws {@link IllegalStateException} if it is used for the other, or has
 * been erased. Allocation-free. Not thread-safe.
 */
final class GcmCipher extends CipherContext implements CryptoProvider.Aead {
    private static final String NAME = "AES-256-GCM";
    private static final int EVP_CTRL_AEAD_GET_TAG = 0x10;
    private static final int EVP_CTRL_AEAD_SET_TAG = 0x11;
    private static final int KEEP_DIRECTION = -1;

    private static final CFunction FINAL = Libcrypto.function("EVP_CipherFinal_ex");
    private static final CFunction CONTROL = Libcrypto.function("EVP_CIPHER_CTX_ctrl");

    GcmCipher(final Direction direction, final MemorySegment key) throws GeneralSecurityException {
        if (key.byteSize() != KEY_LENGTH) {
            throw new InvalidKeyException(NAME + ": invalid key length: " + key.byteSize());
        }
        super(NAME, direction, key);
    }

    @Override
    public void seal(final SegmentView bytes, final long nonce, final long offset, final int length) {
        seal(bytes, nonce, offset, length, bytes, 0, 0);
    }

    @Override
    public void seal(
            final SegmentView bytes,
            final long nonce,
            final long offset,
            final int length,
            final SegmentView tail,
            final long tailOffset,
            final int tailLength) {
        if (!tail.isDirect(tailOffset, tailLength) && tailLength > 0) {
            CryptoProvider.Aead.super.seal(bytes, nonce, offset, length, tail, tailOffset, tailLength);
            return;
        }
        final long tag = bytes.address(offset + length + tailLength, TAG_LENGTH);
        begin(bytes, nonce);
        update(bytes, offset, length, bytes, offset);
        if (tailLength > 0) {
            update(tail, tailOffset, tailLength, bytes, offset + length);
        }
        require("EVP_CipherFinal_ex", finish(tag));
        transferTag(EVP_CTRL_AEAD_GET_TAG, tag);
        Reference.reachabilityFence(bytes);
        Reference.reachabilityFence(this);
    }

    @Override
    public boolean open(
            final SegmentView from,
            final long nonce,
            final long offset,
            final int length,
            final SegmentView to,
            final long toOffset) {
        final long tag = from.address(offset + length - TAG_LENGTH, TAG_LENGTH);
        begin(from, nonce);
        update(from, offset, length - TAG_LENGTH, to, toOffset);
        transferTag(EVP_CTRL_AEAD_SET_TAG, tag);
        final boolean authentic = (int) finish(tag) == 1;
        Reference.reachabilityFence(from);
        Reference.reachabilityFence(this);
        if (!authentic) {
            Libcrypto.clearErrors();
        }
        return authentic;
    }

    private void begin(final SegmentView bytes, final long nonce) {
        // NULL arguments keep the cipher and the key schedule.
        require(
                "EVP_CipherInit_ex",
                INIT.callDirect(context, 0, 0, 0, bytes.address(nonce, NONCE_LENGTH), KEEP_DIRECTION));
    }

    /** Computes or verifies the tag. GCM has no final block, so nothing is written to the output argument. */
    private long finish(final long output) {
        return FINAL.callDirect(context, output, outputLength.address(0, Integer.BYTES), 0, 0, 0);
    }

    private void transferTag(final int command, final long tag) {
        require("EVP_CIPHER_CTX_ctrl", CONTROL.callDirect(context, command, TAG_LENGTH, tag, 0, 0));
    }
}
