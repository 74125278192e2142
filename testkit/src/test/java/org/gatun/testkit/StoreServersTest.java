package org.gatun.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.List;
import org.gatun.coordination.Store;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(60)
class StoreServersTest {
    @RegisterExtension
    final TestCluster cluster = new TestCluster(3).withStore("shop");

    private long nextOrder(final int node) {
        try (Store store = Store.open(cluster.connect(node), "shop")) {
            return store.withTimeout(Duration.ofSeconds(20)).counter("orders").incrementAndGet();
        }
    }

    @Test
    void shouldRestartServersWithTheirNodesAndDisks() {
        assertThrows(IllegalStateException.class, () -> cluster.withStore("late"));
        assertEquals(1, nextOrder(1));
        List.of(1, 2, 3).forEach(cluster::crash);
        cluster.failDisk(3);
        List.of(1, 2, 3).forEach(cluster::restart);
        assertEquals(2, nextOrder(3));

        cluster.pause(3);
        cluster.repairDisk(3);
        cluster.resume(3);
        cluster.failDisk(1);
        assertEquals(3, nextOrder(1));

        cluster.repairDisk(1);
        cluster.crash(2);
        assertEquals(4, nextOrder(1));
    }
}
