package org.gatun.natives.crypto;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.util.Objects;
import org.gatun.natives.link.CFunction;

/**
 * OpenSSL's AES-256-GCM for one direction. It throws {@link IllegalStateException} if it is used for the other, or has
 * been erased. Allocation-free as long as the caller reuses its arrays. Not thread-safe.
 */
final class GcmCipher extends CipherContext implements CryptoProvider.Aead {
    private static final String NAME = "AES-256-GCM";
    private static final int EVP_CTRL_AEAD_GET_TAG = 0x10;
    private static final int EVP_CTRL_AEAD_SET_TAG = 0x11;
    private static final int KEEP_DIRECTION = -1;
    private static final int TAG_OFFSET = NONCE_LENGTH + Integer.BYTES;

    private static final CFunction FINAL = Libcrypto.function("EVP_CipherFinal_ex");
    private static final CFunction CONTROL = Libcrypto.function("EVP_CIPHER_CTX_ctrl");

    /** The nonce, the output length that OpenSSL reports, and the tag. */
    private final MemorySegment scratch = Arena.ofAuto().allocate(TAG_OFFSET + TAG_LENGTH, Long.BYTES);

    private final ByteBuffer scratchView = scratch.asByteBuffer();
    private final long nonceAddress = scratch.address();
    private final long lengthAddress = nonceAddress + NONCE_LENGTH;
    private final long tagAddress = nonceAddress + TAG_OFFSET;

    GcmCipher(final boolean encrypts, final MemorySegment key) throws GeneralSecurityException {
        if (key.byteSize() != KEY_LENGTH) {
            throw new InvalidKeyException(NAME + ": invalid key length: " + key.byteSize());
        }
        super(NAME, encrypts, key);
    }

    @Override
    public void seal(final byte[] nonce, final byte[] from, final int length, final byte[] to) {
        update(nonce, from, length, to);
        require("EVP_CipherFinal_ex", finish());
        transferTag(EVP_CTRL_AEAD_GET_TAG);
        scratchView.get(TAG_OFFSET, to, length, TAG_LENGTH);
        Reference.reachabilityFence(this);
    }

    @Override
    public boolean open(final byte[] nonce, final byte[] from, final int length, final byte[] to) {
        scratchView.put(TAG_OFFSET, from, length - TAG_LENGTH, TAG_LENGTH);
        update(nonce, from, length - TAG_LENGTH, to);
        transferTag(EVP_CTRL_AEAD_SET_TAG);
        final boolean authentic = (int) finish() == 1;
        Reference.reachabilityFence(this);
        if (!authentic) {
            Libcrypto.clearErrors();
        }
        return authentic;
    }

    private void update(final byte[] nonce, final byte[] from, final int length, final byte[] to) {
        Objects.checkFromIndexSize(0, length, Math.min(from.length, to.length));
        scratchView.put(0, nonce, 0, NONCE_LENGTH);
        // NULL arguments keep the cipher and the key schedule.
        require("EVP_CipherInit_ex", INIT.callCritical(context, 0, 0, 0, nonceAddress, KEEP_DIRECTION));
        require(
                "EVP_CipherUpdate",
                UPDATE.callCritical(context, segments.of(to), lengthAddress, segments.of(from), length, 0));
    }

    /** Computes or verifies the tag. GCM has no final block, so nothing is written to the output argument. */
    private long finish() {
        return FINAL.callCritical(context, tagAddress, lengthAddress, 0, 0, 0);
    }

    private void transferTag(final int command) {
        require("EVP_CIPHER_CTX_ctrl", CONTROL.callCritical(context, command, TAG_LENGTH, tagAddress, 0, 0));
    }

    private static void require(final String function, final long rc) {
        if ((int) rc != 1) {
            throw new IllegalStateException(function + ": " + Libcrypto.takeError());
        }
    }
}
