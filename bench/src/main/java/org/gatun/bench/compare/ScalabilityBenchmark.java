package org.gatun.bench.compare;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.EngineUnderTest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code bench scale}: measures an engine's memory usage as a function of the node list size. Only one engine runs, so
 * large clusters can be measured on any machine.
 */
@Command(
        name = "scale",
        mixinStandardHelpOptions = true,
        description =
                "Starts a C engine and a Gatun engine, alternately, with nodelists of increasing size, and prints their "
                        + "memory use. Needs root. To measure whole rings by size, use compare or failover with --nodes, or "
                        + "gatun sim --scale.")
public final class ScalabilityBenchmark implements Callable<Integer> {
    /** The largest nodelist that can be measured, because node addresses differ only in their last byte. */
    private static final int NODES_MAX = 254;
    /** Time for the engine to try to contact all other nodes. */
    private static final int SETTLE_S = 5;

    @Option(
            names = "--nodes",
            split = ",",
            defaultValue = "3,32,64,128",
            paramLabel = "N",
            description = "Nodelist sizes. Default: ${DEFAULT-VALUE}.")
    private List<Integer> sizes;

    @Option(
            names = "--engines",
            split = ",",
            defaultValue = "corosync,gatun",
            paramLabel = "NAME",
            description = "What to measure: COROSYNC, GATUN. Default: ${DEFAULT-VALUE}.")
    private List<ComparedImplementation> contenders;

    @Override
    public Integer call() {
        if (!sizes.stream().allMatch(nodes -> nodes >= 1 && nodes <= NODES_MAX)
                || !contenders.stream().allMatch(ComparedImplementation::hasEngines)) {
            System.err.println("out of range: nodes=" + sizes + ", engines=" + contenders);
            return 2;
        }
        System.out.println("Engine memory in MiB by nodelist size, " + RingTransportVariant.ENCRYPTED.description()
                + "; " + MachineDescription.software());
        System.out.print("nodes");
        contenders.forEach(contender -> System.out.printf(" %12s", contender.text()));
        System.out.println();
        for (final int nodes : sizes) {
            System.out.printf("%5d", nodes);
            contenders.forEach(
                    contender -> System.out.printf(Locale.ROOT, " %12.1f", residentKib(contender, nodes) / 1024.0));
            System.out.println();
        }
        return 0;
    }

    private static long residentKib(final ComparedImplementation contender, final int nodes) {
        try (Cluster cluster = contender.cluster(
                RingTransportVariant.ENCRYPTED.settings(), new BenchmarkRingOptions(1, true, false))) {
            final EngineUnderTest engine = cluster.engine(1);
            engine.editConfiguration(text -> text.replace("nodelist {\n", "nodelist {\n" + others(nodes)));
            engine.start();
            Await.until(
                    "a response from " + engine,
                    Cluster.FORMATION,
                    () -> cluster.status(1).isPresent() ? Optional.empty() : Optional.of("none"),
                    cluster::diagnosis);
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(SETTLE_S));
            return engine.residentKib();
        }
    }

    /** Returns node list entries for all nodes except the first. Their hosts do not exist. */
    private static String others(final int nodes) {
        final StringBuilder text = new StringBuilder();
        for (int id = 2; id <= nodes; id++) {
            text.append("    node {\n        nodeid: ")
                    .append(id)
                    .append("\n        name: node")
                    .append(id)
                    .append("\n        ring0_addr: 10.77.0.")
                    .append(id)
                    .append("\n    }\n");
        }
        return text.toString();
    }
}
