package org.gatun.test.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.HostThread;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a nodelist of host names whose addresses change while the engines are running. */
@Tag("interop")
class NamesTest {
    private static final String NODE_2 = "(?s)    node \\{\\s+nodeid: 2.*?    }\n";

    @TempDir
    Path directory;

    @Test
    void shouldResolveHostNamesAgainOnReload() throws IOException {
        final Path names = Files.writeString(directory.resolve("hosts"), "10.77.0.1 member1\n10.77.0.2 member2\n");
        final Path servers = Files.writeString(
                directory.resolve("resolv.conf"), "nameserver 10.77.0.2\noptions timeout:3 attempts:1\n");
        try (Cluster cluster = new Cluster(new EngineMix("GG"), ClusterSettings.QUICK, 36)) {
            for (final EngineUnderTest engine : cluster.engines()) {
                engine.setWrapper(
                        "sh",
                        "-c",
                        "mount --bind " + names + " /etc/hosts && mount --bind " + servers
                                + " /etc/resolv.conf && exec \"$@\"",
                        "engine");
                engine.editConfiguration(text -> text.replaceAll("ring0_addr: 10\\.77\\.0\\.", "ring0_addr: member")
                        .replace("ip_version: ipv4", "ip_version: ipv6-4"));
            }
            cluster.start();
            final EngineUnderTest one = cluster.engine(1);
            final String ring = cluster.status(1).orElseThrow().ringId();

            Files.writeString(names, "10.77.0.1 member1\nfd77::1 member1\n10.77.0.2 member2\nfd77::2 member2\n");
            assertReloadRejected(one, "from 10.77.0.1 to fd77::1");
            Files.writeString(names, "10.77.0.1 member1\n");
            // The name server never replies, so the lookup blocks for three times the token timeout.
            try (HostThread host = new HostThread(cluster.engine(2).host());
                    DatagramSocket silent = host.call(() -> new DatagramSocket(53))) {
                assertTrue(silent.isBound());
                assertReloadRejected(one, "\"member2\" cannot be resolved");
            }
            cluster.awaitRing(List.of(1, 2));
            assertEquals(ring, cluster.status(1).orElseThrow().ringId());

            // Node 2 changes its address: it is removed from the nodelist and added again with the new one.
            final String both = Files.readString(one.configuration());
            cluster.engine(2).stop();
            one.editConfiguration(text -> text.replaceFirst(NODE_2, ""));
            reload(one).orThrow();
            CommandRunner.run(
                            "ip",
                            "-n",
                            cluster.engine(2).host().namespace(),
                            "addr",
                            "del",
                            "10.77.0.2/24",
                            "dev",
                            "eth0")
                    .orThrow();
            CommandRunner.run(
                            "ip",
                            "-n",
                            cluster.engine(2).host().namespace(),
                            "addr",
                            "add",
                            "10.77.0.22/24",
                            "dev",
                            "eth0")
                    .orThrow();
            Files.writeString(names, "10.77.0.1 member1\n10.77.0.22 member2\n");
            one.editConfiguration(text -> both);
            reload(one).orThrow();
            cluster.engine(2).start();
            cluster.awaitRing(List.of(1, 2));
        }
    }

    private static CommandRunner.Result reload(final EngineUnderTest engine) {
        return engine.run("corosync-cfgtool", "-R");
    }

    private static void assertReloadRejected(final EngineUnderTest engine, final String reason) {
        assertTrue(!reload(engine).isSuccess(), "the reload was accepted");
        Await.until(
                engine + " logs the reason",
                () -> engine.log().stream().anyMatch(line -> line.contains("Unable to reload") && line.contains(reason))
                        ? Optional.empty()
                        : Optional.of(engine.lastLogLines(5)),
                () -> "");
    }

    /** The node's only interface has no carrier when it looks up its own nodelist entry. */
    @Test
    void shouldFindLocalNodeWhenInterfaceHasNoCarrier() throws IOException {
        try (Cluster cluster = new Cluster(new EngineMix("G"), ClusterSettings.QUICK, 37)) {
            final EngineUnderTest engine = cluster.engine(1);
            final String namespace = engine.host().namespace();
            CommandRunner.run("ip", "-n", namespace, "link", "add", "cut", "type", "veth", "peer", "name", "end")
                    .orThrow();
            CommandRunner.run("ip", "-n", namespace, "addr", "add", "10.78.0.1/24", "dev", "cut")
                    .orThrow();
            CommandRunner.run("ip", "-n", namespace, "link", "set", "cut", "up").orThrow();
            engine.editConfiguration(text -> text.replace("10.77.0.1", "10.78.0.1"));
            final CommandRunner.Result checked = engine.host()
                    .run(
                            CheckoutPaths.gatund().toString(),
                            "-t",
                            "-c",
                            engine.configuration().toString());
            assertEquals(0, checked.status(), checked::output);
        }
    }
}
