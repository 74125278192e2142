package org.gatun.tools.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.TotemConfigReader;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.CryptoAlgorithms;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.tools.observe.EngineState;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MigrationCheckTest {
    private static final HostResolver HOST =
            NodelistHostResolver.unnamed(ConfigurationCheckTest.HOST).at(named("n1"), 0);
    private static final String STATUS = """
        <pacemaker-result api-version="2.25"><summary><cluster_options maintenance-mode="%s"/></summary><nodes>
        <node name="n1" id="1" online="true" unclean="false" resources_running="2"/>
        <node name="n2" id="2" online="true" unclean="%s" resources_running="0"/></nodes>
        <resources><resource id="a"><node name="n1" id="1" cached="true"/></resource></resources></pacemaker-result>
        """;

    @TempDir
    Path directory;

    private Path file;

    @BeforeEach
    void write() throws IOException {
        final StringBuilder text = new StringBuilder("""
            totem {
            version: 2
            tokn: 5000
            colour: blue
            max_messages: 20
            cluster_uuid: 5d1f6c0e9b7a4c3f8e2d1a0b9c8d7e6f
            key: %s
            crypto_cipher: aes256
            crypto_hash: sha256
            }
            system {
            state_dir: %s
            }
            quorum {
            provider: corosync_votequorum
            }
            nodelist {
            """.formatted("k".repeat(200), directory));
        for (int id = 1; id <= 3; id++) {
            text.append("node {\nnodeid: " + id + "\nname: n" + id + "\nring0_addr: 10.0.0." + id + "\n}\n");
        }
        file = Files.writeString(directory.resolve("corosync.conf"), text.append("}\n"));
    }

    private static ConfigMap named(final String name) {
        final ConfigMap keys = new ConfigMap();
        keys.put("nodelist.node.0.name", ConfigValue.ofString(name));
        return keys;
    }

    private static MigrationHostState host(final String pacemaker, final int... ports) {
        return new MigrationHostState(
                "active",
                /* isEnabled= */ true,
                PacemakerState.parse(pacemaker),
                ports.length == 0 ? Set.of() : Set.of(ports[0]),
                Optional.empty());
    }

    private EngineState running(final int... members) throws ConfigurationException {
        final ConfigFile read = ConfigFile.read(file);
        new TotemConfigReader(read, HOST).read().publish(read.keys());
        return ConfigurationCheckTest.snapshot(read.keys(), members);
    }

    private static void assertFound(final MigrationCheck migration, final String finding) {
        final List<String> found = migration.findings().stream()
                .map(one -> one.level() + " " + one.key() + ": " + one.text())
                .toList();
        assertTrue(found.stream().anyMatch(text -> text.startsWith(finding)), found::toString);
    }

    @Test
    void shouldReportKeysAndResourceMoves() throws ConfigurationException {
        final MigrationCheck migration =
                MigrationCheck.of(file, Optional.of(running(1, 2, 3)), HOST, host(STATUS.formatted("false", "false")));
        assertTrue(migration.isReady());
        assertFound(
                migration,
                "WARNING totem.tokn: is unknown and has no effect (" + file + ":3); did you mean totem.token?");
        assertFound(migration, "WARNING totem.colour: unknown to both Gatun and C corosync (" + file + ":4)");
        assertFalse(migration.findings().toString().contains("cluster_uuid"), "pcs writes that key");
        assertFound(migration, "NOTE totem.max_messages: over knet, Gatun also limits");
        assertFound(migration, "NOTE quorum: while this node is down, the others need 2 votes and have 2");
        assertFound(migration, "NOTE pacemaker: has 2 of its resources on this node: they move to other nodes");
        assertFound(
                MigrationCheck.of(file, Optional.of(running(1, 2, 3)), HOST, host(STATUS.formatted("true", "false"))),
                "NOTE pacemaker: has 2 of its resources on this node: they stay");
    }

    @Test
    void shouldNotBeReadyWhenAnotherNodeIsDown() throws ConfigurationException {
        final MigrationCheck migration =
                MigrationCheck.of(file, Optional.of(running(1, 3)), HOST, host(STATUS.formatted("false", "true")));
        assertFalse(migration.isReady());
        assertFound(migration, "WARNING node 2: is not in the ring");
        assertFound(migration, "ERROR quorum: while this node is down, the others need 2 votes and have 1");
        assertFound(migration, "ERROR pacemaker: does not know the resource state of n2");
    }

    @Test
    void shouldNameAMissingAddressInsteadOfBlamingTheUnchangedFile() throws ConfigurationException {
        final HostResolver bare = new HostResolver() {
            @Override
            public String nodeName() {
                return "n1";
            }

            @Override
            public List<InetAddress> interfaceAddresses() {
                return List.of(InetAddress.getLoopbackAddress());
            }

            @Override
            public List<InetAddress> resolve(final String name) {
                return HOST.resolve(name);
            }

            @Override
            public String nameOf(final InetAddress address) {
                return HOST.nameOf(address);
            }
        };
        final Optional<EngineState> engine = Optional.of(running(1, 2, 3));
        final MigrationCheck unchanged = MigrationCheck.of(file, engine, bare, host(""));
        assertFound(unchanged, "WARNING this host: no interface has 10.0.0.1");
        assertFalse(unchanged.findings().toString().contains("differs from the running"));
    }

    @Test
    void shouldReportPortConflictWhenNoEngineRuns() {
        final MigrationCheck migration = MigrationCheck.of(file, Optional.empty(), HOST, host("", 5405));
        assertFalse(migration.isReady());
        assertFound(migration, "ERROR port 5405: is in use by another process");
        assertTrue(
                MigrationCheck.of(file, Optional.empty(), HOST, host("", 5406)).isReady());
    }

    private void edit(final String from, final String to) throws IOException {
        Files.writeString(file, Files.readString(file).replaceAll(from, to));
    }

    /** Returns the findings beside a C corosync that runs with the file, and has the given default. */
    private MigrationCheck besideCorosync(final CryptoAlgorithms byDefault) throws ConfigurationException {
        final EngineState engine =
                ConfigurationCheckTest.snapshot(ConfigFile.read(file).keys(), 1, 2, 3);
        return MigrationCheck.of(
                file,
                Optional.of(engine),
                HOST,
                new MigrationHostState(
                        "active", /* isEnabled= */ true, Optional.empty(), Set.of(), Optional.of(byDefault)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ''                                             | false | "secauth: off"
        ''                                             | true  | ''
        secauth: yes                                   | false | "secauth: off"
        secauth: on                                    | false | ''
        crypto_hash: sha1                              | true  | "crypto_cipher: aes256" and "crypto_hash: sha1"
        crypto_cipher: aes-256-cbc;crypto_hash: sha256 | false | "crypto_cipher: none" and "crypto_hash: sha256"
        crypto_cipher: aes-256-cbc;crypto_hash: sha256 | true  | ''
        crypto_cipher: aes-128-cbc;crypto_hash: sha256 | true  | "crypto_cipher: aes256" and "crypto_hash: sha256"
        """)
    void shouldPrintTheLinesThatKeepTheEncryption(
            final String totem, final boolean encryptsByDefault, final String lines)
            throws IOException, ConfigurationException {
        edit("crypto_cipher: aes256\\s+crypto_hash: sha256", totem.replace(';', '\n'));
        final List<String> errors =
                besideCorosync(encryptsByDefault ? CryptoAlgorithms.STANDARD : CryptoAlgorithms.NONE)
                        .findings()
                        .stream()
                        .filter(finding ->
                                finding.key().equals("encryption") && finding.level() == CheckFinding.Level.ERROR)
                        .map(finding -> finding.text().replaceAll(".*, put | in the totem section.*", ""))
                        .toList();
        assertEquals(lines.isEmpty() ? List.of() : List.of(lines), errors);
    }

    @Test
    void shouldPromiseOnlyWhatThisClusterGains() throws IOException {
        final Supplier<String> notes = () -> MigrationCheck.of(file, Optional.empty(), HOST, host(""))
                .findings()
                .toString();
        assertTrue(
                notes.get().contains("excluded in 0.1 s") && notes.get().contains("loses no completed write"), notes);
        edit("node \\{\\nnodeid: 3[^}]*}", "");
        assertFalse(notes.get().contains("excluded in 0.1 s"), notes);
        edit("colour: blue", "cluster_name: two");
        edit("provider: corosync_votequorum", "$0\ndevice {\nmodel: net\nvotes: 1\nnet {\nhost: a\ntls: off\n}\n}");
        assertFalse(
                notes.get().matches(".*(excluded in 0.1 s|loses no completed write|do not wait for the token).*"),
                notes);
        assertTrue(notes.get().contains("with a quorum device, messages wait for the token"), notes);
    }
}
