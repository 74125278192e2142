package org.gatun.engine.totem.srp.membership;

import java.util.BitSet;
import java.util.Comparator;

/**
 * Finds a maximum-weight clique by branch and bound. The search is deterministic, so nodes with the same graph find the
 * same clique. Of equal cliques it prefers the one with the lowest vertex. Not thread-safe.
 */
final class CliqueSearch {
    /**
     * The maximum number of search steps, which bounds the work on the ring thread. Beyond it the result is a maximal
     * clique, but perhaps not the best one.
     */
    private static final int STEPS_MAX = 1000;

    private final BitSet[] adjacent;
    private final Comparator<BitSet> weight;
    private int steps;
    private BitSet best;

    /**
     * Creates a search over an undirected graph.
     *
     * @param adjacent the neighbours of each vertex, including itself. Must be symmetric.
     * @param weight orders sets of vertices. A set must weigh more than each of its proper subsets.
     */
    CliqueSearch(final BitSet[] adjacent, final Comparator<BitSet> weight) {
        this.adjacent = adjacent;
        this.weight = weight;
    }

    /** Returns the best clique among the vertices. The result may be the argument itself. */
    BitSet best(final BitSet vertices) {
        best = null;
        search(vertices, 0);
        if (steps > STEPS_MAX) {
            // The search may have spent all its steps on cliques that contain one badly connected vertex.
            final BitSet greedy = greedy(vertices);
            return weight.compare(greedy, best) > 0 ? greedy : best;
        }
        return best;
    }

    /** Builds a maximal clique from the vertices with the most neighbours first. */
    private BitSet greedy(final BitSet vertices) {
        final int[] degree = new int[adjacent.length];
        vertices.stream().forEach(vertex -> {
            final BitSet neighbours = (BitSet) vertices.clone();
            neighbours.and(adjacent[vertex]);
            degree[vertex] = neighbours.cardinality();
        });
        final BitSet clique = (BitSet) vertices.clone();
        for (final int vertex : vertices.stream()
                .boxed()
                .sorted(Comparator.comparingInt(v -> -degree[v]))
                .toList()) {
            if (clique.get(vertex)) {
                clique.and(adjacent[vertex]);
            }
        }
        return clique;
    }

    /** Returns the best clique among the vertices that contains the given clique. */
    BitSet bestContaining(final BitSet clique, final BitSet vertices) {
        final BitSet common = (BitSet) vertices.clone();
        clique.stream().forEach(vertex -> common.and(adjacent[vertex]));
        return best(common);
    }

    /**
     * Branches on the first vertex that is not adjacent to all others. Vertices below {@code from} are known to be
     * adjacent to all.
     */
    private void search(final BitSet vertices, final int from) {
        if (best != null && (++steps > STEPS_MAX || weight.compare(vertices, best) <= 0)) {
            return;
        }
        for (int vertex = vertices.nextSetBit(from); vertex >= 0; vertex = vertices.nextSetBit(vertex + 1)) {
            final BitSet with = (BitSet) vertices.clone();
            with.and(adjacent[vertex]);
            if (!with.equals(vertices)) {
                search(with, vertex + 1);
                final BitSet without = (BitSet) vertices.clone();
                without.clear(vertex);
                search(without, vertex + 1);
                return;
            }
        }
        best = vertices;
    }
}
