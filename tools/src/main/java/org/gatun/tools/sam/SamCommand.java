package org.gatun.tools.sam;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import org.gatun.ipc.IpcException;
import org.gatun.tools.cli.Tool;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code gatun sam -- COMMAND} command, which supervises a program that uses {@link org.gatun.client.Sam}. */
@Command(
        name = "sam",
        mixinStandardHelpOptions = true,
        description = "Supervises a program that uses org.gatun.client.Sam. Warns, kills and restarts it according "
                + "to its recovery policy.",
        footer = {
            "",
            "The exit status is that of the program's last run, 128 + the signal number if a signal killed it, or 127 if "
                    + "it cannot be started.",
            "SIGTERM, SIGINT and SIGHUP are forwarded to the program. The supervisor exits when the program does."
        })
public final class SamCommand implements Callable<Integer> {
    private static final int CANNOT_START = 127;

    @Parameters(
            paramLabel = "<word>",
            arity = "1..*",
            description = "The command to run. Put -- before it if it has options.")
    private List<String> command;

    private static void log(final String text) {
        System.err.println("gatun sam: " + text);
    }

    @Override
    public Integer call() throws InterruptedException {
        try {
            return new SamSupervisor(command, Tool.endpoint(), SamCommand::log).run();
        } catch (final IpcException e) {
            log(e.getMessage());
            return 1;
        } catch (final IOException e) {
            log(e.getMessage());
            return CANNOT_START;
        }
    }
}
