package org.gatun.engine.runtime.daemon;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.gatun.natives.linux.ProcessSyscalls;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SigquitHandlerTest {
    private static final int OTHER_UID = 65_534;

    @TempDir
    Path directory;

    @Test
    void shouldTrustOwnAttachFile() throws IOException {
        final Path file = directory.resolve("file");
        assertFalse(SigquitHandler.isTrustedAttachFile(file));
        Files.createFile(file);
        assertTrue(SigquitHandler.isTrustedAttachFile(file));
    }

    @Test
    @Tag("interop")
    void shouldIgnoreAttachFileOwnedByAnotherUser() throws IOException {
        assumeTrue(ProcessSyscalls.geteuid() == 0, "chown needs root");
        final Path file = Files.createFile(directory.resolve("file"));
        final Path link = Files.createSymbolicLink(directory.resolve("link"), file);
        Files.setAttribute(link, "unix:uid", OTHER_UID, LinkOption.NOFOLLOW_LINKS);
        assertFalse(SigquitHandler.isTrustedAttachFile(link));
        Files.setAttribute(file, "unix:uid", OTHER_UID);
        assertFalse(SigquitHandler.isTrustedAttachFile(file));
    }
}
