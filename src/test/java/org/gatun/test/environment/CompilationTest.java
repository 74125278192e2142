package org.gatun.test.environment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.engines.ProcessUsage;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which compiler the shipped engine uses. It depends on details of the JVM, so an update of the JDK can break it. Needs two CPUs. */
@Tag("interop")
@Tag("busy")
@Timeout(value = 4, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CompilationTest {
    private static final int RESIDENT_KIB_MAX = 130 * 1024;
    /** The code of the event loop is a tenth of this if C2 inlines nothing into it. */
    private static final int INLINED_BYTES_MIN = 2000;
    /** One method from each layer of the message path. Those of the cpg service never run in these tests. */
    private static final List<String> MESSAGE_PATH = List.of(
            "AgentLoop.runCycles",
            "ShmConnection.serveRequest",
            "CpgSender.multicast",
            "McastSender.sendReserved",
            "BatchSender.sendMessages",
            "SingleRing.onFrame",
            "ReceiveWindow.deliver",
            "Acknowledgements.collectRequests",
            "MessageUnpacker.onPacket",
            "CpgDelivery.onMulticast");

    /** Runs {@code $1}, which may write to the process's own {@code $cgroups}, and then prints the flags of daemon {@code $0}. */
    private static final String PRINT_FLAGS = """
        cgroups=/sys/fs/cgroup && mount -t tmpfs none $cgroups && mkdir -p $cgroups/a/b $cgroups/cpu/c
        printf '1:cpu,cpuacct:/c\\n0::/a/b\\n' >$cgroups/self && mount --bind $cgroups/self /proc/$$/cgroup
        cd $cgroups && eval "$1"
        GATUN_JAVA_OPTIONS="${options:-} -XX:-UseContainerSupport -XX:+PrintFlagsFinal" exec "$0" -f -c /nonexistent
        """;

    @Test
    @Tag("latency")
    void shouldOptimizeAnIdleEngineAndKeepTheCodeThroughRingChanges() {
        final ClusterSettings settings = ClusterSettings.DEFAULT
                .withTokenMs(3000)
                .withTransport(ClusterTransport.KNET_IPV4)
                .with(ClusterSettings.crypto("openssl", "aes256", "sha256"));
        try (Cluster cluster = Cluster.bridged(new EngineMix("GG"), settings).start()) {
            final EngineUnderTest engine = cluster.engine(1);
            awaitOptimized(engine, "FrameReceiver.onDatagram", cluster);
            assertTrue(engine.residentKib() < RESIDENT_KIB_MAX, () -> engine.residentKib() + " KiB");
            final long loopBytes = codeBytes(engine, "AgentLoop.runCycles");
            assertTrue(loopBytes > INLINED_BYTES_MIN, () -> "C2 has ignored the profiles: bytes=" + loopBytes);

            cluster.engine(2).kill();
            cluster.engine(2).start();
            cluster.awaitRing(List.of(1, 2));
            assertEquals(List.of(), notOptimized(engine, MESSAGE_PATH));
        }
    }

    /** The training ring uses classes that this engine never needs. */
    @Test
    @Tag("latency")
    void shouldOptimizeAnEngineWithoutKnetOrEncryption() {
        try (Cluster cluster =
                Cluster.bridged(new EngineMix("GC"), ClusterSettings.DEFAULT).start()) {
            awaitOptimized(cluster.engine(1), "SocketTransport.flush", cluster);
        }
    }

    /** The ring waits for a compiler that holds a lock of the JVM, so a starved compiler could get the node evicted. */
    @Test
    @Tag("latency")
    void shouldCompileWhileARealTimeProcessOccupiesTheCpu() throws IOException {
        try (Cluster cluster = Cluster.bridged(new EngineMix("G"), ClusterSettings.DEFAULT.withRealTime(true))
                .start()) {
            final EngineUnderTest engine = cluster.engine(1);
            final String pid = Long.toString(engine.pid());
            CommandRunner.run("taskset", "-apc", "1", pid).orThrow();
            final Process neighbour = new ProcessBuilder(
                            "timeout",
                            "90",
                            "taskset",
                            "-c",
                            "1",
                            "chrt",
                            "-f",
                            "50",
                            "sh",
                            "-c",
                            "while :; do :; done")
                    .start();
            try {
                // The kernel leaves ordinary threads at most a twentieth of that CPU, which would take C2 a minute.
                Await.until("the boost", Duration.ofSeconds(20), () -> c2Policy(pid, "RR"), cluster::diagnosis);
                awaitOptimized(engine, "SocketTransport.flush", cluster);
                Await.until("the end of the boost", () -> c2Policy(pid, "TS"), cluster::diagnosis);
            } finally {
                neighbour.destroy();
            }
        }
    }

    /** A packet can interrupt a compiler in the middle of installing a method, which the ring then calls in a loop. */
    @Test
    @Tag("latency")
    void shouldKeepTheRingWhileItSharesOneCpuWithTheCompilers() {
        final ClusterSettings settings =
                ClusterSettings.DEFAULT.withTokenMs(3000).withRealTime(true);
        try (Cluster cluster = Cluster.bridged(new EngineMix("GG"), settings).start()) {
            final EngineUnderTest engine = cluster.engine(1);
            CommandRunner.run("taskset", "-apc", "1", Long.toString(engine.pid()))
                    .orThrow();
            // This sends messages until C2 has begun and finished.
            CommandRunner.run(
                            cluster.engine(2)
                                    .onHost(List.of(CheckoutPaths.gatun().toString(), "advise", "--seconds=16")),
                            "")
                    .orThrow();
            assertFalse(cluster.engine(2).log().toString().contains("A processor failed"), cluster::diagnosis);
            awaitOptimized(engine, "SocketTransport.flush", cluster);
        }
    }

    /** Returns the engine's threads unless C2 has the scheduling policy that ps(1) abbreviates as given. */
    private static Optional<String> c2Policy(final String pid, final String expected) {
        return Optional.of(CommandRunner.run("ps", "-L", "-o", "cls=,comm=", "-p", pid)
                        .orThrow()
                        .output())
                .filter(threads -> !threads.contains(expected + " C2 Compiler"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        4 | echo max 100000 >a/b/cpu.max; echo -1 >cpu/c/cpu.cfs_quota_us; echo 100000 >cpu/c/cpu.cfs_period_us
        4 | echo 200000 100000 >a/b/cpu.max
        1 | echo 150000 100000 >a/b/cpu.max
        1 | echo max 100000 >a/b/cpu.max; echo 20000 100000 >a/cpu.max
        1 | echo 50000 100000 >cpu.max
        1 | echo 50000 >cpu/c/cpu.cfs_quota_us; echo 100000 >cpu/c/cpu.cfs_period_us
        1 | taskset -pc 0 $$
        4 | taskset -pc 0 $$; options=-XX:TieredStopAtLevel=4
        1 | options=-XX:TieredStopAtLevel=1
        """)
    void shouldUseC2OnlyWithASpareCpu(final int level, final String setUp) {
        TestPrerequisite.require(TestPrerequisite.ROOT, TestPrerequisite.NAMESPACES, TestPrerequisite.GATUN_IMAGE);
        final String output = CommandRunner.run(
                        "unshare",
                        "-m",
                        "sh",
                        "-ec",
                        PRINT_FLAGS,
                        CheckoutPaths.gatund().toString(),
                        setUp)
                .output();
        final Matcher flag = Pattern.compile("TieredStopAtLevel += (\\d)").matcher(output);
        assertTrue(flag.find(), output);
        assertEquals(level, Integer.parseInt(flag.group(1)));
    }

    private static void awaitOptimized(
            final EngineUnderTest engine, final String transportMethod, final Cluster cluster) {
        for (final List<String> methods : List.of(MESSAGE_PATH, List.of(transportMethod))) {
            Await.until(
                    "code from C2",
                    () -> Optional.of(notOptimized(engine, methods))
                            .filter(missing -> !missing.isEmpty())
                            .map(List::toString),
                    cluster::diagnosis);
        }
    }

    private static List<String> notOptimized(final EngineUnderTest engine, final List<String> methods) {
        // Each line has an id, the tier, the state (0: in use) and the method.
        final List<String> optimized = ProcessUsage.jcmd(engine.pid(), "Compiler.codelist")
                .lines()
                .filter(line -> line.matches("\\d+ 4 0 .*"))
                .toList();
        return methods.stream()
                .filter(method -> optimized.stream().noneMatch(line -> line.contains("." + method + "(")))
                .toList();
    }

    private static long codeBytes(final EngineUnderTest engine, final String method) {
        final Matcher range = Pattern.compile(" 4 0 \\S*" + Pattern.quote(method) + "\\(.* 0x(\\w+) - 0x(\\w+)]")
                .matcher(ProcessUsage.jcmd(engine.pid(), "Compiler.codelist"));
        assertTrue(range.find(), method);
        return Long.parseLong(range.group(2), 16) - Long.parseLong(range.group(1), 16);
    }
}
