package org.gatun.test.services;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Starts the pload load generator by a cmap key on node 1. Every Gatun and C engine must send, log its result and exit
 * with status 99.
 */
@Tag("interop")
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("busy")
class PloadTest {
    private static final String CONSENT = "i_totally_understand_pload_will_crash_my_cluster_and_kill_corosync_on_exit";

    @ParameterizedTest
    @CsvSource({"CG,2000,300", "GC,2000,300", "GCC,100,70000", "CGG,100,70000"})
    void shouldRunLoadAndExitOnAllNodes(final String mix, final int count, final int size) {
        try (Cluster cluster = new Cluster(new EngineMix(mix), ClusterSettings.QUICK, 71).start()) {
            final EngineUnderTest first = cluster.engine(1);
            set(first, "pload.count", "u32", Integer.toString(count));
            set(first, "pload.size", "u32", Integer.toString(size));
            set(first, "pload.start", "str", "no");
            set(first, "pload.start", "str", CONSENT);
            for (final EngineUnderTest engine : cluster.engines()) {
                Await.untilTrue("end of " + engine, () -> !engine.isRunning(), cluster::diagnosis);
                assertEquals(99, engine.exitStatus(), cluster::diagnosis);
                final List<String> lines = engine.log().stream()
                        .filter(line -> line.contains("[PLOAD ]"))
                        .map(line -> line.replaceFirst(".*?(\\w+ +\\[PLOAD \\].*)", "$1"))
                        .toList();
                assertEquals(engine == first ? 3 : 2, lines.size(), lines::toString);
                assertTrue(
                        lines.get(lines.size() - 2)
                                .matches("notice  \\[PLOAD \\] +" + count + " Writes " + size
                                        + " bytes per write +[0-9.]+ seconds runtime, +[0-9.]+ TP/S, +[0-9.]+ MB/S\\."),
                        lines::toString);
                assertEquals("warning [PLOAD ] Stopping corosync the hard way", lines.getLast());
                engine.kill();
            }
        }
    }

    private static void set(final EngineUnderTest engine, final String key, final String type, final String value) {
        // The engine may exit before it replies.
        final int status =
                engine.run("corosync-cmapctl", "-s", key, type, value).status();
        assertTrue(status == 0 || value.equals(CONSENT), key);
    }
}
