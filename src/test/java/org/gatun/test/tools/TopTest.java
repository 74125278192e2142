package org.gatun.test.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests {@code gatun top} in a terminal, against Gatun and C corosync. */
@Tag("interop")
@Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TopTest {
    private static final int HEIGHT = 24;
    private static final int WIDTH = 80;
    private static final String ENTER_ALTERNATE_SCREEN = "\u001b[?1049h";
    private static final String LEAVE_ALTERNATE_SCREEN = "\u001b[?1049l";

    /**
     * Runs {@code gatun top} in a terminal until it has drawn the screen, types a key, and returns all terminal output.
     */
    private static String show(final EngineUnderTest engine, final String key) {
        final String script = "trap : INT; stty rows " + HEIGHT + " cols " + WIDTH
                + "; echo before $(stty -g); " + CheckoutPaths.gatun()
                + " top --seconds=1; echo status $?; echo final $(stty -g)";
        // Restores SIGINT, so that Ctrl-C works even if the tests were started in the background.
        try (ToolRunner.ToolProcess terminal = new ToolRunner.ToolProcess(
                engine, List.of("env", "--default-signal=INT", "script", "-qec", script, "/dev/null"))) {
            terminal.awaitMatch(".*NODE:PROCESS.*");
            terminal.type(key);
            terminal.closeInput();
            return String.join("\n", terminal.awaitExit());
        }
    }

    /** The terminal's output is never read, and one screen exceeds its buffer. */
    @Test
    @Tag("full")
    void shouldExitOnSigtermWhenTerminalIsBlocked() {
        try (Cluster cluster = new Cluster(new EngineMix("G"), ClusterSettings.QUICK, 106).start()) {
            final EngineUnderTest engine = cluster.engine(1);
            final Path end = engine.configuration().resolveSibling("end");
            final String script = "stty rows " + HEIGHT + " cols 65000; timeout --foreground --kill-after=20 10 "
                    + CheckoutPaths.gatun() + " top; echo $? >" + end;
            try (ToolRunner.ToolProcess _ =
                    new ToolRunner.ToolProcess(engine, List.of("script", "-qec", script, "/dev/null"))) {
                Await.until(
                        "exit on SIGTERM",
                        () -> {
                            final String status =
                                    engine.run("cat", end.toString()).output();
                            return "124\n".equals(status) ? Optional.empty() : Optional.of(status);
                        },
                        cluster::diagnosis);
            }
        }
    }

    private static String after(final String word, final String text) {
        return text.lines()
                .filter(line -> line.contains(word))
                .map(line -> line.replaceFirst(".*" + word, ""))
                .findFirst()
                .orElse("no " + word);
    }

    @Test
    void shouldRestoreTerminalOnExit() {
        try (Cluster cluster = new Cluster(
                        new EngineMix("GC"), ClusterSettings.QUICK.withTransport(ClusterTransport.KNET_TWO_LINKS), 102)
                .start()) {
            for (final EngineUnderTest engine : cluster.engines()) {
                for (final String key : List.of("q", "\u0003", "\u0013q")) {
                    final String text = show(engine, key);
                    assertEquals(after("before ", text), after("final ", text), text);
                    assertEquals("0", after("status ", text), text);
                    assertTrue(
                            text.indexOf(ENTER_ALTERNATE_SCREEN) >= 0
                                    && text.lastIndexOf(LEAVE_ALTERNATE_SCREEN)
                                            > text.lastIndexOf(ENTER_ALTERNATE_SCREEN),
                            text);
                }
                final List<String> screen = engine.run(CheckoutPaths.gatun().toString(), "top", "--once")
                        .orThrow()
                        .output()
                        .lines()
                        .toList();
                assertTrue(
                        screen.size() <= HEIGHT && screen.stream().allMatch(line -> line.length() <= WIDTH),
                        () -> String.join("\n", screen));
                assertTrue(
                        screen.get(1).startsWith("2 of 2 nodes, quorate with 2 votes of 2, 2 needed"), screen.get(1));
                assertEquals(
                        2,
                        screen.stream()
                                .filter(line -> line.matches(".* [01] +(- +)?[\\d.]+ \\d+%( +-)?"))
                                .count(),
                        () -> String.join("\n", screen));
            }
        }
    }
}
