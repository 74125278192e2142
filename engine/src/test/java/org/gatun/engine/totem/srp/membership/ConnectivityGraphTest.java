package org.gatun.engine.totem.srp.membership;

import static org.gatun.engine.totem.srp.wire.LinkStateAdvertisement.GATHERING;
import static org.gatun.engine.totem.srp.wire.LinkStateAdvertisement.MEMBER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.stream.IntStream;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.config.model.TotemParametersBuilder;
import org.gatun.engine.totem.srp.wire.LinkStateAdvertisement;
import org.gatun.engine.totem.srp.wire.NodeSet;
import org.gatun.engine.totem.srp.wire.PeerStatus;
import org.junit.jupiter.api.Test;

final class ConnectivityGraphTest {
    private static final int NODES = 128;
    private static final int REPETITIONS = 10;

    /** Ten broken links between distinct nodes give 1024 equal cliques, so the search breaks a tie at most of its steps. */
    @Test
    void shouldNotStallTheRingThreadWhenManyCliquesTie() {
        final long healthyNs = cpuTimeNs(0);
        final long tiedNs = cpuTimeNs(10);
        assertTrue(tiedNs < 15 * healthyNs, tiedNs + " ns with ties, " + healthyNs + " ns without");
    }

    /** Returns the least CPU time in which a graph was built. The links 1-2, 3-4 and so on are broken. */
    private static long cpuTimeNs(final int brokenLinks) {
        final TotemParameters parameters = new TotemParametersBuilder(NODES).build(1);
        final NodeSet candidates = new NodeSet();
        IntStream.rangeClosed(1, NODES).forEach(candidates::add);
        final List<LinkStateAdvertisement> recent = IntStream.rangeClosed(1, NODES)
                .mapToObj(origin -> advertisement(origin, brokenLinks))
                .toList();
        final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long leastNs = Long.MAX_VALUE;
        for (int i = 0; i < REPETITIONS; i++) {
            final long startNs = threads.getCurrentThreadCpuTime();
            final ConnectivityGraph graph = new ConnectivityGraph(parameters, candidates, recent);
            leastNs = Math.min(leastNs, threads.getCurrentThreadCpuTime() - startNs);
            assertEquals(
                    NODES - brokenLinks,
                    IntStream.rangeClosed(1, NODES).filter(graph::isInNextRing).count());
        }
        return leastNs;
    }

    private static LinkStateAdvertisement advertisement(final int origin, final int brokenLinks) {
        final int unreachable = origin > 2 * brokenLinks ? 0 : origin % 2 == 1 ? origin + 1 : origin - 1;
        final long[] links = IntStream.rangeClosed(1, NODES)
                .filter(peer -> peer != origin)
                .mapToLong(peer -> LinkStateAdvertisement.link(
                        peer,
                        (peer == unreachable ? PeerStatus.SILENT : PeerStatus.CLEAN).ordinal() | MEMBER | GATHERING))
                .toArray();
        return new LinkStateAdvertisement(origin, 1, 1, 8, links);
    }
}
