package org.gatun.test.faults;

import java.util.regex.Pattern;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Implements {@code bin/faults}, which injects errors and delays into each of an engine's native calls.
 *
 * <p>It discovers the native call sites of an engine's life cycle. Each then fails with each error in
 * {@code errors.txt}, or blocks for five seconds. The engine must keep running, or exit with its own error message if
 * it cannot start. The other nodes' ring must survive, and no group member may miss a message.
 */
@Command(
        name = "faults",
        mixinStandardHelpOptions = true,
        description = "Makes each native call of the engine fail or stall, one at a time; needs root.")
public final class FaultCommand implements Runnable {
    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "time limit; by default runs until every fault has been injected")
    private long seconds = Integer.MAX_VALUE;

    @Option(names = "--only", paramLabel = "REGEX", description = "only faults whose names match")
    private String only = "";

    @Option(
            names = "--transport",
            paramLabel = "NAME",
            description = "${COMPLETION-CANDIDATES}; by default ${DEFAULT-VALUE}")
    private ClusterTransport transport = ClusterTransport.UDPU_IPV4;

    @Option(names = "--mix", paramLabel = "LETTERS", description = "the three engines: GCC, or LCC with libknet")
    private String mix = "GCC";

    private final FaultCampaign runs = new FaultCampaign();

    /** Runs the command, and exits with status 1 if the engine did not tolerate a fault. */
    public static void main(final String[] arguments) {
        final FaultCommand command = new FaultCommand();
        final int status = new CommandLine(command).execute(arguments);
        System.exit(status != 0 ? status : command.runs.findings().isEmpty() ? 0 : 1);
    }

    @Override
    public void run() {
        final Pattern pattern = Pattern.compile(only);
        try (FaultRing ring = new FaultRing(new EngineMix(mix), ClusterSettings.QUICK.withTransport(transport))) {
            runs.run(ring, fault -> pattern.matcher(fault).find(), seconds);
        }
        System.out.print(runs);
    }
}
