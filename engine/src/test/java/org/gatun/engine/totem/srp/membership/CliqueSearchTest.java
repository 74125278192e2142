package org.gatun.engine.totem.srp.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CliqueSearchTest {
    /**
     * Vertex 0 is adjacent only to some pairs of vertices, and the two vertices of each pair are not adjacent. Nine
     * pairs exhaust the step limit.
     */
    @ParameterizedTest
    @CsvSource({"32, 8", "32, 9", "64, 10", "384, 100"})
    void shouldFindTheMajorityWhenTheLowestVertexIsBadlyConnected(final int count, final int pairs) {
        final BitSet all = new BitSet();
        all.set(0, count);
        final BitSet[] adjacent = new BitSet[count];
        Arrays.setAll(adjacent, vertex -> (BitSet) all.clone());
        for (int vertex = 1; vertex < count; vertex++) {
            final int other = vertex > 2 * pairs ? 0 : vertex % 2 == 1 ? vertex + 1 : vertex - 1;
            adjacent[vertex].clear(other);
            adjacent[other].clear(vertex);
        }
        final BitSet clique = new CliqueSearch(adjacent, Comparator.comparingInt(BitSet::cardinality)).best(all);
        assertEquals(count - 1 - pairs, clique.cardinality());
        assertTrue(clique.stream().allMatch(vertex -> clique.stream().allMatch(adjacent[vertex]::get)));
    }
}
