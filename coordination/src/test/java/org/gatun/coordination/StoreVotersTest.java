package org.gatun.coordination;

import static org.gatun.coordination.StoreFixture.TIMEOUT;
import static org.gatun.coordination.StoreFixture.bytes;
import static org.gatun.coordination.StoreFixture.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.gatun.GatunException;
import org.gatun.PartitionPolicy;
import org.gatun.ReplicaOptions;
import org.gatun.ReplicaStatus;
import org.gatun.StateLostException;
import org.gatun.testkit.TestCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store with three voters in a cluster of seven nodes. */
@Tag("full")
@Timeout(60)
class StoreVotersTest {
    private static final ReplicaOptions IN_MEMORY = ReplicaOptions.defaults().withPolicy(PartitionPolicy.majority(3));

    @RegisterExtension
    final TestCluster cluster = new TestCluster(7);

    @TempDir
    Path directory;

    private final List<Store> opened = new ArrayList<>();
    private final Store[] hosts = new Store[8];

    @AfterEach
    void closeStores() {
        cluster.repairDisk(1);
        opened.forEach(Store::close);
    }

    private Store open(final int node, final boolean isDurable) {
        return open(node, isDurable ? IN_MEMORY.withDirectory(directory.resolve("node" + node)) : IN_MEMORY);
    }

    private Store open(final int node, final ReplicaOptions options) {
        final Store store = Store.open(cluster.connect(node), "test", options);
        opened.add(store);
        return store.withTimeout(TIMEOUT);
    }

    private void openHosts(final boolean isDurable, final int... nodes) {
        IntStream.of(nodes).forEach(node -> hosts[node] = open(node, isDurable));
        IntStream.of(nodes).forEach(node -> hosts[node].replica().orElseThrow().initialize(TIMEOUT));
    }

    @ParameterizedTest(name = "diskHangs={0}")
    @ValueSource(booleans = {true, false})
    void shouldNotifyAHolderWhoseReplicaHasMissedAChangeOfTheVoters(final boolean diskHangs) throws Exception {
        openHosts(true, 1, 2, 3);
        openHosts(true, 4, 5);
        final LockGrant held = open(1, true).lock("l").acquire();
        if (diskHangs) {
            cluster.hangDisk(1);
        } else {
            cluster.failDisk(1);
            hosts[2].put("a", bytes("x"));
            cluster.await(hosts[1].client::hasLeft);
        }
        hosts[3].replica().orElseThrow().changeVoters(Set.of(3, 4, 5), TIMEOUT);
        cluster.partition(1, 2);
        final LockGrant next = hosts[5].lock("l").tryAcquire(TIMEOUT).orElseThrow();
        held.whenLost().completeOnTimeout(null, 10, TimeUnit.SECONDS).get();
        assertTrue(next.isHeld());
        assertFalse(held.isHeld(), "the lock has had two holders for 10 s");
    }

    @Test
    void shouldKeepALockWhenAMinorityWithOutdatedVotersReturns() throws Exception {
        openHosts(true, 1, 2, 3);
        openHosts(true, 4, 5);
        final LockGrant held = hosts[4].lock("l").acquire();
        hosts[1].get("ready");
        cluster.hangDisk(1);
        hosts[3].replica().orElseThrow().changeVoters(Set.of(3, 4, 5), TIMEOUT);
        // A view makes the holder's host announce the new voters before its next tick.
        hosts[4].get("ready");
        open(4, true).get("ready");
        cluster.partition(1, 2);
        assertTrue(hosts[5].lock("l").tryAcquire(Duration.ofMillis(500)).isEmpty());
        cluster.repairDisk(1);
        cluster.heal();
        hosts[1].put("after the removals of this host", bytes("x"));
        assertFalse(
                hosts[5].lock("l").tryAcquire(Duration.ofMillis(500)).isPresent(),
                "a holder that never left the majority has lost its lock");
        assertTrue(held.isHeld());
    }

    @Test
    void shouldCreateNoSecondStoreInAPartition() throws Exception {
        openHosts(false, 1, 2, 3);
        final LockGrant held = hosts[1].lock("l").acquire();
        cluster.partition(3, 4, 5);
        hosts[3].close();
        IntStream.of(3, 4, 5).forEach(node -> hosts[node] = open(node, false));
        final GatunException failure =
                assertThrows(StateLostException.class, () -> hosts[4].lock("l").tryAcquire(TIMEOUT));
        assertTrue(failure.toString().contains("To create the store"), failure::toString);
        cluster.heal();
        awaitState(4);
        assertEquals(1, hosts[4].lock("l").holder().orElseThrow().nodeId());
        assertTrue(held.isHeld());
    }

    @Test
    void shouldCreateNoSecondStoreWhileTheVotersRestart() {
        openHosts(true, 1, 2, 3);
        hosts[1].put("a", bytes("x"));
        IntStream.of(1, 2, 3).forEach(node -> hosts[node].close());
        IntStream.of(4, 5, 6).forEach(node -> hosts[node] = open(node, true));
        assertThrows(StateLostException.class, () -> hosts[4].get("a"));
        IntStream.of(1, 2, 3).forEach(node -> hosts[node] = open(node, true));
        awaitState(4);
        assertEquals("x", text(hosts[4].get("a").orElseThrow()));
    }

    @Test
    void shouldCreateNoSecondStoreFromASurvivorThatHasMissedAddedVoters() throws Exception {
        final ReplicaOptions defaults = ReplicaOptions.defaults();
        IntStream.rangeClosed(1, 7).forEach(node -> hosts[node] = open(node, defaults));
        IntStream.rangeClosed(1, 7).forEach(node -> hosts[node].get("ready"));
        hosts[2].replica().orElseThrow().changeVoters(Set.of(1, 2, 3), TIMEOUT);
        hosts[1].get("ready");
        cluster.pause(1);
        hosts[4].replica().orElseThrow().changeVoters(Set.of(1, 2, 3, 4, 5, 6, 7), TIMEOUT);
        final LockGrant held = hosts[4].lock("l").acquire();
        // As above, a view makes the holder's host announce the new voters.
        open(4, defaults).get("ready");
        cluster.partition(1, 2, 3);
        hosts[2].close();
        hosts[3].close();
        cluster.resume(1);
        IntStream.of(2, 3).forEach(node -> hosts[node] = open(node, defaults));
        final GatunException failure =
                assertThrows(GatunException.class, () -> hosts[2].lock("l").tryAcquire(Duration.ofSeconds(10)));
        assertTrue(failure.toString().contains("needs replicas on 7 nodes"), failure::toString);
        assertTrue(held.isHeld());
        cluster.heal();
        assertEquals(4, hosts[2].lock("l").holder().orElseThrow().nodeId());
        assertTrue(held.isHeld());
    }

    private void awaitState(final int node) {
        cluster.await(() -> hosts[node].replica().orElseThrow().status().phase() == ReplicaStatus.Phase.READY);
    }
}
