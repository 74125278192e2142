package org.gatun.test.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that {@code gatun why} explains the faults injected into a ring that includes a C node. */
@Tag("interop")
@Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WhyTest {
    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final Duration STEP = Duration.ofSeconds(20);

    private final Cluster cluster =
            new Cluster(new EngineMix("GGC"), ClusterSettings.QUICK.withTransport(ClusterTransport.KNET_IPV4), 98);

    private static CommandRunner.Result why(final EngineUnderTest engine, final String... node) {
        return engine.run(Stream.concat(Stream.of(CheckoutPaths.gatun().toString(), "why"), Stream.of(node))
                .toArray(String[]::new));
    }

    /** Waits until the output on node 1 contains the given texts in order. */
    private void assertReported(final String... texts) {
        Await.until(
                "lines with " + List.of(texts),
                STEP,
                () -> {
                    final String output = why(cluster.engine(1)).orThrow().output();
                    int at = 0;
                    for (final String text : texts) {
                        at = output.indexOf(text, at);
                        if (at < 0) {
                            return Optional.of("no \"" + text + "\" in its place in\n" + output);
                        }
                    }
                    return Optional.empty();
                },
                cluster::diagnosis);
    }

    @Test
    void shouldExplainEachMembershipChange() {
        try (cluster) {
            cluster.start();
            cluster.engine(2).kill();
            cluster.awaitRing(List.of(1, 3), STEP);
            assertReported("node 2 was lost. Node 1 received no ", "Members now 1 3, after ");
            cluster.engine(2).start();
            cluster.awaitRing(ALL, Cluster.FORMATION);
            assertReported(
                    ": node 2 later stopped without leaving",
                    ": node 2 was lost.",
                    ": node 2 started. Members now 1 2 3");
            cluster.network().partition(List.of(List.of(1, 3), List.of(2)));
            cluster.awaitRing(List.of(1, 3), STEP);
            cluster.awaitRing(List.of(2), STEP);
            cluster.network().heal();
            cluster.awaitRing(ALL, Cluster.FORMATION);
            assertReported(
                    ": node 2 started.",
                    ": nodes 1 3 formed a ring without node 2. Node 1 received no ",
                    "Members now 1 3",
                    ": node 2 rejoined. Members now 1 2 3");
            assertReported(
                    ": node 2 started.",
                    ": node 2 formed a ring without nodes 1 3. Node 2 received no ",
                    "Members now 2,",
                    ": node 2 rejoined. Members now 1 2 3");
            cluster.engine(2).pause();
            cluster.awaitRing(List.of(1, 3), STEP);
            cluster.engine(2).resume();
            cluster.awaitRing(ALL, Cluster.FORMATION);
            assertReported(": node 2 rejoined.", " Node 2 paused for ", ": node 2 rejoined. Members now 1 2 3");
            assertReported("No history from node 3: the request timed out. C corosync nodes never respond to it.");
            assertTrue(why(cluster.engine(3)).output().contains("the local engine records no membership history"));
            cluster.engine(3).stop();
            cluster.awaitRing(List.of(1, 2), STEP);
            assertReported(": node 3 left cleanly. Members now 1 2");
            final String ofNode = why(cluster.engine(2), "3").orThrow().output();
            assertTrue(ofNode.contains(": node 3 left cleanly."), ofNode);
            assertFalse(ofNode.contains(": node 2 rejoined."), ofNode);
            assertEquals(
                    "No member has recorded a change involving node 9.\n",
                    why(cluster.engine(2), "9").orThrow().output());
            cluster.engine(2).stop();
            final CommandRunner.Result without = why(cluster.engine(2));
            assertTrue(
                    !without.isSuccess() && without.output().contains("cannot connect to the engine on this host"),
                    without::output);
            cluster.engine(1).kill();
            cluster.engine(2).start();
            cluster.awaitRing(List.of(2), Cluster.FORMATION);
            // Only the disk of node 2 knows these. Its last stop was orderly.
            final String saved = why(cluster.engine(2)).orThrow().output();
            assertTrue(
                    saved.matches("(?s).*without leaving.*Node 2 found link 0 to nodes 1 3 down.*Node 2 paused for .*"
                            + "node 3 left cleanly[^\n]*\n[^\n]*: node 2 started.*"),
                    saved);
        }
    }
}
