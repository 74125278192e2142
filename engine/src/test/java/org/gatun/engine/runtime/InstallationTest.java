package org.gatun.engine.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InstallationTest {
    @Test
    void shouldNoticeAReinstallationAnUpgradeAndARemoval(@TempDir final Path lib) throws IOException {
        final Path jar = Files.writeString(lib.resolve("gatun-engine-1.0.0.jar"), "classes");
        final Path list = Files.writeString(lib.resolve("classpath"), "other.jar\ngatun-engine-1.0.0.jar\n");
        final Installation installation = new Installation(jar);
        Files.createLink(lib.resolve("backup"), jar);
        assertEquals(Optional.empty(), installation.replacement());

        final Path copy = Files.copy(jar, lib.resolve("new"), StandardCopyOption.COPY_ATTRIBUTES);
        Files.move(copy, jar, StandardCopyOption.ATOMIC_MOVE);
        assertEquals(Optional.of("1.0.0"), installation.replacement());

        Files.delete(jar);
        Files.writeString(list, "other.jar\ngatun-engine-1.1.0-rc1.jar\n");
        assertEquals(Optional.of("1.1.0-rc1"), installation.replacement());

        Files.delete(list);
        assertEquals(Optional.of("none"), installation.replacement());
    }
}
