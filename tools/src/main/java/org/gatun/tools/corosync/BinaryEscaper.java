package org.gatun.tools.corosync;

import java.util.Locale;

/** Escapes binary data for display, in the format of the C tools. */
final class BinaryEscaper {
    private static final int FIRST_PRINTABLE = 0x20;
    private static final int DELETE = 0x7f;

    private BinaryEscaper() {}

    /**
     * Returns printable ASCII unchanged, backslashes doubled, and other bytes as {@code \xHH}. Like the C tools, it
     * sign-extends bytes, so those from 0x80 have eight digits: {@code \xFFFFFF80}.
     */
    static String escape(final byte[] bytes) {
        final StringBuilder text = new StringBuilder(bytes.length);
        for (final byte b : bytes) {
            if (b == '\\') {
                text.append("\\\\");
            } else if (b >= FIRST_PRINTABLE && b < DELETE) {
                text.append((char) b);
            } else {
                final String digits = Integer.toHexString(b).toUpperCase(Locale.ROOT);
                text.append(digits.length() == 1 ? "\\x0" : "\\x").append(digits);
            }
        }
        return text.toString();
    }
}
