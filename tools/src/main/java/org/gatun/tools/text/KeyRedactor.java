package org.gatun.tools.text;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Removes inline keys from texts. It parses nothing, because a key may be commented out, misspelled, or in a file with errors. A secret is
 * what is assigned to {@code key}, and any other line of the configuration that is long enough to hold one and is no prose. Immutable.
 */
public final class KeyRedactor {
    private static final String REMOVED = "(removed)";
    /** A key has at least 127 characters. */
    private static final int LINE_MIN = 127;
    /** Prose has no word of this length, and a shorter part of a key reveals too little. */
    private static final int WORD_MIN = 24;

    private static final Pattern ASSIGNMENT =
            Pattern.compile("(?imd)((?:^[^\\w\\n]*|totem\\.|\\{\\h*)key(?: \\(\\w+\\))?\\h*[:=]\\h*)[^\\s].*");

    private final List<String> secrets;

    /** Learns the secrets in a configuration file, so that they are also removed where other texts quote them. */
    public KeyRedactor(final String configuration) {
        final String text = withoutNul(configuration);
        final Stream<String> assigned = ASSIGNMENT
                .matcher(text)
                .results()
                .map(found -> found.group().substring(found.group(1).length()).strip());
        final Stream<String> words =
                text.lines().filter(line -> line.length() >= LINE_MIN).flatMap(line -> Stream.of(line.split("\\s+")));
        secrets = Stream.concat(assigned, words)
                .filter(secret -> secret.length() >= WORD_MIN)
                .toList();
    }

    public String redact(final String text) {
        String rest = withoutNul(text);
        for (final String secret : secrets) {
            rest = rest.replace(secret, REMOVED);
        }
        return ASSIGNMENT.matcher(rest).replaceAll("$1" + REMOVED);
    }

    /** UTF-16 has a NUL beside each character. */
    private static String withoutNul(final String text) {
        return text.replace("\0", "");
    }
}
