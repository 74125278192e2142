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
    /** The programs stay in their groups until the end of a run, because a departure would add traffic to the next load. */
    private final List<DrivenProcess> programs = new ArrayList<>();
    /** Gives each run new groups, because the engines may not yet have removed the members of the last one. */
    private int runs;

    LibcpgRing(final Cluster cluster) {
        this.cluster = cluster;
    }

    /** Starts {@code cpgload.c} on a node. */
    DrivenProcess cpgload(final int nodeId, final Object... arguments) {
        final List<String> command = Stream.concat(Stream.of(program), Stream.of(arguments))
                .map(Object::toString)
                .toList();
        programs.add(new DrivenProcess(cluster.engine(nodeId).host(), command));
        return programs.getLast();
    }

    @Override
    public void start() {
        cluster.start();
    }

    @Override
    public DrivenProcess run(final int nodeId, final String group, final Load load) {
        final int nodes = cluster.engines().size();
        return cpgload(
                nodeId, load.mode(), group + runs, load.bytes(), load.warmS(), load.seconds(), load.pauseUs(), nodes);
    }

    @Override
    public void stopLoads() {
        programs.forEach(DrivenProcess::close);
        programs.clear();
        runs++;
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
        stopLoads();
        cluster.close();
    }
}
