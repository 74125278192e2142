package org.gatun.engine.config.parser;

/** Parses a differentiated services code point ({@code totem.ip_dscp}). Stateless and thread-safe. */
final class DscpParser {
    static final int INVALID = -1;

    private static final int MAX = 63;
    /** Expedited forwarding (RFC 3246). */
    private static final int EF = 46;

    private DscpParser() {}

    /** Returns the value of a name, or of a decimal, hexadecimal or octal number, or {@link #INVALID}. */
    static int parse(final String text) {
        if (text.equals("ef")) {
            return EF;
        }
        if (text.matches("cs[0-7]")) {
            // A class selector (RFC 2474).
            return (text.charAt(2) - '0') << 3;
        }
        if (text.matches("af[1-4][1-3]")) {
            // An assured forwarding class and drop precedence (RFC 2597).
            return (text.charAt(2) - '0') << 3 | (text.charAt(3) - '0') << 1;
        }
        if (text.matches("\\+?(0[xX]\\p{XDigit}{1,7}|0[0-7]{0,7}|[1-9]\\d?)")) {
            final int value = Integer.decode(text);
            return value <= MAX ? value : INVALID;
        }
        return INVALID;
    }
}
