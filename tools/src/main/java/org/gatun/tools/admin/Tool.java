package org.gatun.tools.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Base class of the command-line tools. Options are declared with picocli and parsed by getopt's rules. A tool returns
 * an exit status or throws a {@link ToolFailure}. Each instance runs once. Not thread-safe.
 */
public abstract class Tool implements Callable<Integer> {
    /**
     * The environment variable that holds the suffix of the engine's socket names, matching
     * {@code gatun.ipc_name_suffix} in its configuration.
     */
    public static final String NAME_SUFFIX_VARIABLE = "GATUN_IPC_NAME_SUFFIX";

    private static final int RETRIES = 10;
    private static final int RETRY_MS = 1000;

    private final ToolOutput output = ToolOutput.standard();
    private String name;
    private String parseError;
    private Runnable earlyExitAction;
    private int earlyExitStatus;

    final ToolOutput output() {
        return output;
    }

    /** Returns the name that the tool was invoked with. */
    final String name() {
        return name;
    }

    /** Returns the IPC endpoint of the local engine. */
    public static IpcEndpoint endpoint() {
        final String suffix = System.getenv(NAME_SUFFIX_VARIABLE);
        return suffix == null ? IpcEndpoint.standard() : IpcEndpoint.standard().withNames("", suffix);
    }

    /** Runs the tool and returns its exit status. */
    abstract int run() throws CsException;

    /** Prints the usage. */
    final void usage() {
        commandLine(name).usage(output.out(), CommandLine.Help.Ansi.OFF);
    }

    @Override
    public final Integer call() {
        try {
            if (parseError != null) {
                exitEarly(() -> reportUsageError(name() + ": " + parseError), usageErrorStatus());
            }
            if (earlyExitAction != null) {
                earlyExitAction.run();
                return earlyExitStatus;
            }
            return run();
        } catch (final ToolFailure e) {
            output.error(e.getMessage());
            return e.status();
        } catch (final CsException e) {
            output.error(name() + ": " + errorMessage(e));
            return 1;
        } finally {
            output.flush();
        }
    }

    /** Returns the error message for a failed call to the engine. */
    String errorMessage(final CsException e) {
        return e.getMessage();
    }

    /** A call to the engine that may fail with TRY_AGAIN. */
    interface Attempt<T> {
        T run() throws CsException;
    }

    /** Runs a call, retrying up to ten times at one-second intervals while it fails with TRY_AGAIN. */
    static <T> T retry(final Attempt<T> attempt) throws CsException {
        for (int i = 0; ; i++) {
            try {
                return attempt.run();
            } catch (final CsException e) {
                if (e.error() != CsError.TRY_AGAIN || i == RETRIES) {
                    throw e;
                }
                pause();
            }
        }
    }

    static void pause() {
        try {
            Thread.sleep(RETRY_MS);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ToolFailure("interrupted");
        }
    }

    /**
     * Parses a decimal option value. If it is invalid or out of range, schedules an exit with the given message and
     * returns {@code min}.
     */
    final long number(final String text, final long min, final long max, final String message) {
        try {
            final long number = Long.parseLong(text.stripLeading());
            if (number >= min && number <= max) {
                return number;
            }
        } catch (final NumberFormatException e) {
            // Text that is not a number is reported like a number that is out of range.
        }
        exitEarly(message);
        return min;
    }

    /** Returns the exit status for an invalid command line. */
    int usageErrorStatus() {
        return 1;
    }

    /** Reports an invalid command line. */
    void reportUsageError(final String message) {
        output.error(message);
    }

    /**
     * Schedules an action and an exit status that replace the normal run, regardless of the other arguments. Only the
     * first call has an effect.
     */
    final void exitEarly(final Runnable next, final int status) {
        if (earlyExitAction == null) {
            earlyExitAction = next;
            earlyExitStatus = status;
        }
    }

    /** Schedules an exit with an error message about the command line. See {@link #exitEarly(Runnable, int)}. */
    final void exitEarly(final String message) {
        exitEarly(() -> output.error(message), usageErrorStatus());
    }

    /**
     * Parses the arguments by getopt's rules and runs the tool under the given name.
     *
     * @return the exit status
     */
    public final int execute(final String name, final String... args) {
        this.name = name;
        return parseAndCall(args);
    }

    /** Rewrites the arguments in a form that is unambiguous for picocli, which sets the options and calls the tool. */
    int parseAndCall(final String... args) {
        final CommandLine parser = commandLine(name);
        final List<String> rewritten = new ArrayList<>();
        final Getopt getopt = Getopt.parse(
                parser.getCommandSpec().options().stream()
                        .map(option -> rewriting(option, rewritten))
                        .toList(),
                args);
        setParseError(getopt.error());
        rewritten.add("--");
        rewritten.addAll(getopt.operands());
        return parser.execute(rewritten.toArray(new String[0]));
    }

    private static Getopt.Option rewriting(final OptionSpec option, final List<String> rewritten) {
        final boolean hasValue = option.arity().max() > 0;
        final String shortest = option.shortestName();
        return new Getopt.Option(List.of(shortest, option.longestName()), hasValue, value -> {
            // picocli strips a leading equals sign from an attached value, and an empty value cannot be attached.
            if (hasValue && (value.isEmpty() || value.startsWith("="))) {
                rewritten.addAll(List.of(shortest, value));
            } else {
                rewritten.add(shortest + (hasValue && shortest.startsWith("--") ? "=" : "") + value);
            }
        });
    }

    /** Sets getopt's error message, or {@code null} if the command line is valid. */
    final void setParseError(final String message) {
        parseError = message;
    }

    /** Returns the picocli command line of this tool, with the given command name. */
    public CommandLine commandLine(final String name) {
        final CommandLine line = new CommandLine(this).setExpandAtFiles(false).setOverwrittenOptionsAllowed(true);
        line.getCommandSpec().name(name);
        return line;
    }
}
