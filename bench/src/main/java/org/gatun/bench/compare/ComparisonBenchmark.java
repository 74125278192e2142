package org.gatun.bench.compare;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.gatun.test.engines.ProcessUsage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code bench compare}: measures a C corosync ring and a Gatun ring alternately under the same load, for several
 * rounds. The engines run with their defaults, including real-time priority, on hosts connected by a Linux bridge.
 */
@Command(
        name = "compare",
        mixinStandardHelpOptions = true,
        description =
                "Runs the same libcpg load on a C ring and on a Gatun ring, alternately, and prints medians and ratios. "
                        + "Needs root.")
public final class ComparisonBenchmark implements Callable<Integer> {
    /** Seconds discarded at the start of a measurement, until the load is steady. */
    private static final double SETTLE_S = 0.5;

    @Option(
            names = "--engines",
            split = ",",
            defaultValue = "corosync,gatun",
            paramLabel = "NAME",
            description = {
                "What to measure: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.",
                "JGROUPS is not directly comparable: it is a library (with the SEQUENCER stack) inside the Java load "
                        + "programs. It uses no IPC, encryption or real-time priority, and its CPU time and memory "
                        + "include those of the load programs."
            })
    private List<ComparedImplementation> contenders;

    @Option(
            names = "--rounds",
            defaultValue = "5",
            description = "Number of rounds; each starts and measures a new ring. Default: ${DEFAULT-VALUE}.")
    private int rounds;

    @Option(
            names = "--seconds",
            defaultValue = "4",
            description = "Duration of each measurement. Default: ${DEFAULT-VALUE}.")
    private double seconds;

    @Option(
            names = "--warmup",
            defaultValue = "7",
            description = "Warm-up time in seconds for each load on a new ring. Default: ${DEFAULT-VALUE}.")
    private double warmup;

    @Option(
            names = "--nodes",
            defaultValue = "3",
            description = "Number of nodes. With 1, loads that need a second node are skipped. Default: "
                    + "${DEFAULT-VALUE}.")
    private int nodes;

    @Option(
            names = "--ring",
            defaultValue = "encrypted",
            description = "Transport: UDPU, KNET (not encrypted), ENCRYPTED (knet with aes256 and sha256). Default: "
                    + "${DEFAULT-VALUE}.")
    private RingTransportVariant ring;

    @Option(
            names = "--loads",
            split = ",",
            defaultValue = "STARTUP,SELF_DELIVERY,ROUND_TRIP,OPEN_LOOP,THROUGHPUT",
            paramLabel = "MODE",
            description = "What to measure: STARTUP (startup time, memory and CPU time), SELF_DELIVERY and ROUND_TRIP "
                    + "(closed-loop latency), OPEN_LOOP (self-delivery latency at 1000 messages a second, "
                    + "measured from each scheduled send time), THROUGHPUT, IDLE (CPU time and datagrams "
                    + "without load; CPU time has a resolution of 10 ms). Default: all but IDLE.")
    private Set<BenchmarkWorkload.Mode> modes;

    @Option(
            names = "--states",
            split = ",",
            defaultValue = "COLD,WARM,BUSY",
            paramLabel = "STATE",
            description =
                    "Ring states to measure: COLD (just started, 20 messages a second), WARM (after some load), BUSY "
                            + "(while the other nodes saturate it). Default: all.")
    private Set<BenchmarkWorkload.State> states;

    @Option(
            names = "--no-real-time",
            description = "Run engines without real-time priority (sched_rr: no). Otherwise they starve the load "
                    + "programs when both share all CPUs.")
    private boolean noRealTime;

    @Option(
            names = "--pinned",
            description = "Pin each engine to its own CPU, in order, as long as there are enough CPUs.")
    private boolean pinned;

    @Option(
            names = "--no-cpu-idle",
            description = "Keep CPUs out of idle states by running a lowest-priority busy loop on each.")
    private boolean noCpuIdle;

    @Option(
            names = "--report",
            paramLabel = "FILE.svg",
            description = "Write bar charts of the medians to this file. Needs fontconfig and an installed font.")
    private Path report;

    @Option(
            names = "--fail-if-slower",
            description = "Exit with status 1 if Gatun is worse than C corosync in p50 or p99 latency, startup time "
                    + "or throughput.")
    private boolean failIfSlower;

    @Override
    public Integer call() {
        if (nodes < 1 || rounds < 1) {
            System.err.println("out of range: nodes=" + nodes + ", rounds=" + rounds);
            return 2;
        }
        final List<BenchmarkWorkload> loads = BenchmarkWorkload.ALL.stream()
                .filter(load -> modes.contains(load.mode()) && states.contains(load.state()))
                .filter(load -> nodes > 1 || !load.needsOthers())
                .toList();
        if (loads.isEmpty()) {
            System.err.println("nothing to measure: loads=" + modes + ", states=" + states + ", nodes=" + nodes);
            return 2;
        }
        final BenchmarkResults results = new BenchmarkResults(loads);
        final BenchmarkRingOptions options = new BenchmarkRingOptions(nodes, !noRealTime, pinned);
        final CpuSleepPreventer spinners = new CpuSleepPreventer(noCpuIdle);
        try {
            for (int round = 1; round <= rounds; round++) {
                // Alternate the order in each round.
                for (final ComparedImplementation contender : round % 2 == 1 ? contenders : contenders.reversed()) {
                    System.out.println("round " + round + " of " + rounds + ": " + contender.text());
                    // Rotate the sender: the node that holds the idle token does not have to wait for it.
                    measure(contender, options, 1 + (round - 1) % nodes, loads, results);
                }
            }
        } finally {
            spinners.stop();
        }
        final String conditions = conditions();
        System.out.println();
        System.out.println(conditions);
        System.out.print(results.table());
        if (report != null) {
            Plot.write(report, results, conditions);
        }
        if (!failIfSlower) {
            return 0;
        }
        final List<String> missed = results.missed();
        missed.forEach(line -> System.out.println("missed: " + line));
        return missed.isEmpty() ? 0 : 1;
    }

