package org.gatun.tools.text;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Removes keys from a configuration file, and from texts that may quote it. A key may be commented out, misspelled or wrapped, so the file
 * keeps only those lines that cannot hold one. Immutable.
 */
public final class KeyRedactor {
    private static final String REMOVED = "(removed)";
    /** A shorter part of a key reveals too little to be removed from other texts, where it may be a common word. */
    private static final int SECRET_MIN = 24;

    private static final String NAME = "[\\w.]{1," + 2 * SECRET_MIN + "}";
    /** Only names and paths are long, and a key has at least 127 characters. */
    private static final Pattern HARMLESS = Pattern.compile("|}|" + NAME + "\\s*\\{|(?!(?i:(totem\\.)?key)\\b)" + NAME
            + "(\\s*:\\s*.{0," + SECRET_MIN + "}|(?<=addr|file|dir|name|host|log)\\s*:.{0,126})");

    private static final Pattern LABEL = Pattern.compile("\\s*(#|key\\s*:\\s?)?");
    private static final Pattern IN_CMAP = Pattern.compile("(?d)(totem\\.key \\(\\w+\\) = ).*");

    private final List<String> lines;
    private final List<String> secrets;

    /** Learns the secrets in a configuration file, so that they are also removed where other texts quote them. */
    public KeyRedactor(final String configuration) {
        // UTF-16 has a NUL beside each character.
        lines = List.of(configuration.replace("\0", "").split("\n", -1));
        secrets = lines.stream()
                .filter(line -> !isHarmless(line) && !line.strip().startsWith("#"))
                .flatMap(line -> Stream.concat(
                        Stream.of(line.split("\\s+")),
                        Stream.of(line.substring(line.indexOf(':') + 1).strip())))
                .filter(secret -> secret.length() >= SECRET_MIN)
                .toList();
    }

    /** Returns the file without its comments and its suspect values. Each line keeps its number. */
    public String configuration() {
        return lines.stream()
                .map(line -> isHarmless(line) ? line : label(line) + REMOVED)
                .collect(Collectors.joining("\n"));
    }

    /** Returns another text without the file's secrets, and without the key in a listing of cmap. */
    public String redact(final String text) {
        String rest = text;
        for (final String secret : secrets) {
            rest = rest.replace(secret, REMOVED);
        }
        return IN_CMAP.matcher(rest).replaceAll("$1" + REMOVED);
    }

    private static boolean isHarmless(final String line) {
        return HARMLESS.matcher(line.strip()).matches();
    }

    /** Returns the indentation of a line, with a comment sign or the name {@code key}. */
    private static String label(final String line) {
        return LABEL.matcher(line).results().findFirst().orElseThrow().group();
    }
}
