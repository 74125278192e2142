package org.gatun.tools.cli;

import java.util.ArrayList;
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

    private final List<Option> options;
    private final List<String> operands = new ArrayList<>();
    private String error;

    private Getopt(final List<Option> options) {
        this.options = options;
    }

    static Getopt parse(final List<Option> options, final String... args) {
        final Getopt getopt = new Getopt(options);
        int i = 0;
        while (i < args.length && getopt.error == null && !"--".equals(args[i])) {
            i += getopt.consume(args[i], i + 1 < args.length ? args[i + 1] : null);
        }
        for (i++; i < args.length; i++) {
            getopt.operands.add(args[i]);
        }
        return getopt;
    }

    List<String> operands() {
        return operands;
    }

    /** Returns getopt's message for the first error, or {@code null} if there is none. */
    String error() {
        return error;
    }

    /**
     * Parses one argument, and the next one if that is its value.
     *
     * @return the number of arguments consumed
     */
    private int consume(final String argument, final String next) {
        if (argument.startsWith("--")) {
            return consumeLong(argument, next);
        }
        if (argument.length() > 1 && argument.startsWith("-")) {
            return consumeShort(argument, next);
        }
        operands.add(argument);
        return 1;
    }

    private int consumeShort(final String argument, final String next) {
        for (int i = 1; i < argument.length(); i++) {
            final Option option = findShort(argument.charAt(i));
            if (option == null) {
                error = "invalid option -- '" + argument.charAt(i) + "'";
                return 1;
            }
            if (option.hasValue()) {
                final boolean isAttached = i + 1 < argument.length();
                final String value = isAttached ? argument.substring(i + 1) : next;
                if (value == null) {
                    error = "option requires an argument -- '" + argument.charAt(i) + "'";
                } else {
                    option.handler().accept(value);
                }
                return isAttached ? 1 : 2;
            }
            option.handler().accept("");
        }
        return 1;
    }

    private int consumeLong(final String argument, final String next) {
        final int equals = argument.indexOf('=');
        final String name = equals < 0 ? argument : argument.substring(0, equals);
        final Option option = find(name);
        if (option == null) {
            return 1;
        }
        if (!option.hasValue()) {
            if (equals >= 0) {
                error = "option '" + option.longestName() + "' doesn't allow an argument";
            }
            option.handler().accept("");
            return 1;
        }
        final String value = equals < 0 ? next : argument.substring(equals + 1);
        if (value == null) {
            error = "option '" + option.longestName() + "' requires an argument";
        } else {
            option.handler().accept(value);
        }
        return equals < 0 ? 2 : 1;
    }

    private Option find(final String name) {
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
            error = "invalid option -- '-'";
        } else if (found.isEmpty()) {
            error = "unrecognized option '" + name + "'";
        } else {
            final StringBuilder text =
                    new StringBuilder("option '").append(name).append("' is ambiguous; possibilities:");
            found.forEach(
                    option -> text.append(" '").append(option.longestName()).append('\''));
            error = text.toString();
        }
        return null;
    }

    private Option findShort(final char letter) {
        for (final Option option : options) {
            if (option.names().contains("-" + letter)) {
                return option;
            }
        }
        return null;
    }
}
