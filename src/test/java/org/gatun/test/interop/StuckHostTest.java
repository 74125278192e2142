package org.gatun.test.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.CorosyncTools;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.SmallDisk;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that the ring keeps running when disks are full and an engine's standard error is blocked. */
@Tag("interop")
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StuckHostTest {
    private static final int STATE_KIB = 64;
    /** Shell wrapper that runs a command with its standard error on a pipe that is already full. */
    private static final String BLOCKED_STDERR =
            "mkfifo \"$0\" && exec 3<>\"$0\" && head -c 65536 /dev/zero >&3 && exec \"$@\" 2>&3 3>&-";

    @Test
    void shouldKeepTheRingWithFullDisksAndAFullStandardError() {
        try (Cluster cluster = new Cluster(new EngineMix("GGC"), ClusterSettings.QUICK, 94);
                SmallDisk one = state(cluster.engine(1));
                SmallDisk other = state(cluster.engine(2))) {
            final EngineUnderTest stuck = cluster.engine(2);
            stuck.setWrapper(
                    "sh",
                    "-c",
                    BLOCKED_STDERR,
                    stuck.configuration().resolveSibling("unread").toString());
            cluster.start();
            one.fill();
            other.fill();
            cluster.engine(3).kill();
            final String ring = cluster.awaitRing(List.of(1, 2));
            stuck.run("corosync-cfgtool", "-R").orThrow();
            stuck.run("corosync-cfgtool", "-L").orThrow();
            stuck.run("corosync-cmapctl", "-s", "runtime.blackbox.dump_state", "str", "now")
                    .orThrow();
            stuck.run("corosync-cmapctl", "-s", "runtime.blackbox.dump_flight_data", "str", "now")
                    .orThrow();
            assertEquals(ring, cluster.awaitRing(List.of(1, 2)), cluster::diagnosis);
            assertTrue(new CorosyncTools(stuck).counter("stats.engine.max_cycle_time_us") > 0);
            stuck.stop();
            assertEquals(0, stuck.exitStatus());
        }
    }

    private static SmallDisk state(final EngineUnderTest engine) {
        return new SmallDisk(engine.configuration().resolveSibling("state"), STATE_KIB);
    }
}
