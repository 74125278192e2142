package org.gatun.sim;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.SimWorkload;
import org.gatun.sim.run.LatencySimulation;
import org.gatun.sim.run.ScalabilitySimulation;
import org.gatun.sim.run.WriterSimulation;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code bin/gatun sim} command, which runs seeded cluster simulations. */
@Command(
        name = "gatun sim",
        sortOptions = false,
        description =
                "Runs simulated clusters under faults, each from a seed, and checks what their nodes and clients observed. The same seed gives the same run."
                        + " Exit status 1: a run failed.")
public final class SimCommand implements Callable<Integer> {
    /** Maximum cluster size. Larger clusters exceed the frame limit of a run. */
    private static final int NODES_MAX = 128;

    @Option(names = "--seed", paramLabel = "N", description = "The first seed. Default: ${DEFAULT-VALUE}.")
    private long seed = 1;

    @Option(
            names = "--seeds",
            paramLabel = "N",
            description = "Number of consecutive seeds. Default: ${DEFAULT-VALUE}.")
    private long seeds = 1;

    @Option(names = "--minutes", paramLabel = "N", description = "Keeps running consecutive seeds for N minutes.")
    private double minutes;

    @Option(
            names = "--time-limit",
            paramLabel = "SECONDS",
            description = "A seed fails if it runs for longer than this in wall-clock time. Shrinking a failed run"
                    + " stops after the same time. Default: ${DEFAULT-VALUE}.")
    private int timeLimitS = SimRunner.DEFAULT_TIME_LIMIT_S;

    @Option(
            names = "--safety",
            description = "Runs clusters with the default timeouts and the real knet through"
                    + " scheduled faults, and checks every view against the guarantees.")
    private boolean safety;

    @Option(names = "--racks", description = "With --safety, runs rings of 16 to 128 nodes in which racks fail.")
    private boolean racks;

    @Option(
            names = "--reloads",
            description = "With --safety, runs reloads that add, remove, reweigh and move nodes, with slow disks.")
    private boolean reloads;

    @Option(
            names = "--engine",
            paramLabel = "ENGINE",
            description =
                    "With --safety, the engine on all nodes: ${COMPLETION-CANDIDATES}. Default: chosen by the seed.")
    private ClusterPlan.Engine engine;

    @Option(
            names = "--load",
            paramLabel = "LOAD",
            description =
                    "What clients send: ${COMPLETION-CANDIDATES}. Default: SMALL, BIG, SERIAL or SPARSE, chosen by the seed.")
    private SimWorkload load;

    @Option(
            names = "--faults",
            paramLabel = "N",
            split = ",",
            description = "Injects only these faults of the seed's schedule, as printed when a failed run is shrunk.")
    private List<Integer> faults;

    @Option(
            names = "--threads",
            paramLabel = "N",
            description = "Number of seeds to run in parallel. Default: one per CPU.")
    private int threads = Runtime.getRuntime().availableProcessors();

    @Option(
            names = "--traces",
            paramLabel = "DIR",
            description = "Writes the node and client traces of failed runs, one directory per seed.")
    private Path traces;

    @Option(
            names = "--scale",
            paramLabel = "N",
            split = ",",
            description = "Runs clusters of the given sizes, in which one node after another"
                    + " is killed and no other fault occurs. Prints their costs in simulated time.")
    private List<Integer> sizes = List.of();

    @Option(
            names = "--latency",
            paramLabel = "N",
            split = ",",
            description = "Runs lightly loaded rings of the given sizes, with and without Gatun's extensions."
                    + " Prints their latency in one-way delays, and their datagrams per message.")
    private List<Integer> latencySizes = List.of();

    @Option(
            names = "--writers",
            paramLabel = "N",
            split = ",",
            description = "With --latency: this many nodes, or all if there are fewer, send each message as soon as"
                    + " they have received their previous one.")
    private List<Integer> writerCounts = List.of();

