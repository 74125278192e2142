package org.gatun.bench.compare;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.gatun.bench.local.LocalLatencyProgram;
import org.gatun.bench.local.LocalTransport;
import org.gatun.test.engines.Cluster;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code bench local}: measures the round-trip latency between a Java client and its engine on a single-node ring,
 * without network delay.
 */
@Command(
        name = "local",
        mixinStandardHelpOptions = true,
        description = "Measures the round-trip latency of 64-byte messages that a Java program sends to itself, one "
                + "at a time: through the daemon, through an embedded engine, and through Aeron IPC to another thread. "
                + "Prints the median over all rounds and, in parentheses, the ratio to the first variant. Needs root.")
public final class LocalLatencyBenchmark implements Callable<Integer> {
    private static final int BYTES = 64;
    private static final List<String> PERCENTILES = List.of("p50", "p90", "p99");
    private static final double NS_PER_US = 1000;

    @Option(
            names = "--transports",
            split = ",",
            defaultValue = "DAEMON,EMBEDDED,AERON",
            paramLabel = "NAME",
            description = "What to measure: ${COMPLETION-CANDIDATES}. Default: all.")
    private List<LocalTransport> transports;

    @Option(
            names = "--rounds",
            defaultValue = "5",
            description = "Number of rounds; each starts and measures every variant. Default: ${DEFAULT-VALUE}.")
    private int rounds;

    @Option(
            names = "--seconds",
            defaultValue = "2",
            description = "Duration of each measurement. Default: ${DEFAULT-VALUE}.")
    private double seconds;

    @Option(names = "--warmup", defaultValue = "5", description = "Warm-up time in seconds. Default: ${DEFAULT-VALUE}.")
    private double warmup;

    @Option(
            names = "--no-real-time",
            description = "Run the daemon without real-time priority (sched_rr: no), like an embedded engine.")
    private boolean noRealTime;

    @Override
    public Integer call() {
        final Map<LocalTransport, Map<String, MetricSamples>> results = new EnumMap<>(LocalTransport.class);
        for (int round = 0; round < rounds; round++) {
            // Alternate the order in each round.
            for (final LocalTransport transport : round % 2 == 0 ? transports : transports.reversed()) {
                final Map<String, MetricSamples> samples = results.computeIfAbsent(transport, key -> new HashMap<>());
                measure(transport)
                        .forEach((name, value) -> samples.computeIfAbsent(name, key -> new MetricSamples())
                                .add(value));
            }
        }
        System.out.println("round trip to the engine in us, " + BYTES + " bytes, " + MachineDescription.hardware()
                + ", " + MachineDescription.software());
        final Map<String, MetricSamples> first = results.get(transports.getFirst());
        for (final LocalTransport transport : transports) {
            System.out.printf("%-32s", transport.text());
            for (final String name : PERCENTILES) {
                final double median = results.get(transport).get(name).median();
                System.out.printf(
                        Locale.ROOT,
                        "  %s %7.1f (%4.2f)",
                        name,
                        median / NS_PER_US,
                        median / first.get(name).median());
            }
            System.out.println();
        }
        return 0;
    }

    private Map<String, Double> measure(final LocalTransport transport) {
        try (Cluster cluster = ComparedImplementation.GATUN.cluster(
                RingTransportVariant.KNET.settings(), new BenchmarkRingOptions(1, !noRealTime, false))) {
            if (transport == LocalTransport.DAEMON) {
                cluster.start();
            }
            final Process program = new ProcessBuilder(cluster.engine(1).host().onHost(command(transport)))
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            try (BufferedReader output = program.inputReader()) {
                final String line = output.readLine();
                if (line == null) {
                    throw new IllegalStateException("the program returned no result: transport=" + transport);
                }
                return CpgLoadProcess.numbers(line);
            } finally {
                program.destroyForcibly();
            }
        } catch (final IOException e) {
            throw new UncheckedIOException("the program failed to start", e);
        }
    }

    private List<String> command(final LocalTransport transport) {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                // Aeron's buffers need access to the JDK's internal Unsafe.
                "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                LocalLatencyProgram.class.getName(),
                transport.name(),
                Integer.toString(BYTES),
                Double.toString(warmup),
                Double.toString(seconds));
    }
}
