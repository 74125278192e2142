package org.gatun.test.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Plays the administrator's session of the README, and compares what the tools print with what it shows. */
@Tag("full")
@Tag("busy")
@Tag("packages")
@Timeout(value = 8, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ReadmeSessionTest {
    private static final String PROMPT = "alpha# ";
    private static final String ELLIPSIS = "...";

    @BeforeAll
    static void require() {
        AdministratorPagesTest.require();
    }

    @Test
    void shouldPrintWhatTheReadmeShows() {
        final String session = DocStep.blocksOf("../README.md").stream()
                .filter(block -> block.has("console"))
                .map(DocStep::text)
                .collect(Collectors.joining());
        final List<String> steps =
                Pattern.compile("(?m)^" + PROMPT).splitAsStream(session).skip(1).toList();
        assertEquals(3, steps.size(), session);

        try (DocExampleHosts hosts = new DocExampleHosts("readme", "")) {
            hosts.configureCluster();
            for (final String host : DocExampleHosts.WITH_PACKAGE) {
                hosts.run(host, "systemctl restart corosync pacemaker; apt-get install /mnt/gatun/*.deb");
            }
            hosts.await("alpha", AdministratorPagesTest.BOTH_ONLINE);
            hosts.run("beta", "gatun switch");
            assertPrints(hosts, steps.get(0));

            hosts.await("alpha", "gatun status");
            assertPrints(hosts, steps.get(1));

            // The README's outage: the engine of beta does not run until alpha has excluded it.
            hosts.run("beta", "kill -STOP $(systemctl show -P MainPID corosync)");
            hosts.await("alpha", "corosync-quorumtool | grep -E '^Nodes: +1$'");
            hosts.run("beta", "kill -CONT $(systemctl show -P MainPID corosync)");
            hosts.await("alpha", "corosync-quorumtool | grep -E '^Nodes: +2$'");
            hosts.await("alpha", "gatun why | grep paused");
            assertPrints(hosts, steps.get(2));
        }
    }

    /** Runs the first line of a step. The others must match its output, except for numbers and spaces. An ellipsis matches any text. */
    private static void assertPrints(final DocExampleHosts hosts, final String step) {
        final String[] commandAndOutput = step.split("\n", 2);
        final String output = hosts.run("alpha", commandAndOutput[0]);
        final String pattern = Pattern.compile(ELLIPSIS, Pattern.LITERAL)
                .splitAsStream(normalize(commandAndOutput[1]) + ' ')
                .map(part -> Pattern.quote(part.strip()))
                .collect(Collectors.joining(".*"));
        assertTrue(normalize(output).matches(pattern), step + "but it prints:\n" + output);
    }

    /** Ring ids such as {@code 1.1a} count as numbers. */
    private static String normalize(final String text) {
        return text.replaceAll("\\d+(\\.[\\da-f]+)?", "0")
                .replaceAll("\\s+", " ")
                .strip();
    }
}
