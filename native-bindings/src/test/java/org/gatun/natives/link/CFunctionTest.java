package org.gatun.natives.link;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.junit.jupiter.api.Test;

class CFunctionTest {
    private static final NativeLibrary LIBC = NativeLibrary.load("libc.so.6", "libc6", "2.31");

    @Test
    void shouldPassAllArgumentsToVariadicFunction() {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment text = arena.allocate(64);
            final MemorySegment format = arena.allocateFrom("%d %ld %s %u");
            assertEquals(31, (int) LIBC.function("snprintf")
                    .call(
                            text.address(),
                            text.byteSize(),
                            format.address(),
                            -4,
                            Long.MIN_VALUE,
                            arena.allocateFrom("five").address(),
                            66));
            assertEquals("-4 -9223372036854775808 five 66", text.getString(0));
        }
    }

    @Test
    void shouldCaptureErrno() {
        assertEquals(-1, (int) LIBC.function("close").call(-1));
        assertEquals(9, ErrnoCapture.errno());
    }

    @Test
    void shouldAcceptHeapArrays() {
        final byte[] bytes = {1, 2, 3, 4};
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment copy = arena.allocate(4);
            LIBC.function("memcpy")
                    .callCritical(copy.address(), MemorySegment.ofArray(bytes), 3, MemorySegment.NULL, 0, 0);
            assertArrayEquals(new byte[] {1, 2, 3, 0}, copy.toArray(ValueLayout.JAVA_BYTE));
        }
    }
}
