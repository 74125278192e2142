package org.gatun.bench.compare;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.Engine;
import org.gatun.test.engines.ProcessUsage;

/** A ring of engines driven by load generators linked to libcpg. */
final class LibcpgRing implements MeasuredRing {
    private static final String GROUP = "gatun-bench";

    private final Path program = LoadProgram.build();
    private final Cluster cluster;
    private final Engine sender;
    /** The engine whose client echoes the sender's messages. */
    private final Engine echo;

    private final List<LoadProgram> peerPrograms = new ArrayList<>();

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
        for (final Engine engine : others()) {
            peerPrograms.add(LoadProgram.passive(program, engine, engine == echo ? "echo" : "sink", GROUP));
        }
    }

    private List<Engine> others() {
        return cluster.engines().stream().filter(engine -> engine != sender).toList();
    }

    @Override
    public Map<String, Double> measure(final Load load, final double warmS, final double seconds) {
        return LoadProgram.measure(program, sender, load, GROUP, warmS, seconds);
    }

    @Override
    public void saturate() {
        others().forEach(engine -> peerPrograms.add(LoadProgram.saturate(program, engine, GROUP + "-others")));
    }

    @Override
    public double cpuTimeMs() {
        return cluster.engines().stream()
                .mapToDouble(engine -> ProcessUsage.cpuMs(engine.pid()))
                .sum();
    }

    @Override
    public long residentKib() {
        return cluster.engines().stream().mapToLong(Engine::residentKib).max().orElseThrow();
    }

    @Override
    public void close() {
        peerPrograms.forEach(LoadProgram::close);
        cluster.close();
    }
}
