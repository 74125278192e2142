package org.gatun.test.knet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.HostThread;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the nozzle TAP device between Gatun and C nodes over encrypted links. */
@Tag("interop")
class KnetNozzleTest {
    private static final ClusterSettings SETTINGS = ClusterSettings.QUICK
            .withTransport(ClusterTransport.KNET_TWO_LINKS)
            .with(ClusterSettings.crypto("openssl", "aes256", "sha256"));
    private static final int PORT = 7007;
    private static final int DATAGRAM = 4000;
    private static final int REPLY_TIMEOUT_MS = 500;
    private static final String DEVICE = "noz0";
    private static final String IPV4 = "nozzle {\n    name: noz0\n    ipaddr: 172.31.7.0\n    ipprefix: 24\n}\n";
    private static final String IPV6 =
            "nozzle {\n    name: noz0\n    ipaddr: fd77:1::\n    ipprefix: 64\n    macaddr: 02:aa:bb:cc:dd:ee\n}\n";
    private static final List<String> SCRIPTS = List.of("pre-up", "up", "down", "post-down");
    private static final String REMOVED = "Removed nozzle device";
    /** Each pattern matches the log line of one event, from Gatun or from the C engine. */
    private static final List<String> EVENTS = List.of(
            "ipaddr is not set|No IP address supplied",
            "ipprefix is not set|No prefix supplied",
            "ipprefix is not between|address prefix must be",
            "ipaddr is not an|Failed to parse IPv4",
            "macaddr is not a|macaddr for nozzle",
            "Cannot create nozzle|Unable to init nozzle",
            "device the IP address|nozzle IP addr to",
            REMOVED);

    @BeforeAll
    static void requireTap() {
        TestPrerequisite.require(TestPrerequisite.TAP);
    }

