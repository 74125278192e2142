package org.gatun.test.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.gatun.test.engines.Await;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.Test;

class DemoTest {

    @Test
    void shouldCompleteSuccessfullyWithoutSetup() throws IOException, InterruptedException {
        TestPrerequisite.require(TestPrerequisite.GATUN_IMAGE);
        final Path output = CheckoutPaths.work("demo").resolve("output");
        final Process demo = new ProcessBuilder(List.of(
                        CheckoutPaths.gatund()
                                .resolveSibling("../bin/gatun")
                                .normalize()
                                .toString(),
                        "demo",
                        "--latency-seconds",
                        "0.5"))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(
                    demo.waitFor(Await.TIMEOUT.multipliedBy(2)), "the demo did not exit: " + Files.readString(output));
        } finally {
            demo.destroy();
        }
        final String text = Files.readString(output);
        assertEquals(0, demo.exitValue(), text);
        assertEquals(
                3,
                text.lines()
                        .filter(line -> line.contains("messages in the same order everywhere"))
                        .count(),
                text);
        assertTrue(text.contains("left 3 (node down)"), text);
        assertTrue(text.matches("(?s).*Round trip to\n  node2 \\(2\\) +Gatun +[1-9].*"), text);
    }
}
