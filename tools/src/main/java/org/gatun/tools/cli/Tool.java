package org.gatun.tools.cli;

import java.util.function.Function;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import picocli.CommandLine;

/**
 * Base class of the command-line tools. A tool returns an exit status or throws a {@link ToolFailure}. Each instance runs
 * once. Not thread-safe.
 *
 * <p>Options are declared in an {@link OptionTable} and parsed by getopt's rules. picocli is loaded only to render help,
 * because loading it takes more CPU time than the rest of a run: the AOT cache holds neither its Java 5 class files nor
 * the proxy classes of annotations.
 *
 * <p>As a subcommand of {@code gatun}, every tool has {@code -h} and {@code --help}, which print the usage instead of
 * running it. Under its corosync name, a tool has only the options that it declares, like the C tool.
 */
public abstract class Tool {
    /** The prefix of the names of C corosync's tools. */
    public static final String C_PREFIX = "corosync-";

    /** The environment variable in which the launcher names the installation's directory. */
    public static final String HOME_VARIABLE = "GATUN_HOME";

    private static final int RETRIES = 10;
    private static final int RETRY_MS = 1000;

    private final ToolOutput output = new ToolOutput();
    private String name;

    protected final ToolOutput output() {
        return output;
    }

    /** Returns the name that the tool was invoked with. */
    protected final String name() {
        return name;
    }

    /** Returns the IPC endpoint of the local engine. */
    public static IpcEndpoint endpoint() {
        return IpcEndpoint.standard();
    }

    /** Adds this tool's options and operands to the table. */
    protected abstract void declare(OptionTable options);

    /** Runs the tool and returns its exit status. */
    protected abstract int run() throws CsException, InterruptedException;

    /**
     * Parses the arguments and runs the tool under the given name.
     *
     * @return the exit status
     */
    public final int execute(final String name, final String... args) {
        this.name = name;
        try {
            options(name).parse(args);
            return run();
        } catch (final Getopt.UsageException e) {
            reportUsageError(name + ": " + e.getMessage());
            return usageErrorStatus();
        } catch (final ToolFailure e) {
            if (e.getMessage() != null) {
                output.error(e.getMessage());
            }
            return e.status();
        } catch (final CsException e) {
            output.error(name + ": " + errorMessage(e));
            return 1;
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            return 1;
        } finally {
            output.flush();
        }
    }

    private OptionTable options(final String name) {
        final OptionTable options = new OptionTable();
        declare(options);
        if (!name.startsWith(C_PREFIX)) {
            options.standardHelp(this::help);
        }
        return options;
    }

    /** Returns the model from which picocli renders help, man pages and shell completion under the given name. */
    public final CommandLine commandLine(final String name) {
        final CommandLine line = new CommandLine(this);
        options(name).describe(line.getCommandSpec().name(name));
        return line;
    }

    /** Prints the usage and exits with status 0, regardless of the remaining arguments. */
    protected final void help() {
        usage();
        throw ToolFailure.silent(0);
    }

    /** Prints the usage. */
    protected final void usage() {
        output.flush();
        commandLine(name).usage(System.out, CommandLine.Help.Ansi.OFF);
    }

    /** Returns the error message for a failed call to the engine. */
    protected String errorMessage(final CsException e) {
        return e.getMessage();
    }

    /** A call to the engine that may fail with TRY_AGAIN. */
    public interface Attempt<T> {
        T run() throws CsException;
    }

    /** Runs a call, retrying up to ten times at one-second intervals while it fails with TRY_AGAIN. */
    public static <T> T retry(final Attempt<T> attempt) throws CsException {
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

    /** Connects with {@link #retry}, and converts an error to the tool's message. */
    public static <T> T connect(final Attempt<T> attempt, final Function<CsException, ToolFailure> failure) {
        try {
            return retry(attempt);
        } catch (final CsException e) {
            throw failure.apply(e);
        }
    }

    protected static void pause() {
        try {
            Thread.sleep(RETRY_MS);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ToolFailure("interrupted");
        }
    }

    /** Parses a decimal option value, and fails with the given message if it is invalid or out of range. */
    protected final long number(final String text, final long min, final long max, final String message) {
        try {
            final long number = Long.parseLong(text.stripLeading());
            if (number >= min && number <= max) {
                return number;
            }
        } catch (final NumberFormatException e) {
            // Text that is not a number is reported like a number that is out of range.
        }
        throw invalid(message);
    }

    /** Returns the exit status for an invalid command line. */
    protected int usageErrorStatus() {
        return 1;
    }

    /** Reports an invalid command line. */
    protected void reportUsageError(final String message) {
        output.error(message);
    }

    /** Returns the failure for an invalid option value. */
    protected final ToolFailure invalid(final String message) {
        return new ToolFailure(usageErrorStatus(), message);
    }
}
