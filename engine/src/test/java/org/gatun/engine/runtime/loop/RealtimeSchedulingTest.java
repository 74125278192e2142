package org.gatun.engine.runtime.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.gatun.engine.config.model.SystemSettings;
import org.gatun.engine.worker.WorkerThread;
import org.gatun.ipc.transport.IpcTransportType;
import org.gatun.natives.linux.ProcessSyscalls;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RealtimeSchedulingTest {
    @TempDir
    private Path cgroups;

    @Test
    void shouldMoveToRootCgroup() throws IOException {
        assertFalse(RealtimeScheduling.moveToRootCgroup(cgroups));
        final Path version2 = Files.createFile(cgroups.resolve("cgroup.procs"));
        assertTrue(RealtimeScheduling.moveToRootCgroup(cgroups));
        assertEquals("0", Files.readString(version2));

        Files.createDirectory(cgroups.resolve("cpu"));
        Files.createFile(cgroups.resolve("cpu/cpu.rt_runtime_us"));
        final Path version1 = Files.createFile(cgroups.resolve("cpu/cgroup.procs"));
        assertTrue(RealtimeScheduling.moveToRootCgroup(cgroups));
        assertEquals("0", Files.readString(version1));
    }

    /** Runs in a separate JVM and prints the name, nice value and real-time priority of each thread. */
    static final class Scheduling {
        private Scheduling() {}

        public static void main(final String[] arguments) throws IOException {
            RealtimeScheduling.apply(new SystemSettings(
                    IpcTransportType.SHM,
                    Boolean.parseBoolean(arguments[0]),
                    "max",
                    "no",
                    /* allowKnetHandleFallback= */ false,
                    null));
            final WorkerThread later = new WorkerThread("later");
            later.start();
            try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
                for (final Path thread : threads.toList()) {
                    final String stat = Files.readString(thread.resolve("stat"));
                    final int end = stat.lastIndexOf(')');
                    final String[] fields = stat.substring(end + 2).split(" ");
                    System.out.println("thread " + stat.substring(stat.indexOf('(') + 1, end) + ":" + fields[16] + ":"
                            + fields[37]);
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"true, :99", "false, :-20:0"})
    @Tag("interop")
    void shouldGiveEveryThreadThePriorityOfTheRing(final boolean roundRobin, final String expected)
            throws IOException, InterruptedException {
        assumeTrue(new ProcessBuilder("chrt", "-r", "99", "true").start().waitFor() == 0, "needs real-time priority");
        final Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Scheduling.class.getName(),
                        Boolean.toString(roundRobin))
                .redirectErrorStream(true)
                .start();
        final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
        assertTrue(output.contains("thread VM Thread:") && output.contains("thread C1 Compiler"), output);
        output.lines()
                .filter(line -> line.startsWith("thread "))
                .forEach(line -> assertTrue(line.endsWith(line.contains("Compiler") ? ":-20:0" : expected), output));
    }

    /** Runs in a separate JVM and prints how much of its memory is locked. */
    static final class Locking {
        private Locking() {}

        public static void main(final String[] arguments) throws IOException {
            RealtimeScheduling.lockMemory();
            if (arguments.length > 0) {
                RealtimeScheduling.lockCode();
                System.out.println(Files.readString(Path.of("/proc/self/smaps")));
            }
            System.out.println(Files.readString(Path.of("/proc/self/status")));
        }
    }

    @Test
    @Tag("interop")
    void shouldLockAllCodeInMemory() throws IOException, InterruptedException {
        assumeTrue(ProcessSyscalls.geteuid() == 0, "needs root");
        final Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Locking.class.getName(),
                        "code")
                .redirectErrorStream(true)
                .start();
        final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
        final Matcher code = Pattern.compile(
                        "r-xp [^\n]*/libjvm.so\nSize: +(\\d+) kB\n(?:[^\n]*\n){2}Rss: +(\\d+) kB\n")
                .matcher(output);
        assertTrue(code.find(), output);
        assertEquals(code.group(1), code.group(2));
    }

    /** In some containers, root may lock memory but not raise the limit. */
    @Test
    @Tag("interop")
    void shouldNotLockMemoryWhenLimitCannotBeRaised() throws IOException, InterruptedException {
        assumeTrue(ProcessSyscalls.geteuid() == 0, "needs root");
        final Process process = new ProcessBuilder(
                        "prlimit",
                        "--memlock=1048576",
                        "setpriv",
                        "--bounding-set",
                        "-sys_resource",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Locking.class.getName())
                .redirectErrorStream(true)
                .start();
        final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
        assertTrue(output.matches("(?s).*\nVmLck:\\s+0 kB\n.*"), output);
    }
}
