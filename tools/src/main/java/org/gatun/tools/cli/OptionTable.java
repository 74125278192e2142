package org.gatun.tools.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * The options and operands of a {@link Tool}. The names of an option are separated by a space, the short name first. Not
 * thread-safe.
 */
public final class OptionTable {
    /** The maximum number of operands of a tool that takes any number. */
    public static final int UNLIMITED = Integer.MAX_VALUE;

    private final List<Getopt.Option> options = new ArrayList<>();
    private final List<Operand> required = new ArrayList<>();
    private String operandLabel = "";
    private String operandDescription;
    private int maxOperands = UNLIMITED;
    private Consumer<String> operandHandler = ignored -> {};

    private record Operand(String label, String description, Consumer<String> handler) {}

    OptionTable() {}

    /** Adds an option without a value. An empty description hides it from the help. */
    public void flag(final String names, final String description, final Runnable handler) {
        value(names, "", description, none -> handler.run());
    }

    /** Adds an option with a value, which the help shows as {@code label}. */
    public void value(
            final String names, final String label, final String description, final Consumer<String> handler) {
        options.add(new Getopt.Option(List.of(names.split(" ")), label, description, handler));
    }

    /** Adds {@code -h} and {@code --help}, in place of any {@code -h} that imitates a C tool. */
    void standardHelp(final Runnable handler) {
        options.removeIf(option -> option.names().contains("-h"));
        flag("-h --help", "Show this help.", handler);
    }

    /** Adds a required operand. These precede the optional {@link #operands}. */
    public void operand(final String label, final String description, final Consumer<String> handler) {
        required.add(new Operand(label, description, handler));
    }

    /**
     * Declares the optional operands. By default they are ignored, as in the C tools.
     *
     * @param max the number above which they are a usage error
     * @param handler receives each operand
     */
    public void operands(final String label, final int max, final String description, final Consumer<String> handler) {
        operandLabel = label;
        maxOperands = max;
        operandDescription = description;
        operandHandler = handler;
    }

    /** Makes any operand after the required ones a usage error. */
    public void noOperands() {
        maxOperands = 0;
    }

    /** Parses a command line, and calls the handlers of its options in order, and then that of its operands. */
    void parse(final String... args) throws Getopt.UsageException {
        final List<String> operands = new Getopt(options, args).parse();
        for (final Operand operand : required) {
            if (operands.isEmpty()) {
                throw new Getopt.UsageException("missing argument: " + operand.label());
            }
            operand.handler().accept(operands.removeFirst());
        }
        if (operands.size() > maxOperands) {
            throw new Getopt.UsageException("unexpected argument: " + operands.get(maxOperands));
        }
        operands.forEach(operandHandler);
    }

    /** Adds the options and operands to picocli's model. */
    void describe(final CommandSpec spec) {
        for (final Getopt.Option option : options) {
            final OptionSpec.Builder builder = OptionSpec.builder(option.names().toArray(new String[0]))
                    .description(option.description())
                    .hidden(option.description().isEmpty());
            if (option.hasValue()) {
                builder.type(type(option.label())).paramLabel(option.label());
            }
            spec.addOption(builder.build());
        }
        for (final Operand operand : required) {
            spec.addPositional(PositionalParamSpec.builder()
                    .index(Integer.toString(spec.positionalParameters().size()))
                    .type(type(operand.label()))
                    .arity("1")
                    .required(true)
                    .paramLabel(operand.label())
                    .description(operand.description())
                    .build());
        }
        if (!operandLabel.isEmpty()) {
            spec.addPositional(PositionalParamSpec.builder()
                    .index(required.size() + (maxOperands == 1 ? "" : "..*"))
                    .type(
                            maxOperands == 1
                                    ? type(operandLabel)
                                    : type(operandLabel).arrayType())
                    .arity(maxOperands == 1 ? "0..1" : "0..*")
                    .paramLabel(operandLabel)
                    .description(operandDescription)
                    .build());
        }
    }

    /** Returns the type that decides whether the shell completes file names. */
    private static Class<?> type(final String label) {
        return label.equals("<file>") || label.equals("<directory>") ? Path.class : String.class;
    }
}
