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
public final class ConfigValue {
    private static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.nativeOrder());
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

    private final ConfigValueType type;
    private final byte[] bytes;

    private ConfigValue(final ConfigValueType type, final byte[] bytes) {
        this.type = type;
        this.bytes = bytes;
    }

    /** Returns an integer value, truncated to the width of the type. */
    public static ConfigValue ofInteger(final ConfigValueType type, final long number) {
        if (!type.isInteger()) {
            throw new IllegalArgumentException("not an integer type: type=" + type);
        }
        return ofBits(type, number);
    }

    private static ConfigValue ofBits(final ConfigValueType type, final long number) {
        final byte[] bytes = new byte[type.length()];
        switch (bytes.length) {
            case 1 -> bytes[0] = (byte) number;
            case 2 -> SHORT.set(bytes, 0, (short) number);
            case 4 -> INT.set(bytes, 0, (int) number);
            default -> LONG.set(bytes, 0, number);
        }
        return new ConfigValue(type, bytes);
    }

    public static ConfigValue ofU8(final int number) {
        return ofInteger(ConfigValueType.U8, number);
    }

    public static ConfigValue ofU16(final int number) {
        return ofInteger(ConfigValueType.U16, number);
    }

    public static ConfigValue ofI32(final int number) {
        return ofInteger(ConfigValueType.I32, number);
    }

    /** Returns a {@code u32} value from the low 32 bits, so a node id held in an {@code int} can be passed directly. */
    public static ConfigValue ofU32(final long number) {
        return ofInteger(ConfigValueType.U32, number);
    }

    public static ConfigValue ofU64(final long number) {
        return ofInteger(ConfigValueType.U64, number);
    }

    public static ConfigValue ofFloat(final float number) {
        return ofBits(ConfigValueType.FLT, Float.floatToRawIntBits(number));
    }

    public static ConfigValue ofDouble(final double number) {
        return ofBits(ConfigValueType.DBL, Double.doubleToRawLongBits(number));
    }

    /** Returns a UTF-8 string value, truncated at the first NUL. */
    public static ConfigValue ofString(final String text) {
        return text(text.getBytes(StandardCharsets.UTF_8));
    }

    public static ConfigValue ofBinary(final byte[] bytes) {
        return new ConfigValue(ConfigValueType.BIN, bytes.clone());
    }

    /** Returns a string value from raw bytes, truncated at the first NUL. */
    public static ConfigValue text(final byte[] bytes) {
        int length = 0;
        while (length < bytes.length && bytes[length] != 0) {
            length++;
        }
        return new ConfigValue(ConfigValueType.STR, Arrays.copyOf(bytes, length + 1));
    }

    /**
     * Creates a value from bytes supplied by a client. A number must have exactly the length of its type. A string may
     * omit the NUL, but nothing may follow one.
     *
     * @return the value, or {@code null} if the length is invalid, which clients see as {@code CS_ERR_INVALID_PARAM}
     */
    public static ConfigValue fromBytes(final ConfigValueType type, final byte[] bytes) {
        return switch (type) {
            case STR -> {
                final ConfigValue value = text(bytes);
                yield bytes.length > value.bytes.length ? null : value;
            }
            case BIN -> ofBinary(bytes);
            default -> bytes.length == type.length() ? new ConfigValue(type, bytes.clone()) : null;
        };
    }

    public ConfigValueType type() {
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

    /** Copies at most {@code length} bytes to the segment. */
    public void copyTo(final MemorySegment segment, final long offset, final int length) {
        MemorySegment.copy(bytes, 0, segment, ValueLayout.JAVA_BYTE, offset, Math.min(length, bytes.length));
    }

    /**
     * Returns the integer, sign- or zero-extended according to its type. A {@link ConfigValueType#U64} is returned as
     * its raw bits.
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
            default -> throw new IllegalStateException("value is not an integer: type=" + type.label());
        };
    }

    /** Returns the low 32 bits of {@link #asLong()}. */
    public int asInt() {
        return (int) asLong();
    }

    public float asFloat() {
        checkType(ConfigValueType.FLT);
        return Float.intBitsToFloat((int) INT.get(bytes, 0));
    }

    public double asDouble() {
        checkType(ConfigValueType.DBL);
        return Double.longBitsToDouble((long) LONG.get(bytes, 0));
    }

    /** Returns the string without its terminating NUL. */
    public String asString() {
        checkType(ConfigValueType.STR);
        return new String(bytes, 0, bytes.length - 1, StandardCharsets.UTF_8);
    }

    private void checkType(final ConfigValueType wanted) {
        if (type != wanted) {
            throw new IllegalStateException("value is not " + wanted.label() + ": type=" + type.label());
        }
    }

    @Override
    public boolean equals(final Object other) {
        return other instanceof final ConfigValue value && type == value.type && Arrays.equals(bytes, value.bytes);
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
