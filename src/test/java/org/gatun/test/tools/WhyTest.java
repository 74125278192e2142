package org.gatun.test.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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

    private final Cluster cluster =
            new Cluster(new EngineMix("GGC"), ClusterSettings.QUICK.withTransport(ClusterTransport.KNET_IPV4), 98);

    private static CommandRunner.Result why(final EngineUnderTest engine, final String... arguments) {
        return engine.run(Stream.concat(Stream.of(CheckoutPaths.gatun().toString(), "why"), Stream.of(arguments))
                .toArray(String[]::new));
    }

    /** Waits until the output on node 1 contains the given texts in order. */
    private void assertReported(final String... texts) {
        Await.until(
                "lines with " + List.of(texts),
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
            cluster.awaitRing(List.of(1, 3));
            assertReported("contact was lost with node2", "; node1 and node3 kept quorum; service stopped for ");
            cluster.engine(2).start();
            cluster.awaitRing(ALL);
            assertReported(" node2 stopped without a recorded exit", " node2 started.");
            cluster.network().partition(List.of(List.of(1, 3), List.of(2)));
            cluster.awaitRing(List.of(1, 3));
            cluster.awaitRing(List.of(2));
            cluster.network().heal();
            cluster.awaitRing(ALL);
            assertReported(
                    " node2 started.",
                    "contact was lost with node2, which kept running; node1 and node3 kept quorum, node2 lost quorum",
                    " node2 joined.");

            cluster.engine(2).pause();
            cluster.awaitRing(List.of(1, 3));
            cluster.engine(2).resume();
            cluster.awaitRing(ALL);
            assertReported(" node2 joined.", " node2 paused for ", " node2 joined.");
            assertReported("No journal from node3: the request timed out. C corosync nodes never respond to it.");
            assertTrue(why(cluster.engine(3)).output().contains("the local engine keeps no journal"));
            cluster.engine(3).stop();
            cluster.awaitRing(List.of(1, 2));
            assertReported(" node3 left cleanly; node1 and node2 kept quorum");
            final String ofNode = why(cluster.engine(2), "3").orThrow().output();
            assertTrue(ofNode.contains(" node3 left cleanly;"), ofNode);
            assertFalse(ofNode.contains(" node2 joined."), ofNode);
            assertEquals(
                    "No journal has an event involving node 9.\n",
                    why(cluster.engine(2), "9").orThrow().output());
            cluster.engine(2).stop();
            final String offline = why(
                            cluster.engine(2),
                            "-c",
                            cluster.engine(2).configuration().toString())
                    .orThrow()
                    .output();
            assertTrue(
                    offline.matches("(?s).* node2 exited \\(shut down by .*cannot connect to the engine.*"), offline);

            cluster.engine(1).kill();
            cluster.engine(2).start();
            cluster.awaitRing(List.of(2));
            // Only the disk of node 2 knows these. Its last stop was orderly.
            final String saved = why(cluster.engine(2)).orThrow().output();
            assertTrue(
                    saved.matches(
                            "(?s).*without a recorded exit.*node2 found link 0 to nodes 1 3 down.*node2 paused for .*"
                                    + "node3 left cleanly.*node2 exited .*node2 started.*"),
                    saved);
        }
    }
}
