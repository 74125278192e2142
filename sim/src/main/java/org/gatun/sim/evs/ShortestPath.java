package org.gatun.sim.evs;

import java.util.Arrays;

/** Finds shortest paths and cycles in a graph by breadth-first search. */
final class ShortestPath {
    private static final int[] NO_PATH = {};
    /** Maximum number of start nodes tried when searching for a shortest cycle. */
    private static final int STARTS_MAX = 2000;

    private final Digraph graph;
    private final int[] queue;
    /** By node, the edge through which it was reached, or -1. */
    private final int[] reachedBy;

    private final int[] parent;

    ShortestPath(final Digraph graph) {
        this.graph = graph;
        queue = new int[graph.nodes()];
        reachedBy = new int[graph.nodes()];
        parent = new int[graph.nodes()];
    }

    /**
     * Returns the edges of a shortest path of 1 to {@code longest} edges between two nodes, which may be the same, or
     * an empty array if there is none.
     */
    int[] find(final int from, final int to, final int longest) {
        Arrays.fill(reachedBy, -1);
        queue[0] = from;
        int tail = 1;
        int depth = 0;
        for (int head = 0; head < tail && depth < longest; depth++) {
            for (final int end = tail; head < end; head++) {
                final int node = queue[head];
                for (int i = graph.firstEdge(node); i < graph.endOfEdges(node); i++) {
                    final int edge = graph.edgeAt(i);
                    final int next = graph.target(edge);
                    if (reachedBy[next] < 0) {
                        reachedBy[next] = edge;
                        parent[next] = node;
                        if (next == to) {
                            return path(to, depth + 1);
                        }
                        if (next != from) {
                            queue[tail++] = next;
                        }
                    }
                }
            }
        }
        return NO_PATH;
    }

    /**
     * Returns the edges of a shortest cycle. In a large graph, the number of start nodes is limited, so the cycle may
     * be slightly longer.
     *
     * @param order the graph's {@link Digraph#order}, in which at least one node has no position
     */
    int[] cycle(final int[] order) {
        int[] best = NO_PATH;
        int starts = 0;
        for (int node = 0; node < graph.nodes() && starts < STARTS_MAX; node++) {
            if (order[node] < 0) {
                final int[] found = find(node, node, best.length == 0 ? graph.nodes() : best.length - 1);
                starts++;
                best = found.length == 0 ? best : found;
            }
        }
        return best;
    }

    private int[] path(final int to, final int length) {
        final int[] edges = new int[length];
        int node = to;
        for (int i = length - 1; i >= 0; i--) {
            edges[i] = reachedBy[node];
            node = parent[node];
        }
        return edges;
    }
}
