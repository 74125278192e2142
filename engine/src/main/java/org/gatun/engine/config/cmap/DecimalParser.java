package org.gatun.engine.config.cmap;

import java.math.BigInteger;
import java.util.regex.Pattern;

/** Parses decimal integers like the C library: an optional sign followed only by digits. */
public final class DecimalParser {
    private static final BigInteger TWO_64 = BigInteger.ONE.shiftLeft(64);

    private static final Pattern DECIMAL = Pattern.compile("[+-]?[0-9]+");

    private DecimalParser() {}

    /** Returns the parsed value, or {@code null} if the text is not a number in the range of {@code type}. */
    public static ConfigValue parse(final ConfigValueType type, final String text) {
        final BigInteger number = number(text);
        if (number == null) {
            return null;
        }
        if (type == ConfigValueType.U64) {
            // As in strtoull, a minus sign negates modulo 2^64.
            return number.abs().compareTo(TWO_64) < 0 ? ConfigValue.ofU64(number.longValue()) : null;
        }
        if (number.bitLength() > 63 || number.longValue() < type.min() || number.longValue() > type.max()) {
            return null;
        }
        return ConfigValue.ofInteger(type, number.longValue());
    }

    /** Returns the parsed number if it is in {@code min..max}, otherwise the default. */
    public static long parse(final String text, final long min, final long max, final long defaultValue) {
        final BigInteger number = number(text);
        final boolean fits =
                number != null && number.bitLength() <= 63 && number.longValue() >= min && number.longValue() <= max;
        return fits ? number.longValue() : defaultValue;
    }

    private static BigInteger number(final String text) {
        return DECIMAL.matcher(text).matches() ? new BigInteger(text) : null;
    }
}
