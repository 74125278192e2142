package org.gatun.test.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.CpgRecorderGroup;
import org.gatun.test.engines.EngineKind;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests configuration changes on a running ring, by file reload and by cmap key, and the daemon's errors when it cannot
 * start.
 */
@Tag("interop")
class ReloadTest {
    private static final int ALREADY_RUNNING = 18;

    static Stream<EngineMix> mixes() {
        return EngineMix.selected("GCC", "CGG", "GGC");
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest(name = "{0}")
    @MethodSource("mixes")
    void shouldAddAndRemoveNodes(final EngineMix mix) {
        try (Cluster cluster = new Cluster(mix, ClusterSettings.QUICK, 31)) {
            final String[] node3 = new String[1];
            final List<Integer> two = List.of(1, 2);
            for (final int id : two) {
                cluster.engine(id).editConfiguration(text -> {
                    final int from = text.indexOf("    node {\n        nodeid: 3");
                    node3[0] = text.substring(from, text.indexOf("    }\n", from) + "    }\n".length());
                    return text.replace(node3[0], "");
                });
                cluster.engine(id).start();
            }
            awaitMembers(cluster, two);
            cluster.engine(3).start();
            reload(cluster, two, text -> text.replace("nodelist {\n", "nodelist {\n" + node3[0]));
            cluster.awaitRing(mix.nodeIds());
            try (CpgRecorderGroup group = new CpgRecorderGroup(cluster, "reload").join(mix.nodeIds())) {
                group.mark("all");
                group.send(mix.nodeIds(), 3, "200:1:2000");
                group.awaitSent(mix.nodeIds(), 1);
                group.mark("done");
                group.assertSameSection("all", mix.nodeIds());
            }
            cluster.engine(3).stop();
            awaitMembers(cluster, two);
            reload(cluster, two, text -> text.replace(node3[0], ""));
            for (final int id : two) {
                awaitOutput(cluster, id, text -> text.contains("Expected votes:   2"), "corosync-quorumtool", "-s");
                assertFalse(key(cluster, id, "nodelist.").contains("10.77.0.3"));
            }
            assertEquals(transportLines(cluster.engine(1)), transportLines(cluster.engine(2)), cluster::diagnosis);
        }
    }

    /** Returns the log lines about the network interface and the transport's members. */
    private static List<String> transportLines(final EngineUnderTest engine) {
        return engine.log().stream()
                .filter(line -> line.matches(
                        ".*\\[TOTEM \\] (Initializing transport|The network interface|Configuring|.* UDPU member).*"))
                .map(line -> line.replaceFirst(".*\\[TOTEM \\] ", "")
                        .replaceFirst("(interface \\[.*)" + engine.nodeId() + "]", "$1N]"))
                .toList();
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest(name = "{0}")
    @MethodSource("mixes")
    void shouldApplyTimeoutsFromReloadAndFromCmap(final EngineMix mix) {
        try (Cluster cluster = new Cluster(mix, ClusterSettings.QUICK, 32).start()) {
            final String ring = cluster.status(1).orElseThrow().ringId();
            reload(cluster, mix.nodeIds(), text -> text.replace("token: 1000", "token: 1700"));
            for (final int id : mix.nodeIds()) {
                // The tool waits only for the node that it runs on.
                awaitOutput(
                        cluster, id, text -> text.contains("= 1700"), "corosync-cmapctl", "runtime.config.totem.token");
                assertTrue(key(cluster, id, "runtime.config.totem.consensus").contains("= 2040"));
                cluster.engine(id)
                        .run("corosync-cmapctl", "-s", "totem.token", "u32", "1500")
                        .orThrow();
                awaitOutput(
                        cluster,
                        id,
                        text -> text.contains("= 1500"),
                        "corosync-cmapctl",
                        "-g",
                        "runtime.config.totem.token");
                if (mix.kind(id) == EngineKind.GATUN) {
                    // Gatun only: a C node reports even an invalid value as the effective one.
                    cluster.engine(id)
                            .run("corosync-cmapctl", "-s", "totem.token", "u32", "10")
                            .orThrow();
                    assertEquals(
                            "runtime.config.totem.token (u32) = 1500\n",
                            cluster.engine(id)
                                    .run("corosync-cmapctl", "-g", "runtime.config.totem.token")
                                    .output());
                }
            }
            assertEquals(ring, cluster.status(1).orElseThrow().ringId());
        }
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest(name = "{0}")
    @MethodSource("mixes")
    void shouldEnableDebugLoggingWhenCmapKeyIsSet(final EngineMix mix) {
        try (Cluster cluster = new Cluster(mix, ClusterSettings.QUICK, 33).start()) {
            for (final EngineUnderTest engine : cluster.engines()) {
                assertFalse(hasDebugLine(engine));
                engine.run("corosync-cmapctl", "-s", "logging.debug", "str", "on")
                        .orThrow();
                Await.until(
                        engine + " logs debug lines",
                        () -> {
                            engine.run("corosync-cmapctl", "-s", "runtime.force_gather", "str", "yes")
                                    .orThrow();
                            return hasDebugLine(engine) ? Optional.empty() : Optional.of("none yet");
                        },
                        cluster::diagnosis);
            }
        }
    }

    private static boolean hasDebugLine(final EngineUnderTest engine) {
        return engine.log().stream().anyMatch(line -> line.matches(".{19} debug .*"));
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest(name = "{0}")
    @MethodSource("mixes")
    void shouldKeepConfigWhenReloadedFileIsInvalid(final EngineMix mix) {
        try (Cluster cluster = new Cluster(mix, ClusterSettings.QUICK, 34).start()) {
            final EngineUnderTest gatun = cluster.engines().stream()
                    .filter(engine -> engine.kind() == EngineKind.GATUN)
                    .findFirst()
                    .orElseThrow();
            final String keys = key(cluster, gatun.nodeId(), "totem.");
            gatun.editConfiguration(
                    text -> text.replace("token: 1000", "token: 7").replace("debug: off", "debug: on"));
            assertFalse(gatun.run("corosync-cfgtool", "-R").isSuccess());
            assertEquals(keys, key(cluster, gatun.nodeId(), "totem."));
            assertFalse(hasDebugLine(gatun));
            final String line = gatun.log().stream()
                    .filter(text -> text.contains("Unable to reload"))
                    .findFirst()
                    .orElseThrow();
            assertTrue(
                    line.matches(".*totem\\.token.*corosync\\.conf.*")
                            || line.matches(".*corosync\\.conf.*totem\\.token.*"),
                    line);
            cluster.awaitRing(mix.nodeIds());
        }
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest(name = "{0}")
    @MethodSource("mixes")
    void shouldRefuseToStartSecondInstance(final EngineMix mix) {
        try (Cluster cluster = new Cluster(mix, ClusterSettings.QUICK, 35).start()) {
            final EngineUnderTest gatun = cluster.engines().stream()
                    .filter(engine -> engine.kind() == EngineKind.GATUN)
                    .findFirst()
                    .orElseThrow();
            final CommandRunner.Result second = CommandRunner.run(
                    "nsenter",
                    "-m",
                    "-n",
                    "-t",
                    Long.toString(gatun.pid()),
                    CheckoutPaths.gatund().toString(),
                    "-f",
                    "-c",
                    gatun.configuration().toString());
            assertEquals(ALREADY_RUNNING, second.status(), second::output);
            gatun.stop();
            assertEquals(0, gatun.exitStatus());
            awaitMembers(
                    cluster,
                    mix.nodeIds().stream().filter(id -> id != gatun.nodeId()).toList());
        }
    }

    private static void reload(final Cluster cluster, final List<Integer> nodes, final UnaryOperator<String> edit) {
        nodes.forEach(id -> cluster.engine(id).editConfiguration(edit));
        final CommandRunner.Result result = cluster.engine(nodes.getFirst()).run("corosync-cfgtool", "-R");
        assertTrue(result.isSuccess(), () -> result.output() + "\n" + cluster.diagnosis());
    }

    /** Returns the {@code corosync-cmapctl} output for the keys with the given prefix. */
    private static String key(final Cluster cluster, final int id, final String prefix) {
        return cluster.engine(id).run("corosync-cmapctl", prefix).output();
    }

    private static void awaitOutput(
            final Cluster cluster, final int id, final Predicate<String> condition, final String... command) {
        Await.until(
                String.join(" ", command) + " on node " + id,
                () -> {
                    final String text = cluster.engine(id).run(command).output();
                    return condition.test(text) ? Optional.empty() : Optional.of(text);
                },
                cluster::diagnosis);
    }

    private static void awaitMembers(final Cluster cluster, final List<Integer> nodes) {
        for (final int id : nodes) {
            Await.until(
                    "node " + id + " has the members " + nodes,
                    () -> cluster.status(id)
                                    .filter(status ->
                                            List.copyOf(status.members()).equals(nodes))
                                    .isPresent()
                            ? Optional.empty()
                            : Optional.of("" + cluster.status(id)),
                    cluster::diagnosis);
        }
    }
}
