package org.gatun.bench.compare;

import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.EngineKind;
import org.gatun.test.engines.EngineMix;

/** The implementations being compared, in table column order. */
enum ComparedImplementation {
    /** C corosync, from the distribution's package. */
    COROSYNC("C corosync", EngineKind.COROSYNC),
    /** The engine of this checkout. */
    GATUN("Gatun", EngineKind.GATUN),
    /** JGroups with total ordering, embedded in the load generators. */
    JGROUPS("JGroups", null);

    private final String text;
    /** The kind of engine, or null if the contender has no separate engine. */
    private final EngineKind kind;

    ComparedImplementation(final String text, final EngineKind kind) {
        this.text = text;
        this.kind = kind;
    }

    /**
     * Creates a ring to measure.
     *
     * @param sender the node that generates the load
     */
    MeasuredRing ring(final RingTransportVariant ring, final BenchmarkRingOptions options, final int sender) {
        return hasEngines()
                ? new LibcpgRing(cluster(ring.settings(), options), sender)
                : new JGroupsRing(options, sender);
    }

    boolean hasEngines() {
        return kind != null;
    }

    /** Creates a cluster of this contender's engines without starting it. */
    Cluster cluster(final ClusterSettings settings, final BenchmarkRingOptions options) {
        final Cluster cluster = Cluster.bridged(
                new EngineMix(Character.toString(kind.letter()).repeat(options.nodes())),
                settings.withRealTime(options.realTime()));
        cluster.engines().forEach(engine -> engine.setWrapper(options.wrapper(engine.nodeId())));
        return cluster;
    }

    String text() {
        return text;
    }
}
