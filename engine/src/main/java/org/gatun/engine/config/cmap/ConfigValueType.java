package org.gatun.engine.config.cmap;

import java.util.Locale;

/** The type of a cmap value, in the order and with the names of corosync's {@code icmap_value_types_t}. */
public enum ConfigValueType {
    /** A signed 8-bit integer. */
    I8(1, /* signed= */ true),
    /** An unsigned 8-bit integer. */
    U8(1, /* signed= */ false),
    /** A signed 16-bit integer. */
    I16(2, /* signed= */ true),
    /** An unsigned 16-bit integer. */
    U16(2, /* signed= */ false),
    /** A signed 32-bit integer. */
    I32(4, /* signed= */ true),
    /** An unsigned 32-bit integer. */
    U32(4, /* signed= */ false),
    /** A signed 64-bit integer. */
    I64(8, /* signed= */ true),
    /** An unsigned 64-bit integer. */
    U64(8, /* signed= */ false),
    /** A 32-bit IEEE 754 floating-point number. */
    FLT(4, /* signed= */ true),
    /** A 64-bit IEEE 754 floating-point number. */
    DBL(8, /* signed= */ true),
    /** A NUL-terminated string, whose length includes the NUL. */
    STR(0, /* signed= */ false),
    /** Arbitrary bytes. */
    BIN(0, /* signed= */ false);

    private static final ConfigValueType[] TYPES = values();

    private final int length;
    private final boolean signed;

    ConfigValueType(final int length, final boolean signed) {
        this.length = length;
        this.signed = signed;
    }

    /** Returns the type code used in IPC messages, 1..12. */
    public int code() {
        return ordinal() + 1;
    }

    /** Returns the size of a value in bytes, or 0 if it is variable. */
    public int length() {
        return length;
    }

    /** Returns the name that the tools print, such as {@code u32} or {@code str}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns whether this is one of the eight integer types. */
    public boolean isInteger() {
        return compareTo(U64) <= 0;
    }

    /** Returns the minimum value of an integer type. */
    public long min() {
        return signed ? -1L << (length * 8 - 1) : 0;
    }

    /** Returns the maximum value of an integer type. For {@link #U64} this is -1, the bit pattern of 2^64-1. */
    public long max() {
        return signed ? ~min() : length == 8 ? -1L : (1L << (length * 8)) - 1;
    }

    /** Returns the type with the given code, or {@code null} if there is none. */
    public static ConfigValueType of(final int code) {
        return code >= 1 && code <= TYPES.length ? TYPES[code - 1] : null;
    }
}
