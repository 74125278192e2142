package org.gatun.bench.compare;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.gatun.bench.compare.MeasuredRing.Load;
import org.gatun.test.engines.EngineKind;
import org.gatun.test.engines.ProcessUsage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code bench hop}: measures what the engines spend on each datagram, with the networks and the latency load of
 * {@link NetworkBenchmark}. CPU time and latency are measured first, with nothing attached to the engines. Each counter
 * then has its own period under the same load.
 */
@Command(
        name = "hop",
        description = "Measures the engines' CPU time, instructions, system calls and heap allocation per datagram "
                + "sent, on the networks of 'bench network'. Needs root, and perf for instructions and "
                + "system calls.")
public final class HopBenchmark extends Comparison {
    private static final int MESSAGE_BYTES = 64;
    /** The time for the load generators to connect and join. */
    private static final double SETTLE_S = 0.5;
    /** The time by which the second load outlasts the counting periods. */
    private static final double SPARE_S = 120;

    @Option(
            names = "--rows",
            split = ",",
            paramLabel = "ROW",
            defaultValue = "clean",
            description = NetworkScenario.HELP)
    private List<NetworkScenario> scenarios;

    @Option(
            names = "--rates",
            split = ",",
            paramLabel = "RATE",
            defaultValue = "10,100",
            description = "Requests per second from each node, one row for each. Another node replies to each request.")
    private List<Integer> rates;

    @Option(
            names = "--seconds",
            defaultValue = "8",
            description = "Duration of the measurement of CPU time and latency. Each counter takes a quarter as long.")
    private double seconds;

    @Option(names = "--warmup", defaultValue = "2", description = "Warm-up time in seconds, at the same rate.")
    private double warmup;

    @Option(names = "--no-counters", description = "Skip instructions, system calls and heap allocation.")
    private boolean skipsCounters;

    @Mixin
    private CpuSleepPreventer sleepPreventer;

    @Mixin
    private final RingPool<MeasuredRing> rings = new RingPool<>(this::createRing);

    private List<String> availableEvents;

    /** Creates the command with its defaults. */
    public HopBenchmark() {
        super(3, Contender.COROSYNC, Contender.GATUN);
    }

    @Override
    String prepare() {
        requireEngines();
        requireNoLossForMinimal(scenarios);
        require(
                seconds >= 1 && warmup >= SETTLE_S && rates.stream().allMatch(rate -> rate >= 1 && rate <= 10_000),
                "--seconds must be at least 1, --warmup at least " + SETTLE_S + ", and --rates between 1 and 10000");
        availableEvents = Stream.of(PerfCounter.INSTRUCTIONS, PerfCounter.SYSCALLS)
                .filter(event -> !skipsCounters && PerfCounter.isAvailable(event))
                .toList();
        return "Poisson arrivals" + sleepPreventer.description() + "; " + seconds + " s after " + warmup
                + " s of warm-up" + rings.description();
    }

    @Override
    boolean supports(final Contender contender) {
        return contender == Contender.MINIMAL || super.supports(contender);
    }

    @Override
    void measureRounds() {
        rings.run(scenarios, contenders, super::measureRounds);
    }

    @Override
    void measure(final int round, final List<Contender> order) {
        sleepPreventer.run(() -> scenarios.forEach(scenario -> rates.forEach(rate -> {
            final String row = scenario + " with " + rate + " requests a second from each node";
            order.forEach(contender -> rings.use(
                    scenario,
                    contender,
                    warmup + 2 * seconds,
                    measured -> add(row, contender, round, measure(measured, contender, rate))));
        })));
    }

