package org.gatun.test.chaos;

import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Implements {@code bin/chaos}: runs {@link ChaosRing} once for a given seed, or with consecutive seeds for a number of
 * minutes.
 *
 * <p>A seed generates a ring of three to five hosts, a workload and faults. Afterwards there must be one quorate ring,
 * and the clients' events must satisfy extended virtual synchrony. The bugs of C corosync in {@code docs/FINDINGS.md}
 * are recognised from its log, and counted. Meanwhile a {@link StatusChecker} judges the health that each host reports,
 * and after the faults all nodes must report {@code OK} again.
 */
@Command(
        name = "chaos",
        description = "Injects faults into rings of C corosync and Gatun on test hosts; needs root.",
        mixinStandardHelpOptions = true,
        subcommands = {CompareCommand.class, FailoverCommand.class, SoakCommand.class, WritesCommand.class})
public final class ChaosCommand implements Runnable {
    @Option(
            names = "--minutes",
            paramLabel = "N",
            description = "run consecutive seeds for N minutes; by default a single run")
    private int minutes;

    @Option(names = "--seed", paramLabel = "N", description = "the first seed; by default derived from the clock")
    private long seed = System.currentTimeMillis() / 1000;

    @Option(names = "--steps", paramLabel = "N", description = "the number of faults per run: ${DEFAULT-VALUE}")
    private int steps = 30;

    @Option(names = "--debug", description = "engines log at debug level")
    private boolean debug;

    private final ChaosSummary summary = new ChaosSummary();

    /** Runs the command, and exits with status 1 if a run failed. */
    public static void main(final String[] arguments) {
        final ChaosCommand runs = new ChaosCommand();
        final int status = new CommandLine(runs).execute(arguments);
        System.exit(status != 0 ? status : runs.summary.allPassed() ? 0 : 1);
    }

    @Override
    public void run() {
        final long endNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(minutes);
        long count = 0;
        do {
            run(ChaosPlan.of(seed + count++, steps));
        } while (System.nanoTime() - endNs < 0);
        System.out.print(summary);
    }

    private void run(final ChaosPlan plan) {
        final long startNs = System.nanoTime();
        System.out.print(plan + " ");
        System.out.flush();
        try {
            ChaosRing.run(plan, debug, summary);
            System.out.println("ok " + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs) + " s");
        } catch (final AssertionError e) {
            System.out.println("FAILED");
            System.out.println(e.getMessage());
            e.getCause().printStackTrace(System.out);
        }
    }
}
