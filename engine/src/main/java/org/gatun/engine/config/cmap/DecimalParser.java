package org.gatun.engine.config.cmap;

import java.math.BigInteger;
import java.util.regex.Pattern;

/** Parses decimal integers like the C library: an optional sign followed only by digits. */
public final class DecimalParser {
    private static final Pattern DECIMAL = Pattern.compile("[+-]?[0-9]+");

    private DecimalParser() {}

    /** Returns the parsed value, or {@code null} if the text is not a number in the range of {@code type}. */
    public static ConfigValue parse(final ConfigValueType type, final String text) {
        if (!DECIMAL.matcher(text).matches()) {
            return null;
        }
        final BigInteger number = new BigInteger(text);
        // As in strtoull, a minus sign negates a u64 modulo 2^64.
        final boolean fits = type == ConfigValueType.U64
                ? number.abs().bitLength() <= Long.SIZE
                : number.bitLength() < Long.SIZE
                        && number.longValue() >= type.min()
                        && number.longValue() <= type.max();
        return fits ? ConfigValue.ofInteger(type, number.longValue()) : null;
    }

    /** Returns the number of a node or link in a key, or a negative value if the text is not such a number. */
    public static int index(final String text) {
        final ConfigValue number = parse(ConfigValueType.I32, text);
        return number == null ? -1 : number.asInt();
    }
}
