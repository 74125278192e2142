package org.gatun.test.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.TestPrerequisite;
import org.gatun.test.hosts.TimeoutFactor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Follows {@code docs/JAVA.md} in a home directory of its own. It writes each block that names a file, installs the artifacts
 * with {@code sh checkout}, runs each {@code sh build}, and then starts the programs with the page's other commands.
 */
@Tag("full")
@Tag("busy")
class GettingStartedTest {
    private static final Path HOME = CheckoutPaths.work("getting-started");
    private static final List<DocStep> PAGE = DocStep.blocksOf("JAVA.md");
    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(15);
    private static final Duration OUTPUT_TIMEOUT = TimeoutFactor.scale(Duration.ofMinutes(2));
    private static final String PLACEHOLDER = "// Paste the example here.";

    /** Copies the checkout, and makes a local repository that shares the user's downloads, but no artifact of Gatun. */
    private static final String PREPARE = """
        cd; rm -rf ./*/; mkdir -p checkout repository/org
        tar -C "$0" -c --exclude=target --exclude=.git . | tar -C checkout -x
        shopt -s extglob nullglob
        for path in "$1"/{!(org),org/!(gatun)}; do ln -s "$path" "repository/${path#"$1"/}"; done
        """;

    private final List<Process> processes = new ArrayList<>();
    private final BlockingQueue<Line> unread = new LinkedBlockingQueue<>();
    private final List<Line> transcript = new CopyOnWriteArrayList<>();

    /** A line of a program's output. */
    private record Line(Process source, String text) {
        long number() {
            return Long.parseLong(text.substring(text.lastIndexOf(' ') + 1));
        }

        @Override
        public String toString() {
            return "\n" + source.pid() + ": " + text;
        }
    }

    @BeforeAll
    static void build() throws IOException {
        TestPrerequisite.require(TestPrerequisite.GATUN_IMAGE);
        run(PREPARE);
        for (final DocStep block : PAGE) {
            if (block.file().isPresent()) {
                assertTrue(block.file().get().matches("~/(jobs|shop)/(pom.xml|src/.*)"), block::toString);
                final Path file = HOME.resolve(block.file().get().replace("~/", ""));
                Files.createDirectories(file.getParent());
                Files.writeString(file, block.text().replace(PLACEHOLDER, fragments()));
            }
        }
        run("cd ~/checkout\n" + command("checkout"));
        run(command("build"));
    }

    /** Maven also succeeds if it finds no test. */
    @ParameterizedTest
    @CsvSource({"jobs, ReportTest, 2", "shop, ShopTest, 1"})
    void shouldHaveRunTheTestsOfTheProject(final String project, final String test, final int count)
            throws IOException {
        final String report =
                Files.readString(HOME.resolve(project + "/target/surefire-reports/" + project + "." + test + ".txt"));
        assertTrue(report.contains("Tests run: " + count + ", Failures: 0, Errors: 0, Skipped: 0"), report);
    }

    /** Returns the examples of the other guides, each in a scope of its own unless it declares a class for later ones. */
    private static String fragments() {
        return Stream.of("STORE.md", "GROUPS.md")
                .flatMap(page -> DocStep.blocksOf(page).stream())
                .filter(block -> block.has("java") && !block.text().contains("Gatun.connect()"))
                .map(DocStep::text)
                .map(code -> code.startsWith("final class ") ? code : "{\n" + code + "}\n")
                .collect(Collectors.joining());
    }

    private static String command(final String tag) {
        return command(PAGE, tag);
    }

    private static String command(final List<DocStep> page, final String tag) {
        final String command =
                page.stream().filter(block -> block.has(tag)).map(DocStep::text).collect(Collectors.joining());
        assertFalse(command.isEmpty(), tag);
        return command;
    }

