package org.gatun.tools.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.gatun.client.CmapValue;
import org.gatun.engine.config.model.ConfigSummary;
import org.junit.jupiter.api.Test;

class ConfigDriftTest {
    private static final String SOUND = "totem.token=3650;nodelist.node.*.nodeid=#01";

    private final EngineState state = new EngineState(
            0,
            new TreeMap<>(),
            new TreeMap<>(),
            Optional.empty(),
            true,
            new TreeSet<>(List.of(1, 2, 3)),
            1,
            Map.of(),
            List.of());

    /** Sets what a node has reported. A C node has no summary. */
    private void report(final int node, final int version, final String summary) {
        state.settings().put("runtime.members." + node + ".config_version", CmapValue.ofU64(version));
        if (summary != null) {
            state.statistics().put(ConfigSummary.key(node), CmapValue.ofString(summary));
        }
    }

    private void assertWarnings(final String... lines) {
        assertEquals(
                List.of(lines),
                ConfigDrift.of(state).stream()
                        .map(problem -> problem.id() + problem.nodes() + ": " + problem.text())
                        .toList());
    }

    @Test
    void shouldIgnoreFormerMembersAndWhatACNodeDoesNotReport() {
        report(1, 5, SOUND);
        report(2, 5, null);
        report(4, 4, "refused=no");
        assertWarnings();
    }

    @Test
    void shouldNameEachDivisionOfTheMembersWithItsKeys() {
        report(1, 6, SOUND);
        report(2, 6, SOUND + ";quorum.two_node=1");
        report(3, 5, "totem.token=6650;nodelist.node.*.nodeid=#02");
        final String remedy = ". Copy the right corosync.conf to all nodes, and run corosync-cfgtool -R";
        assertWarnings(
                "config-differs[1, 2, 3]: the configuration differs between node 1, node 2 / node 3 in "
                        + "totem.config_version (6 / 5), totem.token (3650 / 6650), nodelist.node.*.nodeid" + remedy,
                "config-differs[1, 2, 3]: the configuration differs between node 1, node 3 / node 2 in "
                        + "quorum.two_node (0 / 1)" + remedy);
    }

    @Test
    void shouldReportARefusalInPlaceOfTheChangeThatCausedIt() {
        report(1, 5, SOUND + ";file=totem.token");
        report(2, 5, SOUND + ";refused=line 3: 100% \u001b wrong.;file=totem.join");
        report(3, 5, SOUND + ";file=totem.token");
        assertWarnings(
                "reload-refused[2]: the last reload failed on node 2: line 3: 100% ? wrong. Correct that "
                        + "before a node restarts, and run corosync-cfgtool -R",
                "config-not-loaded[1, 3]: corosync.conf differs from the running configuration on node 1, node 3: "
                        + "totem.token. Restore the file, or copy it to all nodes and run corosync-cfgtool -R");
    }
}
