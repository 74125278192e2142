package org.gatun.sim.evs;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A happens-before graph. Its nodes are instants, and events of several processes may share one. A global virtual time
 * for the instants exists if and only if the graph has no cycle.
 */
final class PrecedenceGraph {
    /** Maximum number of start nodes tried when searching for a shortest cycle. */
    private static final int STARTS_MAX = 2000;

    /** Two events of which the first happens before the second. */
    record Edge(TraceEvent first, TraceEvent second, Node from, Node to) {}

    static final class Node {
        private final Object instant;
        private final List<Edge> edges = new ArrayList<>();
        /** The number of incoming edges that the topological sort has not removed. */
        private int incoming;
        /** The last search that reached this node. The next fields are the edge and the distance at which it did. */
        private int search;

        private Edge reachedBy;
        private int distance;

        private Node(final Object instant) {
            this.instant = instant;
        }
    }

    private final Function<TraceEvent, Object> instantOf;
    private final Map<Object, Node> nodes = new LinkedHashMap<>();
    private final List<Node> sorted = new ArrayList<>();
    private int searches;

    /**
     * Builds and sorts the graph whose edges run along each process.
     *
     * @param instantOf returns a value that is equal for simultaneous events, or {@code null} to omit an event
     * @param causeOf returns an event of another process that precedes the given one, or {@code null}
     */
    PrecedenceGraph(
            final TraceIndex index,
            final Function<TraceEvent, Object> instantOf,
            final Function<TraceEvent, TraceEvent> causeOf) {
        this.instantOf = instantOf;
        for (final ProcessHistory process : index.processes) {
            TraceEvent before = null;
            for (final TraceEvent event : process.events) {
                if (instantOf.apply(event) != null) {
                    final Node node = node(event);
                    link(before, event, node);
                    link(causeOf.apply(event), event, node);
                    before = event;
                }
            }
        }
        sort();
    }

    private Node node(final TraceEvent event) {
        return nodes.computeIfAbsent(instantOf.apply(event), Node::new);
    }

    private void link(final TraceEvent first, final TraceEvent second, final Node to) {
        if (first != null) {
            final Node from = node(first);
            from.edges.add(new Edge(first, second, from, to));
            to.incoming++;
        }
    }

    /** Kahn's algorithm, which leaves out the nodes on or after a cycle. */
    private void sort() {
        nodes.values().stream().filter(node -> node.incoming == 0).forEach(sorted::add);
        for (int i = 0; i < sorted.size(); i++) {
            for (final Edge edge : sorted.get(i).edges) {
                if (--edge.to.incoming == 0) {
                    sorted.add(edge.to);
                }
            }
        }
    }

    boolean isAcyclic() {
        return sorted.size() == nodes.size();
    }

    /** Returns the instants in topological order. The graph must have no cycle. */
    Stream<Object> instants() {
        return sorted.stream().map(node -> node.instant);
    }

    boolean precedes(final Object instant, final Object other) {
        return !shortestPath(nodes.get(instant), nodes.get(other), nodes.size()).isEmpty();
    }

    /** Returns a shortest cycle. In a large graph the number of start nodes is limited, so it may be slightly longer. */
    List<Edge> shortestCycle() {
        List<Edge> best = List.of();
        for (final Node start : nodes.values().stream()
                .filter(node -> node.incoming > 0)
                .limit(STARTS_MAX)
                .toList()) {
            final List<Edge> found = shortestPath(start, start, best.isEmpty() ? nodes.size() : best.size() - 1);
            best = found.isEmpty() ? best : found;
        }
        return best;
    }

    /** Searches breadth-first for a path of 1 to {@code longest} edges. Returns an empty list if there is none. */
    private List<Edge> shortestPath(final Node from, final Node to, final int longest) {
        from.search = ++searches;
        from.distance = 0;
        final Queue<Node> queue = new ArrayDeque<>(List.of(from));
        for (Node node = queue.poll(); node != null && node.distance < longest; node = queue.poll()) {
            for (final Edge edge : node.edges) {
                if (edge.to == to) {
                    return Stream.iterate(edge, step -> step.from.reachedBy)
                            .limit(node.distance + 1L)
                            .toList()
                            .reversed();
                }
                if (edge.to.search != searches) {
                    edge.to.search = searches;
                    edge.to.reachedBy = edge;
                    edge.to.distance = node.distance + 1;
                    queue.add(edge.to);
                }
            }
        }
        return List.of();
    }
}
