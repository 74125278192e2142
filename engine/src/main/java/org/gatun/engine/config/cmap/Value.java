package org.gatun.engine.config.cmap;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * A cmap value: a type and its bytes in native byte order, as libcmap sees them. Strings include the terminating NUL.
 * Immutable.
 */
public final class Value {
    private static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.nativeOrder());
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

    private final ValueType type;
    private final byte[] bytes;

    private Value(final ValueType type, final byte[] bytes) {
        this.type = type;
        this.bytes = bytes;
    }

    /** Returns an integer value, truncated to the width of the type. */
    public static Value ofInteger(final ValueType type, final long number) {
        if (!type.isInteger()) {
            throw new IllegalArgumentException("not an integer type: type=" + type);
        }
        final byte[] bytes = new byte[type.length()];
        switch (bytes.length) {
            case 1 -> bytes[0] = (byte) number;
            case 2 -> SHORT.set(bytes, 0, (short) number);
            case 4 -> INT.set(bytes, 0, (int) number);
            default -> LONG.set(bytes, 0, number);
        }
        return new Value(type, bytes);
    }

    public static Value ofI8(final int number) {
        return ofInteger(ValueType.I8, number);
    }

    public static Value ofU8(final int number) {
        return ofInteger(ValueType.U8, number);
    }

    public static Value ofI16(final int number) {
        return ofInteger(ValueType.I16, number);
    }

    public static Value ofU16(final int number) {
        return ofInteger(ValueType.U16, number);
    }

    public static Value ofI32(final int number) {
        return ofInteger(ValueType.I32, number);
    }

    /** Returns a {@code u32} value from the low 32 bits, so a node id held in an {@code int} can be passed directly. */
    public static Value ofU32(final long number) {
        return ofInteger(ValueType.U32, number);
    }

    public static Value ofI64(final long number) {
        return ofInteger(ValueType.I64, number);
    }

    public static Value ofU64(final long number) {
        return ofInteger(ValueType.U64, number);
    }

    public static Value ofFloat(final float number) {
        final byte[] bytes = new byte[4];
        INT.set(bytes, 0, Float.floatToRawIntBits(number));
        return new Value(ValueType.FLT, bytes);
    }

    public static Value ofDouble(final double number) {
        final byte[] bytes = new byte[8];
        LONG.set(bytes, 0, Double.doubleToRawLongBits(number));
        return new Value(ValueType.DBL, bytes);
    }

    /** Returns a UTF-8 string value, truncated at the first NUL. */
    public static Value ofString(final String text) {
        return text(text.getBytes(StandardCharsets.UTF_8));
    }

    public static Value ofBinary(final byte[] bytes) {
        return new Value(ValueType.BIN, bytes.clone());
    }

    /** Returns a string value from raw bytes, truncated at the first NUL. */
    public static Value text(final byte[] bytes) {
        int length = 0;
        while (length < bytes.length && bytes[length] != 0) {
            length++;
        }
        return new Value(ValueType.STR, Arrays.copyOf(bytes, length + 1));
    }

    /**
     * Creates a value from bytes supplied by a client. A number must have exactly the length of its type. A string may
     * omit the NUL, but nothing may follow one.
     *
     * @return the value, or {@code null} if the length is invalid, which clients see as {@code CS_ERR_INVALID_PARAM}
     */
    public static Value fromBytes(final ValueType type, final byte[] bytes) {
        return switch (type) {
            case STR -> {
                final Value value = text(bytes);
                yield bytes.length > value.bytes.length ? null : value;
            }
            case BIN -> ofBinary(bytes);
            default -> bytes.length == type.length() ? new Value(type, bytes.clone()) : null;
        };
    }

    public ValueType type() {
        return type;
    }

    /** Returns the length in bytes, including a string's terminating NUL. */
    public int length() {
        return bytes.length;
    }

    /** Returns a copy of the bytes. */
    public byte[] toBytes() {
        return bytes.clone();
    }

    /** Copies all {@link #length()} bytes to the segment. */
    public void copyTo(final MemorySegment segment, final long offset) {
        MemorySegment.copy(bytes, 0, segment, ValueLayout.JAVA_BYTE, offset, bytes.length);
    }

    /**
     * Copies at most {@code length} bytes to the segment.
     *
     * @return the number of bytes copied
     */
    public int copyTo(final MemorySegment segment, final long offset, final int length) {
        final int n = Math.min(length, bytes.length);
        MemorySegment.copy(bytes, 0, segment, ValueLayout.JAVA_BYTE, offset, n);
        return n;
    }

    /**
     * Returns the integer, sign- or zero-extended according to its type. A {@link ValueType#U64} is returned as its raw
     * bits.
     *
     * @throws IllegalStateException if the value is not an integer
     */
    public long asLong() {
        return switch (type) {
            case I8 -> bytes[0];
            case U8 -> bytes[0] & 0xffL;
            case I16 -> (short) SHORT.get(bytes, 0);
            case U16 -> (short) SHORT.get(bytes, 0) & 0xffffL;
            case I32 -> (int) INT.get(bytes, 0);
            case U32 -> (int) INT.get(bytes, 0) & 0xffff_ffffL;
            case I64, U64 -> (long) LONG.get(bytes, 0);
            default -> throw mismatch("an integer");
        };
    }

    /** Returns the low 32 bits of {@link #asLong()}. */
    public int asInt() {
        return (int) asLong();
    }

    public float asFloat() {
        if (type != ValueType.FLT) {
            throw mismatch("flt");
        }
        return Float.intBitsToFloat((int) INT.get(bytes, 0));
    }

    public double asDouble() {
        if (type != ValueType.DBL) {
            throw mismatch("dbl");
        }
        return Double.longBitsToDouble((long) LONG.get(bytes, 0));
    }

    /** Returns the string without its terminating NUL. */
    public String asString() {
        if (type != ValueType.STR) {
            throw mismatch("str");
        }
        return new String(bytes, 0, bytes.length - 1, StandardCharsets.UTF_8);
    }

    private IllegalStateException mismatch(final String wanted) {
        return new IllegalStateException("value is not " + wanted + ": type=" + type.label());
    }

    @Override
    public boolean equals(final Object other) {
        return other instanceof final Value value && type == value.type && Arrays.equals(bytes, value.bytes);
    }

    @Override
    public int hashCode() {
        return type.code() * 31 + Arrays.hashCode(bytes);
    }

    /** Formats the value without its type, such as {@code 3000}. */
    public String plain() {
        return switch (type) {
            case FLT -> Float.toString(asFloat());
            case DBL -> Double.toString(asDouble());
            case STR -> asString();
            case BIN -> HexFormat.of().formatHex(bytes);
            case U64 -> Long.toUnsignedString(asLong());
            default -> Long.toString(asLong());
        };
    }

    /** Formats the value with its type, such as {@code 3000 (u32)}. */
    @Override
    public String toString() {
        return plain() + " (" + type.label() + ')';
    }
}
