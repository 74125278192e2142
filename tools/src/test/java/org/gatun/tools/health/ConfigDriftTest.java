package org.gatun.tools.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.gatun.client.CmapValue;
import org.gatun.client.VoteQuorumInfo;
import org.gatun.engine.config.model.ConfigSummary;
import org.gatun.ipc.message.VoteQuorumMessages;
import org.gatun.tools.observe.EngineState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigDriftTest {
    private static final String SOUND = "totem.token=3650;nodelist.node.*.nodeid=#01";

    private final EngineState state = new EngineState(
            0,
            new TreeMap<>(),
            new TreeMap<>(),
            Optional.empty(),
            /* isQuorate= */ true,
            new TreeSet<>(List.of(1, 2, 3)),
            1,
            new HashMap<>(),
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
                "config-not-loaded[1, 3]: corosync.conf, or what it refers to, differs from the running configuration on node 1, node 3: "
                        + "totem.token. Undo the change, or make it on all nodes and run corosync-cfgtool -R");
    }

    /** The three members have a bare quorum, with the device's vote if it has one. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "5 | 0 | file=totem.token | run corosync-cfgtool -R",
                "7 | 0 | file=totem.token | A reload now would lose quorum, with 3 of the 4 votes needed",
                "5 | 0 | file=x;votes=5 3 5 5 | A reload now would lose quorum, with 3 of the 5 votes needed",
                "5 | 1 | file=x;votes=5 3 5 5 | run corosync-cfgtool -R",
                "5 | 0 | file=x;votes=99999999999 x | run corosync-cfgtool -R",
                "5 | 0 | restart=totem.netmtu | A restart of node 2 now would lose quorum, with 2 of the 3 votes needed",
                "5 | 1 | device=quorum.device.net.host | A restart of the device now would lose quorum, with 3 of the 4 votes needed"
            })
    void shouldWarnOfARemedyThatCostsQuorum(final int nodes, final int device, final String summary, final String end) {
        state.settings().put("quorum.provider", CmapValue.ofString("corosync_votequorum"));
        state.settings().put("nodelist.local_node_pos", CmapValue.ofU32(1));
        for (int id = 1; id <= nodes; id++) {
            state.settings().put("nodelist.node." + id + ".nodeid", CmapValue.ofU32(id));
        }
        final int flags = device
                * (VoteQuorumMessages.INFO_FLAG_QDEVICE_REGISTERED | VoteQuorumMessages.INFO_FLAG_QDEVICE_CAST_VOTE);
        state.members()
                .forEach(id -> state.votes()
                        .put(id, new VoteQuorumInfo(id, 1, 1, 5, 5, 3 + device, 3 + device, flags, device, "")));
        report(2, 1, summary);
        final String text = ConfigDrift.of(state).getFirst().text();
        assertTrue(text.endsWith(end), text);
    }
}