    @Option(
            names = "--bytes",
            paramLabel = "N",
            split = ",",
            description = "The lengths of the messages of --writers, up to a million. Default: 200.")
    private List<Integer> messageLengths = List.of(200);

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    @SuppressWarnings("UnusedVariable") // Declares the option only.
    private boolean help;

    @Spec
    private CommandSpec spec;

    private SimCommand() {}

    public static void main(final String[] arguments) {
        System.exit(new CommandLine(new SimCommand()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException {
        if (threads < 1 || seeds < 1 || timeLimitS < 1 || minutes < 0) {
            throw new ParameterException(
                    spec.commandLine(), "--threads, --seeds and --time-limit must be at least 1, --minutes at least 0");
        }
        if (sizes.stream().anyMatch(nodes -> nodes < 3 || nodes > NODES_MAX)) {
            throw new ParameterException(spec.commandLine(), "--scale requires 3 to " + NODES_MAX + " nodes");
        }
        if (latencySizes.stream().anyMatch(nodes -> nodes < 2 || nodes > NODES_MAX)) {
            throw new ParameterException(spec.commandLine(), "--latency requires 2 to " + NODES_MAX + " nodes");
        }
        if (writerCounts.stream().anyMatch(count -> count < 1 || latencySizes.isEmpty())
                || messageLengths.stream().anyMatch(bytes -> bytes < 0 || bytes > 1_000_000)) {
            throw new ParameterException(
                    spec.commandLine(), "--writers requires --latency, at least one writer, and 0 to 1000000 --bytes");
        }
        if (safety ? load != null || !sizes.isEmpty() : engine != null) {
            throw new ParameterException(
                    spec.commandLine(), "--engine needs --safety, which takes no --load or --scale");
        }
        if ((racks || reloads) && (!safety || engine != null || racks == reloads)) {
            throw new ParameterException(
                    spec.commandLine(), "--racks and --reloads need --safety, and exclude each other and --engine");
        }
        SimLog.off();
        final long endNs = System.nanoTime() + (long) (minutes * 60e9);

        if (!writerCounts.isEmpty()) {
            System.out.println(WriterSimulation.HEADER);
            latencySizes.forEach(this::printWriters);
            return 0;
        }
        if (!latencySizes.isEmpty()) {
            System.out.println(LatencySimulation.HEADER);
            for (final int nodes : latencySizes) {
                System.out.println(LatencySimulation.of(nodes, ClusterPlan.Engine.C_STAND_IN));
                System.out.println(LatencySimulation.of(nodes, ClusterPlan.Engine.GATUN));
            }
            return 0;
        }
        if (!sizes.isEmpty()) {
            System.out.println(ScalabilitySimulation.HEADER);
            sizes.forEach(nodes -> System.out.println(ScalabilitySimulation.of(nodes)));
            return 0;
        }
        final SimRunner runner = runner();
        runner.traces = traces;
        runner.faults = faults;
        runner.timeLimit = Duration.ofSeconds(timeLimitS);
        final SimSummary summary = runner.run(seed, seeds, endNs, threads);
        return summary.failed.isEmpty() ? 0 : 1;
    }

    private SimRunner runner() {
        if (!safety) {
            return SimRunner.random(load, System.out);
        }
        if (reloads) {
            return SimRunner.reloads(System.out);
        }
        return racks ? SimRunner.racks(System.out) : SimRunner.safety(engine, System.out);
    }

    private void printWriters(final int nodes) {
        writerCounts.stream().map(count -> Math.min(count, nodes)).distinct().forEach(writers -> {
            for (final int bytes : messageLengths) {
                System.out.println(WriterSimulation.of(nodes, ClusterPlan.Engine.C_STAND_IN, writers, bytes));
                System.out.println(WriterSimulation.of(nodes, ClusterPlan.Engine.GATUN, writers, bytes));
            }
        });
    }
}
