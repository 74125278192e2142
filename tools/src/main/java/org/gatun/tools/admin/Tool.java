package org.gatun.tools.admin;

import java.util.concurrent.Callable;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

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

    @Spec
    private CommandSpec spec;

    private final ToolOutput output = ToolOutput.standard();
    private String parseError;
    private Runnable earlyExitAction;
    private int earlyExitStatus;

    final ToolOutput output() {
        return output;
    }

    /** Returns the name that the tool was invoked with. */
    final String name() {
        return spec.qualifiedName();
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
        spec.commandLine().usage(output.out(), CommandLine.Help.Ansi.OFF);
    }

    @Override
    public final Integer call() {
        try {
            if (parseError != null) {
                exitEarly(() -> reportUsageError(name() + ": " + parseError), 1);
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

    /** Schedules an exit with an error message and status 1. See {@link #exitEarly(Runnable, int)}. */
    final void exitEarly(final String message) {
        exitEarly(() -> output.error(message), 1);
    }

    /**
     * Parses the arguments by getopt's rules and runs the tool under the given name.
     *
     * @return the exit status
     */
    public final int execute(final String name, final String... args) {
        final CommandLine line = commandLine(name);
        final Getopt getopt = Getopt.parse(line.getCommandSpec(), args);
        parseError = getopt.error();
        return line.execute(getopt.arguments());
    }

    /** Returns the picocli command line of this tool, with the given command name. */
    public final CommandLine commandLine(final String name) {
        final CommandLine line = new CommandLine(this).setExpandAtFiles(false).setOverwrittenOptionsAllowed(true);
        line.getCommandSpec().name(name);
        return line;
    }
}
