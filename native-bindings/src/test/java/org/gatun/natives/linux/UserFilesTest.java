package org.gatun.natives.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UserFilesTest {
    private static final int UNPRIVILEGED_ID = 65_534;
    private static final int BENEATH_ONLY = UserFiles.RESOLVE_BENEATH
            | UserFiles.RESOLVE_NO_SYMLINKS
            | UserFiles.RESOLVE_NO_XDEV
            | UserFiles.RESOLVE_NO_MAGICLINKS;

    @TempDir
    Path dir;

    private int directory;

    @BeforeEach
    void open() {
        directory = Files.open(dir.toString(), Files.O_PATH | Files.O_DIRECTORY | Files.O_CLOEXEC, 0);
        assertTrue(directory >= 0);
    }

    @AfterEach
    void close() {
        Files.close(directory);
    }

    private int openBelow(final String path) {
        final int fd = UserFiles.openat2(directory, path, Files.O_RDWR | Files.O_CLOEXEC, BENEATH_ONLY);
        return fd < 0 ? fd : Files.close(fd);
    }

    @Test
    void shouldOpenOnlyPathsBeneathDirectory() throws IOException {
        java.nio.file.Files.createFile(dir.resolve("file"));
        java.nio.file.Files.createSymbolicLink(dir.resolve("link"), Path.of("file"));
        assertEquals(0, openBelow("file"));
        assertEquals(-Errno.ENOENT, openBelow("other"));
        assertTrue(openBelow("link") < 0);
        assertTrue(openBelow("/etc/passwd") < 0);
        assertTrue(openBelow("../" + dir.getFileName() + "/file") < 0);
        assertEquals(0, UserFiles.unlinkat(directory, "file"));
        assertEquals(-Errno.ENOENT, UserFiles.unlinkat(directory, "file"));
    }

    @Test
    void shouldSwitchFileSystemIdsTemporarily() throws IOException {
        assumeTrue(Processes.getuid() == 0, "needs root");
        java.nio.file.Files.writeString(dir.resolve("file"), "root's");
        assertTrue(UserFiles.setfsgid(UNPRIVILEGED_ID));
        assertTrue(UserFiles.setfsuid(UNPRIVILEGED_ID));
        try {
            assertTrue(openBelow("file") < 0);
            assertTrue(UserFiles.unlinkat(directory, "file") < 0);
            assertFalse(UserFiles.setfsuid(-1));
        } finally {
            assertTrue(UserFiles.setfsuid(0));
            assertTrue(UserFiles.setfsgid(0));
        }
        assertEquals(0, openBelow("file"));
    }
}
