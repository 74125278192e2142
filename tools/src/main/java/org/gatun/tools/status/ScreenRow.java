package org.gatun.tools.status;

import java.util.Locale;
import org.gatun.tools.health.ClusterHealth;

/** One styled line of {@code gatun top}. {@code gatun status} prints only the text. */
public record ScreenRow(String text, Style style) {
    /** The display style of a row. */
    public enum Style {
        PLAIN(""),
        HEADING("\u001b[7m"),
        OK_HEADING("\u001b[30;42m"),
        WARNING_HEADING("\u001b[30;43m"),
        BAD_HEADING("\u001b[1;37;41m"),
        /** The row style that highlights a problem. */
        BAD("\u001b[1;31m");

        private final String escapeSequence;

        Style(final String escapeSequence) {
            this.escapeSequence = escapeSequence;
        }

        private boolean isHeading() {
            return this != PLAIN && this != BAD;
        }
    }

    public static ScreenRow plain(final String format, final Object... values) {
        return new ScreenRow(String.format(Locale.ROOT, format, values), Style.PLAIN);
    }

    public static ScreenRow heading(final String format, final Object... values) {
        return new ScreenRow(String.format(Locale.ROOT, format, values), Style.HEADING);
    }

    /** Returns a heading that starts with a severity, and has its colour. */
    public static ScreenRow title(final ClusterHealth.Severity severity, final String text) {
        return new ScreenRow(
                severity + "  " + text,
                switch (severity) {
                    case OK -> Style.OK_HEADING;
                    case WARNING, UNKNOWN -> Style.WARNING_HEADING;
                    case CRITICAL -> Style.BAD_HEADING;
                });
    }

    /** Returns a copy in the error style if {@code isBad} is true, or else in the plain style. */
    public ScreenRow withStyle(final boolean isBad) {
        return new ScreenRow(text, isBad ? Style.BAD : Style.PLAIN);
    }

    /** Returns the row with ANSI styling, truncated to the terminal width and without a line terminator. */
    public String onTerminal(final int width) {
        final String line = text.length() > width ? text.substring(0, width) : text;
        // A heading is padded to a full-width bar.
        final String all = style.isHeading() ? line + " ".repeat(width - line.length()) : line;
        return style.escapeSequence + all + (style.escapeSequence.isEmpty() ? "" : "\u001b[m");
    }
}
