package org.gatun.engine;

import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import org.gatun.engine.transport.knet.crypto.FrameCrypto;
import org.gatun.natives.memory.SegmentView;

/** Copies between the arrays of tests and the native memory that the ciphers require. */
public final class NativeBytes {
    private NativeBytes() {}

    public static SegmentView allocate(final int length) {
        return new SegmentView(Arena.ofAuto().allocate(length));
    }

    public static SegmentView copyOf(final byte[] bytes) {
        return new SegmentView(Arena.ofAuto().allocateFrom(ValueLayout.JAVA_BYTE, bytes));
    }

    public static byte[] toArray(final SegmentView view, final long offset, final int length) {
        return view.segment().asSlice(offset, length).toArray(ValueLayout.JAVA_BYTE);
    }

    /** Returns the datagram for a frame. */
    public static byte[] seal(final FrameCrypto crypto, final byte[] frame) {
        try (Arena arena = Arena.ofConfined()) {
            final SegmentView datagram =
                    new SegmentView(arena.allocate(frame.length + crypto.blockLength() + crypto.overhead()));
            datagram.putBytes(crypto.blockLength(), frame, frame.length);
            return toArray(datagram, 0, crypto.seal(datagram, 0, frame.length));
        }
    }

    /** Returns the frame in a datagram, or an empty array if the datagram is rejected. */
    public static byte[] open(final FrameCrypto crypto, final byte[] datagram) {
        try (Arena arena = Arena.ofConfined()) {
            final SegmentView sealed = new SegmentView(arena.allocateFrom(ValueLayout.JAVA_BYTE, datagram));
            final SegmentView opened = new SegmentView(arena.allocate(FrameCrypto.HEADROOM + datagram.length));
            final int length = crypto.open(sealed, 0, datagram.length, opened, FrameCrypto.HEADROOM);
            return length == -1 ? new byte[0] : toArray(opened, FrameCrypto.HEADROOM, length);
        }
    }
}
