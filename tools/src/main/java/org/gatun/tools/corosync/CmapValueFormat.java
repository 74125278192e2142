package org.gatun.tools.corosync;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.gatun.client.CmapType;
import org.gatun.client.CmapValue;
import org.gatun.tools.cli.ToolFailure;
import org.gatun.tools.cli.ToolOutput;

/** Formats and parses cmap values in the syntax of {@code corosync-cmapctl}. Stateless. */
final class CmapValueFormat {
    private static final Pattern INTEGER = Pattern.compile("\\s*([+-]?[0-9]+).*", Pattern.DOTALL);
    private static final Pattern REAL = Pattern.compile(
            "\\s*([+-]?(?:0[xX][0-9a-fA-F]*\\.?[0-9a-fA-F]+(?:[pP][+-]?[0-9]+)?|(?:[0-9]+\\.?[0-9]*|\\.[0-9]+)(?:[eE][+-]?[0-9]+)?"
                    + "|[iI][nN][fF]|[nN][aA][nN])).*",
            Pattern.DOTALL);

    private CmapValueFormat() {}

    /** Prints {@code key (type) = value} and a newline. Omits the key and type if {@code isQuiet} is set. */
    static void print(
            final ToolOutput output,
            final String key,
            final CmapValue value,
            final boolean isQuiet,
            final boolean isBinary) {
        if (!isQuiet) {
            output.print(key).print(" (");
        }
        if (value.type() == CmapType.BINARY) {
            // The type of a binary value is printed even in quiet mode, as the C tool does.
            output.print("bin)");
            if (isBinary) {
                output.print(" = ").print(escape(value.bytes()));
            }
        } else {
            if (!isQuiet) {
                output.print(value.type().shortName()).print(") = ");
            }
            text(output, value);
        }
        output.print("\n");
    }

    private static void text(final ToolOutput output, final CmapValue value) {
        switch (value.type()) {
            case STRING -> {
                final byte[] bytes = value.bytes();
                int length = 0;
                while (length < bytes.length && bytes[length] != 0) {
                    length++;
                }
                output.print(bytes, length);
            }
            case FLOAT, DOUBLE -> output.print(real(value.asDouble()));
            default -> output.print(value.toString());
        }
    }

    /**
     * Returns printable ASCII unchanged, backslashes doubled, and other bytes as {@code \xHH}. Like the C tools, it
     * sign-extends bytes, so those from 0x80 have eight digits: {@code \xFFFFFF80}.
     */
    static String escape(final byte[] bytes) {
        final StringBuilder text = new StringBuilder(bytes.length);
        for (final byte b : bytes) {
            if (b == '\\') {
                text.append("\\\\");
            } else if (b >= ' ' && b <= '~') {
                text.append((char) b);
            } else {
                final String digits = Integer.toHexString(b).toUpperCase(Locale.ROOT);
                text.append(digits.length() == 1 ? "\\x0" : "\\x").append(digits);
            }
        }
        return text.toString();
    }

    /** Formats a number like C's {@code %lf}. */
    static String real(final double number) {
        if (Double.isNaN(number)) {
            return "nan";
        }
        if (Double.isInfinite(number)) {
            return number > 0 ? "inf" : "-inf";
        }
        return new BigDecimal(number).setScale(6, RoundingMode.HALF_EVEN).toPlainString();
    }

    /**
     * Parses a value from a type name and its text.
     *
     * @throws ToolFailure if the type is unknown or the text is invalid
     */
    static CmapValue parse(final String typeName, final String text) {
        final CmapType type = CmapType.ofShortName(typeName);
        if (type == null) {
            throw new ToolFailure("Unknown type " + typeName);
        }
        return switch (type) {
            case STRING -> CmapValue.ofString(text);
            case BINARY -> CmapValue.ofBinary(file(text));
            case FLOAT -> CmapValue.ofFloat((float) real(type, text));
            case DOUBLE -> CmapValue.ofDouble(real(type, text));
            default -> CmapValue.ofInteger(type, integer(type, text));
        };
    }

    private static byte[] file(final String name) {
        try {
            return "-".equals(name) ? System.in.readAllBytes() : Files.readAllBytes(Path.of(name));
        } catch (final IOException e) {
            throw new ToolFailure("Can't open input file: " + ToolFailure.reason(e));
        }
    }

    private static double real(final CmapType type, final String text) {
        final Matcher matcher = REAL.matcher(text);
        if (!matcher.matches()) {
            throw new ToolFailure(text + " is not valid " + type.shortName() + " type value");
        }
        final String digits = matcher.group(1).toLowerCase(Locale.ROOT);
        final double sign = digits.startsWith("-") ? -1 : 1;
        if (digits.endsWith("inf")) {
            return sign * Double.POSITIVE_INFINITY;
        }
        if (digits.endsWith("nan")) {
            return Double.NaN;
        }
        return Double.parseDouble(digits.contains("x") && !digits.contains("p") ? digits + "p0" : digits);
    }

    /**
     * Parses the leading digits like scanf. 64-bit values saturate at the limits of their range; smaller types must be
     * within range.
     */
    private static long integer(final CmapType type, final String text) {
        final Matcher matcher = INTEGER.matcher(text);
        if (!matcher.matches()) {
            throw new ToolFailure(text + " is not valid " + type.shortName() + " type value");
        }
        final BigInteger number = new BigInteger(matcher.group(1).replace("+", ""));
        final int bits = 8 * type.length();
        if (type == CmapType.UINT64) {
            // A negative value wraps around, as with strtoull.
            return number.abs().bitLength() > bits ? -1 : number.longValue();
        }
        final BigInteger max =
                BigInteger.ONE.shiftLeft(type.isSigned() ? bits - 1 : bits).subtract(BigInteger.ONE);
        final BigInteger min = type.isSigned() ? max.not() : BigInteger.ZERO;
        if (type == CmapType.INT64) {
            return number.min(max).max(min).longValue();
        }
        if (number.compareTo(min) < 0 || number.compareTo(max) > 0) {
            throw new ToolFailure(text + " is not valid " + type.shortName() + " integer");
        }
        return number.longValue();
    }
}
