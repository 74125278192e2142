package org.gatun.engine.config.model;

import java.util.Comparator;

/** Identifies a knet link from the local node to a node, which may be the local node itself. */
public record KnetLink(int nodeId, int link) implements Comparable<KnetLink> {
    private static final Comparator<KnetLink> ORDER =
            Comparator.comparingInt(KnetLink::nodeId).thenComparingInt(KnetLink::link);

    @Override
    public int compareTo(final KnetLink other) {
        return ORDER.compare(this, other);
    }
}
