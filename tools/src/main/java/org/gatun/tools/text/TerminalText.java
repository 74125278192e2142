package org.gatun.tools.text;

/** Prepares text for a terminal. Stateless. */
public final class TerminalText {
    /** The number of columns that the tools lay their output out for. */
    public static final int WIDTH = 80;

    private static final String ELLIPSIS = "...";

    private TerminalText() {}

    /**
     * Replaces everything except printable ASCII with question marks. Names are untrusted and could contain escape
     * sequences or wide characters.
     */
    public static String printable(final String text) {
        return text.replaceAll("[^ -~]", "?");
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
