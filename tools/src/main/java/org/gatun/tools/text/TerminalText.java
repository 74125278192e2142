package org.gatun.tools.text;

import java.util.List;

/** Prepares text for a terminal. Stateless. */
public final class TerminalText {
    /** The number of columns that the tools lay their output out for. */
    public static final int WIDTH = 80;

    private static final String ELLIPSIS = "...";
    private static final int MAX_LISTED = 3;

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

    /** Returns a printable line of at most {@link #WIDTH} columns, which ends in an ellipsis if words were dropped. */
    public static String fit(final String line) {
        if (line.length() <= WIDTH) {
            return printable(line);
        }
        final int limit = WIDTH - ELLIPSIS.length();
        final int afterSpace = line.lastIndexOf(' ', limit - 1) + 1;
        return printable(line.substring(0, afterSpace > WIDTH / 2 ? afterSpace : limit)) + ELLIPSIS;
    }
}
