package org.gatun.engine.transport.knet.crypto;

import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.natives.memory.SegmentView;

/** Encrypts and authenticates frames with one set of crypto settings. Allocation-free. Not thread-safe. */
public interface FrameCrypto {
    /** The number of bytes before a frame that {@link #open} may overwrite. */
    int HEADROOM = 16;

    /** Leaves frames unchanged, without encryption or authentication. */
    FrameCrypto CLEAR = new FrameCrypto() {
        @Override
        public int seal(final SegmentView datagram, final long offset, final int length) {
            return length;
        }

        @Override
        public int open(
                final SegmentView from,
                final long offset,
                final int length,
                final SegmentView to,
                final long toOffset) {
            to.putBytes(toOffset, from, offset, length);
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
     * Encrypts and authenticates a frame in place.
     *
     * @param offset the start of the datagram, which the frame follows after {@link #blockLength} bytes
     * @return the length of the datagram
     */
    int seal(SegmentView datagram, long offset, int length);

    /**
     * Verifies a datagram and decrypts it to {@code toOffset}. The timing does not reveal why a frame is invalid.
     *
     * @return the plaintext length, or -1 if the frame was not sealed with these settings
     */
    int open(SegmentView from, long offset, int length, SegmentView to, long toOffset);

    /**
     * Returns the length of the IV, and the block size to which frames are padded by at least one byte; 0 without a
     * cipher.
     */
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