    private Map<Metric, Double> measure(final MeasuredRing measured, final Contender contender, final int rate) {
        final List<Long> pids = measured.pids().boxed().toList();
        final Map<Metric, Double> values = measureTimes(measured, pids, rate);
        values.put(Metric.FINAL_MIB, measured.residentMib());
        // A load that is stopped halfway would leave frames in flight, and MINIMAL has no groups to separate them.
        if (skipsCounters || contender == Contender.MINIMAL) {
            return values;
        }

        startLoad(measured, "-counted", rate, 0, seconds + SPARE_S);
        sleep(SETTLE_S);
        values.put(Metric.INSTRUCTIONS_PER_DATAGRAM, eventsPerDatagram(PerfCounter.INSTRUCTIONS, pids));
        values.put(Metric.SYSCALLS_PER_DATAGRAM, eventsPerDatagram(PerfCounter.SYSCALLS, pids));
        final List<Long> jvms = IntStream.range(0, pids.size())
                .filter(i ->
                        contender.hasEngines() && contender.mix(pids.size()).kind(i + 1) == EngineKind.GATUN)
                .mapToObj(pids::get)
                .toList();
        if (!jvms.isEmpty()) {
            values.put(Metric.HEAP_BYTES_PER_DATAGRAM, heapBytesPerDatagram(jvms));
        }
        return values;
    }

    private Map<Metric, Double> measureTimes(final MeasuredRing measured, final List<Long> pids, final int rate) {
        final List<DrivenProcess> load = startLoad(measured, "-timed", rate, warmup, seconds);
        sleep(warmup);
        final long datagramsBefore = datagrams(pids);
        final ThreadCounters cpuBefore = ThreadCounters.cpuNs(pids);
        final List<String> lines = load.stream().map(DrivenProcess::result).toList();
        final double datagrams = (double) datagrams(pids) - datagramsBefore;
        final double cpuUs = ThreadCounters.cpuNs(pids).since(cpuBefore) / 1e3;

        final Map<Metric, Double> values = new EnumMap<>(NetworkBenchmark.latencies(lines));
        // A sample is a request and its reply.
        final double messages = 2 * values.get(Metric.SAMPLES);
        values.put(Metric.CPU_US_PER_MESSAGE, cpuUs / messages);
        values.put(Metric.CPU_US_PER_DATAGRAM, cpuUs / datagrams);
        values.put(Metric.DATAGRAMS_PER_MESSAGE, datagrams / messages);
        return values;
    }

    private static List<DrivenProcess> startLoad(
            final MeasuredRing measured, final String suffix, final int rate, final double warmS, final double loadS) {
        final Load load = new Load("poisson", MESSAGE_BYTES, warmS, loadS, 1_000_000 / rate);
        return IntStream.rangeClosed(1, (int) measured.pids().count())
                .mapToObj(node -> measured.run(node, MeasuredRing.GROUP + suffix, load))
                .toList();
    }

    private double eventsPerDatagram(final String event, final List<Long> pids) {
        if (!availableEvents.contains(event)) {
            return Double.NaN;
        }
        try (PerfCounter counter = new PerfCounter(event, pids)) {
            final long before = datagrams(pids);
            sleep(seconds / 4);
            final long datagrams = datagrams(pids) - before;
            return counter.stop() / datagrams;
        }
    }

    private double heapBytesPerDatagram(final List<Long> pids) {
        // jcmd is slow, so each engine's datagrams are read together with its own allocations.
        record Sample(long pid, ThreadCounters heap, long datagrams) {
            Sample(final long pid) {
                this(pid, ThreadCounters.heapBytes(pid), ProcessUsage.datagramsSent(pid));
            }
        }
        final List<Sample> samples = pids.stream().map(Sample::new).toList();
        sleep(seconds / 4);
        long bytes = 0;
        long datagrams = 0;
        for (final Sample before : samples) {
            final Sample after = new Sample(before.pid());
            bytes += after.heap().since(before.heap());
            datagrams += after.datagrams() - before.datagrams();
        }
        return (double) bytes / datagrams;
    }

    private static long datagrams(final List<Long> pids) {
        return pids.stream().mapToLong(ProcessUsage::datagramsSent).sum();
    }
}