    /** In the script, {@code $0} is the checkout under test, and {@code $1} the user's local repository. */
    private static List<String> shell(final String script) {
        return List.of(
                "env",
                "HOME=" + HOME,
                "JAVA_HOME=" + System.getProperty("java.home"),
                "MAVEN_OPTS=-XX:TieredStopAtLevel=1 -Dmaven.repo.local=" + HOME.resolve("repository"),
                "GATUN_IPC_NAME_SUFFIX=-guide" + ProcessHandle.current().pid(),
                "bash",
                "-ec",
                script,
                CheckoutPaths.root().toString(),
                System.getProperty("user.home") + "/.m2/repository");
    }

    private static String run(final String script) {
        return CommandRunner.run(shell(script), "", BUILD_TIMEOUT).orThrow().output();
    }

    /** Starts a script, whose JVM replaces the shell so that it gets the signals. */
    private void start(final String script) throws IOException {
        final Process process = new ProcessBuilder(shell(script.replace("\"$JAVA_HOME", "exec \"$JAVA_HOME")))
                .redirectErrorStream(true)
                .start();
        processes.add(process);
        Thread.ofPlatform()
                .daemon()
                .start(() -> process.inputReader().lines().forEach(text -> {
                    final Line line = new Line(process, text);
                    transcript.add(line);
                    unread.add(line);
                }));
    }

    /** Skips the output of all programs up to the next line with a prefix, and returns that. */
    private Line next(final String prefix) throws InterruptedException {
        final long deadlineNs = System.nanoTime() + OUTPUT_TIMEOUT.toNanos();
        while (true) {
            final Line line = unread.poll(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
            assertTrue(line != null, () -> "no line begins with \"" + prefix + "\": " + transcript);
            if (line.text.startsWith(prefix)) {
                return line;
            }
        }
    }

    private void startDev() throws IOException, InterruptedException {
        start("exec \"$0/target/image/bin/gatun\" dev");
        final String ready = next("Ready").text;
        assertTrue(command("text").contains(ready + "\n"), ready);
    }

    /** Unlike {@link Process#destroy}, this leaves the output open. */
    private static void signal(final Process process, final String name) {
        CommandRunner.signal(process, name);
        process.onExit().join();
    }

    @AfterEach
    void stopPrograms() {
        processes.reversed().stream().filter(Process::isAlive).forEach(process -> signal(process, "TERM"));
    }

    /** Kills the leader, and expects another process to print a greater number. */
    private void assertSuccessorAfter(final Line leader, final String prefix) throws InterruptedException {
        signal(leader.source, "KILL");
        Line successor;
        do {
            successor = next(prefix);
        } while (successor.source == leader.source);
        assertTrue(successor.number() > leader.number(), transcript::toString);
    }

    @Test
    void shouldRunTheExampleOfTheReadme() throws IOException, InterruptedException {
        startDev();
        final String job = "cd \"$0\"\n" + command(DocStep.of("../README.md"), "readme");
        start(job);
        start(job);
        assertSuccessorAfter(next("leading with token "), "leading with token ");
    }

    @Test
    void shouldMoveTheFirstProgramsJob() throws IOException, InterruptedException {
        startDev();
        start(command("report"));
        final Line first = next("writing report ");
        assertEquals(1, first.number());
        start(command("report"));
        next("waiting for my turn");
        assertSuccessorAfter(first, "writing report ");
    }

    @Test
    void shouldRunTheExamplesOfTheOtherGuides() throws IOException, InterruptedException {
        startDev();
        final String output = run(command("report").replace("jobs.Report", "jobs.Example"));
        assertTrue(output.contains("\nsending invoice 1\n") && output.contains("\nSAFE\n"), output);
    }

    @Test
    void shouldRunTheSpringBootApplication() throws IOException, InterruptedException {
        startDev();
        start(command("shop"));
        // The second line shows that the application outlives its main method.
        next("sending invoices");
        next("sending invoices");
    }

    @Test
    void shouldMoveTheJobBetweenEmbeddedEngines() throws IOException, InterruptedException {
        for (final int node : List.of(1, 2, 3)) {
            start(command("node").replace("jobs.Node 1", "jobs.Node " + node));
        }
        for (int ready = 0; ready < 3; ready++) {
            next("waiting for my turn");
        }
        assertSuccessorAfter(next("writing report "), "writing report ");
    }
}
