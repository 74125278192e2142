package org.gatun.engine.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.EffectiveConfig;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.model.TransportKind;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.transport.RingTransport;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigReloadTest {
    @TempDir
    Path directory;

    private final FakeHostResolver host = new FakeHostResolver("host", "127.0.0.1");
    private final List<String> events = new ArrayList<>();
    private String obstacle = RingTransport.FIXED_ADDRESSES;
    private Map<Integer, List<Integer>> members = Map.of();
    private boolean isGatunOnly = true;
    private int dlmNode;
    private Path path;
    private ConfigMap live;
    private EffectiveConfig effective;

    private static String nodes(final int count) {
        final StringBuilder text = new StringBuilder("nodelist {\n");
        for (int i = 1; i <= count; i++) {
            text.append("node {\nnodeid: " + i + "\nname: n" + i + "\nring0_addr: 127.0.0." + i + "\n}\n");
        }
        return text.append("}\n").toString();
    }

    private void write(final String totem, final String rest) throws IOException {
        Files.writeString(
                path,
                "totem {\nversion: 2\n" + totem.replace('/', '\n')
                        + (totem.matches(".*(secauth|crypto_cipher|crypto_hash):.*") ? "" : "\nsecauth: off") + "\n}\n"
                        + rest);
    }

    private void start(final String totem, final String rest) throws IOException, ConfigurationException {
        path = directory.resolve("corosync.conf");
        write(totem, rest);
        final ConfigFile file = ConfigFile.read(path);
        final TotemSettings settings = new TotemConfigReader(file, host).read();
        settings.publish(file.keys());
        live = file.keys();
        effective = new EffectiveConfig(live.copy(), settings);
    }

    private ConfigReload prepare() throws ConfigurationException {
        return ConfigReload.prepare(ConfigFile.read(path), effective, host, /* followsPeers= */ false, conditions());
    }

    private ReloadRules.Conditions conditions() {
        return new ReloadRules.Conditions(members, isGatunOnly, obstacle, dlmNode);
    }

    /** Starts a knet ring whose members are reachable on the given links. */
    private void startRing(final String nodelist, final List<Integer> up, final Integer... ids) throws Exception {
        start("", nodelist);
        obstacle = "";
        members = Arrays.stream(ids).collect(Collectors.toMap(id -> id, id -> up));
    }

    private static String twoLinks(final int count) {
        return nodes(count).replaceAll("ring0_addr: 127.0.0.(.)\n", "$0ring1_addr: 127.0.1.$1\n");
    }

    private void assertRefused(final String nodelist, final String reason) throws Exception {
        assertEquals("[]", successors("", nodelist));
        assertTrue(reloadError().contains(reason), this::reloadError);
    }

    private void assertAccepted(final String nodelist) throws Exception {
        write("", nodelist);
        prepare();
    }

    private String reloadError() {
        return assertThrows(ConfigurationException.class, this::prepare).getMessage();
    }

    @BeforeEach
    void start() throws IOException, ConfigurationException {
        start("transport: udpu/token: 2000/join: 60", nodes(3));
        live.put("totem.client_made", ConfigValue.ofU8(1));
        live.put("resources.kept", ConfigValue.ofU8(1));
        live.track(
                "",
                ConfigMap.TRACK_PREFIX | ConfigMap.TRACK_ADD | ConfigMap.TRACK_DELETE | ConfigMap.TRACK_MODIFY,
                (key, event, newValue, oldValue) -> events.add(event + " " + key));
    }

    @Test
    void shouldNameSuccessorsOnlyIfAnotherNodeWouldAcceptTheFileThatOmitsThisOne() throws Exception {
        start("", nodes(3));
        final String others = nodes(4).replaceFirst("node \\{[^}]*}\n", "");
        assertEquals("[2, 3, 4]", successors("", others));
        assertEquals("[]", successors("token: 10/token_coefficient: 0", others));
        assertEquals("[]", successors("", nodes(2)));
        assertEquals("[]", successors("", others.replace("nodeid: ", "nodeid: 1")));
    }

    private String successors(final String totem, final String nodelist) throws Exception {
        write(totem, nodelist);
        return Arrays.toString(ConfigReload.successors(
                ConfigFile.read(path), effective, host, /* followsPeers= */ false, conditions()));
    }

    @Test
    void shouldReportNoEventWhenNothingChanged() throws ConfigurationException {
        live.delete("totem.client_made");
        events.clear();
        prepare().commit(live);
        assertEquals(List.of(), events);
    }

    @Test
    void shouldReloadJsonLogButNoOtherGatunKey() throws IOException, ConfigurationException {
        write(
                "transport: udpu/token: 2000/join: 60",
                nodes(3) + "gatun {\njson_log: log.json\nidle_strategy: spin\n}\n");
        final ConfigReload reload = prepare();
        assertEquals("log.json", reload.effective().logging().jsonLog());
        assertEquals(List.of("gatun.idle_strategy"), reload.ignoredKeys());
        reload.commit(live);
        assertEquals("log.json", live.getString("gatun.json_log"));
        effective = reload.effective();
        write("transport: udpu/token: 2000/join: 60", nodes(3));
        prepare().commit(live);
        assertNull(live.get("gatun.json_log"));
    }

    @Test
    void shouldApplyDifferencesWhenFileChanged() throws IOException, ConfigurationException {
        write("transport: udpu/token: 2000/merge: 300", nodes(2));
        final ConfigReload reload = prepare();
        assertEquals(List.of(), events);
        reload.commit(live);
        assertEquals(
                List.of(
                        "1 totem.client_made",
                        "1 totem.join",
                        "1 nodelist.node.2.name",
                        "1 nodelist.node.2.nodeid",
                        "1 nodelist.node.2.ring0_addr",
                        "4 totem.merge"),
                events.subList(0, 6));
        assertEquals(2000, live.getU32("runtime.config.totem.token", 0));
        assertEquals(300, live.getU32("runtime.config.totem.merge", 0));
        assertEquals(2, reload.effective().totem().nodes().size());
        assertEquals(2000, reload.effective().totem().parameters().token());
        assertEquals(1, live.getU8("resources.kept", 0));
    }

    @Test
    void shouldIgnoreChangesToNonReloadableKeys() throws IOException, ConfigurationException {
        write(
                "transport: knet/netmtu: 1400/token: 2000/join: 60",
                nodes(3) + "gatun {\nidle_strategy: spin\n}\nquorum {\nwait_for_all: 1\n}\n");
        final ConfigReload reload = prepare();
        assertEquals(
                List.of("totem.netmtu", "totem.transport", "quorum.wait_for_all", "gatun.idle_strategy"),
                reload.ignoredKeys());
        reload.commit(live);
        assertEquals("udpu", live.getString("totem.transport"));
        assertEquals(List.of("1 totem.client_made"), events);
        assertEquals(TransportKind.UDPU, reload.effective().totem().transport());
    }

    /** Matches corosync; otherwise a mixed cluster would be partitioned. */
    @Test
    void shouldChangeThePortOfUdpu() throws IOException, ConfigurationException {
        write("transport: udpu/interface {/mcastport: 5999/}", nodes(3));
        final ConfigReload reload = prepare();
        assertEquals(List.of(), reload.ignoredKeys());
        assertEquals(5999, reload.effective().totem().links().getFirst().port());
    }

    /**
     * A client may have changed a non-reloadable key in the map, but the engine still runs with the value from the
     * file.
     */
    @Test
    void shouldCompareWithEffectiveConfigRatherThanLiveMap() throws ConfigurationException {
        live.put("quorum.provider", ConfigValue.ofString("nonsense"));
        live.put("totem.link_mode", ConfigValue.ofU8(7));
        final ConfigReload reload = prepare();
        assertEquals(List.of(), reload.ignoredKeys());
        reload.commit(live);
        assertEquals(null, live.get("quorum.provider"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"transport: udpu/join: 1", "transport: udpu/secauth: on/keyfile: no such file"})
    void shouldChangeNothingWhenFileIsInvalid(final String totem) throws IOException {
        write(totem, nodes(3));
        reloadError();
        assertEquals(List.of(), events);
    }

    /** Nodes could not find each other with this configuration. */
    @Test
    void shouldRejectUdpuWithoutLinkZero() throws IOException {
        write("transport: udpu", nodes(3).replace("ring0", "ring1"));
        assertTrue(reloadError().contains("nodelist.node.0.ring1_addr: udpu uses only link 0"));
        assertEquals(List.of(), events);
    }

    @ParameterizedTest
    @ValueSource(strings = {"idle_strategy: nonsense", "no_such_key: 1"})
    void shouldRejectConfigThatWouldFailAtNextStart(final String gatun) throws IOException {
        write("transport: udpu", nodes(3) + "gatun {\n" + gatun + "\n}\n");
        assertTrue(reloadError().contains("gatun."));
    }

    @ParameterizedTest
    @ValueSource(strings = {"udpu", "udp", "knet"})
    void shouldRejectChangedNodeAddresses(final String transport) throws IOException, ConfigurationException {
        final String totem = "transport: " + transport + "/cluster_name: c";
        start(totem, nodes(3));
        for (final String[] change :
                new String[][] {{"127.0.0.1\n", "127.0.0.9\n"}, {"127.0.0.3\n", "127.0.0.9\n"}, {"127.0.0.", "fd77::"}
                }) {
            write(totem, nodes(3).replace(change[0], change[1]));
            // With udp, the multicast address derived from the cluster name fails an earlier address family check.
            final String text = reloadError();
            assertTrue(text.contains("New config has different address for link 0") || transport.equals("udp"), text);
        }
    }

    @Test
    void shouldAcceptChangedAddressesUnlessThereIsAnObstacle() throws IOException, ConfigurationException {
        start("transport: knet", nodes(3));
        write("transport: knet", nodes(3).replace("127.0.0.2", "127.0.1.2"));
        obstacle = "node 3 runs C corosync";
        assertTrue(
                reloadError()
                        .contains(path + ":15: nodelist.node.1.ring0_addr would change from 127.0.0.2 to 127.0.1.2,"
                                + " but node 3 runs C corosync."),
                this::reloadError);
        obstacle = "";
        assertEquals(
                "127.0.1.2",
                prepare().effective().totem().node(2).addresses().getFirst().getHostAddress());
    }

    @Test
    void shouldRefuseToChangeAnAddressThatDlmUses() throws Exception {
        host.withName("two", "127.0.0.2");
        final String nodelist = twoLinks(3).replace("127.0.0.2", "two");
        startRing(nodelist, List.of(0, 1), 1, 2, 3);
        dlmNode = 3;
        assertAccepted(twoLinks(4));
        assertAccepted(nodes(2));
        assertRefused(nodelist.replace("127.0.1.", "127.0.9."), "DLM runs on node 3");
        final String withoutFirstLink = nodelist.replaceAll("ring0.*\n", "");
        assertRefused(withoutFirstLink, "from 127.0.0.1 to 127.0.1.1, but DLM");
        host.withName("two", "127.0.9.2");
        assertRefused(nodelist, "stop dlm_controld on all nodes");
        isGatunOnly = false;
        assertAccepted(withoutFirstLink);
    }

    @Test
    void shouldRefuseToGiveARunningHostAnotherNodeId() throws Exception {
        startRing(nodes(4), List.of(0), 1, 3, 4);
        final String shifted = nodes(4).replaceFirst("node \\{\nnodeid: 2[^}]*}\n", "")
                .replace("nodeid: 3", "nodeid: 2")
                .replace("nodeid: 4", "nodeid: 3");
        final String moved = shifted.replace("127.0.0.", "127.0.9.");
        assertRefused(shifted, "assigns n3 to node 2, but it belongs to node 3");
        assertRefused(moved, "assigns n3 to node 2");
        assertRefused(shifted.replaceAll("name.*\n", ""), "assigns 127.0.0.3 to node 2");
        assertRefused(moved.replaceAll("name.*\n", ""), "omits node 4, which is running");
        assertRefused(nodes(4).replace("nodeid: 4", "nodeid: 7"), "assigns n4 to node 7");
        assertRefused(nodes(4).replace("nodeid: 1", "nodeid: 7"), "assigns n1 to node 7");
        assertAccepted(nodes(4).replace("nodeid: 2", "nodeid: 7"));
        assertAccepted(nodes(4).replace("n3", "renamed"));
    }

    @Test
    void shouldRefuseToRemoveTheOnlyWorkingLinkUnlessCCorosyncDoes() throws Exception {
        startRing(twoLinks(2), List.of(1), 1, 2);
        assertAccepted(twoLinks(2).replaceAll("ring0.*\n", ""));
        assertRefused(nodes(2), "removes every link on which node 2 is reachable");
        isGatunOnly = false;
        assertEquals(List.of(2), prepare().rules().cutOffMembers());
    }

    /** The file is unchanged, but DNS now returns additional addresses. */
    @ParameterizedTest
    @CsvSource({"ipv6-4, false", "ipv4-6, true", "ipv4, true"})
    void shouldRejectNamesThatResolveToDifferentAddress(final String version, final boolean accepted)
            throws IOException, ConfigurationException {
        host.withName("one", "10.77.0.1").withName("two", "10.77.0.2");
        start(
                "transport: udpu/ip_version: " + version,
                nodes(2).replace("127.0.0.1", "one").replace("127.0.0.2", "two").replace("name: n1", "name: host"));
        host.withName("two", "10.77.0.2", "fd77::2").withName("one", "10.77.0.1", "fd77::1");
        if (accepted) {
            assertEquals(List.of(), prepare().ignoredKeys());
        } else {
            assertTrue(reloadError().contains("would change from 10.77.0.1 to fd77::1, but"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"nodeid: 1\n", "node {\nnodeid: 1\nname: n1\nring0_addr: 127.0.0.1\n}\n"})
    void shouldRejectNodelistWithoutLocalNode(final String own) throws IOException {
        write("transport: udpu", nodes(3).replace(own, own.startsWith("node {") ? "" : "nodeid: 7\n"));
        assertTrue(reloadError().contains("this node, 1, is missing"));
    }

    @Test
    void shouldRejectRemovalOfLastLink() throws IOException, ConfigurationException {
        start("transport: knet", nodes(1));
        write("transport: knet/interface {/knet_link_priority: 2/}", nodes(1).replace("ring0_addr: 127.0.0.1\n", ""));
        assertTrue(reloadError().contains("New config has no address for this node"));
        write("transport: knet", nodes(1).replace("ring0_addr", "ring1_addr"));
        assertEquals(
                List.of(1),
                effectiveAfterReload().totem().links().stream()
                        .map(LinkSettings::link)
                        .toList());
    }

    private EffectiveConfig effectiveAfterReload() throws ConfigurationException {
        return prepare().effective();
    }
}
