package org.gatun.bench.client;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;
import org.gatun.bench.compare.MachineDescription;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code bench client}: runs the benchmarks of this package in alternating order, and prints their medians. */
@Command(
        name = "client",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Measures with JMH the time from sending 64 bytes to their delivery to the sender, on a ring of "
                + "one node, beside Aeron and JGroups. Busy-polling needs two idle CPUs. Does not need root.")
public final class ClientBenchmarkCommand implements Callable<Integer> {
    /** The daemon starts C2 after ten seconds, and that compiles slowly while the engine and the client keep two CPUs busy. */
    private static final int DAEMON_WARMUP_S = 16;

    private static final List<Row> ROWS = List.of(
            new Row("CpgBenchmark.busyPolling", LocalEngine.SPINNING_DAEMON),
            new Row("CpgBenchmark.claimAndCommit", LocalEngine.SPINNING_DAEMON),
            new Row("GroupBenchmark.busyPolling", LocalEngine.SPINNING_DAEMON),
            new Row("GroupBenchmark.claimAndCommit", LocalEngine.SPINNING_DAEMON),
            new Row("AeronBenchmark.busyPolling", null),
            new Row("CpgBenchmark.blocking", LocalEngine.DAEMON),
            new Row("CpgBenchmark.blocking", LocalEngine.COROSYNC),
            new Row("GroupBenchmark.blocking", LocalEngine.DAEMON),
            new Row("GroupBenchmark.blocking", LocalEngine.EMBEDDED),
            new Row("JGroupsBenchmark.blocking", null),
            new Row("ReplicaBenchmark.submit", LocalEngine.DAEMON),
            new Row("CpgBenchmark.pipelined", LocalEngine.SPINNING_DAEMON),
            new Row("CpgBenchmark.pipelined", LocalEngine.COROSYNC));

    /** A benchmark method and its engine, which is {@code null} for other products. */
    private record Row(String benchmark, LocalEngine engine) {
        @Override
        public String toString() {
            return benchmark.replace("Benchmark", "")
                    + (engine == null ? "" : " " + engine.name().toLowerCase(Locale.ROOT));
        }
    }

    @Parameters(
            arity = "0..1",
            paramLabel = "REGEX",
            showDefaultValue = Visibility.NEVER,
            description = "Run only the rows that match, such as Cpg.blocking.")
    private Pattern filter = Pattern.compile("");

    @Option(names = "--rounds", description = "Number of rounds; each runs every row in a new JVM.")
    private int rounds = 5;

    @Option(names = "--seconds", description = "Duration of each measurement.")
    private int seconds = 2;

    @Option(
            names = "--warmup",
            description = "Warm-up time in seconds; at least " + DAEMON_WARMUP_S + " with Gatun's daemon.")
    private int warmup = 3;

    @Option(
            names = "--allocation",
            description =
                    "Report mean times instead of percentiles. JMH's sampling allocates some tens of bytes per message itself, and this mode does not.")
    private boolean allocation;

    @Override
    public Integer call() throws RunnerException {
        final Map<Row, List<RunResult>> results = new LinkedHashMap<>();
        for (final Row row : ROWS) {
            if (filter.matcher(row.toString()).find()) {
                final String obstacle = row.engine == null ? "" : row.engine.obstacle();
                if (obstacle.isEmpty()) {
                    results.put(row, new ArrayList<>());
                } else {
                    System.err.println("skipping " + row + ": " + obstacle);
                }
            }
        }
        if (results.isEmpty() || rounds < 1) {
            System.err.println("nothing to run; the rows are " + ROWS);
            return 2;
        }
        final List<Row> rows = List.copyOf(results.keySet());
        for (int round = 1; round <= rounds; round++) {
            for (final Row row : round % 2 == 1 ? rows : rows.reversed()) {
                System.err.printf("round %d of %d: %-39s", round, rounds, row);
                results.get(row).add(run(row));
                System.err.println(format(List.of(results.get(row).getLast())));
            }
        }
        System.out.println("medians of " + rounds + " rounds; " + MachineDescription.text());
        results.forEach((row, runs) -> System.out.printf("%-39s%s%n", row, format(runs)));
        return 0;
    }

    private RunResult run(final Row row) throws RunnerException {
        final boolean isDaemon = row.engine == LocalEngine.DAEMON || row.engine == LocalEngine.SPINNING_DAEMON;
        final ChainedOptionsBuilder options = new OptionsBuilder()
                .include(Pattern.quote("." + row.benchmark) + "$")
                .addProfiler(GCProfiler.class)
                .shouldFailOnError(true)
                .verbosity(VerboseMode.SILENT)
                .forks(1)
                .warmupIterations(isDaemon ? Math.max(warmup, DAEMON_WARMUP_S) : warmup)
                .warmupTime(TimeValue.seconds(1))
                // The GC profiler counts the tear-down in the last iteration, so allocation is taken from the first.
                .measurementIterations(2)
                .measurementTime(TimeValue.milliseconds(seconds * 500L))
                .jvmArgsAppend(
                        "-XX:+UseSerialGC",
                        "-Dlogback.configurationFile=org/gatun/bench/client/logback.xml",
                        "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED");
        if (allocation && !row.benchmark.endsWith("pipelined")) {
            options.mode(Mode.AverageTime);
        }
        return new Runner((row.engine == null ? options : options.param("engine", row.engine.name())).build())
                .runSingle();
    }

    private static String format(final List<RunResult> runs) {
        final double mean = median(runs, run -> run.getPrimaryResult().getScore());
        final String speed = switch (runs.getFirst().getParams().getMode()) {
            case Throughput -> String.format(Locale.ROOT, "%11.2f million messages/s", mean);
            case AverageTime -> String.format(Locale.ROOT, "mean %22.1f us", mean);
            default ->
                String.format(Locale.ROOT, "p50 %7.1f us  p99 %7.1f us", percentile(runs, 50), percentile(runs, 99));
        };
        final double bytes = median(
                runs,
                run -> run.getSecondaryResults()
                        .get("gc.alloc.rate.norm")
                        .getStatistics()
                        .getMin());
        return String.format(Locale.ROOT, "%s %8.1f bytes", speed, bytes);
    }

    private static double percentile(final List<RunResult> runs, final double rank) {
        return median(runs, run -> run.getPrimaryResult().getStatistics().getPercentile(rank));
    }

    private static double median(final List<RunResult> runs, final ToDoubleFunction<RunResult> value) {
        final double[] sorted = runs.stream().mapToDouble(value).sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }
}
