package org.gatun.client;

import org.jspecify.annotations.Nullable;

/** The type of a cmap value, in the order of the IPC codes. */
public enum CmapType {
    INT8("i8", 1),
    UINT8("u8", 1),
    INT16("i16", 2),
    UINT16("u16", 2),
    INT32("i32", 4),
    UINT32("u32", 4),
    INT64("i64", 8),
    UINT64("u64", 8),
    FLOAT("flt", 4),
    DOUBLE("dbl", 8),
    /** A NUL-terminated UTF-8 string. */
    STRING("str", 0),
    /** Arbitrary bytes. */
    BINARY("bin", 0);

    private static final CmapType[] TYPES = values();

    private final String shortName;
    private final int length;

    CmapType(final String shortName, final int length) {
        this.shortName = shortName;
        this.length = length;
    }

    /** Returns the type code used in IPC messages. */
    public int number() {
        return ordinal() + 1;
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
        return compareTo(UINT64) <= 0;
    }

    /** Returns whether this integer type is signed. Meaningless for other types. */
    public boolean isSigned() {
        return number() % 2 == 1;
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
