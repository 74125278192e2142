package org.gatun.test.chaos;

import java.util.List;
import java.util.stream.Stream;

/**
 * One fault of an episode of a {@link ComparePlan}. Immutable.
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
        Kind kind,
        List<Integer> nodes,
        List<Integer> peers,
        Direction direction,
        Links links,
        int startMs,
        int durationMs,
        int amount) {
    enum Kind {
        /** Drops every packet. */
        CUT(""),
        /** Drops this percentage of packets at random. */
        LOSS("%"),
        /** Drops this many consecutive packets, then passes three times as many. */
        BURSTS("packets"),
        /** Drops packets longer than this, as an MTU black hole does. */
        LONG_PACKETS("bytes"),
        /** The node's firewall rejects packets with ICMP port unreachable. */
        REJECT(""),
        /** Limits the line rate of the node's interface, with a finite queue. */
        RATE("kbit/s"),
        /** Delays every packet by this time. */
        DELAY("ms"),
        /** Delays each packet by a random time up to this, which reorders packets. */
        JITTER("ms"),
        /** SIGSTOP, then SIGCONT. */
        PAUSE(""),
        /** SIGKILL, then a restart. */
        KILL(""),
        /** SIGTERM, then a restart. */
        STOP("");

        private final String unit;

        Kind(final String unit) {
            this.unit = unit;
        }

        boolean terminatesEngine() {
            return this == KILL || this == STOP;
        }

        boolean affectsProcess() {
            return this == PAUSE || terminatesEngine();
        }
    }

    enum Direction {
        IN,
        OUT,
        BOTH
    }

    /** In a ring with two links, link 0 uses IPv4 and link 1 uses IPv6. */
    enum Links {
        ALL,
        LINK_0,
        LINK_1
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
        if (!kind.terminatesEngine() && (links != Links.ALL || durationMs < exclusionMs)) {
            return List.of();
        }
        final boolean singlePath = !kind.affectsProcess() && nodes.size() == 1 && peers.size() == 1;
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
        return kind + (kind.unit.isEmpty() ? "" : " " + amount + " " + kind.unit) + " " + nodes
                + (kind.affectsProcess() ? "" : arrow + peers) + (links == Links.ALL ? "" : " on " + links)
                + " from " + startMs + " to " + endMs() + " ms";
    }
}
