package org.gatun.test.knet;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.CorosyncTools;
import org.gatun.test.engines.CpgRecorderGroup;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.hosts.Datagram;
import org.gatun.test.hosts.DatagramCapture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replays the encrypted datagrams of a C node to the Gatun nodes of its ring. */
@Tag("interop")
@Tag("full")
@Tag("busy")
class LegacyReplayTest {
    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final List<Integer> GATUN = List.of(1, 2);
    /** knet takes a sequence number that is more than this far behind for a restart, and not for a duplicate. */
    private static final int KNET_WINDOW = 4096;

    private static final ClusterSettings SETTINGS = ClusterSettings.QUICK
            .withTransport(ClusterTransport.KNET_IPV4)
            .withTokenMs(3000)
            .with(List.of("crypto_cipher: aes256", "crypto_hash: sha256", "key: " + "k3y-".repeat(40)));

    /** The tools and the replay must finish before libknet takes the links of the paused node down. */
    @Test
    @Tag("latency")
    void shouldKeepAllMembersWhenJoinsAndALeaveAreReplayedInGather() {
        try (Cluster cluster = new Cluster(new EngineMix("GGC"), SETTINGS, 1).start()) {
            final DatagramCapture capture = cluster.network().startCapture();
            // Node 3 sends joins that fail node 2, and then its own leave.
            cluster.engine(2).stop();
            cluster.awaitRing(List.of(1, 3));
            cluster.engine(3).stop();
            cluster.awaitRing(List.of(1));
            cluster.network().stopCapture();
            final List<Datagram> recording = capture.drain().stream()
                    .filter(datagram -> datagram.from() == 3 && datagram.to() == 1)
                    .toList();
            final long framesOfFirstRun = counter(cluster, 1, "orf_token_rx")
                    + counter(cluster, 1, "mcast_rx")
                    + counter(cluster, 1, "memb_join_rx");
            cluster.engine(2).start();
            cluster.engine(3).start();
            cluster.awaitRing(ALL);

            final CpgRecorderGroup group = new CpgRecorderGroup(cluster, "replay").join(ALL);
            group.mark("load");
            group.recorder(3).command("flow 1000");
            awaitCounter(cluster, 3, "orf_token_rx", framesOfFirstRun + KNET_WINDOW);
            group.mark(3, "replay", ALL);

            // The gather lasts until node 3 resumes.
            final long gathers = counter(cluster, 2, "gather_entered");
            final List<Long> dropped = GATUN.stream()
                    .map(id -> counter(cluster, id, "rx_msg_dropped"))
                    .toList();
            cluster.engine(3).pause();
            cluster.engine(1).run("corosync-cmapctl", "-s", "runtime.force_gather", "str", "yes");
            awaitCounter(cluster, 2, "gather_entered", gathers);
            recording.forEach(datagram -> GATUN.forEach(id -> cluster.network().inject(datagram.between(3, id))));
            cluster.engine(3).resume();
            cluster.awaitRing(ALL);
            group.mark("end");

            for (final int id : ALL) {
                assertEquals(
                        List.of(),
                        group.changes(id, "replay").stream()
                                .filter(change -> change.startsWith("conf "))
                                .toList(),
                        cluster::diagnosis);
            }
            // The leave has passed knet and reached the membership protocol.
            GATUN.forEach(id -> awaitCounter(cluster, id, "rx_msg_dropped", dropped.get(id - 1)));
        }
    }

    private static long counter(final Cluster cluster, final int nodeId, final String name) {
        return new CorosyncTools(cluster.engine(nodeId)).counter("stats.srp." + name);
    }

    private static void awaitCounter(final Cluster cluster, final int nodeId, final String name, final long above) {
        Await.until(
                name + " above " + above + " on node " + nodeId,
                () -> Optional.of(counter(cluster, nodeId, name))
                        .filter(value -> value <= above)
                        .map(String::valueOf),
                cluster::diagnosis);
    }
}