    static Stream<EngineMix> mixes() {
        return EngineMix.selected("GCL");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mixes")
    void shouldTunnelIpBetweenAllNodes(final EngineMix mix) {
        try (Cluster cluster = new Cluster(mix, SETTINGS, 21)) {
            cluster.engines().forEach(engine -> configure(engine, IPV4));
            cluster.start();
            cluster.engines().forEach(engine -> {
                awaitDevice(engine, "172.31.7." + engine.nodeId() + "/24", cluster);
                assertTrue(link(engine).contains(" 54:54:01:00:00:0" + engine.nodeId() + " "), () -> link(engine));
            });
            assertIpConnectivity(cluster, "172.31.7.");
            final EngineUnderTest left = cluster.engine(1);
            left.stop();
            assertEquals("", link(left));
            left.start();
            cluster.awaitRing(mix.nodeIds());
            awaitDevice(left, "172.31.7.1/24", cluster);
            assertIpConnectivity(cluster, "172.31.7.");
            setDown(left, cluster);
            assertEquals(0, left.run("ip", "link", "set", DEVICE, "up").status());
            assertIpConnectivity(cluster, "172.31.7.");
        }
    }

    /**
     * Takes a Gatun node's device down and broadcasts a datagram that reaches it. A C engine would abandon the device.
     */
    private static void setDown(final EngineUnderTest engine, final Cluster cluster) {
        assertEquals(0, engine.run("ip", "link", "set", DEVICE, "down").status());
        try (HostThread receiving = new HostThread(cluster.engine(2).host());
                DatagramSocket socket = receiving.call(() -> new DatagramSocket(PORT));
                HostThread sending = new HostThread(cluster.engine(3).host());
                DatagramSocket source = sending.call(() -> new DatagramSocket())) {
            socket.setSoTimeout((int) Await.TIMEOUT.toMillis());
            source.send(new DatagramPacket(new byte[1], 1, InetAddress.ofLiteral("172.31.7.255"), PORT));
            socket.receive(new DatagramPacket(new byte[1], 1));
        } catch (final IOException e) {
            throw new AssertionError(cluster.diagnosis(), e);
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mixes")
    void shouldCreateChangeAndRemoveDeviceOnReload(final EngineMix mix) {
        try (Cluster cluster = new Cluster(mix, SETTINGS, 22).start()) {
            cluster.engines().forEach(engine -> assertEquals("", link(engine)));
            cluster.engines().forEach(KnetNozzleTest::addScripts);
            setIpv6OnNewDevices(cluster, /* enabled= */ false);
            reloadInTurn(cluster, IPV4);
            cluster.engines().forEach(engine -> awaitDevice(engine, "172.31.7." + engine.nodeId() + "/24", cluster));
            setIpv6OnNewDevices(cluster, /* enabled= */ true);
            reloadInTurn(cluster, IPV6);
            cluster.engines().forEach(engine -> {
                awaitDevice(engine, "fd77:1::" + engine.nodeId() + "/64", cluster);
                assertTrue(link(engine).contains(" 02:aa:bb:cc:00:0" + engine.nodeId() + " "), () -> link(engine));
            });
            assertIpConnectivity(cluster, "fd77:1::");
            reload(cluster, "");
            // The log line appears shortly after the device is removed.
            cluster.engines()
                    .forEach(engine -> Await.until(
                            engine + " has removed its device",
                            () -> link(engine).isEmpty()
                                            && nozzleEvents(engine).getLast().equals(REMOVED)
                                    ? Optional.empty()
                                    : Optional.of(link(engine) + nozzleEvents(engine)),
                            cluster::diagnosis));
            final List<String> expected = nozzleEvents(cluster.engine(2));
            final List<String> ran = expected.stream()
                    .filter(line -> line.contains("this is "))
                    .map(line -> line.split("this is ")[1])
                    .toList();
            assertEquals(Stream.of(SCRIPTS, SCRIPTS).flatMap(List::stream).toList(), ran);
            cluster.engines().forEach(engine -> assertEquals(expected, nozzleEvents(engine), engine.toString()));
        }
    }

    /** As in the C engine, an invalid nozzle section disables the device but does not affect the ring. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("mixes")
    void shouldRunWithoutDeviceWhenSectionIsInvalid(final EngineMix mix) {
        final List<UnaryOperator<String>> mistakes = List.of(
                text -> text.replaceAll("    ipaddr.*\n", ""),
                text -> text.replaceAll("    ipprefix.*\n", ""),
                text -> text.replace("ipprefix: 24", "ipprefix: 31"),
                text -> text.replace("172.31.7.0", "elsewhere"),
                text -> text.replace("172.31.7.0", "gg::"),
                text -> text.replace("ipprefix", "macaddr: 54:54:01\n    ipprefix"),
                text -> text.replace("noz0", "lo"));
        try (Cluster cluster = new Cluster(mix, SETTINGS, 23).start()) {
            setIpv6OnNewDevices(cluster, /* enabled= */ false);
            for (final UnaryOperator<String> mistake : mistakes) {
                reload(cluster, mistake.apply(IPV4));
            }
            reload(cluster, IPV4);
            cluster.engines().forEach(engine -> awaitDevice(engine, "172.31.7." + engine.nodeId() + "/24", cluster));
            assertIpConnectivity(cluster, "172.31.7.");
            final List<String> expected = nozzleEvents(cluster.engine(2));
            assertTrue(expected.size() >= mistakes.size(), expected::toString);
            cluster.engines().forEach(engine -> assertEquals(expected, nozzleEvents(engine), engine.toString()));
        }
    }

    /** A device without IPv6 sends no frames by itself, so it cannot disturb the C node. See {@link #reloadInTurn}. */
    private static void setIpv6OnNewDevices(final Cluster cluster, final boolean enabled) {
        final String command = "echo " + (enabled ? 0 : 1) + " >/proc/sys/net/ipv6/conf/default/disable_ipv6";
        cluster.engines().forEach(engine -> engine.run("sh", "-c", command).orThrow());
    }

    private static void configure(final EngineUnderTest engine, final String nozzle) {
        engine.editConfiguration(text -> text.replaceAll("(?s)nozzle \\{[^}]*}\n", "") + nozzle);
    }

    /**
     * Reloads on the C node first, then on the others. A C engine permanently abandons its device if a frame arrives
     * after libknet has registered it but before it is up, and new devices announce themselves to their neighbors.
     */
    private static void reloadInTurn(final Cluster cluster, final String nozzle) {
        configure(cluster.engine(2), nozzle);
        reload(cluster);
        reload(cluster, nozzle);
    }

    private static void reload(final Cluster cluster, final String nozzle) {
        cluster.engines().forEach(engine -> configure(engine, nozzle));
        reload(cluster);
    }

