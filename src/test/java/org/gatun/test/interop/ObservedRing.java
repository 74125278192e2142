package org.gatun.test.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.gatun.test.chaos.EpisodeHistory.View;
import org.gatun.test.chaos.RingProbe;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;

/**
 * A cluster whose hosts drop all TCP, with a client on each node that records every view and its time. Times are
 * milliseconds since the last {@link #mark}. Not thread-safe.
 */
final class ObservedRing implements AutoCloseable {
    private static final int MESSAGE_BYTES = 100;
    private static final Pattern PACKETS = Pattern.compile("counter packets (\\d+)");
    /** The UDP length of an exit notice, and the text "gatun-ex". */
    private static final String NOTICE_MATCH = "udp length 53 @th,64,64 0x676174756e2d6578";

    private final Cluster cluster;
    private final Map<Integer, RingProbe> probes = new HashMap<>();
    private long markMs;

    /** Creates the hosts. {@link #restore} starts the engines. */
    ObservedRing(final EngineMix mix, final ClusterSettings settings) {
        cluster = Cluster.bridged(mix, settings);
        for (final int id : mix.nodeIds()) {
            nft(
                    id,
                    "table inet base { chain input { type filter hook input priority -1; meta l4proto tcp drop; "
                            + NOTICE_MATCH + " counter; }; }");
        }
    }

    Cluster cluster() {
        return cluster;
    }

    EngineUnderTest engine(final int nodeId) {
        return cluster.engine(nodeId);
    }

    List<Integer> nodes() {
        return cluster.mix().nodeIds();
    }

    List<Integer> without(final int nodeId) {
        return nodes().stream().filter(id -> id != nodeId).toList();
    }

    /** Starts the engines that do not run, waits until all nodes deliver messages in one ring, and sets the mark. */
    void restore() {
        final List<EngineUnderTest> stopped =
                cluster.engines().stream().filter(engine -> !engine.isRunning()).toList();
        stopped.forEach(EngineUnderTest::start);
        cluster.awaitRing(nodes());
        for (final EngineUnderTest engine : stopped) {
            final RingProbe probe = new RingProbe(engine, MESSAGE_BYTES);
            probes.put(engine.nodeId(), probe);
            probe.start();
        }
        awaitDeliveries();
        mark();
    }

    void mark() {
        markMs = RingProbe.nowMs();
    }

    /** Waits until every node has delivered a message that it sent after this call. */
    void awaitDeliveries() {
        final long sinceMs = RingProbe.nowMs();
        await(
                "a delivery on every node",
                () -> nodes().stream()
                        .filter(id -> !probes.get(id).hasDeliveredSince(sinceMs))
                        .findAny()
                        .map(id -> "none on node " + id));
    }

    /** Waits for the first view of a node since the mark that lacks a member. */
    View awaitLoss(final int nodeId) {
        await(
                "a smaller view on node " + nodeId,
                () -> losses(nodeId).isEmpty() ? Optional.of(views(nodeId).toString()) : Optional.empty());
        return losses(nodeId).getFirst();
    }

    /**
     * Terminates an engine and returns the times at which the other nodes excluded it. Asserts that they stay together
     * and keep quorum.
     */
    List<Long> terminate(final int nodeId, final Consumer<EngineUnderTest> action) {
        mark();
        action.accept(engine(nodeId));
        return without(nodeId).stream()
                .map(this::awaitLoss)
                .map(view -> {
                    assertEquals(without(nodeId), view.members(), cluster::diagnosis);
                    assertTrue(view.quorate(), cluster::diagnosis);
                    return view.atMs();
                })
                .toList();
    }

    /** Asserts that the ring works, and that no node has lost a member or its quorum since the mark. */
    void assertNoEviction() {
        awaitDeliveries();
        nodes().forEach(id -> assertEquals(List.of(), losses(id), cluster::diagnosis));
    }

    private List<View> views(final int nodeId) {
        return probes.get(nodeId).viewsSince(markMs);
    }

    private List<View> losses(final int nodeId) {
        return views(nodeId).stream()
                .filter(view -> !view.members().equals(nodes()) || !view.quorate())
                .toList();
    }

    /** Returns the number of exit notices, valid or not, that have reached a host. */
    long noticesReceived(final int nodeId) {
        final Matcher packets = PACKETS.matcher(nft(nodeId, "list table inet base"));
        assertTrue(packets.find());
        return Long.parseLong(packets.group(1));
    }

    /** Waits until a node has a companion process other than {@code previous}, which may be {@code null}. */
    ProcessHandle awaitCompanion(final int nodeId, final ProcessHandle previous) {
        final String arguments = " " + engine(nodeId).pid() + " gatun-exit-notice";
        final ProcessHandle[] found = {null};
        await("a companion of node " + nodeId, () -> {
            // The engine's child is the shell that is about to fork the companion.
            found[0] = ProcessHandle.allProcesses()
                    .filter(process -> process.info().commandLine().orElse("").endsWith(arguments))
                    .filter(process -> !process.equals(previous)
                            && process.parent()
                                    .filter(parent ->
                                            parent.pid() == engine(nodeId).pid())
                                    .isEmpty())
                    .findAny()
                    .orElse(null);
            return found[0] == null ? Optional.of("none") : Optional.empty();
        });
        return found[0];
    }

    /** Applies firewall verdicts to a host's incoming and outgoing UDP, until {@link #openFirewall}. */
    void closeFirewall(final int nodeId, final String input, final String output) {
        nft(
                nodeId,
                "table inet fault {\n"
                        + "chain input { type filter hook input priority 0; meta l4proto udp " + input + "; }\n"
                        + "chain output { type filter hook output priority 0; meta l4proto udp " + output + "; }\n}");
    }

    void openFirewall(final int nodeId) {
        nft(nodeId, "delete table inet fault");
    }

    void await(final String what, final Supplier<Optional<String>> problem) {
        Await.until(what, problem, cluster::diagnosis);
    }

    private String nft(final int nodeId, final String script) {
        return engine(nodeId).host().run("nft", script).orThrow().output();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
