package org.gatun.test.chaos;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
            return new View(node, atMs, 0, /* quorate= */ false, List.of());
        }

        @Override
        public String toString() {
            return atMs + " ms " + (members.isEmpty() ? "down" : members + (quorate ? " quorate" : ""));
        }
    }

    /** A message that a node's probe had to send at {@code dueMs} and received at {@code atMs}. */
    public record Delivery(int node, long dueMs, long atMs) {}

    /** The time for which a node's engine was suspended. */
    record Pause(int node, long fromMs, long toMs) {}

    /** Returns what the probes have recorded since a time on {@link RingProbe#nowMs}. */
    static EpisodeHistory of(final List<RingProbe> probes, final long startMs, final boolean recovered) {
        final long endMs = RingProbe.nowMs() - startMs;
        return new EpisodeHistory(
                probes.stream()
                        .flatMap(probe -> probe.viewsSince(startMs).stream())
                        .sorted(Comparator.comparingLong(View::atMs))
                        .toList(),
                probes.stream()
                        .flatMap(probe -> probe.deliveriesSince(startMs).stream())
                        .toList(),
                endMs,
                recovered);
    }

    /**
     * Returns a history in which a node is down while it is paused, and resumes with the view that it had.
     *
     * @param nodes the members of the view before the episode
     */
    EpisodeHistory excusing(final Pause pause, final List<Integer> nodes) {
        final View last = viewsOf(pause.node()).stream()
                .filter(view -> view.atMs() < pause.toMs())
                .reduce(new View(pause.node(), 0, 0, /* quorate= */ true, nodes), (_, later) -> later);
        final Stream<View> marks = Stream.of(
                View.down(pause.node(), pause.fromMs()),
                new View(pause.node(), pause.toMs(), last.ring(), last.quorate(), last.members()));
        final Stream<View> others = views.stream()
                .filter(view ->
                        view.node() != pause.node() || view.atMs() < pause.fromMs() || view.atMs() >= pause.toMs());
        return new EpisodeHistory(
                Stream.concat(marks, others)
                        .sorted(Comparator.comparingLong(View::atMs))
                        .toList(),
                deliveries,
                endMs,
                recovered);
    }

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
