package org.gatun.natives.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.gatun.natives.abi.LinuxAbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UserFileAccessTest {
    private static final int UNPRIVILEGED_ID = 65_534;
    private static final int BENEATH_ONLY = LinuxAbi.RESOLVE_BENEATH
            | LinuxAbi.RESOLVE_NO_SYMLINKS
            | LinuxAbi.RESOLVE_NO_XDEV
            | LinuxAbi.RESOLVE_NO_MAGICLINKS;

    @TempDir
    Path dir;

    private int directory;

    @BeforeEach
    void open() {
        directory = FileSyscalls.open(dir.toString(), LinuxAbi.O_PATH | LinuxAbi.O_DIRECTORY | LinuxAbi.O_CLOEXEC, 0);
        assertTrue(directory >= 0);
    }

    @AfterEach
    void close() {
        FileSyscalls.close(directory);
    }

    private int openBelow(final String path) {
        final int fd = UserFileAccess.openat2(directory, path, LinuxAbi.O_RDWR | LinuxAbi.O_CLOEXEC, BENEATH_ONLY);
        return fd < 0 ? fd : FileSyscalls.close(fd);
    }

    @Test
    void shouldOpenOnlyPathsBeneathDirectory() throws IOException {
        java.nio.file.Files.createFile(dir.resolve("file"));
        java.nio.file.Files.createSymbolicLink(dir.resolve("link"), Path.of("file"));
        assertEquals(0, openBelow("file"));
        assertEquals(-LinuxAbi.ENOENT, openBelow("other"));
        assertTrue(openBelow("link") < 0);
        assertTrue(openBelow("/etc/passwd") < 0);
        assertTrue(openBelow("../" + dir.getFileName() + "/file") < 0);
        assertEquals(0, UserFileAccess.unlinkat(directory, "file"));
        assertEquals(-LinuxAbi.ENOENT, UserFileAccess.unlinkat(directory, "file"));
    }

    @Test
    @Tag("interop")
    void shouldSwitchFileSystemIdsTemporarily() throws IOException {
        assumeTrue(ProcessSyscalls.getuid() == 0, "needs root");
        java.nio.file.Files.writeString(dir.resolve("file"), "root's");
        assertTrue(UserFileAccess.setfsgid(UNPRIVILEGED_ID));
        assertTrue(UserFileAccess.setfsuid(UNPRIVILEGED_ID));
        try {
            assertTrue(openBelow("file") < 0);
            assertTrue(UserFileAccess.unlinkat(directory, "file") < 0);
            assertFalse(UserFileAccess.setfsuid(-1));
        } finally {
            assertTrue(UserFileAccess.setfsuid(0));
            assertTrue(UserFileAccess.setfsgid(0));
        }
        assertEquals(0, openBelow("file"));
    }
}