    private void measure(
            final ComparedImplementation contender,
            final BenchmarkRingOptions options,
            final int sender,
            final List<BenchmarkWorkload> loads,
            final BenchmarkResults results) {
        try (MeasuredRing measured = contender.ring(ring.settings(), options, sender)) {
            final long beginNs = System.nanoTime();
            measured.start();
            final Map<String, Double> costs = new HashMap<>(Map.of(
                    BenchmarkWorkload.Metric.STARTUP_TIME,
                    (System.nanoTime() - beginNs) / 1e9,
                    BenchmarkWorkload.Metric.STARTUP_MEMORY,
                    memory(measured),
                    BenchmarkWorkload.Metric.STARTUP_CPU,
                    measured.cpuTimeMs() / nodes));
            measured.join();
            BenchmarkWorkload.State state = BenchmarkWorkload.State.COLD;
            for (final BenchmarkWorkload load : loads) {
                if (load.state() != state) {
                    state = load.state();
                    prepare(state, measured, loads);
                }
                if (load != BenchmarkWorkload.STARTUP) {
                    add(results, contender, load, measure(measured, load));
                }
            }
            if (loads.contains(BenchmarkWorkload.STARTUP)) {
                costs.put(BenchmarkWorkload.Metric.LOADED, memory(measured));
                add(results, contender, BenchmarkWorkload.STARTUP, costs);
            }
        }
    }

    private Map<String, Double> measure(final MeasuredRing measured, final BenchmarkWorkload load) {
        if (load.mode() == BenchmarkWorkload.Mode.IDLE) {
            return measureIdle(measured);
        }
        final double settle = load.state() == BenchmarkWorkload.State.COLD ? 0 : SETTLE_S;
        final double before = measured.cpuTimeMs();
        final Map<String, Double> numbers = new HashMap<>(measured.measure(load, settle, load.seconds(seconds)));
        final double usedMs = measured.cpuTimeMs() - before;
        // The CPU time includes the messages sent during the settling period.
        final Double rate = numbers.get("rate");
        if (rate != null) {
            numbers.put(BenchmarkWorkload.Metric.CPU, usedMs * 1000 / (rate * (settle + seconds)));
        }
        return numbers;
    }

    private Map<String, Double> measureIdle(final MeasuredRing measured) {
        sleep(warmup);
        final double cpuMs = measured.cpuTimeMs();
        final long datagrams = measured.pids().map(ProcessUsage::datagramsSent).sum();
        sleep(seconds);
        return Map.of(
                BenchmarkWorkload.Metric.CPU,
                (measured.cpuTimeMs() - cpuMs) / seconds,
                BenchmarkWorkload.Metric.DATAGRAMS,
                (measured.pids().map(ProcessUsage::datagramsSent).sum() - datagrams) / seconds);
    }

    private static void sleep(final double durationS) {
        try {
            Thread.sleep(Math.round(durationS * 1000));
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    /** Puts the ring into the given state and warms it up. */
    private void prepare(
            final BenchmarkWorkload.State state, final MeasuredRing measured, final List<BenchmarkWorkload> loads) {
        if (state == BenchmarkWorkload.State.BUSY) {
            measured.saturate();
        }
        // Give every contender the same warm-up time, for JIT compilation.
        for (final BenchmarkWorkload load : loads) {
            if (load.state() == state && load.mode() != BenchmarkWorkload.Mode.IDLE) {
                measured.measure(load, 0, warmup);
            }
        }
    }

    private static double memory(final MeasuredRing measured) {
        return measured.residentKib() / 1024.0;
    }

    private static void add(
            final BenchmarkResults results,
            final ComparedImplementation contender,
            final BenchmarkWorkload load,
            final Map<String, Double> numbers) {
        results.add(contender, load, numbers);
        final StringBuilder line = new StringBuilder("    " + load.description() + ", " + load.bytes() + " bytes:");
        for (final BenchmarkWorkload.Metric metric : load.metrics()) {
            line.append(String.format(
                    " %s=%.1f %s", metric.name(), metric.printed(numbers.get(metric.name())), metric.unit()));
        }
        System.out.println(line);
    }

    private String conditions() {
        return (nodes == 1 ? "1 node (multi-node loads skipped)" : nodes + " nodes")
                + ", " + ring.description() + ", "
                + (noRealTime ? "normal" : "real-time") + " priority, " + rounds + " rounds of " + seconds + " s after "
                + warmup + " s of warm-up per load, a different sender in each round; "
                + MachineDescription.hardware() + (pinned ? ", one for each engine" : "")
                + (noCpuIdle ? ", idle states prevented" : "") + ", " + MachineDescription.software()
                + (contenders.contains(ComparedImplementation.JGROUPS)
                        ? "; JGroups inside the load programs, without IPC, real-time priority or encryption"
                        : "");
    }
}
