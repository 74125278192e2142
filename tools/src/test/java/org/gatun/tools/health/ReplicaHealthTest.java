package org.gatun.tools.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.gatun.client.CmapValue;
import org.gatun.client.CpgIterationEntry;
import org.gatun.ipc.api.RingId;
import org.gatun.tools.health.ClusterHealth.Problem;
import org.gatun.tools.observe.EngineState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReplicaHealthTest {
    private final EngineState state = new EngineState(
            0,
            new TreeMap<>(),
            new TreeMap<>(),
            Optional.of(new RingId(1, 9)),
            /* isQuorate= */ true,
            new TreeSet<>(List.of(1, 2, 3)),
            1,
            Map.of(),
            new ArrayList<>());

    private void join(final String group, final int nodeId) {
        state.processes().add(new CpgIterationEntry(group.getBytes(StandardCharsets.UTF_8), nodeId, 7));
    }

    private List<Problem> problems(final String key, final String value) {
        state.settings().put(key, CmapValue.ofString(value));
        return ClusterHealth.of(state).problems();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        READY voters=1,2,3 diverged=           | 123 | ''
        READY voters=1,2,3 diverged=           | 12  | WARNING replica-missing [3]
        READY voters=1,2,3 diverged=           | 114 | CRITICAL replica-no-quorum [2, 3]
        READY voters=1,2,3 diverged=           | ''  | CRITICAL replica-no-quorum [1, 2, 3]
        READY voters=1,2,3,4 diverged=         | 12  | CRITICAL replica-no-quorum [3, 4]
        READY voters=1,2,4294967295 diverged=  | 12  | WARNING replica-missing [-1]
        READY voters=1,2,3 diverged=2          | 123 | WARNING replica-diverged [2]
        CLOSED voters=1,2,3 diverged=2         | ''  | ''
        CLOSED voters=1,2,3 diverged=          | 23  | WARNING replica-missing [1]
        FAILED voters=1,2,3 diverged=          | ''  | CRITICAL replica-no-quorum [1, 2, 3]
        NO_QUORUM voters=1,2,3 diverged=       | 123 | CRITICAL replica-no-quorum [1]
        NO_QUORUM voters=1,2,3 diverged=       | 1   | CRITICAL replica-no-quorum [2, 3]
        NO_QUORUM voters=1,2,3 diverged=       | 23  | WARNING replica-missing [1]
        STATE_LOST voters=1,2,3 diverged=      | 123 | CRITICAL replica-state-lost [1]
        STATE_LOST voters= diverged=           | 1   | ''
        NO_QUORUM voters= diverged=            | 1   | ''
        TRANSFER_FAILED voters= diverged=      | 123 | WARNING replica-transfer-failed [1]
        UNHEARD_OF voters=1,2,3 diverged=      | ''  | ''
        READY voters=1,,3 diverged=            | ''  | ''
        READY voters=4294967296 diverged=      | ''  | ''
        READY voters=1,2,3                     | ''  | ''
        """)
    void shouldCombineKeyWithGroupMembers(final String status, final String running, final String expected) {
        join("replica.other", 3);
        running.chars().forEach(digit -> join("replica.a", digit - '0'));
        assertEquals(
                expected,
                problems("replica.a", status + " group=replica.a").stream()
                        .map(problem -> problem.severity() + " " + problem.id() + " " + problem.nodes())
                        .collect(Collectors.joining("; ")));
    }

    @Test
    void shouldNameSanitizedReplicaAndItsKey() {
        join("replica.%s \033\n", 2);
        assertEquals(
                "replica %s ?? has no quorum: it is not running on node 1, node 3. Start it there. "
                        + "If it is retired, run corosync-cmapctl -d replica._s___ on node 1",
                problems("replica._s___", "READY voters=1,2,3 diverged= group=replica.%s \033\n")
                        .getFirst()
                        .text());
    }

    @Test
    void shouldNotClaimThatAReplicaOutsideTheRingIsDown() {
        join("replica.a", 1);
        join("replica.a", 2);
        assertEquals(
                "replica a is down or cut off on node 4. Bring back the nodes that the ring is missing first",
                problems("replica.a", "READY voters=1,2,4 diverged= group=replica.a")
                        .getFirst()
                        .text());
    }

    @Test
    void shouldIgnoreKeyThatNoReplicaWrites() {
        assertEquals(List.of(), problems("replica.a.b", "READY voters=1,2,3 diverged= group=replica.a.b"));
    }
}
