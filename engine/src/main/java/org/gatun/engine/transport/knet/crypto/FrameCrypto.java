package org.gatun.engine.transport.knet.crypto;

import org.gatun.engine.transport.knet.frame.KnetFrame;

/** Encrypts and authenticates frames with one set of crypto settings. Allocation-free. Not thread-safe. */
public interface FrameCrypto {
    /** Copies frames unchanged, without encryption or authentication. */
    FrameCrypto CLEAR = new FrameCrypto() {
        @Override
        public int seal(final byte[] frame, final int length, final byte[] sealed) {
            System.arraycopy(frame, 0, sealed, 0, length);
            return length;
        }

        @Override
        public int open(final byte[] sealed, final int length, final byte[] frame) {
            System.arraycopy(sealed, 0, frame, 0, length);
            return length;
        }

        @Override
        public int blockLength() {
            return 0;
        }

        @Override
        public int overhead() {
            return 0;
        }
    };

    /**
     * Encrypts and authenticates a frame into {@code sealed}, starting at index 0.
     *
     * @return the length of the sealed frame
     */
    int seal(byte[] frame, int length, byte[] sealed);

    /**
     * Verifies and decrypts a sealed frame. The timing does not reveal why a frame is invalid.
     *
     * @return the plaintext length, or -1 if the frame was not sealed with these settings
     */
    int open(byte[] sealed, int length, byte[] frame);

    /** Returns the block size to which frames are padded, always by at least one byte, or 0 if there is no padding. */
    int blockLength();

    /** Returns the number of bytes added to each frame, excluding padding. */
    int overhead();

    /** Erases the keys, as far as the provider allows. No frame may be sealed or opened afterwards. */
    default void erase() {}

    /** Returns the sealed length of a frame of the given length. */
    default int sealedLength(final int length) {
        return length + overhead() + (blockLength() == 0 ? 0 : blockLength() - length % blockLength());
    }

    /**
     * Returns how many message bytes fit in a datagram of the given size. Like libknet, it assumes the longest header
     * for every frame.
     */
    default int payloadOf(final int datagram) {
        final int available = datagram - overhead();
        return (blockLength() == 0 ? available : available - available % blockLength() - 1) - KnetFrame.PING_LENGTH;
    }

    /** Returns the length of the MTU probe for a datagram of the given size, which no datagram may exceed. */
    default int probeLength(final int datagram) {
        return sealedLength(payloadOf(datagram) + KnetFrame.PING_LENGTH);
    }
}
