package org.gatun.test.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.model.TotemTunables;
import org.gatun.engine.config.model.TransportKind;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.hosts.BridgedNetwork;
import org.gatun.test.hosts.Host;
import org.gatun.test.hosts.Network;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sends frames between hosts with every variant of the udp and udpu transports. */
@Tag("interop")
class UdpTransportTest {
    private static final int PORT = 5405;
    private static final short MAGIC = (short) 0xC070;
    private static final int HOLD_CANCEL = 5;

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = "KNET_.*")
    void shouldCarryFramesBetweenHosts(final ClusterTransport kind) {
        TestPrerequisite.require(TestPrerequisite.ROOT, TestPrerequisite.NAMESPACES);
        final List<HostTransport> nodes = new ArrayList<>();
        try (Network network = new BridgedNetwork(3)) {
            network.hosts().forEach(host -> nodes.add(new HostTransport(host, settings(kind, host, network.hosts()))));
            nodes.forEach(node -> node.await("up", () -> node.reports().equals(List.of(true))));
            final List<byte[]> sent = List.of(frame(1, 13), frame(2, 1410), frame(3, 1500), frame(4, 9000));
            sent.forEach(nodes.get(0)::multicast);
            nodes.get(0).token(2, frame(9, 73));
            nodes.get(0).flush();
            nodes.get(1)
                    .await(
                            "4 multicasts and the token",
                            () -> nodes.get(1).frames().size() == 5);
            nodes.get(2).await("4 multicasts", () -> nodes.get(2).frames().size() == 4);
            for (int i = 0; i < 4; i++) {
                assertArrayEquals(sent.get(i), nodes.get(1).frames().get(i));
                assertArrayEquals(sent.get(i), nodes.get(2).frames().get(i));
            }
            // All frames have reached the other hosts, so any looped-back copy would have arrived too.
            nodes.get(0).await("a poll", () -> true);
            assertEquals(0, nodes.get(0).frames().size());
        } finally {
            nodes.forEach(HostTransport::close);
        }
    }

    /**
     * Node 1 runs C corosync. Its frames must be received, and it must count more of our token hold cancels than it
     * would ever send itself.
     */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "UDP.*")
    void shouldExchangeFramesWithC(final ClusterTransport kind) {
        try (Cluster cluster = new Cluster(new EngineMix("CC"), ClusterSettings.QUICK.withTransport(kind), 1)) {
            cluster.engine(1).start();
            final List<Host> hosts = cluster.network().hosts();
            try (HostTransport ours = new HostTransport(hosts.get(1), settings(kind, hosts.get(1), hosts))) {
                ours.await("a frame of node 1", () -> ours.frames().stream().anyMatch(f -> isFrameOf(f, 1)));
                Await.until(
                        "C counts 100 of our frames",
                        () -> {
                            for (int i = 0; i < 20; i++) {
                                ours.multicast(holdCancel());
                            }
                            ours.flush();
                            final String output = cluster.engine(1)
                                    .run("corosync-cmapctl", "-m", "stats", "-g", "stats.srp.token_hold_cancel_rx")
                                    .output();
                            return output.matches("(?s).*= [1-9][0-9]{2,}.*") ? Optional.empty() : Optional.of(output);
                        },
                        cluster::diagnosis);
            }
        }
    }

    private static boolean isFrameOf(final byte[] frame, final int nodeId) {
        final ByteBuffer bytes = ByteBuffer.wrap(frame).order(ByteOrder.nativeOrder());
        return frame.length >= 13 && bytes.getShort(0) == MAGIC && frame[2] == 3 && bytes.getInt(5) == nodeId;
    }

    /** Returns a token hold cancel from node 2 for a ring that does not exist. */
    private static byte[] holdCancel() {
        return ByteBuffer.allocate(25)
                .order(ByteOrder.nativeOrder())
                .putShort(MAGIC)
                .put((byte) 3)
                .put((byte) HOLD_CANCEL)
                .put((byte) 0)
                .putInt(2)
                .array();
    }

    private static byte[] frame(final int kind, final int length) {
        final byte[] frame = new byte[length];
        Arrays.fill(frame, (byte) kind);
        return frame;
    }

    private static TotemSettings settings(final ClusterTransport kind, final Host host, final List<Host> hosts) {
        final boolean ipv6 = kind == ClusterTransport.UDPU_IPV6 || kind == ClusterTransport.UDP_MULTICAST_IPV6;
        final List<NodeEntry> nodes = hosts.stream()
                .map(h -> node(h.index(), ipv6 ? h.ipv6() : h.ipv4()))
                .toList();
        final NodeEntry local = nodes.get(host.index() - 1);
        final TransportKind transport = switch (kind) {
            case UDPU_IPV4, UDPU_IPV6 -> TransportKind.UDPU;
            case UDP_MULTICAST_IPV4, UDP_MULTICAST_IPV6, UDP_BROADCAST -> TransportKind.UDP;
            case KNET_IPV4, KNET_IPV6, KNET_TWO_LINKS -> throw new IllegalArgumentException("no udp: kind=" + kind);
        };
        final InetAddress group = InetAddress.ofLiteral(ipv6 ? "ff15::77" : "239.255.77.1");
        final boolean broadcast = kind == ClusterTransport.UDP_BROADCAST;
        final LinkSettings link = new LinkSettings(
                0, local.addresses().getFirst(), group, broadcast, PORT, 1, 0, /* knetSctp= */ false, 0, 0, 0, 0, 0);
        final TotemTunables defaults = TotemTunables.of(new ConfigMap(), nodes.size());
        return new TotemSettings(transport, null, 0, defaults, null, nodes, local, List.of(link), null);
    }

    private static NodeEntry node(final int nodeId, final String address) {
        return new NodeEntry(nodeId - 1, nodeId, null, List.of(address), List.of(InetAddress.ofLiteral(address)), 1);
    }
}
