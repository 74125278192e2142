package org.gatun.engine.config.parser;

import java.util.regex.Pattern;

/** Spells out the characters that a reader would not see, or that a terminal would obey. Stateless. */
public final class VisibleText {
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Z}&&[^ \\t\\n]]");

    private VisibleText() {}

    /** Returns the text with such characters replaced as in {@code <U+00A0>}. Spaces, tabs and newlines stay. */
    public static String of(final String text) {
        return INVISIBLE
                .matcher(text)
                .replaceAll(found -> "<U+%04X>".formatted(found.group().codePointAt(0)));
    }
}
