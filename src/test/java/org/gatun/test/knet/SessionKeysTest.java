package org.gatun.test.knet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.CorosyncTools;
import org.gatun.test.engines.EngineKind;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.DatagramCapture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests session keys on hosts: rekeying, upgrade and rollback, a change of the cluster's key, and refused peers. */
@Tag("interop")
class SessionKeysTest {
    private static final int REKEYS = 10;
    private static final double LOSS = 0.05;
    private static final List<Integer> MAJORITY = List.of(1, 2);
    private static final String WRONG_KEY = "Unable to decrypt packet from (10.77.0.3|fd77::3)";

    @Test
    @Tag("full")
    @Tag("latency")
    void shouldNotStallWhenRekeyingUnderLoadAndLoss() {
        final long rekeyingMs = longestGapMs(1, ring -> ring.awaitRekeys(REKEYS));
        final long referenceMs = longestGapMs(3600, ring -> {
            final long endNs = System.nanoTime() + Duration.ofSeconds(REKEYS).toNanos();
            ring.await("the end of the measurement", () -> System.nanoTime() - endNs > 0);
        });
        final String result =
                "longest delivery gap: " + rekeyingMs + " ms with rekeying, " + referenceMs + " ms without";
        System.out.println(result);
        assertTrue(rekeyingMs < referenceMs + EncryptedRing.TOKEN_MS / 4, result);
    }

    private static long longestGapMs(final int rekeyIntervalS, final Consumer<EncryptedRing> measurement) {
        try (EncryptedRing ring = new EncryptedRing("GGG", "rekey_interval: " + rekeyIntervalS)) {
            ring.start();
            ring.assertProtection();
            final long dropped = ring.total("rx_dropped");
            ring.cluster().network().setFaults(faults -> faults.withLoss(LOSS));
            final long gapMs = ring.assertUndisturbedBy(() -> measurement.accept(ring));
            assertEquals(dropped, ring.total("rx_dropped"), "datagrams for which the receiver had no key");
            return gapMs;
        }
    }

    @Test
    @Tag("full")
    void shouldProtectEachPairOfGatunNodesDuringUpgradeAndRollback() {
        try (EncryptedRing ring = new EncryptedRing("CCC", "rekey_interval: 1")) {
            ring.start();
            for (final EngineKind kind : List.of(EngineKind.GATUN, EngineKind.COROSYNC)) {
                for (final int id : ring.nodes()) {
                    ring.restart(id, EngineUnderTest::stop, kind);
                    ring.assertProtection();
                }
            }
        }
    }

    @Test
    void shouldAdmitCorosyncRightAfterGatunWasKilled() {
        try (EncryptedRing ring = new EncryptedRing("GGG")) {
            ring.start();
            ring.restart(2, EngineUnderTest::kill, EngineKind.COROSYNC);
            assertTrue(ring.hasLogged(1, "Node 2 " + EncryptedRing.DOWNGRADE), ring.cluster()::diagnosis);
            ring.assertProtection();
        }
    }

    @Tag("full")
    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"GGG", "CGG", "GGC"})
    void shouldRefuseTheOldKeyAfterAKeyChange(final String mix) {
        try (EncryptedRing ring = new EncryptedRing(mix)) {
            ring.start();
            ring.changeKey(EncryptedRing.OTHER_KEY);
            ring.assertProtection();
            final EngineUnderTest outdated = ring.cluster().engine(3);
            outdated.stop();
            outdated.editConfiguration(text -> text.replace(EncryptedRing.OTHER_KEY, EncryptedRing.KEY));
            assertThirdNodeRefused(ring, WRONG_KEY);
        }
    }

    /** The node keeps running, so it still has the secrets of its sessions. */
    @Test
    @Tag("full")
    void shouldCutOffANodeThatMissedAKeyChange() {
        try (EncryptedRing ring = new EncryptedRing("GGG")) {
            ring.start();
            final Cluster cluster = ring.cluster();
            cluster.network().partition(List.of(MAJORITY));
            final String ringId = cluster.awaitRing(MAJORITY);
            cluster.awaitRing(List.of(3));
            ring.changeKey(MAJORITY, EncryptedRing.OTHER_KEY);
            cluster.network().heal();
            assertStaysOut(ring, ringId, WRONG_KEY);
        }
    }

    @Test
    void shouldRefuseCorosyncWhenSessionsAreRequired() {
        try (EncryptedRing ring = new EncryptedRing("GGC", "session_keys: required")) {
            final DatagramCapture capture = ring.cluster().network().startCapture();
            MAJORITY.forEach(id -> ring.cluster().engine(id).start());
            assertThirdNodeRefused(ring, "Refusing node 3: .*gatun.session_keys is required");
            Eavesdropper.assertOnlyHandshakes(new Eavesdropper(EncryptedRing.KEY)
                    .decrypt(capture.drain().stream()
                            .filter(datagram -> datagram.from() != 3)
                            .toList()));
        }
    }

    @Test
    @Tag("full")
    void shouldNotPartitionAClusterThatIsBeingRenamed() {
        try (EncryptedRing ring = new EncryptedRing("GGG")) {
            ring.cluster().engine(3).editConfiguration(text -> text.replace("cluster_name: ", "cluster_name: other-"));
            ring.start();
            ring.assertProtection();
            ring.await("node 2 warns", () -> ring.hasLogged(2, "Node 3 has a totem.cluster_name other than"));
        }
    }

    private static void assertThirdNodeRefused(final EncryptedRing ring, final String logPattern) {
        final String ringId = ring.cluster().awaitRing(MAJORITY);
        ring.cluster().engine(3).start();
        assertStaysOut(ring, ringId, logPattern);
    }

    /** Waits until node 2 logs why it refuses node 3, and asserts that node 3 has not joined or disturbed the ring. */
    private static void assertStaysOut(final EncryptedRing ring, final String ringId, final String logPattern) {
        final Cluster cluster = ring.cluster();
        ring.await("node 2 logs " + logPattern, () -> ring.hasLogged(2, logPattern));
        cluster.awaitRing(List.of(3));
        assertEquals(List.of(), new CorosyncTools(cluster.engine(3)).reachableNodes(), cluster::diagnosis);
        assertEquals(ringId, cluster.awaitRing(MAJORITY), cluster::diagnosis);
    }
}