    /**
     * Reloads and waits until all nodes have read their files. The tool returns after one node has replied, so the next
     * edit could otherwise overtake another node's read.
     */
    private static void reload(final Cluster cluster) {
        final List<Long> before =
                cluster.engines().stream().map(KnetNozzleTest::configurations).toList();
        final String output = cluster.engine(1).run("corosync-cfgtool", "-R").output();
        assertTrue(output.contains("Done"), () -> output + cluster.diagnosis());
        cluster.engines()
                .forEach(engine -> Await.until(
                        engine + " has read its file",
                        () -> configurations(engine) > before.get(engine.nodeId() - 1)
                                ? Optional.empty()
                                : Optional.of(engine.lastLogLines(10)),
                        cluster::diagnosis));
    }

    /**
     * Returns how many times an engine has configured its links, which it does after each read of its configuration
     * file.
     */
    private static long configurations(final EngineUnderTest engine) {
        return engine.log().stream()
                .filter(line -> line.contains("Configured link number 1"))
                .count();
    }

    /** Installs up and down scripts that print their name and fail. Only the output of a failed script is logged. */
    private static void addScripts(final EngineUnderTest engine) {
        try {
            for (final String script : SCRIPTS) {
                final Path directory = Files.createDirectories(
                        engine.configuration().resolveSibling("updown.d").resolve(script + ".d"));
                final Path file = Files.writeString(
                        directory.resolve(DEVICE), "#!/bin/sh\necho this is " + script + "\nexit 1\n");
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
            }
        } catch (final IOException e) {
            throw new AssertionError(e);
        }
    }

    private static String link(final EngineUnderTest engine) {
        return engine.run("ip", "-o", "link", "show", "dev", DEVICE)
                .output()
                .replaceAll("Device .* does not exist.\\s*", "");
    }

    private static void awaitDevice(final EngineUnderTest engine, final String address, final Cluster cluster) {
        Await.until(
                engine + " has a device with " + address,
                () -> {
                    final String text = engine.run("ip", "-o", "addr", "show", "dev", DEVICE, "up")
                            .output();
                    return text.contains(" " + address + " ") && !text.contains("tentative")
                            ? Optional.empty()
                            : Optional.of(text);
                },
                cluster::diagnosis);
    }

    /** Asserts that every host can ping every other and send it a datagram larger than one frame. */
    private static void assertIpConnectivity(final Cluster cluster, final String network) {
        for (final EngineUnderTest to : cluster.engines()) {
            try (HostThread receiving = new HostThread(to.host());
                    DatagramSocket socket = receiving.call(() -> new DatagramSocket(PORT))) {
                for (final EngineUnderTest from : cluster.engines()) {
                    assertArrives(cluster, from, to, InetAddress.ofLiteral(network + to.nodeId()), socket);
                }
            }
        }
    }

    /** Asserts that a ping and a datagram arrive. Retries, because the underlying transport may lose packets. */
    private static void assertArrives(
            final Cluster cluster,
            final EngineUnderTest from,
            final EngineUnderTest to,
            final InetAddress address,
            final DatagramSocket socket) {
        final byte[] sent = (from + " to " + to + ' ')
                .repeat(DATAGRAM)
                .substring(0, DATAGRAM)
                .getBytes(StandardCharsets.US_ASCII);
        final DatagramPacket received = new DatagramPacket(new byte[DATAGRAM + 1], DATAGRAM + 1);
        try (HostThread sending = new HostThread(from.host());
                DatagramSocket source = sending.call(() -> new DatagramSocket())) {
            socket.setSoTimeout(REPLY_TIMEOUT_MS);
            Await.until(
                    "IP from " + from + " to " + to,
                    () -> {
                        try {
                            if (!sending.call(() -> address.isReachable(REPLY_TIMEOUT_MS))) {
                                return Optional.of("no reply to a ping");
                            }
                            source.send(new DatagramPacket(sent, DATAGRAM, address, PORT));
                            socket.receive(received);
                            return Arrays.equals(sent, Arrays.copyOf(received.getData(), received.getLength()))
                                    ? Optional.empty()
                                    : Optional.of("another datagram of " + received.getLength() + " bytes");
                        } catch (final IOException e) {
                            return Optional.of(e.toString());
                        }
                    },
                    cluster::diagnosis);
        } catch (final IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns the {@link #EVENTS} and the output of the scripts in an engine's log, in order. */
    private static List<String> nozzleEvents(final EngineUnderTest engine) {
        return engine.log().stream()
                .filter(line -> line.contains("[TOTEM ]"))
                .flatMap(line -> line.contains("this is ")
                        ? Stream.of(line.substring(line.indexOf("this is ")))
                        : EVENTS.stream().filter(event -> line.matches(".*(" + event + ").*")))
                .toList();
    }
}
