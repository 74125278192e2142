package org.gatun.test.interop;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.CpgRecorderGroup;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.hosts.Datagram;
import org.gatun.test.hosts.DatagramCapture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that a retransmitted token does not make a C node free a message that another member lacks. */
@Tag("interop")
@Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DuplicateTokenTest {
    private static final List<Integer> SURVIVORS = List.of(2, 3);
    private static final int TYPE_OFFSET = 3;
    private static final int ORF_TOKEN = 0;
    private static final int TOKEN_SEQ_OFFSET = 17;

    @Test
    @Tag("latency")
    void shouldRecoverAMessageThatOnlyTheCNodeHasDelivered() throws InterruptedException {
        // Node 1 holds the token of the idle ring for 2.4 s, so the next rotation is that for its message.
        final ClusterSettings settings = ClusterSettings.DEFAULT
                .withTokenMs(5000)
                .with(List.of("token_coefficient: 0", "token_retransmit: 3000"));
        try (Cluster cluster = new Cluster(new EngineMix("GCG"), settings, 141).start();
                CpgRecorderGroup group = new CpgRecorderGroup(cluster, "g").join(List.of(1, 2, 3))) {
            group.awaitMembers(List.of(1, 2, 3));
            group.mark("received");
            Thread.sleep(300);
            // The token waits at node 3 until that is cut off, and then returns to node 1, which sends.
            cluster.network().setFaults(3, 1, faults -> faults.withCut(true));
            final DatagramCapture rotation = cluster.network().startCapture();
            group.mark(1, "missed", List.of());
            awaitCopies(rotation, cluster, 2, 3, 1);
            for (final int from : List.of(1, 2)) {
                cluster.network().setFaults(from, 3, faults -> faults.withCut(true));
            }
            cluster.network().setFaults(3, 1, faults -> faults.withCut(false));
            group.recorder(2).await("section missed");
            // The token is lost between nodes 2 and 3, so node 1 retransmits it. C corosync counts each copy as a
            // visit.
            awaitCopies(cluster.network().startCapture(), cluster, 1, 2, 3);
            cluster.engine(1).kill();
            group.removeExited(1);
            cluster.network().heal();
            cluster.awaitRing(SURVIVORS);
            group.mark("end");
            group.assertSameSection("missed", SURVIVORS);
        }
    }

    /** Waits until one node has sent the same token to another so many times. */
    private static void awaitCopies(
            final DatagramCapture capture, final Cluster cluster, final int from, final int to, final int times) {
        final Map<Integer, Integer> copies = new HashMap<>();
        Await.until(
                times + " copies of a token from node " + from + " to node " + to,
                Duration.ofSeconds(3),
                () -> {
                    for (final Datagram datagram : capture.drain()) {
                        final ByteBuffer frame = ByteBuffer.wrap(datagram.payload());
                        if (datagram.from() == from && datagram.to() == to && frame.get(TYPE_OFFSET) == ORF_TOKEN) {
                            copies.merge(frame.getInt(TOKEN_SEQ_OFFSET), 1, Integer::sum);
                        }
                    }
                    return copies.values().stream().anyMatch(count -> count >= times)
                            ? Optional.empty()
                            : Optional.of("copies by token_seq: " + copies);
                },
                cluster::diagnosis);
    }
}
