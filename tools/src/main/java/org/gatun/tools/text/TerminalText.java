package org.gatun.tools.text;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Prepares text for a terminal. Stateless. */
public final class TerminalText {
    /** The number of columns to assume if the output is not a terminal. */
    public static final int WIDTH = 80;

    private static final String ELLIPSIS = "...";
    private static final int MAX_LISTED = 3;
    private static final double KILO = 1e3;

    private TerminalText() {}

    /**
     * Replaces everything except printable ASCII with question marks. Names are untrusted and could contain escape
     * sequences or wide characters.
     */
    public static String printable(final String text) {
        return text.replaceAll("[^ -~]", "?");
    }

    /** Lists the first few items and counts the others, as in {@code a, b, c and 2 more}. */
    public static String someOf(final List<String> items) {
        return items.size() <= MAX_LISTED
                ? String.join(", ", items)
                : String.join(", ", items.subList(0, MAX_LISTED)) + " and " + (items.size() - MAX_LISTED) + " more";
    }

    /** Returns a printable line of at most {@code width} columns, which ends in an ellipsis if words were dropped. */
    public static String fit(final String line, final int width) {
        if (line.length() <= width) {
            return printable(line);
        }
        final int limit = Math.max(0, width - ELLIPSIS.length());
        final int afterSpace = line.lastIndexOf(' ', limit - 1) + 1;
        return printable(line.substring(0, afterSpace > width / 2 ? afterSpace : limit)) + ELLIPSIS;
    }

    /** Splits a line into rows of at most {@code width} columns, between words if possible. */
    public static Stream<String> wrap(final String line, final int width) {
        final String row = "\\S.{0," + Math.max(0, width - 1) + '}';
        return Pattern.compile(row + "(?= |$)|" + row).matcher(line).results().map(MatchResult::group);
    }

    /** Returns a printable name, shortened in the middle, because either end may distinguish it. */
    public static String cut(final String name, final int width) {
        return printable(
                name.length() > width
                        ? name.substring(0, width / 2) + '~' + name.substring(name.length() - (width - 1) / 2)
                        : name);
    }

    /** Formats a number with an SI suffix, in at most six characters. */
    public static String number(final double value) {
        final String units = " kMGT";
        double rest = value;
        int unit = 0;
        while (rest >= 10 * KILO && unit < units.length() - 1) {
            rest /= KILO;
            unit++;
        }
        return Math.round(rest) + units.substring(unit, unit + 1).strip();
    }
}
