package org.gatun.engine.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.TotemConfigReader;
import org.gatun.engine.config.model.ConfigSummary.Finding;
import org.gatun.engine.config.model.EffectiveConfig;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigFileMonitorTest {
    private static final InetAddress OWN = InetAddress.ofLiteral("10.0.0.1");
    private static final InetAddress PEER = InetAddress.ofLiteral("10.0.0.2");
    private static final InetAddress OTHER = InetAddress.ofLiteral("10.0.1.2");

    @TempDir
    Path directory;

    private final ArrayDeque<Supplier<Runnable>> tasks = new ArrayDeque<>();
    private List<InetAddress> assigned = List.of(OWN);
    private List<InetAddress> peer = List.of(PEER);
    private String hostName = "n1";
    private int lookups;
    private int listings;
    private Path path;
    private Path key;
    private EffectiveConfig running;
    private ConfigFileMonitor monitor;
    private ConfigFileMonitor.Reader reader;
    private Map<Finding, String> reported = Map.of();

    private final HostResolver host = new HostResolver() {
        @Override
        public String nodeName() {
            return hostName;
        }

        @Override
        public List<InetAddress> interfaceAddresses() {
            listings++;
            return assigned;
        }

        @Override
        public List<InetAddress> resolve(final String name) {
            lookups++;
            return name.equals("peer") ? peer : List.of(InetAddress.ofLiteral(name));
        }

        @Override
        public String nameOf(final InetAddress address) {
            return null;
        }
    };

    @BeforeEach
    void load() throws IOException, ConfigurationException {
        key = Files.writeString(directory.resolve("authkey"), "a".repeat(128));
        path = Files.writeString(
                directory.resolve("corosync.conf"),
                "totem {\ntoken: 3000\njoin: 50\nversion: 2\nsecauth: on\nkeyfile: " + key + "\n}\n"
                        + "quorum {\nprovider: corosync_votequorum\n}\n"
                        + "nodelist {\n" + node(1, "10.0.0.1") + node(2, "peer") + "}\n");
        final ConfigFile file = ConfigFile.read(path);
        running = new EffectiveConfig(file.keys(), new TotemConfigReader(file, host).read());
        monitor = new ConfigFileMonitor(() -> running, () -> reported = monitor.findings());
        reader = new ConfigFileMonitor.Reader(path, host, /* isEmbedded= */ false);
        assertEquals(Map.of(), poll(2));
    }

    private static String node(final int id, final String address) {
        return "node {\nnodeid: " + id + "\nname: n" + id + "\nring0_addr: " + address + "\n}\n";
    }

    private void edit(final String from, final String to) throws IOException {
        Files.writeString(path, Files.readString(path).replace(from, to));
    }

    private void submit() {
        monitor.poll(reader, (work, _) -> tasks.add(work), new int[] {1, 2});
    }

    private Map<Finding, String> poll(final int times) {
        for (int i = 0; i < times; i++) {
            submit();
            tasks.remove().get().run();
        }
        return reported;
    }

    private void assertInvalid(final int polls, final String reason) {
        assertTrue(poll(polls).getOrDefault(Finding.INVALID, "").contains(reason), reported::toString);
    }

    @Test
    void shouldNameChangedAddedAndRemovedKeysButNotCommentsOrOrder() throws IOException {
        edit(node(1, "10.0.0.1") + node(2, "peer"), "# reordered\n" + node(2, "peer") + node(1, "10.0.0.1"));
        assertEquals(Map.of(), poll(1));
        edit("3000\njoin: 50", "10000\nmerge: 100\ncluster_name: other");
        assertEquals(
                Map.of(Finding.FILE, "totem.join, totem.merge, totem.token", Finding.RESTART, "totem.cluster_name"),
                poll(1));
        edit("10000\nmerge: 100\ncluster_name: other", "3000\njoin: 50");
        assertEquals(Map.of(), poll(1));
    }

    @Test
    void shouldReportAChangedShortOrMissingKeyWithoutRevealingIt() throws IOException {
        Files.writeString(key, "b".repeat(129));
        assertEquals(Map.of(Finding.FILE, "the secret key (authkey)"), poll(1));
        Files.writeString(key, "b");
        assertInvalid(1, "only 8 bits");
        Files.delete(key);
        assertInvalid(1, "cannot open " + key);
        Files.writeString(key, "a".repeat(128));
        assertEquals(Map.of(), poll(1));
        edit("keyfile: " + key, "key: " + "c".repeat(200));
        assertEquals(Map.of(Finding.FILE, "the secret key (authkey), totem.key, totem.keyfile"), poll(1));
        assertEquals(128, running.totem().key().bytes().byteSize(), "the running key is not erased");
    }

    @Test
    void shouldReportAMovedNameButNotARotatedOne() {
        peer = List.of(OTHER, PEER);
        lookups = 0;
        assertEquals(Map.of(), poll(ConfigFileMonitor.REFRESH_POLLS));
        assertEquals(2, lookups);
        peer = List.of(OTHER);
        assertEquals(
                Map.of(Finding.FILE, "the address of peer (10.0.0.2 -> 10.0.1.2)"),
                poll(ConfigFileMonitor.REFRESH_POLLS));
    }

    @Test
    void shouldReportOnlyALastingFailureOfTheNameServer() {
        peer = List.of();
        assertEquals(Map.of(), poll(ConfigFileMonitor.REFRESH_POLLS));
        assertInvalid(ConfigFileMonitor.REFRESH_POLLS, "cannot be resolved");
        peer = List.of(PEER);
        assertEquals(Map.of(), poll(ConfigFileMonitor.RETRY_POLLS));
    }

    @Test
    void shouldReportAHostThatNoLongerMatchesItsEntry() {
        assigned = List.of(OTHER);
        assertEquals(Map.of(Finding.HOST, "no interface has 10.0.0.1, the ring0_addr of node 1"), poll(1));
        assigned = List.of(OWN);
        hostName = "n2";
        assertEquals(
                Map.of(Finding.HOST, "at a restart, the host name n2 and its addresses would match node 2"), poll(1));
    }

    @Test
    void shouldListManyAddressesLessOften() {
        assigned = Collections.nCopies(160, OWN);
        poll(1);
        listings = 0;
        poll(22);
        assertEquals(2, listings);
        assigned = List.of(OTHER);
        assertTrue(poll(11).containsKey(Finding.HOST));
    }

    @Test
    void shouldReportANewUser() throws IOException {
        Files.writeString(Files.createDirectory(directory.resolve("uidgid.d")).resolve("a"), "uidgid {\nuid: 77\n}\n");
        assertEquals(Map.of(Finding.FILE, "uidgid.config.uid.77"), poll(1));
    }

    @Test
    void shouldPredictTheQuorumOfAFileWithMoreNodes() throws IOException {
        edit("nodelist {\n", "nodelist {\n" + node(3, "10.0.0.3") + node(4, "10.0.0.4"));
        assertEquals(
                Map.of(
                        Finding.FILE,
                        "the nodelist entry of node 3, the nodelist entry of node 4",
                        Finding.VOTES,
                        "3 2 3 2"),
                poll(1));
    }

    @Test
    void shouldReportAnInvalidOrMissingFile() throws IOException {
        edit("token: 3000", "token: later");
        assertInvalid(1, path + ":2");
        Files.delete(path);
        assertInvalid(1, path + ": No such file or directory");
    }

    @Test
    void shouldDiscardAComparisonThatAReloadHasOvertaken() throws IOException {
        edit("token: 3000", "token: 10000");
        submit();
        monitor.onReload(List.of("totem.netmtu"));
        tasks.remove().get().run();
        assertEquals(Map.of(Finding.RESTART, "totem.netmtu"), monitor.findings());
    }

    @Test
    void shouldQueueOneCheckWhileTheDiskHangsAndReportIt() {
        for (int i = 0; i <= ConfigFileMonitor.OVERDUE_POLLS; i++) {
            submit();
        }
        assertEquals(1, tasks.size());
        assertInvalid(0, "does not respond");
        tasks.remove().get().run();
        assertEquals(Map.of(), reported);
    }
}
