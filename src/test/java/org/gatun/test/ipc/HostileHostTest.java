package org.gatun.test.ipc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.ClientSwarm;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.CorosyncTools;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Authorized and unauthorized local users attack one engine at the same time. A client on another node must be barely
 * affected, the membership must not change, and root's tools must still be served.
 */
@Tag("interop")
@Tag("latency")
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HostileHostTest {
    private static final int ALLOWED = 65_534;
    private static final int REFUSED = 2;
    private static final int SECONDS = 7;
    /**
     * Limit for the median of the per-second maximum latencies, in microseconds. In some seconds a busy machine alone
     * causes longer delays.
     */
    private static final int WAIT_MAX_US = 100_000;

    private static final int STALL_US = ClusterSettings.QUICK.tokenMs() * 1000;
    private static final String RINGS = "stats.srp.operational_entered";

    @Test
    void shouldKeepLatencyLowOnOtherNodeWhenLocalUsersAttack() throws IOException {
        TestPrerequisite.require(TestPrerequisite.SHARED_MEMORY);
        try (Cluster cluster = new Cluster(new EngineMix("GG"), ClusterSettings.QUICK.withRealTime(true), 55)) {
            final Path directory =
                    Files.createDirectories(cluster.engine(1).configuration().resolveSibling("uidgid.d"));
            Files.writeString(directory.resolve("hostile"), "uidgid {\n    uid: " + ALLOWED + "\n}\n");
            cluster.start();
            final CorosyncTools tools = new CorosyncTools(cluster.engine(1));
            try (ClientSwarm witness = ClientSwarm.latencyProbe(cluster.engine(2), cluster::diagnosis)) {
                witness.await("ready");
                final long rings = tools.counter(RINGS);
                witness.maxLatencyUs();
                final long[] waits = new long[SECONDS];
                try (ClientSwarm hostile =
                        ClientSwarm.hostile(cluster.engine(1), REFUSED, ALLOWED, cluster::diagnosis)) {
                    hostile.await("ready");
                    for (int second = 0; second < SECONDS; second++) {
                        final long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
                        Await.until(
                                "root is served all the time",
                                () -> {
                                    assertEquals(rings, tools.counter(RINGS), cluster::diagnosis);
                                    return System.nanoTime() - endNs > 0 ? Optional.empty() : Optional.of("goes on");
                                },
                                cluster::diagnosis);
                        waits[second] = witness.maxLatencyUs();
                    }
                    assertEquals(List.of("ready"), hostile.reports());
                }
                Arrays.sort(waits);
                final Supplier<String> message = () ->
                        "waited each second for at most " + Arrays.toString(waits) + " us\n" + cluster.diagnosis();
                assertTrue(waits[SECONDS / 2] < WAIT_MAX_US, message);
                assertTrue(waits[SECONDS - 1] < STALL_US, message);
            }
        }
    }
}
