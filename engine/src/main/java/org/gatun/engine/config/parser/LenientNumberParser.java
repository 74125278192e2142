package org.gatun.engine.config.parser;

import java.math.BigInteger;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses a number at the start of a string like {@code scanf}, skipping leading whitespace and ignoring trailing text.
 */
public final class LenientNumberParser {
    private static final Pattern INTEGER = Pattern.compile("\\s*([-+]?[0-9]+)");
    private static final Pattern REAL =
            Pattern.compile("\\s*([-+]?(?:[0-9]+\\.?[0-9]*|\\.[0-9]+)(?:[eE][-+]?[0-9]+)?)");

    private LenientNumberParser() {}

    /** Parses a decimal integer. On overflow, returns the low 64 bits. */
    public static OptionalLong integer(final String text) {
        final Matcher matcher = INTEGER.matcher(text);
        return matcher.lookingAt()
                ? OptionalLong.of(new BigInteger(matcher.group(1)).longValue())
                : OptionalLong.empty();
    }

    /** Parses a decimal number with an optional fraction and exponent. */
    public static OptionalDouble real(final String text) {
        final Matcher matcher = REAL.matcher(text);
        return matcher.lookingAt() ? OptionalDouble.of(Double.parseDouble(matcher.group(1))) : OptionalDouble.empty();
    }
}
