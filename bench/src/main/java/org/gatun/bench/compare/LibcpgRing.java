package org.gatun.bench.compare;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.EngineUnderTest;

/** A ring of engines driven by load generators linked to libcpg. */
final class LibcpgRing implements MeasuredRing {
    private static final String GROUP = "gatun-bench";

    private final Path program = CpgLoadProcess.build();
    private final Cluster cluster;
    private final EngineUnderTest sender;
    /** The engine whose client echoes the sender's messages. */
    private final EngineUnderTest echo;

    private final List<CpgLoadProcess> peerPrograms = new ArrayList<>();

    LibcpgRing(final Cluster cluster, final int sender) {
        this.cluster = cluster;
        this.sender = cluster.engine(sender);
        this.echo = cluster.engine(MeasuredRing.echo(sender, cluster.engines().size()));
    }

    @Override
    public void start() {
        cluster.start();
    }

    @Override
    public void join() {
        for (final EngineUnderTest engine : others()) {
            peerPrograms.add(CpgLoadProcess.passive(program, engine, engine == echo ? "echo" : "sink", GROUP));
        }
    }

    private List<EngineUnderTest> others() {
        return cluster.engines().stream().filter(engine -> engine != sender).toList();
    }

    @Override
    public Map<String, Double> measure(final BenchmarkWorkload load, final double warmS, final double seconds) {
        return CpgLoadProcess.measure(program, sender, load, GROUP, warmS, seconds);
    }

    @Override
    public List<String> runOnAllNodes(
            final String mode, final int bytes, final double warmS, final double seconds, final long intervalUs) {
        final List<String> arguments = Stream.<Object>of(
                        mode,
                        GROUP + "-" + mode,
                        bytes,
                        warmS,
                        seconds,
                        intervalUs,
                        cluster.engines().size())
                .map(Object::toString)
                .toList();
        final List<CpgLoadProcess> programs = cluster.engines().stream()
                .map(engine -> new CpgLoadProcess(program, engine, arguments))
                .toList();
        // The programs stay in their group: a departure would add traffic to the next load.
        peerPrograms.addAll(programs);
        return programs.stream().map(CpgLoadProcess::result).toList();
    }

    @Override
    public List<Long> memberships() {
        return cluster.engines().stream()
                .map(engine -> engine.log().stream()
                        .filter(line -> line.contains("A new membership"))
                        .count())
                .toList();
    }

    @Override
    public void saturate() {
        others().forEach(engine -> peerPrograms.add(CpgLoadProcess.saturate(program, engine, GROUP + "-others")));
    }

    @Override
    public LongStream pids() {
        return cluster.engines().stream().mapToLong(EngineUnderTest::pid);
    }

    @Override
    public void close() {
        peerPrograms.forEach(CpgLoadProcess::close);
        cluster.close();
    }
}
