package org.gatun.tools.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.gatun.client.CmapType;
import org.gatun.client.CmapValue;
import org.gatun.client.VoteQuorumInfo;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.TotemConfigReader;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.cmap.ConfigValueType;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.tools.health.ClusterHealth;
import org.gatun.tools.observe.EngineState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigurationCheckTest {
    /** The host of node 1, which resolves only address literals and the name "own". */
    static final HostResolver HOST = new HostResolver() {
        @Override
        public String nodeName() {
            return "n1";
        }

        @Override
        public List<InetAddress> interfaceAddresses() {
            return List.of();
        }

        @Override
        public List<InetAddress> resolve(final String name) {
            return name.equals("own")
                    ? List.of(InetAddress.ofLiteral("127.0.1.1"))
                    : name.startsWith("10.") ? List.of(InetAddress.ofLiteral(name)) : List.of();
        }

        @Override
        public String nameOf(final InetAddress address) {
            return null;
        }
    };

    @TempDir
    Path directory;

    private static String nodes(final int... ids) {
        final StringBuilder text = new StringBuilder("nodelist {\n");
        for (final int id : ids) {
            text.append("node {\nnodeid: " + id + "\nname: n" + id + "\nring0_addr: 10.0.0." + id
                    + "\nring1_addr: 10.0.1." + id + "\n}\n");
        }
        return text.append("}\n").toString();
    }

    private Path write(final String node, final String totem, final String rest) throws IOException {
        final Path file = Files.createDirectories(directory.resolve(node)).resolve("corosync.conf");
        return Files.writeString(
                file,
                "totem {\n"
                        + (totem.matches(".*(secauth|crypto_cipher|crypto_hash):.*")
                                ? "version: 2\n"
                                : "secauth: off\n")
                        + totem.replace('/', '\n') + "\n}\n" + rest
                        + "quorum {\nprovider: corosync_votequorum\n}\nsystem {\nstate_dir: " + directory
                        + "\n}\ntotem {\nversion: 2\n}\n");
    }

    private List<String> compared(final Path... files) {
        return text(
                ConfigurationCheck.of(List.of(files), Optional.empty(), HOST).files());
    }

    private List<String> text(final List<CheckFinding> findings) {
        return findings.stream()
                .map(finding ->
                        (finding.level() + " " + finding.key() + ": " + finding.text()).replace(directory + "/", ""))
                .toList();
    }

    /** Returns a fake engine that runs with a file and has the given members. */
    private static EngineState running(final Path file, final int... members) throws ConfigurationException {
        final ConfigFile read = ConfigFile.read(file);
        new TotemConfigReader(read, NodelistHostResolver.unnamed(HOST).at(read.keys(), 0))
                .read()
                .publish(read.keys());
        return snapshot(read.keys(), members);
    }

    /** Returns the state of node 1 with the given keys and members. Link 1 is down. */
    static EngineState snapshot(final ConfigMap keys, final int... members) {
        final SortedMap<String, CmapValue> settings = new TreeMap<>();
        for (final String key : keys.list("")) {
            final ConfigValue value = keys.get(key);
            final CmapType type = Stream.of(CmapType.values())
                    .filter(known -> ConfigValueType.of(known.number()) == value.type())
                    .findFirst()
                    .orElseThrow();
            settings.put(
                    key,
                    type == CmapType.STRING
                            ? CmapValue.ofString(value.asString())
                            : CmapValue.ofInteger(type, value.asLong()));
        }
        final SortedMap<String, CmapValue> statistics = new TreeMap<>();
        final SortedSet<Integer> ids = new TreeSet<>();
        for (final int id : members) {
            ids.add(id);
            statistics.put("stats.knet.node" + id + ".link0.connected", CmapValue.ofU8(1));
            statistics.put("stats.knet.node" + id + ".link1.connected", CmapValue.ofU8(0));
        }
        return new EngineState(
                0, settings, statistics, Optional.empty(), /* isQuorate= */ true, ids, 1, new HashMap<>(), List.of());
    }

    @Test
    void shouldRejectWhatTheEngineOfThisHostRefuses() throws IOException {
        final Path others = write("a", "", nodes(2, 3));
        assertLinesMatch(
                List.of("ERROR a/corosync.conf: .*no node in the nodelist matches this host.*"), compared(others));

        final Path elsewhere = write("b", "secauth: on/keyfile: missing", nodes(1, 2));
        Files.write(elsewhere.resolveSibling("missing"), new byte[256]);
        assertLinesMatch(List.of("ERROR b/corosync.conf: .*totem.keyfile.*"), compared(elsewhere));
    }

    @ParameterizedTest
    @CsvSource({"10.0.0.2, 10.0.0.1, ring0_addr", "10.0.1.2, 10.0.1.1, ring1_addr", "n2, n1, name"})
    void shouldRejectAnAddressOrNameOfTwoNodes(final String own, final String copied, final String key)
            throws IOException {
        assertLinesMatch(
                List.of("ERROR nodelist.node.1." + key + ": " + copied + " .* also belongs to node 1.*"),
                compared(write("a", "", nodes(1, 2).replace(own, copied))));
    }

    private List<String> reload(final EngineState engine, final Path file) {
        return text(ConfigurationCheck.of(List.of(file), Optional.of(engine), HOST)
                .reload()
                .orElseThrow());
    }

    @Test
    void shouldFailOnAMisspelledKey() throws IOException {
        assertEquals(
                List.of("WARNING totem.crypto_cypher: is unknown and has no effect (a/corosync.conf:3); "
                        + "did you mean totem.crypto_cipher?"),
                compared(write("a", "crypto_cypher: aes256", nodes(1, 2))));
    }

    @Test
    void shouldFindNothingWhenFilesAreEquivalent() throws IOException {
        final Path a = write("a", "token: 3000/transport: knet/secauth: off", nodes(1, 2));
        final Path b = write("b", "", nodes(2, 1));
        assertEquals(List.of(), compared(a, b, directory.resolve("a")));
    }

    @Test
    void shouldReportDifferencesBetweenNodes() throws IOException {
        final Path a = write("a", "token: 4000", nodes(1, 2, 3));
        final Path b = write(
                "b", "transport: udpu/interface {/linknumber: 0/}", nodes(1, 2).replaceAll("ring1.*\n", ""));
        final Path c = write("c", "token: 4000", nodes(1, 2, 3) + "logging {\ndebug: on\n}\n");
        final List<String> findings = compared(a, b, c);
        assertTrue(
                findings.contains(
                        "ERROR node 3: name n3, ring0_addr 10.0.0.3, ring1_addr 10.0.1.3 in a/corosync.conf:19, c/corosync.conf:19; unset in b/corosync.conf: nodes ignore a peer that is missing from their nodelist or is listed differently"),
                findings::toString);
        assertTrue(
                findings.stream()
                        .anyMatch(
                                text -> text.startsWith(
                                        "ERROR totem.transport: knet in a/corosync.conf, c/corosync.conf; udpu in b/corosync.conf:3:")),
                findings::toString);
        assertTrue(
                findings.stream()
                        .anyMatch(text -> text.startsWith(
                                "WARNING totem.token: 4000 in a/corosync.conf:3, c/corosync.conf:3; 3000 in b/")),
                findings::toString);
        assertTrue(
                findings.contains(
                        "NOTE logging.debug: unset in a/corosync.conf, b/corosync.conf; on in c/corosync.conf:26"),
                findings::toString);
    }

    @Test
    void shouldCompareKeysWithoutShowingThem() throws IOException {
        final Path a = write("a", "crypto_cipher: aes256/crypto_hash: sha256", nodes(1, 2));
        final Path b = write("b", "secauth: on", nodes(1, 2));
        final Path c = write("c", "secauth: on/key: " + "secret".repeat(30), nodes(1, 2));
        final Path key = Files.writeString(a.resolveSibling("authkey"), "a".repeat(128));
        Files.writeString(b.resolveSibling("authkey"), "a".repeat(128));
        // The first file must work on this host, which need not have a key in /etc/corosync.
        for (final Path file : List.of(a, b)) {
            Files.writeString(file, Files.readString(file) + "totem {\nkeyfile: " + key + "\n}\n");
        }
        assertEquals(List.of(), compared(a, b));
        final List<String> findings = compared(a, b, c);
        assertEquals(1, findings.size(), findings::toString);
        assertTrue(
                findings.getFirst()
                        .matches(
                                "ERROR totem.key: sha256 \\p{XDigit}{16} in a/authkey, b/authkey; sha256 \\p{XDigit}{16} in c/corosync.conf:4: .*"),
                findings::toString);
        assertTrue(
                compared(a, write("d", "", nodes(1, 2)))
                        .contains(
                                "ERROR totem.crypto_cipher: aes256 in a/corosync.conf:3; none in d/corosync.conf:2: nodes with different values cannot communicate and do not form a ring"));
        assertTrue(compared(b, directory.resolve("d"))
                .getFirst()
                .startsWith("ERROR totem.crypto_cipher: aes256 in b/corosync.conf:3; none in d/"));
        Files.delete(b.resolveSibling("authkey"));
        assertEquals(
                List.of("WARNING b/corosync.conf: authentication key not compared, file not found: b/authkey"),
                compared(a, b));
    }

    @Test
    void shouldWarnWhenNodeNameResolvesToLoopback() throws IOException {
        final Path a = write("a", "", nodes(1, 2).replace("ring0_addr: 10.0.0.1", "ring0_addr: own"));
        assertEquals(
                List.of(
                        "WARNING nodelist.node.0.ring0_addr: own resolves to 127.0.1.1 on this host (a/corosync.conf:9), which other nodes cannot reach"),
                compared(a));
        assertEquals(
                List.of(),
                compared(write("b", "", nodes(1).replace("10.0.0.1", "own").replaceAll("ring1.*\n", ""))));
    }

    @Test
    void shouldReportKeyFileAndLineOfError() throws IOException {
        final Path a = write("a", "token: 7", nodes(1, 2));
        assertEquals(
                List.of(
                        "ERROR a/corosync.conf: parse error in config: a/corosync.conf:3: totem.token: must be at least 30 ms, but is 7 ms",
                        "ERROR b/corosync.conf: Can't read file b/corosync.conf: No such file or directory"),
                compared(a, directory.resolve("b/corosync.conf")));
    }

    @Test
    void shouldIgnoreStalePingTimersOfCCorosync() throws IOException, ConfigurationException {
        final Path file = write("a", "config_version: 3", nodes(1, 2, 3));
        final EngineState engine = running(file, 1, 2, 3);
        engine.settings().put("runtime.config.totem.interface.0.knet_ping_interval", CmapValue.ofU32(750));
        assertEquals(List.of(), reload(engine, file));
    }

    @Test
    void shouldNotReportThePortThatOlderCorosyncDoesNotPublish() throws IOException, ConfigurationException {
        final EngineState engine = running(write("a", "token: 4000", nodes(1, 2, 3)), 1, 2, 3);
        final Path changed = write("a", "token: 5000", nodes(1, 2, 3));
        final var expected = reload(engine, changed);
        engine.settings().remove("runtime.config.totem.interface.0.mcastport");
        assertEquals(expected, reload(engine, changed));
    }

    @Test
    void shouldFindNothingWhenReloadedFileIsUnchanged() throws IOException, ConfigurationException {
        final Path file = write("a", "token: 4000/config_version: 3", nodes(1, 2, 3));
        assertEquals(List.of(), reload(running(file, 1, 2, 3), file));
    }

    @Test
    void shouldReportChangesOfReload() throws IOException, ConfigurationException {
        final EngineState engine =
                running(write("a", "token: 4000/config_version: 3/netmtu: 1400/join: 60", nodes(1, 2)), 1, 2);
        final List<String> findings = reload(
                engine,
                write(
                        "a",
                        "token: 5000/config_version: 3/transport: udpu",
                        nodes(1, 2).replaceAll("ring1.*\n", "")));
        assertTrue(findings.contains("NOTE totem.token: 4000 -> 5000 (a/corosync.conf:3)"), findings::toString);
        assertTrue(findings.contains("NOTE totem.join: 60 -> unset (a/corosync.conf)"), findings::toString);
        assertTrue(
                findings.contains(
                        "NOTE effective values: consensus 4800 -> 6000, hold 751 -> 942, interface.0.knet_ping_interval 1000 -> 1250,"
                                + " interface.0.knet_ping_timeout 2000 -> 2500, join 60 -> 50, token 4000 -> 5000, token_retransmit 952 -> 1190"),
                findings::toString);
        assertTrue(
                findings.contains(
                        "NOTE totem.netmtu: remains 1400 until the engine restarts, then becomes unset (a/corosync.conf)"),
                findings::toString);
        assertTrue(
                findings.stream()
                        .anyMatch(
                                text -> text.startsWith(
                                        "WARNING totem.transport: remains unset until the engine restarts,"
                                                + " then becomes udpu (a/corosync.conf:5); stop all engines before starting any")),
                findings::toString);
        assertTrue(
                findings.contains(
                        "WARNING totem.config_version: should increase with each change; the running version is 3 (a/corosync.conf:4)"),
                findings::toString);
    }

    /** Two members keep quorum in a nodelist of three, but not of five. */
    @ParameterizedTest
    @CsvSource({"3, none", "5, ERROR quorum: A reload now would lose quorum", "1, ERROR node 2: is in the ring"})
    void shouldPredictLossOfQuorumOrMembers(final int count, final String expected)
            throws IOException, ConfigurationException {
        final EngineState engine = running(write("a", "", nodes(1, 2)), 1, 2);
        final int[] ids = IntStream.rangeClosed(1, count).toArray();
        final List<String> findings = reload(engine, write("a", "", nodes(ids)));
        if (count == 3) {
            assertTrue(findings.stream().noneMatch(text -> text.startsWith("ERROR")), findings::toString);
        } else {
            assertTrue(findings.stream().anyMatch(text -> text.startsWith(expected)), findings::toString);
        }
    }

    @Test
    void shouldReportQuorumProblemsWithTheirLines() throws IOException {
        final Path file = write("a", "", "quorum {\ntwo_node: 1\ndevice {\nmodel: net\n}\n}\n" + nodes(1, 2));
        assertEquals(
                List.of(
                        "ERROR quorum.device.net.host: is missing (a/corosync.conf): corosync-qdevice does not start",
                        "ERROR totem.cluster_name: is missing (a/corosync.conf): corosync-qdevice does not start",
                        "ERROR quorum.two_node: cannot be combined with a quorum device (a/corosync.conf:6)"),
                compared(file));
    }

    @Test
    void shouldWarnIfReloadConflictsWithQuorumOptionThatItIgnores() throws IOException, ConfigurationException {
        final EngineState engine = running(write("a", "", "quorum {\nauto_tie_breaker: 1\n}\n" + nodes(1, 2)), 1, 2);
        final List<String> findings = reload(engine, write("a", "", "quorum {\ntwo_node: 1\n}\n" + nodes(1, 2)));
        assertTrue(
                findings.stream().anyMatch(text -> text.startsWith("WARNING quorum.two_node: is disabled")),
                findings::toString);
    }

    @Test
    void shouldReportNodeUnreachableOverRemainingLinks() throws IOException, ConfigurationException {
        final EngineState engine = running(write("a", "", nodes(1, 2)), 1, 2);
        final List<String> findings = reload(engine, write("a", "", nodes(1, 2).replaceAll("ring0.*\n", "")));
        assertTrue(
                findings.contains(
                        "ERROR node 2: is unreachable over the remaining links and would be excluded from the ring"),
                findings::toString);
    }

    @Test
    void shouldReportWhenEngineWouldRejectReload() throws IOException, ConfigurationException {
        final EngineState engine = running(write("a", "", nodes(1, 2)), 1, 2);
        final List<String> findings = reload(engine, write("a", "", nodes(2, 3)));
        assertEquals(1, findings.size(), findings::toString);
        assertTrue(
                findings.getFirst().startsWith("ERROR a/corosync.conf: the engine would refuse to reload it: "),
                findings::toString);
        assertTrue(findings.getFirst().contains("this node, 1, is missing"), findings::toString);
    }

    @Test
    void shouldPredictWhetherTheEngineAcceptsAnAddressChange() throws IOException, ConfigurationException {
        final EngineState engine = running(write("a", "", nodes(1, 2)), 1, 2);
        final Path file = write("a", "", nodes(1, 2).replace("10.0.0.2", "10.0.9.2"));
        assertLinesMatch(
                List.of("ERROR .* refuse .*conf:15: nodelist.node.1.ring0_addr .* does not use Gatun's own knet .*"),
                reload(engine, file));
        engine.statistics().put("stats.engine.address_change_obstacle", CmapValue.ofString("node 2 runs C corosync"));
        assertLinesMatch(List.of("ERROR .* refuse .*, but node 2 runs C corosync.*"), reload(engine, file));
        engine.statistics().put("stats.engine.address_change_obstacle", CmapValue.ofString(""));
        assertLinesMatch(List.of("NOTE node 2: .*10.0.0.2.* -> .*10.0.9.2.*"), reload(engine, file));
    }

    @Test
    void shouldCompareWithTheAddressesThatTheEngineHasResolved() throws IOException, ConfigurationException {
        final Path file = write("a", "", nodes(1, 2).replace("10.0.0.2", "own"));
        final EngineState engine = running(file, 1, 2);
        engine.statistics().put("stats.engine.address_change_obstacle", CmapValue.ofString(""));
        engine.statistics().put("stats.engine.resolved_names", CmapValue.ofString("own=10.0.0.2"));
        assertLinesMatch(List.of("NOTE address of own: 10.0.0.2 -> 127.0.1.1, .*"), reload(engine, file));
        engine.statistics().put("stats.engine.dlm_node", CmapValue.ofString("2"));
        assertLinesMatch(List.of("ERROR .* refuse .*, but DLM runs on node 2.*"), reload(engine, file));
    }

    @Test
    void shouldPredictTheRefusalsOfAGatunRing() throws IOException, ConfigurationException {
        final EngineState engine = running(write("a", "", nodes(1, 2)), 1, 2);
        engine.settings().put("runtime.safe_delivery", CmapValue.ofU8(1));
        assertLinesMatch(
                List.of("ERROR .* refuse .* another node id.*"),
                reload(engine, write("a", "", nodes(1, 2).replace("nodeid: 2", "nodeid: 3"))));
        assertLinesMatch(
                List.of("ERROR .* refuse .* every link on which node 2 .*"),
                reload(engine, write("a", "", nodes(1, 2).replaceAll("ring0.*\n", ""))));
    }

    @Test
    void shouldWarnThatAnUnchangedFileUndoesForcedExpectedVotes() throws IOException, ConfigurationException {
        final Path file = write("a", "", nodes(1, 2, 3));
        final EngineState engine = running(file, 1);
        engine.votes().put(1, new VoteQuorumInfo(1, 1, 1, 1, 1, 1, 1, 0, 0, ""));
        assertEquals(
                List.of("ERROR quorum: A reload now would lose quorum, with 1 of the 2 votes needed"),
                reload(engine, file));
    }

    @Test
    void shouldWarnOfARestartOnlyInABareQuorum() throws IOException, ConfigurationException {
        final Path old = write("a", "", nodes(1, 2, 3));
        final Path file = write("b", "netmtu: 1400", nodes(1, 2, 3));
        assertLinesMatch(List.of("NOTE totem.netmtu.*"), reload(running(old, 1, 2, 3), file));
        assertLinesMatch(
                List.of(
                        "NOTE totem.netmtu.*",
                        "WARNING restart: A restart of n1 (1) now would lose quorum, with 1 of the 2 votes needed"),
                reload(running(old, 1, 2), file));
    }

    @Test
    void shouldIgnoreTheKeysOfClients() throws IOException, ConfigurationException {
        final Path file = write("a", "", nodes(1, 2));
        final EngineState engine = running(file, 1, 2);
        engine.settings().put("uidgid.gid.189", CmapValue.ofU8(1));
        assertEquals(List.of(), reload(engine, file));
    }

    @Test
    void shouldWarnOfAnIncompleteKeyRotation() throws ConfigurationException, IOException {
        final Path file = write("a", "", nodes(1, 2));
        final EngineState engine = running(file, 1, 2);
        engine.statistics().put("stats.engine.crypto_change_pending", CmapValue.ofU8(1));
        assertEquals(List.of("WARNING totem.key: " + ClusterHealth.KEY_ROTATION_PENDING), reload(engine, file));
    }

    @Test
    void shouldFailOnAMissingLocalStateDirectory() throws IOException {
        final Path a = write("a", "", nodes(1));
        Files.writeString(a, Files.readString(a).replace(directory.toString(), directory + "/missing"));
        assertLinesMatch(List.of("ERROR a/corosync.conf: .*system.state_dir: missing is not a directory"), compared(a));
        assertTrue(ConfigurationCheck.of(List.of(write("b", "", nodes(1)), a), Optional.empty(), HOST)
                .isGood());
    }

    @ParameterizedTest
    @CsvSource({"logging, logfile", "gatun, json_log"})
    void shouldFailOnAMissingLogDirectoryAndCreateNoFile(final String section, final String key) throws IOException {
        final Path log = directory.resolve("logs/log");
        final Path a = write("a", "", nodes(1) + section + " {\n" + key + ": " + log + "\n}\n");
        assertEquals(
                List.of("ERROR a/corosync.conf: parse error in config: cannot open the log file 'logs/log': "
                        + "No such file or directory"),
                compared(a));
        Files.createDirectory(log.getParent());
        assertEquals(List.of(), compared(a));
        assertFalse(Files.exists(log));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        host: a;tls: Off;algorithm: lms;port: 65535 | ''
        host: a;tls: off;algorithm: FFSplit         | ERROR quorum.device.net.algorithm: must be ffsplit or lms, but is "FFSplit"
        host: a;tls: off;port: 65536                | ERROR quorum.device.net.port: must be a port
        host: a;tls: off;tie_breaker: first         | ERROR quorum.device.net.tie_breaker:
        tls: off                                    | ERROR quorum.device.net.host: is missing
        host: a;tls: off;algoritm: lms              | WARNING quorum.device.net.algoritm: is unknown
        """)
    void shouldFindWhatStopsTheQuorumDevice(final String net, final String expected) throws IOException {
        final String device =
                "quorum {\ndevice {\nmodel: net\nvotes: 1\nnet {\n" + net.replace(';', '\n') + "\n}\n}\n}\n";
        final List<String> findings = compared(write("a", "cluster_name: c", nodes(1, 2) + device));
        assertEquals(expected.isEmpty() ? 0 : 1, findings.size(), findings::toString);
        assertTrue(findings.stream().allMatch(finding -> finding.startsWith(expected)), findings::toString);
    }

    @Test
    void shouldNameARepeatedKeyAndAnInvisibleCharacter() throws IOException {
        final Path file = write("a", "token: 4000/token: 5000/cluster_name: a\033[2Jb", nodes(1, 2));
        assertLinesMatch(
                List.of(
                        "  warning  totem.token: is set twice: .*:3 has no effect, because .*:4 overrides it",
                        "  warning  totem.cluster_name: has an invisible character .*:5.: a<U.001B>.2Jb"),
                ConfigurationCheck.of(List.of(file), Optional.empty(), HOST).files().stream()
                        .map(CheckFinding::line)
                        .toList());
    }
}
