package org.gatun.test.environment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that an engine starts, joins, responds and exits normally despite an unusual environment inherited from the
 * host, a script or a shell.
 */
@Tag("interop")
class UnusualEnvironmentTest {
    /** Shell commands that pollute the environment and then exec the real command. */
    private static final String POLLUTED_ENVIRONMENT = """
        export JAVA_TOOL_OPTIONS=-javaagent:/nonexistent.jar _JAVA_OPTIONS=-Xmx1m JDK_JAVA_OPTIONS=-version CLASSPATH=/nonexistent
        export LC_ALL=xx_YY.latin1 TZ=Nowhere/Else
        PATH=/nonexistent
        umask 000
        exec "$@"
        """;
    /** Mimics a script's background job in a deleted working directory. The test also simulates a kernel from 2020. */
    private static final String SCRIPT = """
        trap '' INT TERM
        mkdir -p "$0" && cd "$0" && rmdir "$0"
        exec <&- >&-
        """;

    @Test
    void shouldStartJoinAndExitInPollutedEnvironment() {
        TestPrerequisite.require(TestPrerequisite.STRACE);
        try (Cluster cluster = new Cluster(new EngineMix("GC"), ClusterSettings.QUICK, 71)) {
            final EngineUnderTest engine = cluster.engine(1);
            engine.setWrapper(
                    "strace",
                    "-D",
                    "-f",
                    "--seccomp-bpf",
                    "-qq",
                    "-o",
                    "/dev/null",
                    "-e",
                    "trace=epoll_pwait2",
                    "-e",
                    "inject=epoll_pwait2:error=ENOSYS",
                    "sh",
                    "-c",
                    SCRIPT + POLLUTED_ENVIRONMENT,
                    CheckoutPaths.work("odd").resolve("gone").toString());
            cluster.start();

            final CommandRunner.Result result = CommandRunner.run(
                    engine.onHost(List.of(
                            "sh",
                            "-c",
                            POLLUTED_ENVIRONMENT,
                            "tool",
                            CheckoutPaths.gatun().toString(),
                            "cmapctl",
                            "-g",
                            "totem.version")),
                    "");
            assertEquals("totem.version (u32) = 2\n", result.output());
            final String pid = Long.toString(engine.pid());
            assertEquals(
                    "640\n",
                    CommandRunner.run("nsenter", "-m", "-t", pid, "stat", "-c", "%a", "/run/corosync.pid")
                            .output());
            assertTrue(
                    engine.log().stream().anyMatch(line -> line.contains("epoll_pwait2")),
                    () -> engine.lastLogLines(40));

            CommandRunner.run("kill", "-INT", pid).orThrow();
            assertTrue(engine.awaitExit(Await.TIMEOUT), () -> engine.lastLogLines(40));
            assertEquals(0, engine.exitStatus(), () -> engine.lastLogLines(40));
        }
    }

    /**
     * Debian's init script and pcs rely on both. JDK tools, which may send SIGQUIT to attach, must not stop the engine.
     */
    @Test
    void shouldHaveCorosyncProcessNameAndExitOnSigquit() throws IOException {
        try (Cluster cluster = new Cluster(new EngineMix("GG"), ClusterSettings.QUICK, 72).start()) {
            final EngineUnderTest engine = cluster.engine(1);
            final Path process = Path.of("/proc", Long.toString(engine.pid()));
            assertEquals("corosync\n", Files.readString(process.resolve("comm")));
            assertEquals(
                    "corosync",
                    Path.of(Files.readString(process.resolve("cmdline")).split("\0")[0])
                            .getFileName()
                            .toString());
            final String pid = Long.toString(engine.pid());
            final String tool =
                    Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
            CommandRunner.run(tool, pid, "VM.uptime").orThrow();
            Files.delete(Path.of("/tmp/.java_pid" + pid));
            assertEquals(
                    1,
                    CommandRunner.run(tool, "-J-Dsun.tools.attach.attachTimeout=500", pid, "VM.uptime")
                            .status());
            assertTrue(engine.logged("attach-unavailable") > 0, () -> engine.lastLogLines(40));
            // Longer than the engine ignores SIGQUIT after the last one of a tool.
            assertFalse(engine.awaitExit(Duration.ofSeconds(4)), () -> engine.lastLogLines(40));

            CommandRunner.run("kill", "-QUIT", pid).orThrow();
            assertTrue(engine.awaitExit(Await.TIMEOUT), () -> engine.lastLogLines(40));
            assertEquals(0, engine.exitStatus(), () -> engine.lastLogLines(40));
            assertTrue(engine.lastLogLines(1).endsWith("exiting normally"), () -> engine.lastLogLines(40));
        }
    }

    @Test
    void shouldExitOnSignalsWhileNoThreadCanBeCreated() throws IOException, InterruptedException {
        TestPrerequisite.require(TestPrerequisite.STRACE);
        try (Cluster cluster = new Cluster(new EngineMix("GG"), ClusterSettings.QUICK, 73).start()) {
            assertEquals(0, signalWithoutNewThreads(cluster.engine(2), "TERM"), cluster::diagnosis);
            assertTrue(cluster.engine(2).lastLogLines(1).endsWith("exiting normally"), cluster::diagnosis);
            assertEquals(
                    128 + LinuxAbi.SIGABRT, signalWithoutNewThreads(cluster.engine(1), "ABRT"), cluster::diagnosis);
        }
    }

    /** Makes every creation of a thread fail, sends the signal, and returns the engine's exit status. */
    private static int signalWithoutNewThreads(final EngineUnderTest engine, final String signal)
            throws IOException, InterruptedException {
        final String pid = Long.toString(engine.pid());
        final Process strace = new ProcessBuilder(
                        "strace", "-f", "-o/dev/null", "-etrace=/^clone", "-einject=/^clone:error=EAGAIN", "-p", pid)
                .start();
        try {
            final String line = strace.errorReader().readLine();
            assertTrue(line.contains("attached"), line);
            CommandRunner.run("kill", "-" + signal, pid).orThrow();
            assertTrue(engine.awaitExit(Await.TIMEOUT), () -> engine.lastLogLines(40));
            return engine.exitStatus();
        } finally {
            strace.destroyForcibly().waitFor();
        }
    }

    @Test
    void shouldDefaultToTheStateDirectoryOfTheUnit() {
        final String example = CheckoutPaths.root()
                .resolve("packaging/root/usr/share/doc/gatun/examples/corosync.conf")
                .toString();
        final String output = CommandRunner.run(
                        "env",
                        "STATE_DIRECTORY=/nonexistent",
                        CheckoutPaths.gatund().toString(),
                        "-t",
                        "-c",
                        example)
                .output();
        assertTrue(output.contains("/nonexistent is not a directory"), output);
    }
}
