package org.gatun.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.gatun.GatunException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Checks that this module and its dependencies can be merged into one jar without filters or transformers. */
@EnabledIfSystemProperty(
        named = ShadingTest.CLASS_PATH,
        matches = ".+",
        disabledReason = "only Maven provides the class path of this module alone")
class ShadingTest {
    static final String CLASS_PATH = "surefire.test.class.path";

    /** Returns the names of the files in all jars and directories of the class path, including duplicates. */
    private static List<String> entries() throws IOException {
        final List<String> names = new ArrayList<>();
        for (final String element : System.getProperty(CLASS_PATH).split(File.pathSeparator, -1)) {
            final Path path = Path.of(element);
            if (element.isEmpty() || element.contains("/org/junit/")) {
                continue;
            }
            if (Files.isDirectory(path)) {
                try (Stream<Path> files = Files.walk(path)) {
                    files.filter(Files::isRegularFile)
                            .forEach(file -> names.add(path.relativize(file).toString()));
                }
            } else if (Files.exists(path)) {
                try (ZipFile jar = new ZipFile(element)) {
                    jar.stream()
                            .filter(entry -> !entry.isDirectory())
                            .map(ZipEntry::getName)
                            .forEach(names::add);
                }
            }
        }
        assertTrue(names.contains("org/slf4j/Logger.class"), "the class path includes the dependencies");
        return names;
    }

    @Test
    void shouldDependOnNoSignedJar() throws IOException {
        assertEquals(
                List.of(),
                entries().stream()
                        .filter(name -> name.matches("META-INF/[^/]*\\.SF"))
                        .toList());
    }

    @Test
    void shouldHaveNoServiceFileThatShadingWouldOverwrite() throws IOException {
        final Set<String> seen = new HashSet<>();
        assertEquals(
                List.of(),
                entries().stream()
                        .filter(name -> name.startsWith("META-INF/services/") && !seen.add(name))
                        .toList());
    }

    @Test
    void shouldNameTheMissingDependencyWhenBouncyCastleIsSelected() {
        final GatunEngineBuilder builder = GatunEngine.builder()
                .node(1, "127.0.0.1")
                .self(1)
                .key(new byte[128])
                .set("gatun.crypto_provider", "bouncycastle");
        final String message =
                assertThrows(GatunException.class, builder::start).getMessage();
        assertTrue(message.contains("org.bouncycastle:bcprov-jdk18on is missing"), message);
    }
}
