package org.gatun.sim.evs;

import java.util.Arrays;

/** A directed graph. Nodes are numbered from 0, and so are edges, in insertion order. */
final class Digraph {
    private final int nodes;
    private int[] from = new int[64];
    private int[] to = new int[64];
    private int edges;
    /** Index of edges by source: those of node n are at start[n] to start[n + 1] in {@link #byStart}. */
    private int[] start;

    private int[] byStart;

    Digraph(final int nodes) {
        this.nodes = nodes;
    }

    int nodes() {
        return nodes;
    }

    /** Adds an edge and returns its number. */
    int edge(final int fromNode, final int toNode) {
        if (edges == from.length) {
            from = Arrays.copyOf(from, 2 * edges);
            to = Arrays.copyOf(to, 2 * edges);
        }
        from[edges] = fromNode;
        to[edges] = toNode;
        return edges++;
    }

    int target(final int edge) {
        return to[edge];
    }

    /** Builds the index of edges by source. Call it after all edges have been added. */
    void buildIndex() {
        start = new int[nodes + 1];
        for (int edge = 0; edge < edges; edge++) {
            start[from[edge] + 1]++;
        }
        for (int node = 0; node < nodes; node++) {
            start[node + 1] += start[node];
        }
        final int[] next = Arrays.copyOf(start, nodes);
        byStart = new int[edges];
        for (int edge = 0; edge < edges; edge++) {
            byStart[next[from[edge]]++] = edge;
        }
    }

    int firstEdge(final int node) {
        return start[node];
    }

    int endOfEdges(final int node) {
        return start[node + 1];
    }

    /**
     * Returns an outgoing edge of a node.
     *
     * @param position an index from the node's {@link #firstEdge} (inclusive) to its {@link #endOfEdges} (exclusive)
     */
    int edgeAt(final int position) {
        return byStart[position];
    }

    /**
     * Sorts the nodes topologically with Kahn's algorithm.
     *
     * @return each node's position in the order, or -1 for nodes on or after a cycle
     */
    int[] order() {
        final int[] incoming = new int[nodes];
        for (int edge = 0; edge < edges; edge++) {
            incoming[to[edge]]++;
        }
        final int[] queue = new int[nodes];
        final int[] position = new int[nodes];
        Arrays.fill(position, -1);
        int tail = 0;
        for (int node = 0; node < nodes; node++) {
            if (incoming[node] == 0) {
                queue[tail++] = node;
            }
        }
        for (int head = 0; head < tail; head++) {
            final int node = queue[head];
            position[node] = head;
            for (int i = start[node]; i < start[node + 1]; i++) {
                if (--incoming[to[byStart[i]]] == 0) {
                    queue[tail++] = to[byStart[i]];
                }
            }
        }
        return position;
    }

    /** Returns whether an {@link #order} includes all nodes, which means that the graph has no cycle. */
    static boolean isAcyclic(final int[] order) {
        for (final int position : order) {
            if (position < 0) {
                return false;
            }
        }
        return true;
    }
}
