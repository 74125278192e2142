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
import org.gatun.natives.linux.ProcessSyscalls;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
