package org.gatun.test.engines;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Recorders on several nodes, all in one CPG group, whose reports are compared section by section. Sections are
 * delimited by marker messages that are ordered with the group's other messages, so all recorders split at the same
 * point. Not thread-safe.
 */
public final class CpgRecorderGroup implements AutoCloseable {

    private final Cluster cluster;
    private final String group;
    private final Map<Integer, CpgRecorderProcess> recorders = new TreeMap<>();

    public CpgRecorderGroup(final Cluster cluster, final String group) {
        this.cluster = cluster;
        this.group = group;
    }

    /** Starts recorders on these nodes one by one, and waits until each sees all of them. */
    public CpgRecorderGroup join(final Collection<Integer> nodeIds) {
        for (final int id : nodeIds) {
            recorders.put(id, cluster.record(id, group));
        }
        awaitMembers(recorders.keySet());
        return this;
    }

    public CpgRecorderProcess recorder(final int nodeId) {
        return recorders.get(nodeId);
    }

    /** Returns the ids of the nodes that have a recorder, in ascending order. */
    public List<Integer> nodeIds() {
        return List.copyOf(recorders.keySet());
    }

    /** Removes the recorder of a node whose engine has stopped, after waiting for it to exit. */
    public void removeExited(final int nodeId) {
        final CpgRecorderProcess gone = recorders.remove(nodeId);
        gone.awaitExit();
        gone.close();
    }

    /** Waits until the latest configuration change on each of these nodes lists exactly these nodes. */
    public void awaitMembers(final Collection<Integer> nodeIds) {
        final List<Integer> expected = nodeIds.stream().sorted().toList();
        Await.until(
                "group members " + expected + " on each of them",
                () -> {
                    for (final int id : expected) {
                        final List<String> changes = recorder(id).reports("conf ");
                        if (changes.isEmpty() || !members(changes.getLast()).equals(expected)) {
                            return Optional.of(
                                    recorder(id) + " has " + (changes.isEmpty() ? "no change" : changes.getLast()));
                        }
                    }
                    return Optional.empty();
                },
                cluster::diagnosis);
    }

    private static List<Integer> members(final String change) {
        final String list = change.replaceAll(".* members=(\\S*) .*", "$1");
        return list.isEmpty()
                ? List.of()
                : Arrays.stream(list.split(",")).map(Integer::valueOf).sorted().toList();
    }

    /** Makes one node send a marker that starts the next section, and waits until the given nodes have delivered it. */
    public void mark(final int senderId, final String next, final Collection<Integer> nodeIds) {
        recorder(senderId).command("mark " + next);
        nodeIds.forEach(id -> recorder(id).await("section " + next));
    }

    /** Calls {@link #mark(int, String, Collection)} with the lowest node as the sender, and waits for all nodes. */
    public void mark(final String next) {
        mark(nodeIds().getFirst(), next, nodeIds());
    }

    /** Makes these nodes send concurrently. The seed gives each node a different mix of the same message kinds. */
    public void send(final Collection<Integer> nodeIds, final long seed, final String kinds) {
        nodeIds.forEach(id -> recorder(id).command("send " + (seed * 1000 + id) + " " + kinds));
    }

    /** Waits until each of these nodes has sent at least {@code loads} batches in total. */
    public void awaitSent(final Collection<Integer> nodeIds, final int loads) {
        awaitSent(nodeIds, loads, Await.TIMEOUT);
    }

    /** Like {@link #awaitSent(Collection, int)}, with another timeout for each node. */
    public void awaitSent(final Collection<Integer> nodeIds, final int loads, final Duration timeout) {
        for (final int id : nodeIds) {
            final CpgRecorderProcess recorder = recorder(id);
            Await.until(
                    recorder + " has sent " + loads + " loads",
                    timeout,
                    () -> {
                        if (!recorder.isAlive()) {
                            throw new AssertionError(recorder + " has ended\n" + cluster.diagnosis());
                        }
                        return loadsSent(id) >= loads ? Optional.empty() : Optional.of("not yet");
                    },
                    cluster::diagnosis);
        }
    }

    /** Returns the number of batches that a node has sent. */
    public int loadsSent(final int nodeId) {
        return recorder(nodeId).reports("sent ").size();
    }

    /** Makes a node report when it has delivered {@code count} messages of a section. Call it before the node sends. */
    public void watch(final int nodeId, final int count) {
        recorder(nodeId).command("watch " + count);
    }

    /** Waits for the report requested by {@link #watch}. */
    public void awaitDelivered(final int nodeId, final String section, final int count) {
        awaitDelivered(nodeId, section, count, Await.TIMEOUT);
    }

    /** Like {@link #awaitDelivered(int, String, int)}, with another timeout. */
    public void awaitDelivered(final int nodeId, final String section, final int count, final Duration timeout) {
        recorder(nodeId).await("reached " + section + " n=" + count, timeout);
    }

    /** Waits for and returns a node's summary of a section: message count, bytes, hash and senders. */
    public String end(final int nodeId, final String section) {
        return recorder(nodeId).await("end " + section + " ");
    }

    /**
     * Returns the configuration and ring changes in a node's section, in order. Ring changes carry no position among
     * the messages.
     */
    public List<String> changes(final int nodeId, final String section) {
        final List<String> changes = new ArrayList<>();
        for (final String report : recorder(nodeId).reports()) {
            if (report.startsWith("conf " + section + " ") || report.startsWith("ring " + section + " ")) {
                changes.add(report);
            }
        }
        return changes;
    }

    /**
     * Asserts that these nodes delivered the same intact messages in the same order, with the same changes between
     * them.
     */
    public void assertSameSection(final String section, final Collection<Integer> nodeIds) {
        final int first = nodeIds.iterator().next();
        final String expectedEnd = end(first, section);
        final List<String> expectedChanges = changes(first, section);
        if (!expectedEnd.contains(" bad=0 ")) {
            throw new AssertionError("node " + first + ": bad messages: " + expectedEnd + "\n" + cluster.diagnosis());
        }
        for (final int id : nodeIds) {
            final String end = end(id, section);
            if (!end.equals(expectedEnd)) {
                throw new AssertionError("different deliveries:\nnode " + first + ": " + expectedEnd
                        + "\nnode " + id + ": " + end
                        + "\n" + cluster.diagnosis());
            }
            final List<String> changes = changes(id, section);
            if (!changes.equals(expectedChanges)) {
                throw new AssertionError("different configuration changes:\nnode " + first + ":\n"
                        + String.join("\n", expectedChanges) + "\nnode " + id + ":\n" + String.join("\n", changes)
                        + "\n"
                        + cluster.diagnosis());
            }
        }
    }

    @Override
    public void close() {
        recorders.values().forEach(CpgRecorderProcess::close);
        recorders.clear();
    }
}
