package org.gatun.natives.linux;

import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.lang.ref.Reference;
import java.util.Objects;
import org.gatun.natives.link.CFunction;
import org.gatun.natives.link.ErrnoCapture;

/** Finds functions of the C library, and makes results and errno one value. */
final class Libc {
    static final ValueLayout.OfInt C_INT = ValueLayout.JAVA_INT;
    static final ValueLayout.OfLong C_LONG = ValueLayout.JAVA_LONG;

    private static final SymbolLookup SYMBOLS = Linker.nativeLinker().defaultLookup();

    private Libc() {
    }

    static CFunction function(final String name) {
        return new CFunction(name, SYMBOLS.find(name)
            .orElseThrow(() -> new UnsatisfiedLinkError("the C library lacks a function: symbol=" + name)));
    }

    /** What a call answered that returns an {@code int}: the value ≥ 0, or the negated errno. */
    static int result(final int value) {
        return value >= 0 ? value : -errno();
    }

    /** As {@link #result(int)}; the memory that the call was given stays until here. */
    static int result(final int value, final MemorySegment given) {
        Reference.reachabilityFence(given);
        return result(value);
    }

    /** As {@link #result(int, MemorySegment)}. */
    static int result(final int value, final MemorySegment given, final MemorySegment alsoGiven) {
        Reference.reachabilityFence(given);
        return result(value, alsoGiven);
    }

    /** As {@link #result(int)}, of a {@code long}. */
    static long result(final long value) {
        return value >= 0 ? value : -errno();
    }

    /** As {@link #result(int, MemorySegment)}, of a {@code long}. */
    static long result(final long value, final MemorySegment given) {
        Reference.reachabilityFence(given);
        return result(value);
    }

    /** As {@link #result(int, MemorySegment)}, of a {@code long}. */
    static long result(final long value, final MemorySegment given, final MemorySegment alsoGiven) {
        Reference.reachabilityFence(given);
        return result(value, alsoGiven);
    }

    /** errno as the last call on this thread left it. */
    static int errno() {
        return ErrnoCapture.errno(ErrnoCapture.state());
    }

    /** The address of a segment; refuses heap segments and closed ones. */
    static long address(final MemorySegment segment) {
        return address(segment, 0, 0);
    }

    /**
     * The address of {@code length} bytes at {@code offset}; refuses heap segments, closed ones, and ranges outside of
     * the segment.
     */
    static long address(final MemorySegment segment, final long offset, final long length) {
        if (!segment.isNative()) {
            throw new IllegalArgumentException("a native segment is required: segment=" + segment);
        }
        if (!segment.scope().isAlive()) {
            throw new IllegalStateException("the segment is closed: segment=" + segment);
        }
        Objects.checkFromIndexSize(offset, length, segment.byteSize());
        return segment.address() + offset;
    }

    /** A pointer that C returned, made readable for {@code size} bytes; valid as long as C keeps it. */
    @SuppressWarnings("restricted")
    static MemorySegment sized(final MemorySegment pointer, final long size) {
        return pointer.reinterpret(size);
    }

    /** A C string at a pointer that C returned. */
    static String string(final MemorySegment pointer) {
        return sized(pointer, Integer.MAX_VALUE).getString(0);
    }
}
