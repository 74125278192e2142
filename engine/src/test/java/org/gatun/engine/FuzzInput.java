package org.gatun.engine;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Reads fuzzer input as little-endian numbers, returning zero once it is exhausted. */
public final class FuzzInput {
    private static final int PATCHES_MAX = 4;
    private static final int TRUNCATE = 16;

    private final ByteBuffer bytes;

    public FuzzInput(final byte[] bytes) {
        this.bytes = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    public boolean hasRemaining() {
        return bytes.hasRemaining();
    }

    public int u8() {
        return bytes.hasRemaining() ? bytes.get() & 0xff : 0;
    }

    public int u16() {
        return u8() | u8() << 8;
    }

    public int i32() {
        return u16() | u16() << 16;
    }

    /** Reads a block with a 16-bit length prefix, truncated to the remaining input. */
    public byte[] block() {
        final byte[] block = new byte[Math.min(u16(), bytes.remaining())];
        bytes.get(block);
        return block;
    }

    /**
     * Returns a corrupted copy of {@code original}, with up to three integers overwritten and optionally truncated.
     *
     * @param flags bits 0 and 1 give the number of integers, and bit 4 enables truncation
     */
    public byte[] patched(final byte[] original, final int flags) {
        final byte[] patched = original.clone();
        final ByteBuffer view = ByteBuffer.wrap(patched).order(ByteOrder.LITTLE_ENDIAN);
        for (int i = flags & PATCHES_MAX - 1; i > 0 && patched.length > 0; i--) {
            final int at = u16() % patched.length;
            final int value = i32();
            if (at + Integer.BYTES <= patched.length) {
                view.putInt(at, value);
            } else {
                patched[at] = (byte) value;
            }
        }
        return (flags & TRUNCATE) == 0 ? patched : Arrays.copyOf(patched, u16() % (patched.length + 1));
    }
}
