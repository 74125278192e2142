package org.gatun.client;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import org.gatun.ipc.message.Marshal;
import org.jspecify.annotations.Nullable;

/** A typed cmap value. Immutable and thread-safe. */
public final class CmapValue {
    private final CmapType type;
    private final byte[] bytes;

    private CmapValue(final CmapType type, final byte[] bytes) {
        this.type = type;
        this.bytes = bytes;
    }

    /**
     * Wraps bytes received from the engine without copying them.
     *
     * @return the value, or {@code null} if the length does not match the type
     */
    static @Nullable CmapValue of(final @Nullable CmapType type, final byte[] bytes) {
        return type == null || (type.length() != 0 && type.length() != bytes.length)
                ? null
                : new CmapValue(type, bytes);
    }

    /**
     * Returns an integer value, truncated to the width of the type.
     *
     * @throws IllegalArgumentException if the type is not an integer type
     */
    public static CmapValue ofInteger(final CmapType type, final long value) {
        if (!type.isInteger()) {
            throw new IllegalArgumentException("not an integer type: type=" + type);
        }
        return ofBits(type, value);
    }

    private static CmapValue ofBits(final CmapType type, final long value) {
        final byte[] all = ByteBuffer.allocate(8)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(value)
                .array();
        return new CmapValue(type, Arrays.copyOf(all, type.length()));
    }

    public static CmapValue ofU8(final int value) {
        return ofInteger(CmapType.UINT8, value);
    }

    public static CmapValue ofU32(final int value) {
        return ofInteger(CmapType.UINT32, value);
    }

    public static CmapValue ofU64(final long value) {
        return ofInteger(CmapType.UINT64, value);
    }

    public static CmapValue ofFloat(final float value) {
        return ofBits(CmapType.FLOAT, Float.floatToRawIntBits(value));
    }

    public static CmapValue ofDouble(final double value) {
        return ofBits(CmapType.DOUBLE, Double.doubleToRawLongBits(value));
    }

    /** Returns a string value. The string must not contain NUL characters. */
    public static CmapValue ofString(final String text) {
        final byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
        return new CmapValue(CmapType.STRING, Arrays.copyOf(encoded, encoded.length + 1));
    }

    /** Returns a binary value that holds a copy of the bytes. */
    public static CmapValue ofBinary(final byte[] value) {
        return new CmapValue(CmapType.BINARY, value.clone());
    }

    public CmapType type() {
        return type;
    }

    /** Returns a copy of the stored bytes. Integers are little-endian, and strings include the terminating NUL. */
    public byte[] bytes() {
        return bytes.clone();
    }

    /**
     * Returns the value as an integer. Unsigned 64-bit values above 2^63 - 1 are returned as negative numbers.
     *
     * @throws IllegalStateException if the value is not an integer
     */
    public long asLong() {
        if (!type.isInteger()) {
            throw new IllegalStateException("not an integer: type=" + type);
        }
        long value = 0;
        for (int i = bytes.length - 1; i >= 0; i--) {
            value = value << 8 | (bytes[i] & 0xff);
        }
        final int unused = 64 - 8 * bytes.length;
        return type.isSigned() ? value << unused >> unused : value;
    }

    /**
     * Returns the value as a floating-point number.
     *
     * @throws IllegalStateException if the value is not a float or double
     */
    public double asDouble() {
        final ByteBuffer buffer = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        return switch (type) {
            case FLOAT -> buffer.getFloat();
            case DOUBLE -> buffer.getDouble();
            default -> throw new IllegalStateException("not a floating-point number: type=" + type);
        };
    }

    /**
     * Returns the value as a string, up to the first NUL.
     *
     * @throws IllegalStateException if the value is not a string
     */
    public String asString() {
        if (type != CmapType.STRING) {
            throw new IllegalStateException("not a string: type=" + type);
        }
        return Marshal.getText(MemorySegment.ofArray(bytes), 0, bytes.length);
    }

    /** Formats numbers in decimal, strings up to the first NUL, and binary values in hexadecimal. */
    @Override
    public String toString() {
        return switch (type) {
            case FLOAT, DOUBLE -> Double.toString(asDouble());
            case STRING -> asString();
            case BINARY -> HexFormat.of().formatHex(bytes);
            case UINT64 -> Long.toUnsignedString(asLong());
            default -> Long.toString(asLong());
        };
    }

    /**
     * Returns whether the other object is a cmap value with the same type and bytes. A {@code String} or {@code Number}
     * is never equal.
     */
    @Override
    public boolean equals(final Object other) {
        return other instanceof final CmapValue value && value.type == type && Arrays.equals(value.bytes, bytes);
    }

    @Override
    public int hashCode() {
        return 31 * type.hashCode() + Arrays.hashCode(bytes);
    }
}
