package org.gatun.client;

import org.jspecify.annotations.Nullable;

/** The type of a cmap value. */
public enum CmapType {
    INT8(1, "i8", 1),
    UINT8(2, "u8", 1),
    INT16(3, "i16", 2),
    UINT16(4, "u16", 2),
    INT32(5, "i32", 4),
    UINT32(6, "u32", 4),
    INT64(7, "i64", 8),
    UINT64(8, "u64", 8),
    FLOAT(9, "flt", 4),
    DOUBLE(10, "dbl", 8),
    /** A NUL-terminated UTF-8 string. */
    STRING(11, "str", 0),
    /** Arbitrary bytes. */
    BINARY(12, "bin", 0);

    private static final CmapType[] TYPES = values();

    private final int number;
    private final String shortName;
    private final int length;

    CmapType(final int number, final String shortName, final int length) {
        this.number = number;
        this.shortName = shortName;
        this.length = length;
    }

    /** Returns the type code used in IPC messages. */
    public int number() {
        return number;
    }

    /** Returns the name used by the command-line tools, such as {@code u32}. */
    public String shortName() {
        return shortName;
    }

    /** Returns the size of a value in bytes, or 0 if it is variable. */
    public int length() {
        return length;
    }

    /** Returns whether this is one of the eight integer types. */
    public boolean isInteger() {
        return number <= UINT64.number;
    }

    /** Returns whether this integer type is signed. Meaningless for other types. */
    public boolean isSigned() {
        return number % 2 == 1;
    }

    /** Returns the type with the given code, or {@code null} if there is none. */
    public static @Nullable CmapType of(final int number) {
        return number >= 1 && number <= TYPES.length ? TYPES[number - 1] : null;
    }

    /** Returns the type with the given short name, or {@code null} if there is none. */
    public static @Nullable CmapType ofShortName(final String shortName) {
        for (final CmapType type : TYPES) {
            if (type.shortName.equals(shortName)) {
                return type;
            }
        }
        return null;
    }
}
