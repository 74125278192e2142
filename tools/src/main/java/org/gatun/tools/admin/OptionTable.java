package org.gatun.tools.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * The options and operands of a {@link FastStartTool}. The names of an option are separated by a space, the short name
 * first. Not thread-safe.
 */
final class OptionTable {
    private record Entry(Getopt.Option option, String label, String description) {}

    private final List<Entry> entries = new ArrayList<>();
    private String operandLabel = "";
    private String operandDescription;
    private Consumer<List<String>> operandHandler = ignored -> {};

    /** Adds an option without a value. An empty description hides it from the help. */
    void flag(final String names, final String description, final Runnable handler) {
        value(names, "", description, none -> handler.run());
    }

    /** Adds an option with a value, which the help shows as {@code label}. */
    void value(final String names, final String label, final String description, final Consumer<String> handler) {
        entries.add(
                new Entry(new Getopt.Option(List.of(names.split(" ")), !label.isEmpty(), handler), label, description));
    }

    /** Declares the operands. By default they are ignored, as in the C tools. An empty label hides them. */
    void operands(final String label, final String description, final Consumer<List<String>> handler) {
        operandLabel = label;
        operandDescription = description;
        operandHandler = handler;
    }

    /** Parses a command line, and calls the handlers in the order of its options. */
    Getopt parse(final String... args) {
        final Getopt getopt = Getopt.parse(entries.stream().map(Entry::option).toList(), args);
        operandHandler.accept(getopt.operands());
        return getopt;
    }

    /** Adds the options and operands to the model from which picocli renders help, man pages and shell completion. */
    void describe(final CommandSpec spec) {
        for (final Entry entry : entries) {
            final OptionSpec.Builder builder = OptionSpec.builder(
                            entry.option().names().toArray(new String[0]))
                    .description(entry.description())
                    .hidden(entry.description().isEmpty());
            if (entry.option().hasValue()) {
                builder.type(String.class).paramLabel(entry.label());
            }
            spec.addOption(builder.build());
        }
        if (!operandLabel.isEmpty()) {
            spec.addPositional(PositionalParamSpec.builder()
                    .type(String[].class)
                    .arity("0..*")
                    .paramLabel(operandLabel)
                    .description(operandDescription)
                    .build());
        }
    }
}
