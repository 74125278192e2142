package org.gatun.test.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.TotemConfigReader;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.cmap.ConfigValueType;
import org.gatun.engine.config.cmap.KeyCursor;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.test.engines.CorosyncTools;
import org.gatun.test.hosts.BridgedNetwork;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.Host;
import org.gatun.test.hosts.Network;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that Gatun's cmap has the same configuration keys, types and values as a running corosync: keys from the file,
 * derived keys and timers.
 */
@Tag("interop")
class ConfigKeysTest {
    /** Starts corosync, prints its cmap once it responds, and stops it. */
    private static final String SCRIPT = """
        mount -t tmpfs tmpfs /run
        corosync -f -c "$0" >"$0.log" 2>&1 &
        pid=$!
        n=0
        until corosync-cmapctl runtime.members. >"$0.keys" 2>&1 && [ -s "$0.keys" ]; do
          n=$((n + 1))
          if [ $n -gt 100 ] || ! kill -0 $pid; then cat "$0.log"; kill -9 $pid; exit 1; fi
          sleep 0.1
        done
        corosync-cmapctl
        kill $pid
        wait $pid
        """;
    /** Prefixes of keys that do not come from the configuration. */
    private static final List<String> NOT_CONFIGURATION = List.of(
            "internal_configuration.",
            "resources.",
            "runtime.blackbox.",
            "runtime.force_gather",
            "runtime.members.",
            "runtime.services.",
            "runtime.votequorum.");

    private static Network network;

    @TempDir
    Path directory;

    @BeforeAll
    static void up() {
        TestPrerequisite.require(TestPrerequisite.ROOT, TestPrerequisite.NAMESPACES, TestPrerequisite.C_COROSYNC);
        network = new BridgedNetwork(1);
    }

    @AfterAll
    static void down() {
        if (network != null) {
            network.close();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "udpu-1",
                "udpu-2",
                "udpu-3",
                "udpu-5",
                "udpu-12",
                "udpu-tuned",
                "udpu-odd-token",
                "udpu-everything",
                "udp-named",
                "udp-broadcast",
                "udp-ipv6",
                "udp-everything",
                "knet-two-links"
            })
    void shouldHaveKeysOfCorosync(final String name) throws IOException, ConfigurationException {
        final Path file = directory.resolve("corosync.conf");
        try (InputStream in = ConfigKeysTest.class.getResourceAsStream("keys/" + name + ".conf")) {
            final Path state = Files.createDirectory(directory.resolve("state"));
            Files.writeString(
                    file, new String(in.readAllBytes(), StandardCharsets.UTF_8).replace("@STATE@", state.toString()));
        }
        final Host host = network.host(1);
        final CommandRunner.Result corosync =
                host.run("unshare", "-m", "sh", "-c", SCRIPT, file.toString()).orThrow();
        final Map<String, String> corosyncKeys = new TreeMap<>();
        corosync.output().lines().filter(line -> line.contains(" = ")).forEach(line -> {
            final int equals = line.indexOf(" = ");
            put(corosyncKeys, line.substring(0, equals), line.substring(equals + 3));
        });
        assertTrue(corosyncKeys.size() > 20, corosync.output());

        final ConfigFile gatunConfig = ConfigFile.read(file);
        new TotemConfigReader(gatunConfig, new TestHost(host)).read().publish(gatunConfig.keys());
        assertEquals(String.join("\n", lines(corosyncKeys)), String.join("\n", lines(dump(gatunConfig.keys()))));
    }

    private static List<String> lines(final Map<String, String> keys) {
        return keys.entrySet().stream()
                .map(entry -> entry.getKey() + " = " + entry.getValue())
                .toList();
    }

    private static Map<String, String> dump(final ConfigMap map) {
        final Map<String, String> keys = new TreeMap<>();
        final KeyCursor cursor = map.iterate("");
        for (String key = cursor.next(); key != null; key = cursor.next()) {
            final ConfigValue value = map.get(key);
            final String text = value.type() == ConfigValueType.STR
                    ? value.asString()
                    : value.type() == ConfigValueType.U64
                            ? Long.toUnsignedString(value.asLong())
                            : Long.toString(value.asLong());
            put(keys, key + " (" + value.type().label() + ")", text);
        }
        return keys;
    }

    private static void put(final Map<String, String> keys, final String key, final String value) {
        if (NOT_CONFIGURATION.stream().noneMatch(key::startsWith) && !CorosyncTools.isNewerThanPeer(key)) {
            keys.put(key, value);
        }
    }

    /**
     * Presents the names and addresses of the test host that corosync runs on, since the test process itself runs
     * outside it.
     */
    private record TestHost(Host host) implements HostResolver {
        @Override
        public String nodeName() {
            return HostResolver.ofSystem().nodeName();
        }

        @Override
        public List<InetAddress> interfaceAddresses() {
            return List.of(InetAddress.ofLiteral(host.ipv4()), InetAddress.ofLiteral(host.ipv6()));
        }

        @Override
        public List<InetAddress> resolve(final String name) {
            return HostResolver.ofSystem().resolve(name);
        }

        @Override
        public String nameOf(final InetAddress address) {
            return null;
        }
    }
}
