package org.gatun.bench.compare;

import java.util.List;
import java.util.function.IntFunction;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.hosts.Network;

/** The implementations being compared. */
enum Contender {
    /** C corosync, from the distribution's package. */
    COROSYNC("C corosync", "C"),
    /** The engine of this checkout. */
    GATUN("Gatun", "G"),
    /** JGroups with total ordering, embedded in the load generators. */
    JGROUPS("JGroups", ""),
    /** C corosync with {@link #LOSSY_NETWORK_TUNING}. */
    TUNED("C corosync, tuned", "C"),
    /** C corosync on the odd nodes and Gatun on the even nodes. */
    MIXED("mixed ring", "CG");

    private static final List<String> LOSSY_NETWORK_TUNING =
            List.of("token_retransmit: 50", "hold: 30", "seqno_unchanged_const: 2", "netmtu: 1300");

    private final String text;
    /** The repeating pattern of {@link EngineMix} letters, or empty if the contender has no separate engine. */
    private final String pattern;

    Contender(final String text, final String pattern) {
        this.text = text;
        this.pattern = pattern;
    }

    /**
     * Creates a ring to measure.
     *
     * @param network creates the network for a number of hosts
     * @param sender the node that generates the load
     */
    MeasuredRing ring(
            final ClusterSettings settings, final int nodes, final IntFunction<Network> network, final int sender) {
        return hasEngines()
                ? new LibcpgRing(cluster(settings, nodes, network), sender)
                : new JGroupsRing(network.apply(nodes), sender);
    }

    boolean hasEngines() {
        return !pattern.isEmpty();
    }

    /** Creates a cluster of this contender's engines without starting it. */
    Cluster cluster(final ClusterSettings settings, final int nodes, final IntFunction<Network> network) {
        final EngineMix mix = new EngineMix(pattern.repeat(nodes).substring(0, nodes));
        return Cluster.on(network, mix, settings.with(this == TUNED ? LOSSY_NETWORK_TUNING : List.of()));
    }

    String text() {
        return text;
    }
}
