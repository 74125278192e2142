package org.gatun.test.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.gatun.Gatun;
import org.gatun.Group;
import org.gatun.Member;
import org.gatun.embedded.GatunEngine;
import org.gatun.embedded.GatunEngineBuilder;
import org.gatun.examples.SmallCluster;
import org.gatun.spi.Mailbox;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.CpgRecorderProcess;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.JavaPrograms;
import org.gatun.test.engines.QuorumStatus;
import org.gatun.test.hosts.HostThread;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests engines that are embedded in a Java application. */
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class EmbeddedEngineTest {
    private static final ClusterSettings ENCRYPTED = ClusterSettings.QUICK
            .withTransport(ClusterTransport.KNET_IPV4)
            .with(ClusterSettings.crypto("openssl", "aes256", "sha256"));

    /**
     * Returns a builder equivalent to the cluster's configuration file. In the file, the terminating NUL is part of the
     * key.
     */
    private static GatunEngineBuilder builderMatchingConfig(final Cluster cluster) {
        final GatunEngineBuilder builder = GatunEngine.builder()
                .self(1)
                .key("k3y-".repeat(40).concat("\0").getBytes(UTF_8))
                .set("totem.token", "1000")
                .set("totem.token_coefficient", "0")
                .set("totem.token_retransmit", "50");
        cluster.engines()
                .forEach(engine -> builder.node(engine.nodeId(), engine.host().ipv4()));
        return builder;
    }

    private static void useMailbox(final Gatun gatun) {
        final CompletableFuture<Integer> length = new CompletableFuture<>();
        final Mailbox.Listener listener = new Mailbox.Listener() {
            @Override
            public void onOpen(final Mailbox mailbox) {}

            @Override
            public void onMessage(final Member from, final ByteBuffer message) {
                length.complete(message.remaining());
            }

            @Override
            public void onChange(final List<Member> joined, final List<Member> left) {}

            @Override
            public void onDisconnect() {}

            @Override
            public void onClose() {}
        };
        try (Mailbox mailbox = ((Mailbox.Provider) gatun).openMailbox("mail", Mailbox.Role.SERVER, listener)) {
            assertTrue(mailbox.offer(new Member(2, 1, 1), new byte[Mailbox.MAX_MESSAGE_BYTES]));
            assertTrue(mailbox.offer(mailbox.self(), new byte[Mailbox.MAX_MESSAGE_BYTES]));
            assertEquals(Mailbox.MAX_MESSAGE_BYTES, length.join());
        }
    }

    /** The embedded engine replaces the daemon of node 1. */
    @Test
    @Tag("interop")
    void shouldFormRingWithCCorosync() {
        try (Cluster cluster = new Cluster(new EngineMix("GC"), ENCRYPTED, 22).start();
                HostThread host = new HostThread(cluster.engine(1).host())) {
            cluster.engine(1).stop();
            final CpgRecorderProcess peer = cluster.record(2, "mixed");
            final List<String> messages = Collections.synchronizedList(new ArrayList<>());
            try (GatunEngine engine = host.call(() ->
                            builderMatchingConfig(cluster).serveLocalClients().start());
                    Gatun gatun = engine.connect();
                    Group group = gatun.join(
                            "mixed", (from, message) -> messages.add(from.nodeId() + ": " + UTF_8.decode(message)))) {
                gatun.quorum().await();
                Await.untilTrue("both are members", () -> group.view().members().size() == 2, cluster::diagnosis);
                // C corosync must pass over this message and deliver the next.
                useMailbox(gatun);
                group.send("\u0001gatun-mark java");
                peer.await("end start n=0");
                peer.command("mark c");
                Await.untilTrue(
                        "the messages of both",
                        () -> List.of("1: \u0001gatun-mark java", "2: \u0001gatun-mark c")
                                .equals(messages),
                        cluster::diagnosis);
                // The embedded engine also serves the C tools on its host.
                assertEquals(
                        cluster.status(2).map(QuorumStatus::ringId),
                        cluster.status(1).map(QuorumStatus::ringId));
            }
            peer.await("conf c n=0 members=2 ");
            Await.untilTrue(
                    "the peer is alone",
                    () -> cluster.status(2)
                            .filter(status -> status.members().equals(Set.of(2)))
                            .isPresent(),
                    cluster::diagnosis);
        }
    }

    @Test
    void shouldRunTheExample() throws IOException, InterruptedException {
        final Process program = new ProcessBuilder(JavaPrograms.command(SmallCluster.class))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        final List<String> lines = program.inputReader().lines().toList();
        assertEquals(0, program.waitFor());
        assertTrue(lines.containsAll(List.of("node 1 counts 1", "node 2 counts 2")), lines::toString);
    }
}
