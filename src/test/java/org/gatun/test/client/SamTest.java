package org.gatun.test.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.gatun.client.Cmap;
import org.gatun.client.CmapMap;
import org.gatun.client.CsException;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.EngineKind;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CommandRunner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests, on both engines, where {@code gatun sam} extends or differs from libsam. {@link org.gatun.test.api.ApiTest}
 * covers the common behavior.
 */
class SamTest extends MixedRing {
    private static final int QUIT = 1;
    private static final int RESTART = 2;
    private static final int QUORUM = 8;
    private static final int CMAP = 16;
    /** An interval long enough for a healthy program to send its health check on a loaded machine. */
    private static final int LONG_MS = 2000;

    private static final int SHORT_MS = 500;

    private SupervisedProgram run(final EngineKind engine, final int intervalMs, final int policy) {
        return new SupervisedProgram(cluster().engine(node(engine)), intervalMs, policy);
    }

    private Cmap cmap(final EngineKind engine) {
        return open(node(engine), () -> Cmap.open(ENDPOINT, CmapMap.ICMAP));
    }

    /**
     * Waits until the program's keys, except for {@code last_updated}, equal the expected ones.
     *
     * @return the value of {@code last_updated}, or "" if there is none
     */
    private String awaitKeys(final SupervisedProgram program, final Cmap cmap, final Map<String, String> expected) {
        final String[] lastUpdated = new String[1];
        Await.until(
                "keys " + expected,
                () -> {
                    try {
                        final Map<String, String> keys = program.keys(cmap);
                        lastUpdated[0] =
                                Optional.ofNullable(keys.remove("last_updated")).orElse("");
                        return keys.equals(expected) ? Optional.empty() : Optional.of("keys " + keys);
                    } catch (final CsException e) {
                        return Optional.of(e.getMessage());
                    }
                },
                cluster()::diagnosis);
        return lastUpdated[0];
    }

    private static Map<String, String> keys(final String recovery, final int intervalMs, final String state) {
        return Map.of("recovery", recovery, "poll_period", "" + intervalMs, "state", state);
    }

    @ParameterizedTest
    @EnumSource
    void shouldPublishTimeOfLastHealthCheck(final EngineKind engine) {
        try (Cmap cmap = cmap(engine);
                SupervisedProgram program = run(engine, LONG_MS, RESTART | CMAP)) {
            program.expect("registered 1 instance=1");
            assertEquals("", awaitKeys(program, cmap, keys("restart", LONG_MS, "stopped")));
            program.call("start");
            final long started = Long.parseLong(awaitKeys(program, cmap, keys("restart", LONG_MS, "running")));
            program.call("hc");
            program.call("stop");
            final long stopped = Long.parseLong(awaitKeys(program, cmap, keys("restart", LONG_MS, "stopped")));
            assertTrue(
                    started < stopped && stopped <= System.nanoTime(), "started=" + started + ", stopped=" + stopped);
            program.send("exit 5");
            assertEquals(5, program.awaitExit());
            assertEquals("", awaitKeys(program, cmap, Map.of()));
        }
    }

