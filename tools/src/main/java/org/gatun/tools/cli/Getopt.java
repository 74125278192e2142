package org.gatun.tools.cli;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Parses a command line like the C library's getopt_long. Parsing stops at the first error.
 */
final class Getopt {
    private static final String GATUN_ONLY_OPTION = "--json";

    /**
     * An option of a command.
     *
     * @param names the names with their dashes, the longest last
     * @param label the name of its value in the help, or empty if it takes none
     * @param handler receives the value of each occurrence, or an empty string if the option takes none
     */
    record Option(List<String> names, String label, String description, Consumer<String> handler) {
        boolean hasValue() {
            return !label.isEmpty();
        }

        String longestName() {
            return names.getLast();
        }
    }

    /** An invalid command line, with getopt's message. */
    static final class UsageException extends Exception {
        private static final long serialVersionUID = 1L;

        UsageException(final String message) {
            super(message);
        }
    }

    private final List<Option> options;
    private final Deque<String> remaining;

    Getopt(final List<Option> options, final String... args) {
        this.options = options;
        remaining = new ArrayDeque<>(List.of(args));
    }

    /** Calls the handlers of the options in order, and returns the operands. */
    List<String> parse() throws UsageException {
        final List<String> operands = new ArrayList<>();
        for (String word = remaining.poll(); word != null && !word.equals("--"); word = remaining.poll()) {
            if (word.startsWith("--")) {
                parseLong(word);
            } else if (word.length() > 1 && word.startsWith("-")) {
                parseShort(word);
            } else {
                operands.add(word);
            }
        }
        operands.addAll(remaining);
        return operands;
    }

    private void parseShort(final String word) throws UsageException {
        for (int i = 1; i < word.length(); i++) {
            final Option option = findShort(word.charAt(i));
            if (option.hasValue()) {
                final String error = "option requires an argument -- '" + word.charAt(i) + "'";
                option.handler().accept(i + 1 < word.length() ? word.substring(i + 1) : nextWord(error));
                return;
            }
            option.handler().accept("");
        }
    }

    private void parseLong(final String word) throws UsageException {
        final String[] parts = word.split("=", 2);
        final Option option = findLong(parts[0]);
        final String subject = "option '" + option.longestName() + "'";
        if (option.hasValue()) {
            option.handler().accept(parts.length == 2 ? parts[1] : nextWord(subject + " requires an argument"));
        } else if (parts.length == 2) {
            throw new UsageException(subject + " doesn't allow an argument");
        } else {
            option.handler().accept("");
        }
    }

    private String nextWord(final String errorIfMissing) throws UsageException {
        if (remaining.isEmpty()) {
            throw new UsageException(errorIfMissing);
        }
        return remaining.remove();
    }

    private Option findLong(final String name) throws UsageException {
        final List<Option> found = new ArrayList<>();
        boolean hasLongNames = false;
        for (final Option option : options) {
            final String full = option.longestName();
            hasLongNames |= full.startsWith("--") && !GATUN_ONLY_OPTION.equals(full);
            if (full.equals(name)) {
                return option;
            }
            if (full.startsWith(name)) {
                found.add(option);
            }
        }
        if (found.size() == 1) {
            return found.getFirst();
        }
        if (!hasLongNames) {
            // The C tool has only short options, so it reads the second dash as an option letter.
            throw new UsageException("invalid option -- '-'");
        }
        if (found.isEmpty()) {
            throw new UsageException("unrecognized option '" + name + "'");
        }
        throw new UsageException("option '" + name + "' is ambiguous; possibilities: '"
                + String.join("' '", found.stream().map(Option::longestName).toList()) + "'");
    }

    private Option findShort(final char letter) throws UsageException {
        for (final Option option : options) {
            if (option.names().contains("-" + letter)) {
                return option;
            }
        }
        throw new UsageException("invalid option -- '" + letter + "'");
    }
}
