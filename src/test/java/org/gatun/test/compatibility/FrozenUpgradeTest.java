package org.gatun.test.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.CpgRecorderGroup;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.engines.JavaProgram;
import org.gatun.test.engines.JavaPrograms;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.TimeoutFactor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Upgrades a loaded cluster from each release to this checkout, node by node, and then rolls it back. Each node runs
 * an engine, a {@link StoreWriterProgram} on the libraries of the same build, and a CPG client.
 */
@Tag("interop")
@Tag("busy")
@Tag("full")
@Timeout(value = 40, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Isolated("its writers and its starting engines take two CPUs")
class FrozenUpgradeTest {
    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final ClusterSettings SETTINGS = ClusterSettings.DEFAULT
            .withTransport(ClusterTransport.KNET_TWO_LINKS)
            .withTokenMs(3000)
            .with(ClusterSettings.crypto("openssl", "aes256", "sha256"));
    /** About 200 messages per second from each node. */
    private static final String LOAD = "flow 5000";
    /** The number of writes of each kind that each running node completes before and after each switch. */
    private static final int WRITES_PER_STEP = 10;

    private static final Duration TIMEOUT = TimeoutFactor.scale(Duration.ofMinutes(3));

    /** Serves a store in a new directory, and runs a command until it prints a text. */
    private static final String RUN_EXAMPLE = """
        rm -rf "$1"; "$0" store serve jobs --directory "$1" >/dev/null 2>&1 &
        "$0" store create jobs && grep -m1 -F "$2" <("${@:3}")
        """;

    @TempDir
    Path directories;

    private final Map<Integer, JavaProgram> writers = new TreeMap<>();
    /** All writers that have been started. */
    private final List<JavaProgram> history = new ArrayList<>();

    private Cluster cluster;
    private CpgRecorderGroup group;
    private String section = "start";

    /** Compiles the examples against their own release, and runs them on this checkout's libraries and engine. */
    @ParameterizedTest
    @MethodSource("org.gatun.test.compatibility.GatunBuild#releases")
    void shouldRunTheExamplesOfTheRelease(final String commit) throws IOException, URISyntaxException {
        final GatunBuild frozen = GatunBuild.frozen(commit);
        final Path tree = GatunBuild.FROZEN_BUILDS.resolve(commit);
        final String bin = System.getProperty("java.home") + "/bin/";
        CommandRunner.run(
                        List.of(
                                "sh",
                                "-c",
                                "\"$0\" -proc:none -d \"$1\" -cp \"$2\" \"$3\"/examples/src/main/java/org/gatun/examples/*.java",
                                bin + "javac",
                                directories.toString(),
                                frozen.classPath() + File.pathSeparator + tree.resolve("embedded/target/classes"),
                                tree.toString()),
                        "",
                        TIMEOUT)
                .orThrow();
        final Map<String, String> outputs = Map.of(
                "SmallCluster",
                "node 2 counts 2",
                "Chat",
                ": hello",
                "LowLatency",
                "p50 ",
                "Stock",
                "Result[isAccepted=true",
                "Counter",
                "2",
                "Lock",
                "lock ",
                "LeaderJob",
                "leading with token");
        try (Cluster host = new Cluster(new EngineMix("G"), ClusterSettings.DEFAULT.withTokenMs(3000), 82).start()) {
            outputs.forEach((example, expected) -> CommandRunner.run(
                            host.engine(1)
                                    .onHost(List.of(
                                            "unshare",
                                            "-pf",
                                            "--kill-child",
                                            "bash",
                                            "-c",
                                            RUN_EXAMPLE,
                                            CheckoutPaths.gatun().toString(),
                                            directories.resolve("store").toString(),
                                            expected,
                                            bin + "java",
                                            "--enable-native-access=ALL-UNNAMED",
                                            "-cp",
                                            directories
                                                    + File.pathSeparator
                                                    + GatunBuild.current().classPath(),
                                            "org.gatun.examples." + example)),
                            "",
                            TIMEOUT)
                    .orThrow());
        }
    }

    @ParameterizedTest
    @MethodSource("org.gatun.test.compatibility.GatunBuild#releases")
    void shouldUpgradeAndRollBackWithoutALostWriteOrQuorum(final String commit) throws IOException, URISyntaxException {
        final GatunBuild frozen = GatunBuild.frozen(commit);
        try (Cluster hosts = new Cluster(new EngineMix("GGG"), SETTINGS, 81);
                CpgRecorderGroup recorders = new CpgRecorderGroup(hosts, "upgrade")) {
            cluster = hosts;
            group = recorders;
            cluster.engines().forEach(engine -> engine.setImage(frozen.image()));
            cluster.start();
            group.join(ALL);
            beginSection(1, "frozen", List.of());
            for (final int node : ALL) {
                startClients(node, frozen, frozen);
            }
            awaitWrites(ALL);
            for (final int node : ALL) {
                switchTo(GatunBuild.current(), GatunBuild.current(), node);
            }
            // A program that nobody has rebuilt.
            switchTo(GatunBuild.current(), frozen, 2);
            for (final int node : ALL) {
                switchTo(frozen, frozen, node);
            }
            beginSection(1, "end", ALL);
            ALL.forEach(this::stopWriting);
            assertWritesAppliedOnce();
            for (final EngineUnderTest engine : cluster.engines()) {
                assertTrue(engine.logged("quorum-gained") > 0, engine::toString);
                assertEquals(0, engine.logged("quorum-lost"), () -> engine + " has lost quorum\n" + diagnosis());
            }
        } finally {
            history.forEach(JavaProgram::close);
        }
    }

    private void switchTo(final GatunBuild build, final GatunBuild libraries, final int node) throws IOException {
        final List<Integer> others = ALL.stream().filter(id -> id != node).toList();
        final EngineUnderTest engine = cluster.engine(node);
        beginSection(node, "without-" + history.size(), ALL);
        group.recorder(node).command("quit");
        group.removeExited(node);
        stopWriting(node);
        writers.get(node).command("quit");
        writers.get(node).await("closed", TIMEOUT);
        writers.remove(node).awaitExit(TIMEOUT);
        engine.stop();
        assertEquals(0, engine.exitStatus(), this::diagnosis);
        awaitWrites(others);

        engine.setImage(build.image());
        engine.start();
        cluster.awaitRing(ALL);
        group.join(List.of(node));
        beginSection(node, "with-" + history.size(), others);
        startClients(node, build, libraries);
        awaitWrites(ALL);
    }

    private void startClients(final int node, final GatunBuild engine, final GatunBuild build) throws IOException {
        group.recorder(node).command(LOAD);
        final List<String> command = JavaPrograms.command(
                build.classPath(),
                StoreWriterProgram.class,
                directories.resolve("node" + node).toString());
        final JavaProgram writer =
                new JavaProgram(cluster.engine(node), StoreWriterProgram.class, command, this::diagnosis);
        writers.put(node, writer);
        history.add(writer);
        assertRuns(engine, build, writer);
    }

    /** Asserts that the engine and the writer of a node have loaded the code of their builds. */
    private void assertRuns(final GatunBuild engine, final GatunBuild build, final JavaProgram writer)
            throws IOException {
        final String commandLine =
                Files.readString(Path.of("/proc", Long.toString(writer.engine().pid()), "cmdline"));
        assertTrue(commandLine.contains(engine.image().toRealPath() + "/lib/gatun-engine"), commandLine);
        awaitReports(writer, "library ", 3);
        for (final String report : writer.reports("library ")) {
            final Path library = Path.of(URI.create(report.split(" ")[1]));
            assertEquals(
                    build.image().startsWith(GatunBuild.FROZEN_BUILDS),
                    library.toRealPath().startsWith(GatunBuild.FROZEN_BUILDS.toRealPath()),
                    () -> writer + " is to run the " + build.name() + " build, but uses " + library);
        }
    }

    private void awaitWrites(final Collection<Integer> nodes) {
        final List<Runnable> waits = new ArrayList<>();
        for (final int node : nodes) {
            final JavaProgram writer = writers.get(node);
            for (final String kind : List.of("put ", "added ", "granted ")) {
                final int count = writer.reports(kind).size() + WRITES_PER_STEP;
                waits.add(() -> awaitReports(writer, kind, count));
            }
        }
        waits.forEach(Runnable::run);
    }

    private void awaitReports(final JavaProgram writer, final String prefix, final int count) {
        Await.until(
                writer + " reports \"" + prefix + "\" " + count + " times",
                TIMEOUT,
                () -> {
                    assertTrue(writer.isAlive(), () -> writer + " has exited\n" + diagnosis());
                    final int actual = writer.reports(prefix).size();
                    return actual < count ? Optional.of("only " + actual) : Optional.empty();
                },
                this::diagnosis);
    }

    /** Completes the pending calls, so that the outcome of every write is known. */
    private void stopWriting(final int node) {
        writers.get(node).command("stop");
        awaitReports(writers.get(node), "stopped", 1);
    }

    /** Starts a section of the CPG messages, and asserts that the given nodes have delivered the last one alike. */
    private void beginSection(final int sender, final String next, final List<Integer> same) {
        group.mark(sender, next, ALL);
        if (!same.isEmpty()) {
            group.assertSameSection(section, same);
            assertFalse(group.end(same.getFirst(), section).contains(" n=0 "), section);
        }
        section = next;
    }

    private void assertWritesAppliedOnce() {
        final List<long[]> sums = numbered("added ");
        final List<long[]> grants = numbered("granted ");
        for (int i = 1; i < grants.size(); i++) {
            final long former = grants.get(i - 1)[1];
            final long token = grants.get(i)[1];
            assertTrue(token > former, "the fencing token of turn " + (i + 1) + " is " + token + ", after " + former);
        }
        final Set<String> acknowledged = reported(history, "put ").collect(Collectors.toSet());
        for (final JavaProgram writer : writers.values()) {
            writer.command("read");
            awaitReports(writer, "counted ", 1);
            assertEquals(
                    List.of("counted " + sums.size() + " " + grants.size()),
                    writer.reports("counted "),
                    writer::toString);
            final Set<String> stored = reported(List.of(writer), "has ").collect(Collectors.toSet());
            assertEquals(Set.of(), difference(acknowledged, stored), "lost by " + writer);
            assertEquals(Set.of(), difference(stored, acknowledged), "never acknowledged, but read by " + writer);
        }
        System.out.println("upgraded and rolled back: puts=" + acknowledged.size() + ", increments=" + sums.size()
                + ", grants=" + grants.size());
    }

    /**
     * Returns the fields of the reports that begin with a counter's value, in that order. Asserts that the values count
     * from 1: a lost increment repeats a value, and one that is applied twice skips a value.
     */
    private List<long[]> numbered(final String prefix) {
        final List<long[]> rows = reported(history, prefix)
                .map(fields ->
                        Stream.of(fields.split(" ")).mapToLong(Long::parseLong).toArray())
                .sorted(Comparator.comparingLong(row -> row[0]))
                .toList();
        for (int i = 0; i < rows.size(); i++) {
            assertEquals(i + 1, rows.get(i)[0], prefix);
        }
        return rows;
    }

    private static Stream<String> reported(final List<JavaProgram> programs, final String prefix) {
        return programs.stream()
                .flatMap(program -> program.reports(prefix).stream())
                .map(report -> report.substring(prefix.length()));
    }

    private static Set<String> difference(final Set<String> all, final Set<String> removed) {
        final Set<String> rest = new TreeSet<>(all);
        rest.removeAll(removed);
        return rest;
    }

    private String diagnosis() {
        return cluster.diagnosis()
                + writers.values().stream()
                        .map(writer -> "---- " + writer + ", last reports:\n" + writer.lastReports() + "\n")
                        .collect(Collectors.joining());
    }
}
