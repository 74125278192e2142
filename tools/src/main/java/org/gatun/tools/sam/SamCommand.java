package org.gatun.tools.sam;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.gatun.ipc.IpcException;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Signals;
import org.gatun.tools.cli.Tool;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code gatun sam -- COMMAND} command, which supervises a program that uses {@link org.gatun.client.Sam}. */
@Command(
        name = "sam",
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

    // The event queue is unbounded but stays short: each channel waits for its response, and quorum changes only with
    // the ring.
    private final BlockingQueue<SamInstance.Event> events = new LinkedBlockingQueue<>();

    private static void log(final String text) {
        System.err.println("gatun sam: " + text);
    }

    @Override
    public Integer call() throws InterruptedException {
        try {
            return supervise(new SamServer(events::add));
        } catch (final IpcException e) {
            log(e.getMessage());
            return 1;
        } catch (final IOException e) {
            log(e.getMessage());
            return CANNOT_START;
        }
    }

    /** Runs the command until its recovery policy no longer restarts it, and returns the last exit status. */
    private int supervise(final SamServer server) throws IOException, InterruptedException {
        for (final int signal : new int[] {LinuxAbi.SIGTERM, LinuxAbi.SIGINT, LinuxAbi.SIGHUP}) {
            Signals.handle(signal, number -> events.add(current -> current.shutDown(number)));
        }
        SamInstance instance = new SamInstance(Tool.endpoint(), events::add, SamCommand::log);
        for (int number = 1; ; number++) {
            final SamChild child = instance.launch(server, command, number);
            child.onExit(() -> events.add(current -> current.exited(child)));
            while (!instance.isOver()) {
                final long timeoutNs = instance.timeoutNs();
                final SamInstance.Event event =
                        timeoutNs < 0 ? events.take() : events.poll(timeoutNs, TimeUnit.NANOSECONDS);
                if (event == null) {
                    instance.expire();
                } else {
                    event.applyTo(instance);
                }
            }
            final SamInstance.Outcome outcome = instance.finish();
            if (outcome != SamInstance.Outcome.END) {
                log("process " + child.pid() + " failed: status=" + child.status() + ", instance=" + number);
            }
            if (outcome != SamInstance.Outcome.RESTART) {
                return child.status();
            }
            instance = instance.successor();
        }
    }
}
