package org.gatun.test.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineKind;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that {@code gatun check} predicts the effect of a reload on Gatun and C corosync. */
@Tag("interop")
@Tag("busy")
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CheckTest {
    private static final Pattern EFFECTIVE = Pattern.compile("effective values: (.*)");

    /** Runs {@code gatun check} on a node with the configuration files of both nodes, its own first. */
    private static CommandRunner.Result check(final Cluster cluster, final EngineUnderTest engine) {
        final Path other = cluster.engine(3 - engine.nodeId()).configuration();
        return engine.run(
                CheckoutPaths.gatun().toString(),
                "check",
                engine.configuration().toString(),
                other.toString());
    }

    private static void writeKey(final Cluster cluster, final String letter) throws IOException {
        for (final EngineUnderTest engine : cluster.engines()) {
            Files.writeString(engine.configuration().resolveSibling("authkey"), letter.repeat(256));
        }
    }

    @Test
    void shouldPredictEffectOfReload() throws IOException {
        try (Cluster cluster =
                new Cluster(new EngineMix("GC"), ClusterSettings.QUICK.withTransport(ClusterTransport.KNET_IPV4), 96)) {
            writeKey(cluster, "a");
            cluster.engines()
                    .forEach(engine -> engine.editConfiguration(text -> text.replace(
                            "secauth: off",
                            "secauth: on\n    keyfile: "
                                    + engine.configuration().resolveSibling("authkey"))));
            cluster.start();
            for (final EngineUnderTest engine : cluster.engines()) {
                final CommandRunner.Result result = check(cluster, engine);
                assertTrue(result.isSuccess(), () -> "status " + result.status() + ": " + result.output());
                assertTrue(result.output().contains("would change nothing on this node"), result::output);
            }
            cluster.engines()
                    .forEach(engine -> engine.editConfiguration(text -> text.replace("token: 1000", "token: 1700")));
            for (final EngineUnderTest engine : cluster.engines()) {
                final String output = check(cluster, engine).orThrow().output();
                assertTrue(output.contains("totem.token: 1000 -> 1700 (" + engine.configuration()), output);
            }
            final String expected = check(cluster, cluster.engine(1)).output();
            cluster.engine(1).run("corosync-cfgtool", "-R").orThrow();
            assertEffective(cluster, expected);
            writeKey(cluster, "b");
            for (final EngineUnderTest engine : cluster.engines()) {
                final CommandRunner.Result result = check(cluster, engine);
                // A C node does not expose its key, so no mismatch can be detected.
                assertEquals(engine.kind() == EngineKind.GATUN ? 1 : 0, result.status(), result::output);
                assertEquals(
                        engine.kind() == EngineKind.GATUN,
                        result.output().contains("warning  totem.key: sha256 "),
                        result::output);
            }
        }
    }

    /** Asserts that each predicted timer change took effect on both nodes. A C node keeps its old link timers. */
    private static void assertEffective(final Cluster cluster, final String expected) {
        final Matcher matcher = EFFECTIVE.matcher(expected);
        assertTrue(matcher.find(), expected);
        for (final String change : matcher.group(1).split(", ")) {
            final String[] words = change.split(" ");
            for (final EngineUnderTest engine : cluster.engines()) {
                if (engine.kind() == EngineKind.GATUN || !words[0].startsWith("interface.")) {
                    assertEquals(
                            "runtime.config.totem." + words[0] + " (u32) = " + words[3] + "\n",
                            engine.run("corosync-cmapctl", "-g", "runtime.config.totem." + words[0])
                                    .output(),
                            engine::toString);
                }
            }
        }
    }
}
