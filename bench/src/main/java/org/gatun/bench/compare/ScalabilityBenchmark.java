package org.gatun.bench.compare;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.BridgedNetwork;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code bench scale}: measures an engine's memory usage as a function of the node list size. Only one engine runs, so
 * large clusters can be measured on any machine.
 */
@Command(
        name = "scale",
        description =
                "Starts a C engine and a Gatun engine, alternately, with nodelists of increasing size, and prints their "
                        + "memory use. Needs root. To measure whole rings by size, use network or failover, or "
                        + "gatun sim --scale.")
public final class ScalabilityBenchmark extends Comparison {
    /** The largest nodelist that can be measured, because node addresses differ only in their last byte. */
    private static final int NODES_MAX = 254;
    /** Time for the engine to try to contact all other nodes. */
    private static final int SETTLE_S = 5;

    @Option(
            names = "--nodes",
            split = ",",
            defaultValue = "3,32,64,128",
            paramLabel = "N",
            description = "Nodelist sizes.")
    private List<Integer> sizes;

    /** Creates the command with its defaults. */
    public ScalabilityBenchmark() {
        super(1, Contender.COROSYNC, Contender.GATUN);
    }

    @Override
    String prepare() {
        requireEngines();
        require(sizes.stream().allMatch(nodes -> nodes >= 1 && nodes <= NODES_MAX), "--nodes is out of range");
        return "engine memory by nodelist size";
    }

    @Override
    void measure(final int round, final List<Contender> order) {
        for (final int nodes : sizes) {
            for (final Contender contender : order) {
                add(
                        nodes + " nodes",
                        contender,
                        round,
                        Map.of(Metric.FINAL_MIB, residentKib(contender, nodes) / 1024.0));
            }
        }
    }

    private long residentKib(final Contender contender, final int nodes) {
        try (Cluster cluster = cluster(contender, ring.settings.withRealTime(true), 1, BridgedNetwork::new)) {
            final EngineUnderTest engine = cluster.engine(1);
            engine.editConfiguration(text -> text.replace("nodelist {\n", "nodelist {\n" + others(nodes)));
            engine.start();
            Await.until(
                    "a response from " + engine,
                    Await.TIMEOUT,
                    () -> cluster.status(1).isPresent() ? Optional.empty() : Optional.of("none"),
                    cluster::diagnosis);
            sleep(SETTLE_S);
            return engine.residentKib();
        }
    }

    /** Returns node list entries for all nodes except the first. Their hosts do not exist. */
    private static String others(final int nodes) {
        return IntStream.rangeClosed(2, nodes)
                .mapToObj("node {\nnodeid: %1$d\nname: node%1$d\nring0_addr: 10.77.0.%1$d\n}\n"::formatted)
                .collect(Collectors.joining());
    }
}
