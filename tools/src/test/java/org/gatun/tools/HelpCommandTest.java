package org.gatun.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

@Isolated("replaces System.out")
class HelpCommandTest {
    /** Runs a command line, checks its exit status, and returns what it printed to {@code System.out}. */
    private static String run(final int status, final String line) {
        final PrintStream original = System.out;
        final ByteArrayOutputStream output = new ByteArrayOutputStream();
        System.setOut(new PrintStream(output, true, StandardCharsets.UTF_8));
        try {
            assertEquals(status, GatunCommand.execute(line.isEmpty() ? new String[0] : line.split(" ")), line);
        } finally {
            System.setOut(original);
        }
        return output.toString(StandardCharsets.UTF_8);
    }

    static Stream<String> commands() {
        return descendants(GatunCommand.fullCommandLine())
                .map(command -> command.getCommandSpec().qualifiedName().substring("gatun ".length()));
    }

    private static Stream<CommandLine> descendants(final CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .distinct()
                .flatMap(command -> Stream.concat(Stream.of(command), descendants(command)));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void shouldPrintSameUsageForEveryFormOfHelp(final String command) {
        final String usage = run(0, command + " --help");
        assertTrue(usage.startsWith("Usage: gatun " + command + " "), usage);
        assertEquals(usage, run(0, command + " -h"));
        assertEquals(usage, run(0, "help " + command));
    }

    @Test
    void shouldListEveryCommandOnceWithStatusFirst() {
        final List<String> listed = Pattern.compile("(?m)^  ([a-z]+)  ")
                .matcher(run(0, "--help"))
                .results()
                .map(match -> match.group(1))
                .toList();
        assertEquals("status", listed.getFirst());
        assertEquals(
                commands().filter(name -> !name.contains(" ")).sorted().toList(),
                listed.stream().sorted().toList());
    }

    @Test
    void shouldListCommandsIfNoneIsGiven() {
        assertEquals(run(0, "--help"), run(0, ""));
        assertEquals(run(0, "--help"), run(0, "help"));
        assertEquals(run(0, "store --help"), run(0, "store"));
    }

    @Test
    void shouldPerformNoActionWithHelp(@TempDir final Path directory) {
        final Path key = directory.resolve("key");
        run(0, "keygen -k " + key + " --help");
        assertFalse(Files.exists(key));
        assertEquals(run(0, "help cfgtool"), run(0, "cfgtool -s -h"));
        assertEquals(run(0, "help store put"), run(0, "store put name key value --help"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "nothing --help", "help nothing", "store nothing -h", "help sam true"})
    void shouldRejectUnknownCommand(final String line) {
        assertEquals("", run(2, line));
    }

    @ParameterizedTest
    @ValueSource(strings = {"corosync-notifyd -h", "corosync-cpgtool --help"})
    void shouldFailLikeCToolUnderCorosyncName(final String line) {
        run(1, line);
    }
}
