package org.gatun.test.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that Gatun and C corosync both accept the timeouts that {@code gatun advise} proposes. */
@Tag("interop")
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class AdviseTest {
    private static final Pattern PROPOSED =
            Pattern.compile("Proposed:  token (\\d+) ms, consensus (\\d+) ms: .* after ([\\d.]+) s");

    private static String advise(final EngineUnderTest engine) {
        final List<String> command =
                List.of(CheckoutPaths.gatun().toString(), "advise", "--seconds=2", "--min-token=2000");
        return CommandRunner.run(engine.onHost(command), "").orThrow().output();
    }

    @Test
    void shouldProposeTimeoutsThatBothEnginesAccept() {
        try (Cluster cluster = new Cluster(new EngineMix("GC"), ClusterSettings.QUICK, 97).start()) {
            for (final EngineUnderTest engine : cluster.engines()) {
                final String output = advise(engine);
                assertTrue(output.contains("Remove token_retransmit: these settings are derived"), output);
                final Matcher proposed = PROPOSED.matcher(output);
                assertTrue(proposed.find(), output);
                engine.editConfiguration(text -> text.replace("token_retransmit: 50", "")
                        .replaceFirst("token: \\d+", "token: " + proposed.group(1)));
                engine.run("corosync-cfgtool", "-R").orThrow();
                for (int i = 1; i <= 2; i++) {
                    assertEquals(
                            "runtime.config.totem." + (i == 1 ? "token" : "consensus") + " (u32) = " + proposed.group(i)
                                    + "\n",
                            engine.run(
                                            "corosync-cmapctl",
                                            "-g",
                                            "runtime.config.totem." + (i == 1 ? "token" : "consensus"))
                                    .output());
                }
            }
        }
    }

    @Test
    void shouldGiveUpOnARingThatStallsForLongerThanAMinute() {
        try (Cluster cluster = new Cluster(new EngineMix("GG"), ClusterSettings.QUICK, 97).start()) {
            cluster.engines()
                    .forEach(engine ->
                            engine.editConfiguration(text -> text.replaceFirst("token: \\d+", "token: 60000")));
            cluster.engine(1).run("corosync-cfgtool", "-R").orThrow();
            cluster.engine(2).pause();
            final CommandRunner.Result result = CommandRunner.run(
                    cluster.engine(1).onHost(List.of(CheckoutPaths.gatun().toString(), "advise", "--seconds=2")), "");
            cluster.engine(2).resume();
            assertTrue(result.output().contains("the ring has stalled"), result::output);
        }
    }

    @Test
    void shouldReportButNotCoverThePauseThatEvictedAnotherMember() {
        try (Cluster cluster = new Cluster(new EngineMix("GG"), ClusterSettings.QUICK, 97).start()) {
            cluster.engine(2).pause();
            cluster.awaitRing(List.of(1));
            final String alone = advise(cluster.engine(1));
            assertTrue(alone.matches("(?s).*No proposal, because the measurement did not cover \\S+ \\(2\\).*"), alone);
            assertFalse(alone.contains("token:"), alone);
            cluster.engine(2).resume();
            cluster.awaitRing(List.of(1, 2));
            final String output = advise(cluster.engine(1));
            assertTrue(output.contains("History:   a member paused for "), output);
            final Matcher proposed = PROPOSED.matcher(output);
            assertTrue(proposed.find() && proposed.group(1).equals("2000"), output);
        }
    }
}
