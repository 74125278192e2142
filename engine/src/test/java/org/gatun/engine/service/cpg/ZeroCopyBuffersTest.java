package org.gatun.engine.service.cpg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.ProcessSyscalls;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the mapping of files named by clients. Cases with a different client uid require root. */
@Timeout(value = 20, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ZeroCopyBuffersTest {
    private static final int OTHER_UID = 65_534;
    private static final int OWN_UID = ProcessSyscalls.geteuid();
    private static final int SIZE = 4096;

    private final Queue<Supplier<Runnable>> pending = new ArrayDeque<>();
    private final ZeroCopyBuffers buffers = new ZeroCopyBuffers((work, whenFailed) -> pending.add(work));
    private Path file;

    @BeforeEach
    void create() throws IOException {
        file = Files.createTempFile(Path.of("/dev/shm"), "gatun-test-", "");
        Files.write(file, new byte[SIZE]);
    }

    @AfterEach
    void remove() throws IOException {
        buffers.close();
        runPending();
        assertEquals(List.of(), mappings());
        Files.deleteIfExists(file);
    }

    private void runPending() {
        while (!pending.isEmpty()) {
            pending.remove().get().run();
        }
    }

    private int map(final String name, final int user) {
        return map(name, SIZE, user);
    }

    private int map(final String name, final long size, final int user) {
        final int[] result = {1};
        final int group = user == OWN_UID ? ProcessSyscalls.getegid() : user;
        buffers.map(name, size, user, group, rc -> result[0] = rc);
        runPending();
        return result[0];
    }

    private void own(final Path path) throws IOException {
        assumeTrue(ProcessSyscalls.getuid() == 0, "needs root");
        Files.setAttribute(path, "unix:uid", OTHER_UID);
    }

    @Test
    @Tag("interop")
    void shouldMapOnlyFilesOwnedByClient() throws IOException {
        assumeTrue(ProcessSyscalls.getuid() == 0, "needs root");
        Files.write(file, new byte[] {1, 2, 3});
        assertEquals(-LinuxAbi.EACCES, map(file.toString(), OTHER_UID));
        // Write permission on another user's file does not allow unlinking it.
        Files.setAttribute(file, "unix:mode", 0666);
        assertEquals(-LinuxAbi.EPERM, map(file.toString(), OTHER_UID));
        assertEquals(3, Files.size(file));
        own(file);
        assertEquals(0, map(file.toString(), OTHER_UID));
        assertFalse(Files.exists(file));
        final Path mine = Files.createFile(file);
        assertTrue(Files.isReadable(mine), "the thread's file system ids are restored");
        assertEquals(0, ProcessSyscalls.prctl(LinuxAbi.PR_GET_DUMPABLE, 0, 0, 0, 0) - 1);
    }

    @Test
    void shouldRejectAnythingButFilesDirectlyInDevShm() throws IOException {
        final Path directory = Files.createDirectory(Path.of(file + ".d"));
        final Path below = Files.write(directory.resolve("file"), new byte[SIZE]);
        final Path link = Files.createSymbolicLink(directory.resolveSibling(directory.getFileName() + ".l"), file);
        try {
            assertEquals(-LinuxAbi.EINVAL, map(below.toString(), OWN_UID));
            assertEquals(-LinuxAbi.EINVAL, map("/proc/self/cwd", OWN_UID));
            assertEquals(-LinuxAbi.EINVAL, map("/dev/shm/../shm/" + file.getFileName(), OWN_UID));
            assertEquals(-LinuxAbi.EINVAL, map("/dev/shm/", OWN_UID));
            assertEquals(-LinuxAbi.EINVAL, map(file.getFileName().toString(), OWN_UID));
            assertTrue(map("/dev/shm/..", OWN_UID) < 0);
            assertEquals(-LinuxAbi.EISDIR, map(directory.toString(), OWN_UID));
            assertTrue(map(link.toString(), OWN_UID) < 0);
            assertTrue(Files.exists(below) && Files.exists(file) && Files.isSymbolicLink(link));
        } finally {
            Files.delete(link);
            Files.delete(below);
            Files.delete(directory);
        }
    }

    /** Returns this process's mappings of files created by this test. */
    private static List<String> mappings() throws IOException {
        return Files.readAllLines(Path.of("/proc/self/maps")).stream()
                .filter(line -> line.contains("/gatun-test-"))
                .toList();
    }

    @Test
    void shouldUnmapBufferMappedAfterDisconnect() throws IOException {
        final List<Integer> results = new ArrayList<>();
        buffers.map(file.toString(), SIZE, OWN_UID, ProcessSyscalls.getegid(), results::add);
        buffers.map(file.toString(), SIZE, OWN_UID, ProcessSyscalls.getegid(), results::add);
        assertEquals(List.of(-LinuxAbi.EBUSY), results);
        final Runnable mapped = pending.remove().get();
        assertEquals(1, mappings().size());
        buffers.close();
        mapped.run();
        runPending();
        assertEquals(List.of(), mappings());
    }

    @Test
    void shouldNotBlockOnFifo() throws IOException, InterruptedException {
        Files.delete(file);
        assertEquals(0, new ProcessBuilder("mkfifo", file.toString()).start().waitFor());
        assertTrue(map(file.toString(), OWN_UID) < 0);
    }

    @Test
    void shouldRejectEmptyFileAndTooManyBuffers() throws IOException {
        assertEquals(-LinuxAbi.EINVAL, map(file.toString(), -1, OWN_UID));
        Files.write(file, new byte[0]);
        assertEquals(-LinuxAbi.EFAULT, map(file.toString(), OWN_UID));
        int taken = 0;
        int rc = 0;
        while (rc == 0) {
            Files.write(file, new byte[SIZE]);
            rc = map(file.toString(), OWN_UID);
            taken++;
        }
        assertEquals(-LinuxAbi.ENOSPC, rc);
        assertEquals(65, taken);
    }
}