    @Test
    void shouldTerminateProgramThatStoresWithoutHealthChecks() {
        // The interval is also the time that the JVM has to exit before it is killed.
        try (SupervisedProgram program = run(EngineKind.GATUN, LONG_MS, QUIT)) {
            program.expect("registered 1 instance=1");
            program.call("store");
            program.call("start");
            assertEquals(143, program.awaitExit());
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void shouldKillProgramThatKeepsRunningWithoutQuorum(final EngineKind engine) {
        final int other = 3 - node(engine);
        try (SupervisedProgram program = run(engine, LONG_MS, QUIT | QUORUM)) {
            program.expect("registered 1 instance=1");
            program.call("stubborn");
            program.call("callback");
            program.call("start");
            program.expect("healthy");
            cluster().engine(other).kill();
            program.expect("warned");
            assertEquals(137, program.awaitExit());
        }
        cluster().engine(other).start();
        cluster().awaitRing(List.of(1, 2));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void shouldCleanUpWhenProgramExitsWhileWaitingForQuorum(final EngineKind kind) {
        final EngineUnderTest engine = cluster().engine(node(kind));
        final EngineUnderTest other = cluster().engine(3 - node(kind));
        final int policy = RESTART | QUORUM | CMAP;
        other.kill();
        cluster().awaitRing(List.of(node(kind)));
        try (Cmap cmap = cmap(kind);
                SupervisedProgram killed = run(kind, SHORT_MS, policy);
                SupervisedProgram terminated = run(kind, SHORT_MS, policy);
                SupervisedProgram engineLost = run(kind, SHORT_MS, policy)) {
            for (final SupervisedProgram program : List.of(killed, terminated, engineLost)) {
                program.expect("registered 1 instance=1");
                program.send("start");
                awaitKeys(program, cmap, keys("restart", SHORT_MS, "waiting for quorum"));
            }
            killed.killProgram();
            assertEquals(137, killed.awaitExit());
            awaitKeys(killed, cmap, Map.of());
            terminated.terminate();
            assertEquals(143, terminated.awaitExit());
            awaitKeys(terminated, cmap, Map.of());
            engine.kill();
            engineLost.expect("start 2");
            engineLost.send("exit 7");
            assertEquals(7, engineLost.awaitExit());
        }
        engine.start();
        other.start();
        cluster().awaitRing(List.of(1, 2));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void shouldTerminateProgramWhenSupervisorIsTerminated(final EngineKind engine) {
        try (Cmap cmap = cmap(engine);
                SupervisedProgram cooperative = run(engine, 0, RESTART | CMAP);
                SupervisedProgram stubborn = run(engine, LONG_MS, RESTART | CMAP)) {
            cooperative.expect("registered 1 instance=1");
            cooperative.call("start");
            cooperative.terminate();
            assertEquals(143, cooperative.awaitExit());
            stubborn.expect("registered 1 instance=1");
            stubborn.call("stubborn");
            stubborn.call("start");
            stubborn.terminate();
            stubborn.expect("warned");
            assertEquals(137, stubborn.awaitExit());
            awaitKeys(cooperative, cmap, Map.of());
            awaitKeys(stubborn, cmap, Map.of());
        }
    }

    @Test
    void shouldExitWhenRestartedProgramFailsBeforeRegistering(@TempDir final Path directory) {
        final List<String> command = SupervisedProgram.command("0", "" + (RESTART | CMAP));
        command.addAll(
                3,
                List.of(
                        "sh",
                        "-c",
                        "mkdir \"$0\" || exit 9; exec \"$@\"",
                        directory.resolve("made").toString()));
        try (Cmap cmap = cmap(EngineKind.GATUN);
                SupervisedProgram program = new SupervisedProgram(cluster().engine(node(EngineKind.GATUN)), command)) {
            program.expect("registered 1 instance=1");
            program.call("start");
            awaitKeys(program, cmap, keys("restart", 0, "running"));
            program.send("exit 0");
            assertEquals(9, program.awaitExit());
            awaitKeys(program, cmap, Map.of());
        }
    }

    @Test
    void shouldReportMissingSupervisorOrEngine() {
        final List<String> java = SupervisedProgram.javaProgram();
        final List<String> alone = new ArrayList<>(java);
        alone.addAll(List.of("0", "1"));
        assertFails(
                alone,
                "initialize 12\n",
                "no supervisor; start the program with gatun sam -- COMMAND: CS_ERR_NOT_EXIST");

        // No engine runs in this machine's own network namespace.
        assertFails(SupervisedProgram.command("0", "" + (QUIT | QUORUM)), "initialize ", "initialise: CS_ERR_");
    }

    @Test
    void shouldAcceptOnlyItsOwnChildProcess() {
        try (SupervisedProgram program = run(EngineKind.GATUN, 0, QUIT)) {
            program.expect("registered 1 instance=1");
            final List<String> unrelatedProgram = new ArrayList<>(List.of("env", program.socketVariable()));
            unrelatedProgram.addAll(SupervisedProgram.javaProgram());
            unrelatedProgram.addAll(List.of("0", "1"));
            assertFails(
                    cluster().engine(node(EngineKind.GATUN)).host().onHost(unrelatedProgram),
                    "initialize 11\n",
                    "this process was not started directly by its supervisor: CS_ERR_ACCESS");
            program.call("start");
            program.call("stop");
            program.send("exit 0");
            assertEquals(0, program.awaitExit());
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldReconnectToEngineForEachInstance(final EngineKind kind) {
        final EngineUnderTest engine = cluster().engine(node(kind));
        try (SupervisedProgram program = run(kind, 0, RESTART | CMAP)) {
            program.expect("registered 1 instance=1");
            program.call("start");
            engine.kill();
            // Stopping works without an engine, but starting does not.
            program.call("stop");
            program.send("start");
            program.expect("start 2");
            engine.start();
            cluster().awaitRing(List.of(1, 2));
            program.send("exit 6");
            assertEquals(6, program.awaitExit());
        }
        try (SupervisedProgram program = run(kind, 0, RESTART | CMAP)) {
            program.expect("registered 1 instance=1");
            program.call("start");
            engine.kill();
            engine.start();
            cluster().awaitRing(List.of(1, 2));
            program.send("exit 6");
            program.expect("registered 1 instance=2");
            try (Cmap cmap = cmap(kind)) {
                awaitKeys(program, cmap, keys("restart", 0, "stopped"));
                program.call("start");
                awaitKeys(program, cmap, keys("restart", 0, "running"));
            }
        }
    }

    private static void assertFails(final List<String> command, final String report, final String message) {
        final CommandRunner.Result result = CommandRunner.run(command, "");
        assertEquals(1, result.status(), result.output());
        assertTrue(result.output().contains(report) && result.output().contains(message), result.output());
    }
}
