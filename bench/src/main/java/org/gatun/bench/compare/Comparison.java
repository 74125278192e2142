package org.gatun.bench.compare;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.Network;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Base class of the commands that compare implementations. It runs the rounds, with the contenders in alternating
 * order, saves each run to a CSV file, and prints the table. Each instance runs once.
 */
@Command(mixinStandardHelpOptions = true, showDefaultValues = true)
abstract class Comparison implements Callable<Integer> {
    /** The default token timeout of corosync. */
    static final int DEFAULT_TOKEN_MS = 3000;
    /** The time that a run may take in addition to its loads, before its processes are killed. */
    private static final int GRACE_S = 90;

    @Option(
            names = "--engines",
            split = ",",
            paramLabel = "NAME",
            description = {
                "What to measure: ${COMPLETION-CANDIDATES}.",
                "TUNED is C corosync with short retransmission timers and small frames. MIXED alternates C corosync and "
                        + "Gatun nodes. JGROUPS is a library inside the load programs, without IPC, encryption or real-time "
                        + "priority; its CPU time and memory include theirs. LARGE_WINDOW is C corosync with "
                        + "window_size 1000 and max_messages 200. MINIMAL is a lower limit: a process on each node that orders "
                        + "datagrams, without encryption, retransmission or membership."
            })
    List<Contender> contenders;

    @Option(
            names = "--baseline",
            paramLabel = "DIRECTORY",
            description = "Also measure another build of Gatun, as BASELINE. The directory is its target/image.")
    private Path baseline;

    @Option(
            names = {"--jvm-options", "--jgroups-options"},
            split = ",",
            paramLabel = "OPTION",
            description =
                    "JVM options for the Java programs on the nodes, except engines, such as -XX:TieredStopAtLevel=1.")
    List<String> jvmOptions = List.of();

    @Option(names = "--rounds", description = "Number of rounds.")
    int rounds;

    @Option(
            names = "--ring",
            description = "Transport: UDPU, KNET (not encrypted), ENCRYPTED (knet with aes256 and sha256).")
    RingTransport ring = RingTransport.ENCRYPTED;

    @Option(names = "--two-node", description = "Set two_node in rings of two nodes.")
    private boolean isTwoNode;

    @Option(
            names = "--from",
            paramLabel = "FILE.csv",
            description = "Read the values from this file instead of measuring. Does not need root.")
    private Path from;

    @Spec
    private CommandSpec spec;

    private Results results;

    /** The arguments are the defaults of {@code --rounds} and {@code --engines}. */
    Comparison(final int rounds, final Contender... contenders) {
        this.rounds = rounds;
        this.contenders = List.of(contenders);
    }

    /** Checks the options with {@link #require}, and returns a description of the measurement. */
    abstract String prepare();

    /** Measures the contenders in the given order, and passes the values to {@link #add}. Rounds start at 1. */
    abstract void measure(int round, List<Contender> order);

    /** Calls {@link #measure} for each round. A command that keeps its rings across rounds wraps this method. */
    void measureRounds() {
        for (int round = 1; round <= rounds; round++) {
            measure(round, round % 2 == 1 ? contenders : contenders.reversed());
        }
    }

    /** Returns whether this command can measure a contender. */
    boolean supports(final Contender contender) {
        return !List.of(Contender.MINIMAL, Contender.EMBEDDED, Contender.ZOOKEEPER, Contender.ETCD)
                .contains(contender);
    }

    /** Returns the file that receives the values of each run. */
    Path csv() {
        return CheckoutPaths.work("bench").resolve(spec.name() + ".csv");
    }

    /** Returns the file for the values behind a plot. */
    static Path csvOf(final Path plot) {
        return Path.of(plot.toString().replaceFirst("([.]svg)?$", ".csv"));
    }

    /** Presents the results of all rounds. */
    void report(final Results all) {
        System.out.print(all.table(UnaryOperator.identity()));
    }

    @Override
    public final Integer call() throws IOException {
        require(rounds >= 1, "--rounds must be positive");
        if (from == null) {
            measureAll();
        } else {
            results = Results.parse(Files.readAllLines(from));
        }
        report(results);
        return results.total(Metric.FAILURES) == 0 ? 0 : 1;
    }

