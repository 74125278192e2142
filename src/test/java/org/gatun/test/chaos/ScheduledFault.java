package org.gatun.test.chaos;

import java.util.List;
import java.util.stream.Stream;
import org.gatun.test.hosts.LinkFaults;

/**
 * One fault of a schedule for a {@link FaultRunner}. Immutable.
 *
 * @param nodes      the nodes at which the fault occurs; one node, except for a partition
 * @param peers      the nodes whose traffic with {@code nodes} is affected
 * @param direction  the affected direction, as seen from {@code nodes}
 * @param links      the affected links
 * @param startMs    milliseconds from the start of the episode
 * @param durationMs milliseconds until the fault is removed, or until the engine is started again
 * @param amount     the strength of the fault, in the unit of its kind
 */
record ScheduledFault(
        HostFault kind,
        List<Integer> nodes,
        List<Integer> peers,
        Direction direction,
        Links links,
        int startMs,
        int durationMs,
        int amount) {
    enum Direction {
        IN,
        OUT,
        BOTH
    }

    /** In a ring with two links, link 0 uses IPv4 and link 1 uses IPv6. */
    enum Links {
        ALL,
        LINK_0,
        LINK_1;

        List<Integer> etherTypes() {
            return switch (this) {
                case ALL -> List.of(LinkFaults.IPV4, LinkFaults.IPV6);
                case LINK_0 -> List.of(LinkFaults.IPV4);
                case LINK_1 -> List.of(LinkFaults.IPV6);
            };
        }
    }

    int endMs() {
        return startMs + durationMs;
    }

    /**
     * Returns the nodes that a ring may exclude because of this fault. Both ends of a single faulty path are suspects.
     * A fault has none if it leaves a redundant link, or if it ends before an exclusion is due.
     *
     * @param exclusionMs token timeout plus consensus timeout
     */
    List<Integer> suspects(final int nodeCount, final int exclusionMs) {
        if (!kind.stopsEngine() && (links != Links.ALL || durationMs < exclusionMs)) {
            return List.of();
        }
        final boolean singlePath = kind.isNetworkFault() && nodes.size() == 1 && peers.size() == 1;
        return nodes.size() + peers.size() == nodeCount && !singlePath
                ? nodes
                : Stream.concat(nodes.stream(), peers.stream()).toList();
    }

    @Override
    public String toString() {
        final String arrow = switch (direction) {
            case IN -> "<-";
            case OUT -> "->";
            case BOTH -> "<->";
        };
        return kind + kind.format(amount) + " " + nodes
                + (kind.isNetworkFault() ? arrow + peers : "") + (links == Links.ALL ? "" : " on " + links)
                + " from " + startMs + " to " + endMs() + " ms";
    }
}
