package org.gatun.natives.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import org.gatun.natives.abi.LinuxAbi;
import org.junit.jupiter.api.Test;

class ProcessSyscallsTest {
    @Test
    void shouldReturnOwnProcessUserAndGroupIds() throws IOException {
        assertEquals(ProcessHandle.current().pid(), ProcessSyscalls.getpid());
        final String status = java.nio.file.Files.readString(Path.of("/proc/self/status"));
        assertTrue(status.contains("\nUid:\t" + ProcessSyscalls.getuid() + "\t" + ProcessSyscalls.geteuid() + "\t"));
        assertTrue(status.contains("\nGid:\t" + ProcessSyscalls.getgid() + "\t" + ProcessSyscalls.getegid() + "\t"));
    }

    @Test
    void shouldCheckProcessExistenceWithSignalZero() {
        assertEquals(0, ProcessSyscalls.kill(ProcessSyscalls.getpid(), 0));
        assertEquals(-LinuxAbi.ESRCH, ProcessSyscalls.kill(Integer.MAX_VALUE, 0));
        assertEquals(-LinuxAbi.EINVAL, ProcessSyscalls.kill(ProcessSyscalls.getpid(), 1000));
    }

    @Test
    void shouldOpenADescriptorOnlyForAnExistingProcess() {
        final int descriptor = ProcessSyscalls.pidfdOpen(ProcessSyscalls.getpid());
        assertTrue(descriptor >= 0, "errno=" + -descriptor);
        FileSyscalls.close(descriptor);
        assertEquals(-LinuxAbi.ESRCH, ProcessSyscalls.pidfdOpen(Integer.MAX_VALUE));
    }

    @Test
    void shouldFindUsersAndGroupsByName() {
        assertEquals(0, ProcessSyscalls.userId("root"));
        assertEquals(0, ProcessSyscalls.groupId("root"));
        assertEquals(-LinuxAbi.ENOENT, ProcessSyscalls.userId("no-such-user"));
        assertEquals(-LinuxAbi.ENOENT, ProcessSyscalls.groupId("no-such-group"));
    }

    @Test
    void shouldNameTheThreadInTheKernel() throws IOException {
        final Path comm = Path.of("/proc/thread-self/comm");
        final String before = java.nio.file.Files.readString(comm).strip();
        try (Arena arena = Arena.ofConfined()) {
            assertEquals(
                    0,
                    ProcessSyscalls.prctl(
                            LinuxAbi.PR_SET_NAME, arena.allocateFrom("renamed").address(), 0, 0, 0));
            assertEquals("renamed", java.nio.file.Files.readString(comm).strip());
            ProcessSyscalls.prctl(
                    LinuxAbi.PR_SET_NAME, arena.allocateFrom(before).address(), 0, 0, 0);
        }
        assertEquals(-LinuxAbi.EINVAL, ProcessSyscalls.prctl(-1, 0, 0, 0, 0));
    }

    @Test
    void shouldScheduleAThread() throws InterruptedException {
        final Thread thread = new Thread(() -> {
            assertEquals(99, ProcessSyscalls.schedGetPriorityMax(LinuxAbi.SCHED_RR));
            assertEquals(-LinuxAbi.EINVAL, ProcessSyscalls.schedGetPriorityMax(77));
            assertEquals(-LinuxAbi.EINVAL, ProcessSyscalls.schedSetscheduler(0, 77, 0));
            final int rc = ProcessSyscalls.schedSetscheduler(0, LinuxAbi.SCHED_RR, 1);
            assertTrue(rc == 0 || rc == -LinuxAbi.EPERM, () -> Errno.describe("sched_setscheduler", rc));
            assertEquals(0, ProcessSyscalls.schedSetscheduler(0, LinuxAbi.SCHED_OTHER, 0));
            assertEquals(0, ProcessSyscalls.setpriority(LinuxAbi.PRIO_PROCESS, 0, 19));
            assertEquals(-LinuxAbi.EINVAL, ProcessSyscalls.setpriority(77, 0, 1));
            try (Arena arena = Arena.ofConfined()) {
                final MemorySegment mask = arena.allocate(128, 8);
                assertEquals(0, ProcessSyscalls.schedGetaffinity(0, mask));
                assertEquals(-LinuxAbi.EINVAL, ProcessSyscalls.schedGetaffinity(0, arena.allocate(1)));
            }
        });
        final Throwable[] failure = new Throwable[1];
        thread.setUncaughtExceptionHandler((t, e) -> failure[0] = e);
        thread.start();
        thread.join();
        assertEquals(null, failure[0], () -> failure[0].toString());
    }

    @Test
    void shouldRaiseLimitWhenPermitted() throws IOException {
        final int rc = ProcessSyscalls.setrlimit(LinuxAbi.RLIMIT_MEMLOCK, LinuxAbi.RLIM_INFINITY);
        assertTrue(rc == 0 || rc == -LinuxAbi.EPERM, () -> Errno.describe("setrlimit", rc));
        assertTrue(rc < 0
                || java.nio.file.Files.readString(Path.of("/proc/self/limits"))
                        .matches("(?s).*\nMax locked memory +unlimited +unlimited .*"));
        assertEquals(-LinuxAbi.EINVAL, ProcessSyscalls.setrlimit(77, 0));
    }

    @Test
    void shouldSetTheFileModeMask() {
        final int before = ProcessSyscalls.umask(027);
        assertEquals(027, ProcessSyscalls.umask(before));
    }

    @Test
    void shouldEnterANamespaceByItsFile() {
        final int fd = FileSyscalls.open("/proc/self/ns/net", LinuxAbi.O_RDONLY, 0);
        assertEquals(
                ProcessSyscalls.geteuid() == 0 ? 0 : -LinuxAbi.EPERM, ProcessSyscalls.setns(fd, LinuxAbi.CLONE_NEWNET));
        FileSyscalls.close(fd);
        assertEquals(-LinuxAbi.EBADF, ProcessSyscalls.setns(-1, LinuxAbi.CLONE_NEWNET));
    }
}