    private void measureAll() {
        contenders.forEach(contender -> require(supports(contender), spec.name() + " does not measure " + contender));
        if (baseline == null) {
            require(!contenders.contains(Contender.BASELINE), "BASELINE needs --baseline");
        } else {
            require(Files.isExecutable(baselineEngine()), "--baseline: not an executable: " + baselineEngine());
            contenders = Stream.concat(contenders.stream(), Stream.of(Contender.BASELINE))
                    .distinct()
                    .toList();
        }
        final String jgroups = "; JGroups without IPC or encryption"
                + (jvmOptions.isEmpty() ? "" : ", with " + String.join(" ", jvmOptions));
        results = new Results(
                ring.description + (isTwoNode ? "; two_node" : "") + "; " + prepare() + "; " + rounds + " rounds; "
                        + MachineDescription.text() + (contenders.contains(Contender.JGROUPS) ? jgroups : ""),
                new ArrayList<>());
        save();
        System.out.println("writing " + csv());
        measureRounds();
        System.out.println();
    }

    private Path baselineEngine() {
        return baseline.toAbsolutePath().resolve("sbin/gatund");
    }

    /** Creates a cluster of a contender's engines without starting it. */
    final Cluster cluster(
            final Contender contender,
            final ClusterSettings settings,
            final int nodes,
            final IntFunction<Network> network) {
        final Cluster cluster = Cluster.on(network, contender.mix(nodes), settings.with(contender.totemLines()));
        if (isTwoNode && nodes == 2) {
            cluster.engines()
                    .forEach(engine -> engine.editConfiguration(
                            text -> text.replace("quorum {\n", "quorum {\n    two_node: 1\n")));
        }
        if (contender == Contender.BASELINE) {
            // The wrapper replaces the program of the command line, and keeps its arguments.
            final String program = baselineEngine().toString();
            cluster.engines().forEach(engine -> engine.setWrapper("sh", "-c", "shift; exec \"$0\" \"$@\"", program));
        }
        return cluster;
    }

    /** Creates a ring with the default timers, without starting it. */
    final MeasuredRing createRing(final NetworkScenario scenario, final Contender contender) {
        final int nodes = scenario.nodes();
        return switch (contender) {
            case JGROUPS -> new JGroupsRing(scenario.createNetwork(nodes), jvmOptions);
            case MINIMAL -> new MinimalRing(scenario.createNetwork(nodes));
            default ->
                new LibcpgRing(cluster(
                        contender, ring.settings.withTokenMs(DEFAULT_TOKEN_MS), nodes, scenario::createNetwork));
        };
    }

    final void add(final String row, final Contender contender, final int round, final Map<Metric, Double> values) {
        results.runs().add(new Results.Run(row, contender, round, values));
        System.out.println("round " + round + ", " + contender.text() + ", " + row + ": " + new TreeMap<>(values));
        save();
    }

    private void save() {
        try {
            Files.writeString(csv(), results.csv());
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Exits with a usage error unless the condition holds. */
    final void require(final boolean condition, final String message) {
        if (!condition) {
            throw new ParameterException(spec.commandLine(), message);
        }
    }

    /** Rejects contenders that have no engine process. */
    final void requireEngines() {
        require(!contenders.contains(Contender.JGROUPS), "JGROUPS has no engine to measure");
    }

    /** Rejects networks on which the minimal ordering would stall. */
    final void requireNoLossForMinimal(final List<NetworkScenario> scenarios) {
        final boolean hasLoss =
                scenarios.stream().anyMatch(row -> row.parameters().get(NetworkScenario.LOSS) > 0);
        require(!hasLoss || !contenders.contains(Contender.MINIMAL), "MINIMAL cannot recover from loss");
    }

    /** Kills all child processes if a run takes much longer than its loads, unless the result is cancelled. */
    static Future<?> watchdog(final String run, final double loadSeconds) {
        return CompletableFuture.runAsync(
                () -> {
                    System.err.println("timed out: " + run);
                    ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly);
                },
                CompletableFuture.delayedExecutor(GRACE_S + (long) loadSeconds, TimeUnit.SECONDS));
    }

    static void sleep(final double seconds) {
        try {
            Thread.sleep(Math.round(seconds * 1000));
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
