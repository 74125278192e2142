package org.gatun.test.chaos;

import java.util.List;
import java.util.stream.Collectors;

/**
 * What the probes of one ring recorded during one episode. Times are milliseconds from its start. Immutable.
 *
 * @param views      the views of all nodes in the order of time; before them, all nodes shared a quorate view
 * @param deliveries the probes' own messages
 * @param endMs      the end of the recording
 * @param recovered  whether the ring was complete, stable and delivering messages again at the end
 */
public record EpisodeHistory(List<View> views, List<Delivery> deliveries, long endMs, boolean recovered) {
    /** A quorum notification on a node. A view without members means that the schedule ended the node's engine. */
    public record View(int node, long atMs, long ring, boolean quorate, List<Integer> members) {
        static View down(final int node, final long atMs) {
            return new View(node, atMs, 0, false, List.of());
        }

        @Override
        public String toString() {
            return atMs + " ms " + (members.isEmpty() ? "down" : members + (quorate ? " quorate" : ""));
        }
    }

    /** A message that a node's probe had to send at {@code dueMs} and received at {@code atMs}. */
    public record Delivery(int node, long dueMs, long atMs) {}

    List<View> viewsOf(final int node) {
        return views.stream().filter(view -> view.node() == node).toList();
    }

    /** Returns the views of the given nodes, one indented line for each node. */
    String describe(final List<Integer> nodes) {
        return nodes.stream()
                .map(node -> "    node " + node + ": "
                        + viewsOf(node).stream().map(View::toString).collect(Collectors.joining("; ")) + "\n")
                .collect(Collectors.joining());
    }
}
