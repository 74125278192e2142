package org.gatun.test.tools;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.SmallDisk;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Checks that {@code gatun explain} recognizes the log lines of both engines, and that the JSON log includes the same
 * explanations.
 */
@Tag("interop")
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ExplainTest {
    /**
     * The file system allocates space in pages of this size. The next constant is the number of bytes left free in the
     * last page.
     */
    private static final int PAGE = 4096;

    private static final int TORN = 100;
    private static final String COMPLETE_AFTER_TORN = "(?s).*\n\\{\"time\"[^\n]*[^}]\n(\\{\"time\"[^\n]*}\n)+";
    private static final String CHANGE = "A new membership (";

    @Test
    void shouldExplainLinesOfTheLog() {
        try (Cluster cluster = new Cluster(new EngineMix("GC"), ClusterSettings.QUICK, 98).start()) {
            for (final EngineUnderTest engine : cluster.engines()) {
                final String line = engine.log().stream()
                        .filter(text -> text.contains(CHANGE))
                        .findFirst()
                        .orElseThrow();
                final String output = engine.run(CheckoutPaths.gatun().toString(), "explain", line)
                        .orThrow()
                        .output();
                assertTrue(output.startsWith("membership-changed: "), output);
            }
        }
    }

    @Test
    void shouldStartJsonLogOnReload() {
        try (Cluster cluster = new Cluster(new EngineMix("GG"), ClusterSettings.QUICK, 99).start()) {
            final EngineUnderTest engine = cluster.engine(1);
            final Path json = engine.configuration().resolveSibling("log.json");
            engine.editConfiguration(text -> text + "gatun {\n    json_log: " + json + "\n}\n");
            engine.run("corosync-cfgtool", "-R").orThrow();
            cluster.engine(2).stop();
            final String change = ".*\"text\":\"A new membership .*\"id\":\"membership-changed\""
                    + ",\"fields\":\\{\"ring\":\"1\\.\\p{XDigit}+\",\"left\":\\[2]},\"help\":\".+\"}";
            Await.untilTrue(
                    "a line about the node that has left",
                    () -> engine.host()
                            .run("cat", json.toString())
                            .output()
                            .lines()
                            .anyMatch(line -> line.matches(change)),
                    cluster::diagnosis);
        }
    }

    @Test
    void shouldLoseOnlyOneLineWhenDiskIsFull() throws IOException {
        try (Cluster cluster = new Cluster(new EngineMix("G"), ClusterSettings.QUICK, 105);
                SmallDisk disk = new SmallDisk(cluster.engine(1).configuration().resolveSibling("json"), 16)) {
            final EngineUnderTest engine = cluster.engine(1);
            final Path json = disk.directory().resolve("log");
            engine.editConfiguration(text -> text + "gatun {\n    json_log: " + json + "\n}\n");
            cluster.start();
            disk.fill();
            final long freeBytes = PAGE - Files.size(json) % PAGE;
            Files.writeString(
                    json, " ".repeat((int) Math.max(0, freeBytes - TORN - 1)) + '\n', StandardOpenOption.APPEND);
            engine.run("corosync-cfgtool", "-R").orThrow();
            disk.empty();
            engine.run("corosync-cfgtool", "-R").orThrow();
            Await.until(
                    "a whole line behind a torn one",
                    () -> {
                        final String text = engine.run("cat", json.toString()).output();
                        return text.matches(COMPLETE_AFTER_TORN) ? Optional.empty() : Optional.of(text);
                    },
                    cluster::diagnosis);
        }
    }
}
