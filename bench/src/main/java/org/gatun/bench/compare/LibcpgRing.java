package org.gatun.bench.compare;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.gatun.test.engines.CPrograms;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;

/** A ring of engines driven by load generators linked to libcpg. */
final class LibcpgRing implements MeasuredRing {
    private final Path program =
            CPrograms.buildLibcpgProgram(CheckoutPaths.root().resolve("bench/src/main/c/cpgload.c"));
    private final Cluster cluster;
    private final int sender;
    /** The programs stay in their groups until the end, because a departure would add traffic to the next load. */
    private final List<LoadProcess> programs = new ArrayList<>();

    LibcpgRing(final Cluster cluster, final int sender) {
        this.cluster = cluster;
        this.sender = sender;
    }

    /** Starts {@code cpgload.c} on a node. */
    LoadProcess cpgload(final int nodeId, final Object... arguments) {
        final List<String> command = Stream.concat(Stream.of(program), Stream.of(arguments))
                .map(Object::toString)
                .toList();
        programs.add(new LoadProcess(cluster.engine(nodeId).host(), command));
        return programs.getLast();
    }

    @Override
    public void start() {
        cluster.start();
    }

    @Override
    public void join() {
        final int echo = MeasuredRing.echo(sender, cluster.engines().size());
        for (final int nodeId : cluster.mix().nodeIds()) {
            if (nodeId != sender) {
                cpgload(nodeId, nodeId == echo ? "echo" : "sink", GROUP).awaitReady();
            }
        }
    }

    @Override
    public LoadProcess run(final int nodeId, final String group, final Load load) {
        // These modes run on all nodes, and wait for each other.
        final int nodes = List.of("poisson", "flood").contains(load.mode())
                ? cluster.engines().size()
                : 0;
        return cpgload(nodeId, load.mode(), group, load.bytes(), load.warmS(), load.seconds(), load.pauseUs(), nodes);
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
    public LongStream pids() {
        return cluster.engines().stream().mapToLong(EngineUnderTest::pid);
    }

    @Override
    public void close() {
        programs.forEach(LoadProcess::close);
        cluster.close();
    }
}
