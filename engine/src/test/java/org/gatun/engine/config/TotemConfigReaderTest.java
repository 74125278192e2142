package org.gatun.engine.config;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiFunction;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.CryptoSettings;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.TieBreaker;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.model.TotemTunables;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TotemConfigReaderTest {
    private static final String LOCAL = "nodelist {\nnode {\nring0_addr: 127.0.0.1\nnodeid: 1\n}\n}\n";
    private static final FakeHostResolver HOST =
            new FakeHostResolver("host", "127.0.0.1", "::1").withName("both", "127.0.0.5", "fd77::5");

    private static TotemConfigReader reader(final String totem, final String rest) throws ConfigurationException {
        final String text = "totem {\nversion: 2\n" + totem.replace('/', '\n')
                + (totem.matches(".*(secauth|crypto_cipher|crypto_hash):.*") ? "" : "\nsecauth: off") + "\n}\n" + rest;
        final ConfigFile file = ConfigFile.parse("x.conf", text.getBytes(StandardCharsets.UTF_8));
        return new TotemConfigReader(file, HOST);
    }

    private static TotemSettings read(final String totem, final String rest) throws ConfigurationException {
        return reader(totem, rest).read();
    }

    private static String nodes(final String... bodies) {
        final StringBuilder text = new StringBuilder("nodelist {\n");
        for (final String body : bodies) {
            text.append("node {\n").append(body.replace('/', '\n')).append("\n}\n");
        }
        return text.append("}\n").toString();
    }

    private static String cluster(final int size) {
        final String[] bodies = new String[size];
        Arrays.setAll(bodies, i -> "nodeid: " + (i + 1) + "/ring0_addr: 127.0.0." + (i + 1));
        return nodes(bodies);
    }

    /**
     * Columns, from the protocol description: node count, token, retransmit, hold, consensus, knet ping timeout and
     * knet ping interval.
     */
    @ParameterizedTest
    @CsvSource({
        "1,3000,714,561,3600,1500,750",
        "2,3000,714,561,3600,1500,750",
        "3,3650,869,685,4380,1825,912",
        "4,4300,1023,808,5160,2150,1075",
        "5,4950,1178,932,5940,2475,1237",
        "6,5600,1333,1056,6720,2800,1400",
        "12,9500,2261,1798,11400,4750,2375",
        "24,17300,4119,3285,20760,8650,4325"
    })
    void shouldDeriveTimersFromNumberOfNodes(
            final int size,
            final int token,
            final int retransmit,
            final int hold,
            final int consensus,
            final int pingTimeout,
            final int pingInterval)
            throws ConfigurationException {
        final TotemSettings settings = read("transport: udpu", cluster(size));
        final TotemParameters parameters = settings.parameters();
        assertEquals(
                List.of(token, retransmit, hold, consensus),
                List.of(parameters.token(), parameters.tokenRetransmit(), parameters.hold(), parameters.consensus()));
        assertEquals(
                List.of(pingTimeout, pingInterval),
                List.of(
                        settings.links().getFirst().knetPingTimeout(),
                        settings.links().getFirst().knetPingInterval()));
    }

    @ParameterizedTest
    @CsvSource({"1000,238,180,1200", "1650,392,303,1980", "5000,1190,942,6000", "10000,2380,1894,12000"})
    void shouldDeriveTimersFromToken(final int token, final int retransmit, final int hold, final int consensus)
            throws ConfigurationException {
        final TotemParameters parameters =
                read("transport: udpu/token: " + token, LOCAL).parameters();
        assertEquals(
                List.of(token, retransmit, hold, consensus),
                List.of(parameters.token(), parameters.tokenRetransmit(), parameters.hold(), parameters.consensus()));
    }

    @Test
    void shouldUseProtocolDefaults() throws ConfigurationException {
        assertEquals(
                new TotemParameters(
                        1,
                        1410,
                        3000,
                        75,
                        714,
                        561,
                        4,
                        50,
                        0,
                        3600,
                        200,
                        1000,
                        2500,
                        30,
                        0,
                        50,
                        50,
                        17,
                        /* isWindowSizeSet= */ false,
                        /* isMaxMessagesSet= */ false,
                        5,
                        /* cancelTokenHoldOnRetransmit= */ false,
                        Map.of(1, 1),
                        TieBreaker.NONE),
                read("transport: udpu", LOCAL).parameters());
        assertEquals(65446, read("", LOCAL).parameters().netMtu());
    }

    /** Many firewalls drop the fragments of IPv6. A frame of a recovery has two multicast headers. */
    @ParameterizedTest
    @CsvSource({"transport: udpu, 1500", "transport: udp/cluster_name: c, 1500", "transport: udpu/netmtu: 1280, 1280"})
    void shouldFitAFullFrameIntoOneIpv6Packet(final String totem, final int mtu) throws ConfigurationException {
        final int payload = read(totem + "/ip_version: ipv6", nodes("nodeid: 1/ring0_addr: ::1"))
                .parameters()
                .netMtu();
        assertEquals(mtu, 40 + 8 + TotemParameters.TWO_MCAST_HEADERS + payload);
    }

    @ParameterizedTest
    @ValueSource(strings = {"x", "", "-1", "99999999999"})
    void shouldIgnoreSectionsThatLookLikeNodesWithoutNumber(final String number) throws ConfigurationException {
        final String strange = "nodelist {\nnode." + number + " {\nnodeid: 9\nring0_addr: 127.0.0.9\n}\n}\n";
        assertEquals(1, read("transport: udpu", LOCAL + strange).nodes().size());
    }

    @Test
    void shouldTreatZeroAsDefaultUnlessItMeansOff() throws ConfigurationException {
        final TotemParameters parameters = read(
                        "transport: udpu/token: 0/join: 0/window_size: 0/token_warning: 0", LOCAL)
                .parameters();
        assertEquals(
                List.of(3000, 50, 50, 0),
                List.of(parameters.token(), parameters.join(), parameters.windowSize(), parameters.tokenWarning()));
    }

    /**
     * Each row holds the totem section, the expected line and key, and part of the expected message. The section starts
     * at line 1 and these keys at line 3.
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        transport: tcp                              | :3: totem.transport: | "tcp"
        transport: udpu/max_network_delay: 29       | :4: totem.max_network_delay: | at least 30
        transport: udpu/token: 29                   | :4: totem.token: | at least 30 ms, but is 29
        transport: udpu/token_warning: 101          | :4: totem.token_warning: | 101
        transport: udpu/token_retransmit: 29        | :4: totem.token_retransmit: | at least 30
        transport: udpu/token: 30                   | :4: totem.token: | token_retransmits_before_loss_const
        transport: udpu/hold: 13                    | :4: totem.hold: | at least 14
        transport: udpu/join: 29                    | :4: totem.join: | at least 30
        transport: udpu/consensus: 29               | :4: totem.consensus: | at least 30
        transport: udpu/join: 100/consensus: 50     | :5: totem.consensus: | not be below join (100 ms)
        transport: udpu/merge: 29                   | :4: totem.merge: | at least 30
        transport: udpu/downcheck: 29               | :4: totem.downcheck: | at least 30
        transport: udpu/version: 3                  | :4: totem.version: | must be 2
        transport: udpu/netmtu: 100                 | :4: totem.netmtu: | 200..65536
        transport: udpu/interface {/ttl: 2/}        | :5: totem.interface.0.ttl: | udp
        transport: udpu/interface {/knet_link_priority: 2/} | :5: totem.interface.0.knet_link_priority: | knet
        transport: udpu/interface {/linknumber: 8/ttl: 2/} | :6: totem.interface.8.ttl: | highest link number is 7
        transport: udpu/interface {/linknumber: 1/mcastport: 9/} | totem.interface.1.mcastport: | leftover interface section
        transport: udpu/crypto_cipher: aes256/crypto_hash: none | :4: totem.crypto_cipher: | crypto_hash
        transport: knet/crypto_hash: sha256/keyfile: nonexistent | totem.keyfile: | No such file
        transport: knet/crypto_hash: sha256/key: abc | :5: totem.key: | has 3
        transport: udpu/crypto_hash: sha256/keyfile: nonexistent | :3: totem.transport: | use knet
        transport: udpu/link_mode: fast             | :4: totem.link_mode: | passive, active, rr
        transport: udpu/ip_version: ipv6            | nodelist.node.0.ring0_addr: | ipv6
        interface {/knet_pong_count: 5000/}         | :4: totem.interface.0.knet_pong_count: | makes the ping interval 0
        interface {/knet_transport: tcp/}           | :4: totem.interface.0.knet_transport: | udp, sctp
        transport: udpu/interface {/mcastport: 1/}  | :5: totem.interface.0.mcastport: | at least 2
        transport: udp                              | totem.interface.0.mcastaddr: | cluster_name
        transport: udp/interface {/mcastaddr: 10.1.1.1/} | :5: totem.interface.0.mcastaddr: | not a multicast
        transport: udp/ip_version: ipv4-6/interface {/mcastaddr: ff15::1/} | :6: totem.interface.0.mcastaddr: | different address family
        transport: udp/ip_version: ipv6-4/interface {/mcastaddr: ff15::1/} | :6: totem.interface.0.mcastaddr: | family
        transport: udp/interface {/mcastaddr: x/}   | :5: totem.interface.0.mcastaddr: | not a valid address
        """)
    void shouldReportKeyAndLineWhenValueIsInvalid(final String totem, final String where, final String problem) {
        final ConfigurationException e = assertThrows(ConfigurationException.class, () -> read(totem, LOCAL));
        assertTrue(e.getMessage().startsWith("parse error in config: x.conf:"), e.getMessage());
        assertTrue(e.getMessage().contains(where), e.getMessage());
        assertTrue(e.getMessage().contains(problem), e.getMessage());
        assertEquals(ConfigurationException.EXIT_CONFIGURATION, e.exitStatus());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        transport: udpu | nodeid: 1/ring0_addr: 127.0.0.1 | nodeid: 1/ring0_addr: 127.0.0.2 | node id 1 appears twice
        transport: udpu | nodeid: 1/ring0_addr: 127.0.0.1 | nodeid: 2/ring0_addr: nosuch    | "nosuch" cannot be resolved
        transport: udpu | nodeid: 1/ring0_addr: 127.0.0.1 | nodeid: 2/ring0_addr: ::2       | different address family
        transport: udp/ip_version: ipv6/interface {/broadcast: yes/} | nodeid: 1/ring0_addr: ::1 | nodeid: 2/ring0_addr: ::2 | an IPv4 address
        transport: udpu | nodeid: 1/ring0_addr: 127.0.0.1 | nodeid: 2/ring8_addr: ::2       | highest link number is 7
        transport: udpu | nodeid: 1/ring0_addr: 127.0.0.8 | nodeid: 2/ring0_addr: 127.0.0.9 | no node in the nodelist matches this host
        transport: udpu | nodeid: 1/ring0_addr: 127.0.0.1/ring1_addr: 127.0.0.2/name: a | ring0_addr: 127.0.0.2/ring1_addr: 127.0.0.2/name: b | supports only one link, but 2
        transport: udpu | nodeid: 1/ring1_addr: 127.0.0.1/name: host | nodeid: 2/ring1_addr: 127.0.0.2 | ring1_addr: udpu uses only link 0
        transport: udp/cluster_name: x | nodeid: 1/ring1_addr: 127.0.0.1/name: host | nodeid: 2/ring1_addr: 127.0.0.2 | ring1_addr: udp uses only link 0
        transport: udpu | ring0_addr: ::1                 | ring0_addr: ::2                 | explicit node id
        transport: knet | ring0_addr: 127.0.0.1           | nodeid: 2/ring0_addr: 127.0.0.9 | explicit node id
        transport: knet | nodeid: 65536/ring0_addr: 127.0.0.1 | nodeid: 2/ring0_addr: 127.0.0.9 | up to 65535
        transport: knet | nodeid: 1/name: a/ring0_addr: 127.0.0.1/ring1_addr: 127.0.0.2 | nodeid: 2/name: b/ring0_addr: 127.0.0.9 | same number of links
        transport: knet | nodeid: 1/name: a/ring0_addr: 127.0.0.1/ring1_addr: 127.0.0.2 | nodeid: 2/ring0_addr: 127.0.0.9 | every node needs a name
        """)
    void shouldRejectInvalidNodelist(
            final String totem, final String first, final String second, final String problem) {
        final ConfigurationException e = assertThrows(
                ConfigurationException.class,
                () -> reader(totem, nodes(first, second)).read());
        assertTrue(e.getMessage().contains(problem), e.getMessage());
    }

    @ParameterizedTest
    @CsvSource({
        "knet, 0, bindnetaddr: 10.0.0.0, 5",
        "knet, 1, knet_link_priority: 2, 0",
        "udpu, 1, mcastport: 5407, 0",
        "udp, 1, bindnetaddr: 10.0.0.0, 0"
    })
    void shouldNameLeftoverInterfaceSection(final String transport, final int link, final String key, final int used) {
        final String totem = "transport: " + transport + "/interface {/linknumber: " + link + '/' + key + "/}";
        final String address = "/ring" + used + "_addr: 127.0.0.";
        final ConfigurationException e = assertThrows(
                ConfigurationException.class,
                () -> reader(totem, nodes("nodeid: 1" + address + 1, "nodeid: 2" + address + 2))
                        .read());
        assertTrue(
                e.getMessage()
                        .matches(".*:6: totem.interface." + link + ".\\w+: is in a leftover interface section: no node "
                                + "has a ring" + link + "_addr.*"),
                e.getMessage());
    }

    @Test
    void shouldValidateValuesChangedByClient() throws ConfigurationException {
        final BiFunction<String, String, ConfigurationException> invalid =
                (key, problem) -> new ConfigurationException(key + ": " + problem);
        final ConfigMap map = new ConfigMap();
        map.put("totem.token", ConfigValue.ofU32(5000));
        TotemTunables.of(map, 3).check(invalid);
        assertEquals(5650, new TotemParameters(1, 1410, TotemTunables.of(map, 3), Map.of(), TieBreaker.NONE).token());
        map.put("totem.token", ConfigValue.ofU32(1));
        assertEquals(
                "totem.token: must be at least 30 ms, but is 1 ms",
                assertThrows(
                                ConfigurationException.class,
                                () -> TotemTunables.of(map, 2).check(invalid))
                        .getMessage());
    }

    @Test
    void shouldRejectConfigurationWithoutNodelist() {
        assertThrows(ConfigurationException.class, () -> read("transport: udpu", ""));
        assertThrows(
                ConfigurationException.class, () -> read("transport: udpu/interface {/bindnetaddr: 127.0.0.1/}", ""));
    }

    @Test
    void shouldDeriveNodeIdsFromIpv4Addresses() throws ConfigurationException {
        final TotemConfigReader reader = reader(
                "transport: udpu/clear_node_high_bit: yes", nodes("ring0_addr: 127.0.0.1", "ring0_addr: 200.0.0.1"));
        final TotemSettings settings = reader.read();
        assertEquals(2130706433, settings.localNode().nodeId());
        assertEquals(0x48000001, settings.nodes().get(1).nodeId());
    }

    @Test
    void shouldWriteDerivedKeysToMap() throws ConfigurationException {
        final ConfigFile file = ConfigFile.parse(
                "x.conf",
                ("totem {\nversion: 2\ntransport: udp\ncluster_name: rich\n}\n"
                                + nodes("ring0_addr: 127.0.0.9", "ring0_addr: 127.0.0.1"))
                        .getBytes(StandardCharsets.UTF_8));
        final TotemSettings settings = new TotemConfigReader(file, HOST).read();
        settings.publish(file.keys());
        assertEquals(ConfigValue.ofU32(1), file.keys().get("nodelist.local_node_pos"));
        assertEquals(ConfigValue.ofU32(0x7f000001), file.keys().get("nodelist.node.1.nodeid"));
        assertEquals(ConfigValue.ofString("127.0.0.1"), file.keys().get("totem.interface.0.bindnetaddr"));
        assertEquals(ConfigValue.ofString("239.192.6.104"), file.keys().get("totem.interface.0.mcastaddr"));
        assertEquals(ConfigValue.ofU32(3000), file.keys().get("runtime.config.totem.token"));
        assertEquals(ConfigValue.ofU32(750), file.keys().get("runtime.config.totem.interface.0.knet_ping_interval"));
        assertEquals(ConfigValue.ofString("none"), file.keys().get("runtime.config.totem.knet_compression_model"));
        assertEquals(
                FakeHostResolver.literal("239.192.6.104"),
                settings.links().getFirst().multicastAddress());
    }

    @Test
    void shouldDeriveMulticastAddressFromClusterName() {
        assertEquals(
                "ff15::662",
                LinkConfigReader.deriveMulticastAddress(
                        ConfigValue.ofString("rich"), 0, FakeHostResolver.literal("::1")));
        assertEquals(
                "239.192.6.105",
                LinkConfigReader.deriveMulticastAddress(
                        ConfigValue.ofString("rich"), 1, FakeHostResolver.literal("10.0.0.1")));
    }

    /** The hash must treat characters as signed bytes, as C does. */
    @Test
    void shouldPreserveStringsThatAreNotUtf8() {
        final byte[] bytes = new byte[ConfigMap.VALUE_LENGTH_MAX];
        Arrays.fill(bytes, (byte) 0xff);
        final ConfigValue longest = ConfigValue.text(bytes);
        final ConfigMap map = new ConfigMap();
        map.put("totem.knet_compression_model", longest);
        TotemTunables.of(map, 2).publish(map);
        assertEquals(longest, map.get("runtime.config.totem.knet_compression_model"));
        assertEquals(
                "ff15::ffe9",
                LinkConfigReader.deriveMulticastAddress(
                        ConfigValue.text(new byte[] {(byte) 0xe9}), 0, FakeHostResolver.literal("::1")));
    }

    @ParameterizedTest
    @CsvSource({"'',5405,1", "mcastport: 5500,5500,1", "mcastport: 0,5405,1", "broadcast: yes,5405,1", "ttl: 7,5405,7"})
    void shouldReadUdpLinkSettings(final String line, final int port, final int ttl) throws ConfigurationException {
        final LinkSettings link = read(
                        "transport: udp/cluster_name: x/interface {/bindnetaddr: 1.2.3.4/" + line + "/}", LOCAL)
                .links()
                .getFirst();
        assertEquals(port, link.port());
        assertEquals(ttl, link.ttl());
        assertEquals(line.startsWith("broadcast"), link.broadcast());
        assertEquals(line.startsWith("broadcast"), link.multicastAddress() == null);
        assertEquals(FakeHostResolver.literal("127.0.0.1"), link.bindAddress());
    }

    @ParameterizedTest
    @CsvSource({
        "udpu,'',fd77::5",
        "udpu,ipv4,127.0.0.5",
        "udpu,ipv6,fd77::5",
        "udpu,ipv4-6,127.0.0.5",
        "udpu,ipv6-4,fd77::5"
    })
    void shouldChooseAddressFamilyByIpVersion(final String transport, final String version, final String address)
            throws ConfigurationException {
        final String line = version.isEmpty() ? "" : "/ip_version: " + version;
        final TotemSettings settings = new TotemConfigReader(
                        ConfigFile.parse(
                                "x.conf",
                                ("totem {\nversion: 2\ntransport: " + transport + line.replace('/', '\n') + "\n}\n"
                                                + nodes("ring0_addr: both/nodeid: 3"))
                                        .getBytes(StandardCharsets.UTF_8)),
                        new FakeHostResolver("both").withName("both", "127.0.0.5", "fd77::5"))
                .read();
        assertEquals(
                FakeHostResolver.literal(address), settings.links().getFirst().bindAddress());
    }

    @Test
    void shouldWarnAboutIgnoredKeys() throws ConfigurationException {
        final TotemConfigReader reader =
                reader("transport: udpu/nodeid: 5/interface {/bindnetaddr: x/member {/memberaddr: y/}/}", LOCAL);
        reader.read();
        assertEquals(3, reader.warnings().size());
    }

    @Test
    void shouldPreferKeyFileOverInlineKey(@TempDir final Path directory) throws IOException, ConfigurationException {
        final byte[] key = new byte[5000];
        new Random(7).nextBytes(key);
        final Path file = Files.write(directory.resolve("key"), key);
        final ConfigFile conf = ConfigFile.parse(
                "x.conf",
                ("totem {\nversion: 2\nsecauth: on\ncrypto_hash: sha512\nkey: " + "k".repeat(200) + "\nkeyfile: " + file
                                + "\n}\n" + LOCAL)
                        .getBytes(StandardCharsets.UTF_8));
        final CryptoSettings crypto =
                new TotemConfigReader(conf, HOST).read().knet().crypto();
        assertEquals(List.of("nss", "aes256", "sha512"), List.of(crypto.model(), crypto.cipher(), crypto.hash()));
        assertArrayEquals(Arrays.copyOf(key, 4096), crypto.key().bytes().toArray(ValueLayout.JAVA_BYTE));
        assertFalse(crypto.toString().contains("1, 2"));
    }

    @Test
    void shouldIncludeNulInInlineKey() throws ConfigurationException {
        final CryptoSettings crypto = read("crypto_hash: sha256/key: " + "k".repeat(127), LOCAL)
                .knet()
                .crypto();
        assertEquals(128, crypto.key().bytes().byteSize());
        assertTrue(crypto.isEnabled());
        assertThrows(ConfigurationException.class, () -> read("crypto_hash: sha256/key: " + "k".repeat(126), LOCAL));
    }

    @Test
    void shouldHaveNoKnetSettingsForOtherTransports() throws ConfigurationException {
        assertNull(read("transport: udpu", LOCAL).knet());
        assertEquals("passive", read("", LOCAL).knet().linkMode());
    }

    @Test
    void shouldReadFlags() throws ConfigurationException {
        final TotemSettings settings = read(
                "transport: udpu/block_unlisted_ips: no/cancel_token_hold_on_retransmit: yes"
                        + "/config_version: 7/cluster_name: c",
                LOCAL);
        assertFalse(settings.blockUnlistedIps());
        assertTrue(settings.parameters().cancelTokenHoldOnRetransmit());
        assertEquals(7, settings.configVersion());
        assertEquals("c", settings.clusterName());
        assertTrue(read("transport: udpu/block_unlisted_ips: maybe", LOCAL).blockUnlistedIps());
    }

    @ParameterizedTest
    @ValueSource(ints = {128, 192, 256})
    void shouldAcceptKnetCipherNames(final int bits) throws ConfigurationException {
        final String totem = "secauth: on/key: " + "k".repeat(128) + "/crypto_cipher: aes-" + bits;
        assertEquals("aes" + bits, read(totem + "-cbc", LOCAL).knet().crypto().cipher());
        assertThrows(ConfigurationException.class, () -> read(totem + "-ctr", LOCAL));
    }

    @ParameterizedTest
    @CsvSource({
        "knet_ping_timeout: 200, ''",
        "knet_ping_timeout: 199, A knet_ping_timeout is below 200 ms: C corosync 3.1.8 and later do not start with it.",
        "knet_transport: sctp, SCTP transport is deprecated and will be removed in a future release."
    })
    void shouldWarnAboutLinkSettingsThatNewerCorosyncRejects(final String setting, final String warning)
            throws ConfigurationException {
        final TotemConfigReader reader = reader("interface {/" + setting + "/}", LOCAL);
        reader.read();
        assertEquals(warning, String.join("", reader.warnings()));
    }

    @ParameterizedTest
    @CsvSource({"transport: knet, 5405", "interface {/mcastport: 6000/}, 6000", "transport: udpu, 0"})
    void shouldPublishPortOfKnetLinks(final String totem, final int port) throws ConfigurationException {
        final ConfigMap keys = new ConfigMap();
        read(totem, LOCAL).publish(keys);
        assertEquals(port, keys.getU16("runtime.config.totem.interface.0.mcastport", 0));
    }
}
