package org.gatun.test.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that the blackbox files of Gatun and C corosync can be written and read with the tools of either. */
@Tag("interop")
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BlackboxTest {
    private static final String RECORD = "(emerg|alert|crit|error|warning|notice|info|debug|trace) +\\w{3} \\d\\d .*";

    private static Path state(final EngineUnderTest engine) {
        return engine.configuration().resolveSibling("state");
    }

    private static List<String> records(final EngineUnderTest engine, final String... command) {
        return engine.run(command)
                .orThrow()
                .output()
                .lines()
                .filter(line -> line.matches(RECORD))
                // libqb prints uninitialized memory after a percent sign.
                .filter(line -> !line.contains("%"))
                .toList();
    }

    private static String gatunTool() {
        return ToolRunner.prefix(ToolRunner.Kind.GATUN) + "blackbox";
    }

    @Test
    void shouldShowTheSameAsQbBlackbox() {
        TestPrerequisite.require(TestPrerequisite.QB_BLACKBOX);
        try (Cluster cluster = new Cluster(new EngineMix("CG"), ClusterSettings.QUICK, 91).start()) {
            for (final EngineUnderTest engine : cluster.engines()) {
                // Debug lines appear only in the blackbox, not in the log.
                final List<String> shown = records(engine, gatunTool());
                assertTrue(
                        shown.stream().anyMatch(line -> line.matches("debug .* entering GATHER state from .*")),
                        shown::toString);
                final String file = state(engine).resolve("fdata").toString();
                final List<String> c = records(engine, "sh", "-c", "exec qb-blackbox \"$0\" 2>/dev/null", file);
                assertTrue(c.size() > 50, c::toString);
                assertEquals(c, records(engine, gatunTool(), file));
                assertEquals(shown, c.subList(0, shown.size()));
                final String json =
                        engine.run(gatunTool(), "--json", file).orThrow().output();
                assertTrue(json.split("\"priority\":").length > c.size(), json);
            }
        }
    }

    /** The corosync-blackbox script reads the distribution's state directory. */
    @Test
    void shouldWorkWithCorosyncBlackboxScript() {
        TestPrerequisite.require(TestPrerequisite.QB_BLACKBOX);
        try (Cluster cluster = new Cluster(new EngineMix("G"), ClusterSettings.QUICK, 92).start()) {
            final EngineUnderTest engine = cluster.engine(1);
            final List<String> records = records(
                    engine,
                    "unshare",
                    "-m",
                    "sh",
                    "-c",
                    "mount --bind \"$0\" /var/lib/corosync && exec corosync-blackbox",
                    state(engine).toString());
            assertTrue(
                    records.stream().anyMatch(line -> line.matches("debug .* MAIN\\(0\\):0: totem\\.token = .*")),
                    records::toString);
            assertTrue(
                    records.stream()
                            .anyMatch(line -> line.matches("debug .* MAIN\\(0\\):0: stats\\.srp\\.mcast_tx = .*")),
                    records::toString);
        }
    }

    @Test
    void shouldWriteBlackboxOnAbort() {
        try (Cluster cluster = new Cluster(new EngineMix("CG"), ClusterSettings.QUICK, 93).start()) {
            for (final EngineUnderTest engine : cluster.engines()) {
                engine.host().run("kill", "-ABRT", Long.toString(engine.pid())).orThrow();
                Await.untilTrue("end of " + engine, () -> !engine.isRunning(), cluster::diagnosis);
                assertEquals(134, engine.exitStatus());
                engine.kill();
                final List<String> records = records(
                        engine, gatunTool(), state(engine).resolve("fdata").toString());
                assertTrue(
                        records.stream().anyMatch(line -> line.matches("debug .* entering OPERATIONAL state\\.")),
                        records::toString);
            }
        }
    }

    @Test
    void shouldFailToDumpWhenBlackboxIsOff() {
        try (Cluster cluster = new Cluster(new EngineMix("G"), ClusterSettings.QUICK, 94)) {
            final EngineUnderTest engine = cluster.engine(1);
            engine.editConfiguration(text -> text.replace("logging {", "logging {\n    blackbox: off"));
            cluster.start();
            assertEquals(1, engine.run(gatunTool()).status());
            assertTrue(
                    engine.log().stream()
                            .anyMatch(
                                    line -> line.matches(".*error +\\[MAIN  \\] Can't store blackbox file: .* is off")),
                    cluster::diagnosis);
        }
    }
}
