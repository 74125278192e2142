package org.gatun.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a test with all kinds of faults in a JVM that denies native access and claims to run on Windows. */
class PortabilityTest {
    /** The classes without which a JVM can neither open a socket, nor call C, nor start a process. */
    private static final Pattern FORBIDDEN = Pattern.compile("sun\\.nio\\.ch\\.(Net|UnixDomainSockets)"
            + "|java\\.net\\.\\w*Socket|java\\.lang\\.foreign\\.Linker|java\\.lang\\.ProcessImpl"
            + "|org\\.gatun\\.natives\\.(linux|link|crypto|knet|nozzle)\\..*");

    @Test
    void shouldNeedNoSocketsAndNoNativeCode(@TempDir final Path directory) throws IOException, InterruptedException {
        final Path output = directory.resolve("output");
        final Process child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--illegal-native-access=deny",
                        "-Dos.name=Windows 11",
                        // This discards the log of the replicas.
                        "-Djava.util.logging.config.class=java.lang.Object",
                        "-Xlog:class+load:file=classes:none",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        JUnitRun.class.getName(),
                        TestClusterTest.class.getName() + "#shouldReplicateThroughEveryFault")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(child.waitFor(2, TimeUnit.MINUTES), "the JVM does not exit");
        } finally {
            child.destroyForcibly();
        }
        // Neither the engines nor SLF4J print anything.
        assertEquals("1 passed on Windows 11", Files.readString(output).strip());
        final List<String> classes = Files.readAllLines(directory.resolve("classes")).stream()
                .map(line -> line.split(" ")[0])
                .toList();
        assertTrue(
                classes.containsAll(List.of("org.gatun.engine.service.cpg.CpgService", "org.gatun.impl.DefaultGatun")));
        assertEquals(
                List.of(), classes.stream().filter(FORBIDDEN.asMatchPredicate()).toList());
    }
}
