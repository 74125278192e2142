package org.gatun.bench.compare;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.gatun.bench.compare.KernelTrace.Kind;
import org.gatun.bench.compare.KernelTrace.Stage;
import org.gatun.bench.compare.MeasuredRing.Load;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code bench stages}: shows where the time of a write goes. Node 2 of two sends isolated messages, while perf records
 * the kernel's tracepoints. The engines are not instrumented. C corosync is not supported, because its first datagram
 * is not the message.
 */
@Command(
        name = "stages",
        description = "Divides the latency of isolated messages between two nodes on a kernel bridge into stages. "
                + "On another network, expect the row's one-way delays, from socket to socket, plus "
                + "without_network_us. Needs root and perf.")
public final class StagesBenchmark extends Comparison {
    private static final NetworkScenario NETWORK = NetworkScenario.parse("bridge:nodes=2");
    private static final int MESSAGE_BYTES = 64;

    @Option(names = "--pause", paramLabel = "MS", description = "The time from a delivery to the next message.")
    private double pauseMs = 5;

    @Option(names = "--seconds", description = "Duration of each measurement.")
    private double seconds = 3;

    @Option(names = "--warmup", description = "Warm-up time in seconds, at the same rate.")
    private double warmup = 1;

    @Mixin
    private CpuSleepPreventer sleepPreventer;

    @Mixin
    private final RingPool<MeasuredRing> rings = new RingPool<>(this::createRing);

    /** Creates the command with its defaults. */
    public StagesBenchmark() {
        super(5, Contender.GATUN, Contender.MINIMAL);
    }

    @Override
    boolean supports(final Contender contender) {
        return List.of(Contender.GATUN, Contender.BASELINE, Contender.MINIMAL).contains(contender);
    }

    @Override
    String prepare() {
        require(seconds > 0 && warmup >= 0 && pauseMs >= 1, "--seconds, --warmup or --pause is out of range");
        require(PerfCounter.isAvailable(PerfCounter.SYSCALLS), "perf is missing, or cannot trace system calls");
        return NETWORK.description("") + sleepPreventer.description() + "; one writer with pauses of " + pauseMs
                + " ms; " + seconds + " s after " + warmup + " s of warm-up" + rings.description();
    }

    @Override
    void measureRounds() {
        rings.run(List.of(NETWORK), contenders, super::measureRounds);
    }

    @Override
    void measure(final int round, final List<Contender> order) {
        sleepPreventer.run(() -> order.forEach(contender ->
                rings.use(NETWORK, contender, warmup + seconds, measured -> measure(measured, contender, round))));
    }

    private void measure(final MeasuredRing measured, final Contender contender, final int round) {
        final Path data = CheckoutPaths.work("bench").resolve("stages-" + contender + ".perf");
        final Load load = new Load("times", MESSAGE_BYTES, warmup, seconds, Math.round(pauseMs * 1000));
        try (LoadProcess perf = record(data)) {
            final LoadProcess reader = measured.run(1, MeasuredRing.GROUP, load);
            final LoadProcess writer = measured.run(2, MeasuredRing.GROUP, load);
            final String readerTimes = reader.result();
            final String writerTimes = writer.result();
            // This returns when perf has written its file and exited.
            perf.request("").readLine();
            final KernelTrace trace = new KernelTrace(CommandRunner.run(
                            "unshare", "-m", "perf", "script", "--ns", "-F", KernelTrace.FIELDS, "-i", data.toString())
                    .orThrow()
                    .output());
            final long[] engines = measured.pids().toArray();
            final long peer = engines[0];
            final long own = engines[1];
            final List<Stage> path = new ArrayList<>(List.of(
                    new Stage(Metric.CLIENT_TO_ENGINE_US, own, Kind.RESUME),
                    new Stage(Metric.ENGINE_TO_SOCKET_US, own, Kind.SEND),
                    new Stage(Metric.SOCKET_TO_SOCKET_US, peer, Kind.RECEIVE),
                    new Stage(Metric.SOCKET_TO_SIGNAL_US, peer, Kind.SIGNAL)));
            add(
                    "delivery on the other node: 1 one-way delay",
                    contender,
                    round,
                    trace.medians(path, reader.pid(), readerTimes));
            path.removeLast();
            path.addAll(List.of(
                    new Stage(Metric.PEER_REPLY_US, peer, Kind.SEND),
                    new Stage(Metric.SOCKET_TO_SOCKET_US, own, Kind.RECEIVE),
                    new Stage(Metric.SOCKET_TO_SIGNAL_US, own, Kind.SIGNAL)));
            add("own delivery: 2 one-way delays", contender, round, trace.medians(path, writer.pid(), writerTimes));
        }
    }

    /** Starts to record on all CPUs, with the clock of the clients, until the process gets a line of input. */
    private static LoadProcess record(final Path data) {
        // The mount namespace removes the tracefs that perf may mount.
        final List<String> command = new ArrayList<>(List.of(
                "unshare",
                "-m",
                "perf",
                "record",
                "-a",
                "-k",
                "CLOCK_MONOTONIC",
                "--no-buildid",
                "--no-bpf-event",
                "--synth=no",
                "-m",
                "8M",
                "-o",
                data.toString()));
        for (final Kind kind : Kind.values()) {
            kind.tracepoints.forEach(tracepoint -> command.addAll(List.of("-e", tracepoint)));
            if (kind == Kind.RECEIVE) {
                command.addAll(List.of("--filter", "ret > 0"));
            }
        }
        command.addAll(List.of("sh", "-c", "echo ready; read line"));
        return new LoadProcess(command).awaitReady();
    }
}
