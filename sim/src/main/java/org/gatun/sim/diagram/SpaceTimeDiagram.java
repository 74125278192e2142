package org.gatun.sim.diagram;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.sim.evs.EvsProperty;
import org.gatun.sim.evs.TraceEvent;
import org.gatun.sim.network.FaultyNetwork;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.ring.TotemFrame;
import org.gatun.sim.run.RandomScenario;
import org.gatun.sim.run.SimResult;

/**
 * Renders a simulation run as an SVG space-time diagram: one column per node, time running downwards, frames as arrows
 * and ring states as colors. It shows the events leading to the failure or, for a successful run, the formation of the
 * last ring. Idle periods are compressed.
 */
public final class SpaceTimeDiagram {
    private static final int LEFT = 96;
    private static final int TOP = 196;
    private static final int LINE = 14;
    /** Height in pixels of the part before the anchor time. The next constant is for the part after it. */
    private static final int BEFORE = 1900;

    private static final int AFTER = 260;
    private static final double PIXELS_PER_US = 0.3;
    private static final double GAP_MAX = 26;
    private static final int TITLE_WIDTH = 150;

    /** The arrow style of each frame type. */
    private enum Arrow {
        TOKEN("token", "#6a1b9a", 2, ""),
        MCAST("message", "#78909c", 0.9, ""),
        MERGE_DETECT("merge detect", "#00897b", 1.2, "6 3"),
        JOIN("join, leave", "#e65100", 0.9, "4 2"),
        COMMIT_TOKEN("commit token", "#c99700", 2, ""),
        HOLD_CANCEL("hold cancel", "#8d6e63", 1.2, "2 2");

        private final String name;
        private final Svg.Pen pen;

        Arrow(final String name, final String colour, final double width, final String dashes) {
            this.name = name;
            pen = new Svg.Pen(colour, width, dashes);
        }

        static Arrow of(final byte type) {
            return values()[type >= 0 && type < values().length ? type : TotemFrame.MCAST];
        }
    }

    /** An event of a counterexample, numbered as in the title. */
    private record Mark(int number, int node, long ns, String line) {}

    private final ClusterPlan plan;
    private final RunHistory history;
    private final List<Mark> marks = new ArrayList<>();
    private final Svg svg = new Svg();
    private final int columnWidth;
    /** Maps each event time in nanoseconds to its y coordinate. */
    private final TreeMap<Long, Double> yByTime = new TreeMap<>();

    private long startNs;
    private long endNs;

    private SpaceTimeDiagram(final ClusterPlan plan, final RunHistory history) {
        this.plan = plan;
        this.history = history;
        columnWidth = Math.clamp(1200 / plan.nodes(), 70, 300);
    }

    /**
     * Plays the selected faults of a scenario and writes its diagram, creating parent directories as needed.
     *
     * @return the absolute path of the file
     */
    public static Path write(final RandomScenario scenario, final IntPredicate injects, final Path file)
            throws IOException {
        final Path absolute = file.toAbsolutePath().normalize();
        Files.createDirectories(absolute.getParent());
        return Files.writeString(absolute, draw(scenario, injects));
    }

    public static String draw(final RandomScenario scenario, final IntPredicate injects) {
        final RunHistory history = new RunHistory(scenario.plan().firstSeq);
        return new SpaceTimeDiagram(scenario.plan(), history).draw(scenario.run(injects, history));
    }

    private String draw(final SimResult result) {
        for (final EvsProperty property : result.report().violated()) {
            for (final TraceEvent event : result.report().witnesses(property)) {
                marks.add(new Mark(marks.size() + 1, event.processId.nodeId(), history.timeOf(event), event.line()));
            }
        }
        layOut(anchorNs(result));
        final double bottom = yByTime.lastEntry().getValue() + 40;
        final List<String> titles = titles(result);
        columns(bottom);
        gaps();
        states();
        flights();
        headers(bottom);
        notes();
        marks();
        final String end = result.failure() == null
                ? "passed"
                : result.failure().lines().findFirst().orElseThrow();
        svg.text(12, 24, "title", "seed " + plan.seed + ": " + end);
        for (int i = 0; i < titles.size(); i++) {
            svg.text(12, 42 + i * LINE, "small", titles.get(i));
        }
        legend(54 + titles.size() * LINE);
        return svg.document(Math.max(LEFT + plan.nodes() * columnWidth + 120, 1100), (int) bottom);
    }

    private List<String> titles(final SimResult result) {
        final List<String> titles = new ArrayList<>();
        titles.add(plan.toString());
        titles.add(String.format(
                "%.3f ms to %.3f ms of %.0f ms; times without events are shortened",
                startNs / 1e6, endNs / 1e6, result.cluster().nowNs() / 1e6));
        for (final Mark mark : marks.subList(0, Math.min(4, marks.size()))) {
            final String line = String.format(
                    "(%d) %.3f ms  %s%s", mark.number, mark.ns / 1e6, mark.line, shows(mark.ns) ? "" : "  [not shown]");
            titles.add(line.length() > TITLE_WIDTH ? line.substring(0, TITLE_WIDTH) + "..." : line);
        }
        return titles;
    }

    /**
     * Returns the time that the diagram focuses on: the last event of the first counterexample, the end of a stalled
     * run, or else the formation of the last ring.
     */
    private long anchorNs(final SimResult result) {
        for (final EvsProperty property : result.report().violated()) {
            final List<TraceEvent> events = result.report().witnesses(property);
            if (!events.isEmpty()) {
                return events.stream().mapToLong(history::timeOf).max().orElseThrow();
            }
        }
        if (result.failure() != null) {
            return history.lastNs();
        }
        return history.notes.stream()
                .filter(note -> note.kind() == RunHistory.Note.Kind.REGULAR)
                .mapToLong(RunHistory.Note::ns)
                .max()
                .orElse(history.lastNs());
    }

    // ---- layout

    private void layOut(final long anchorNs) {
        final TreeMap<Long, Integer> moments = moments();
        final long middle = Objects.requireNonNullElse(moments.floorKey(anchorNs), moments.firstKey());
        startNs = walk(moments.headMap(middle, true).reversed(), BEFORE);
        endNs = walk(moments.tailMap(middle, true), AFTER);
        double y = TOP;
        long before = startNs;
        for (final Map.Entry<Long, Integer> moment :
                moments.subMap(startNs, true, endNs, true).entrySet()) {
            y += gap(moment.getKey() - before);
            yByTime.put(moment.getKey(), y);
            y += moment.getValue() * LINE;
            before = moment.getKey();
        }
    }

    /** Returns all event times, each mapped to the largest number of text lines that one node needs at that time. */
    private TreeMap<Long, Integer> moments() {
        final TreeMap<Long, Integer> moments = new TreeMap<>();
        final Map<List<Long>, Integer> lines = new LinkedHashMap<>();
        for (final RunHistory.Flight flight : history.flights) {
            moments.putIfAbsent(flight.sentNs(), 0);
            if (flight.arrivesNs() <= history.lastNs()) {
                moments.putIfAbsent(flight.arrivesNs(), 0);
            }
        }
        history.entries.forEach(entry -> moments.putIfAbsent(entry.ns(), 0));
        history.notes.forEach(note -> moments.merge(
                note.ns(), lines.merge(List.of(note.ns(), (long) note.node()), 1, Integer::sum), Math::max));
        marks.forEach(mark ->
                moments.merge(mark.ns, lines.merge(List.of(mark.ns, (long) mark.node), 1, Integer::sum), Math::max));
        return moments;
    }

    private static double gap(final long ns) {
        return Math.min(ns / 1000.0 * PIXELS_PER_US, GAP_MAX);
    }

    /** Returns the first of the moments that does not fit into a height, or else the last. */
    private static long walk(final NavigableMap<Long, Integer> moments, final double height) {
        double usedHeight = 0;
        long ns = moments.firstKey();
        for (Long next = moments.higherKey(ns); next != null && usedHeight <= height; next = moments.higherKey(ns)) {
            usedHeight += gap(Math.abs(next - ns)) + moments.get(next) * LINE;
            ns = next;
        }
        return ns;
    }

    private boolean shows(final long ns) {
        return ns >= startNs && ns <= endNs;
    }

    /** Returns the y coordinate of the latest event at or before a time, or the top edge if there is none. */
    private double y(final long ns) {
        final Map.Entry<Long, Double> place = yByTime.floorEntry(ns);
        return place == null ? yByTime.firstEntry().getValue() : place.getValue();
    }

    private double x(final int node) {
        return LEFT + (node - 0.5) * columnWidth;
    }

    // SVG output

    private void columns(final double bottom) {
        for (int node = 1; node <= plan.nodes(); node++) {
            svg.line(x(node), TOP - 8, x(node), bottom - 20, new Svg.Pen("#9e9e9e", 1, "1 4"));
        }
    }

    private void headers(final double bottom) {
        for (int node = 1; node <= plan.nodes(); node++) {
            for (double y = TOP - 14; y < bottom; y += 620) {
                svg.box(x(node) - 24, y, "node " + node, "node", 48);
            }
        }
    }

    private void gaps() {
        Map.Entry<Long, Double> before = yByTime.firstEntry();
        double labelled = 0;
        for (final Map.Entry<Long, Double> place : yByTime.entrySet()) {
            final long pauseNs = place.getKey() - before.getKey();
            if (gap(pauseNs) >= GAP_MAX) {
                final double top = place.getValue() - GAP_MAX * 0.7;
                svg.bar(LEFT - 20, top, plan.nodes() * columnWidth + 40, GAP_MAX * 0.4, "#eeeeee");
                svg.text(
                        LEFT - 16, place.getValue() - GAP_MAX * 0.42, "pause", String.format("%.1f ms", pauseNs / 1e6));
            }
            if (place.getValue() - labelled >= LINE) {
                svg.text(8, place.getValue() + 4, "time", String.format("%.3f ms", place.getKey() / 1e6));
                labelled = place.getValue();
            }
            before = place;
        }
    }

    private void states() {
        for (int node = 1; node <= plan.nodes(); node++) {
            RingState state = null;
            double from = yByTime.firstEntry().getValue();
            for (final RunHistory.Entry entry : history.entries) {
                if (entry.node() == node && entry.ns() <= endNs) {
                    bar(node, state, from, y(entry.ns()));
                    from = y(entry.ns());
                    state = entry.state();
                }
            }
            bar(node, state, from, yByTime.lastEntry().getValue() + 12);
        }
    }

    private void bar(final int node, final RingState state, final double from, final double to) {
        if (state != null && to > from) {
            svg.bar(x(node) - 4, from, 8, to - from, colourOf(state));
        }
    }

    private static String colourOf(final RingState state) {
        return switch (state) {
            case OPERATIONAL -> "#4caf50";
            case GATHER -> "#ff9800";
            case COMMIT -> "#fdd835";
            case RECOVERY -> "#42a5f5";
        };
    }

    private void flights() {
        final Map<List<Long>, Set<String>> labels = new LinkedHashMap<>();
        for (final RunHistory.Flight flight : history.flights) {
            if (!shows(flight.sentNs())) {
                continue;
            }
            final Arrow arrow = Arrow.of(flight.type());
            final double fromX = x(flight.from());
            final double fromY = y(flight.sentNs());
            final double toX = x(flight.to());
            final boolean lost = flight.arrivesNs() == FaultyNetwork.NEVER;
            // A frame that arrives after the displayed range points past the bottom edge.
            final double toY = lost
                    ? fromY + 14
                    : flight.arrivesNs() > endNs ? yByTime.lastEntry().getValue() + 20 : y(flight.arrivesNs());
            final double edge = toX > fromX ? -5 : 5;
            if (lost) {
                svg.lost(fromX, fromY, fromX + (toX - fromX) * 0.3, fromY + 5, arrow.pen);
            } else {
                svg.arrow(fromX - edge, fromY, toX + edge, toY, arrow.pen);
                labels.computeIfAbsent(List.of(flight.sentNs(), (long) flight.from()), key -> new LinkedHashSet<>())
                        .add(flight.label());
            }
        }
        labels.forEach((key, texts) ->
                svg.text(x(key.getLast().intValue()) + 7, y(key.getFirst()) - 3, "label", shortened(texts)));
    }

    private static String shortened(final Set<String> texts) {
        final List<String> all = List.copyOf(texts);
        return all.size() <= 3
                ? String.join(" ", all)
                : all.getFirst() + " .. " + String.join(" ", all.subList(all.size() - 2, all.size()));
    }

    private void notes() {
        final Map<List<Long>, Integer> lines = new LinkedHashMap<>();
        for (final RunHistory.Note note : history.notes) {
            if (shows(note.ns())) {
                final double y = y(note.ns())
                        + LINE * (lines.merge(List.of(note.ns(), (long) note.node()), 1, Integer::sum) - 1);
                if (note.node() == 0) {
                    svg.line(LEFT - 20, y, LEFT + plan.nodes() * columnWidth, y, new Svg.Pen("#d32f2f", 1.2, "8 4"));
                    svg.box(LEFT, y - 7, note.text(), "fault", 0);
                } else {
                    final String style = note.kind().name().toLowerCase(Locale.ROOT);
                    svg.box(x(note.node()) + 8, y - 5, note.text(), style, 0);
                }
            }
        }
    }

    private void marks() {
        for (final Mark mark : marks) {
            if (shows(mark.ns)) {
                svg.circle(x(mark.node), y(mark.ns), 9);
                svg.box(x(mark.node) - 34, y(mark.ns) - 6, "(" + mark.number + ")", "mark", 0);
            }
        }
    }

    private void legend(final double y) {
        double x = 12;
        for (final RingState state : RingState.values()) {
            svg.bar(x, y - 9, 10, 11, colourOf(state));
            svg.text(x + 14, y, "small", state.toString().toLowerCase(Locale.ROOT));
            x += 96;
        }
        for (final Arrow arrow : Arrow.values()) {
            svg.arrow(x, y - 4, x + 26, y - 4, arrow.pen);
            svg.text(x + 31, y, "small", arrow.name);
            x += 116;
        }
        x = 12;
        svg.lost(x, y + 12, x + 22, y + 12, new Svg.Pen("#78909c", 1, ""));
        svg.text(x + 31, y + 16, "small", "lost");
        svg.box(x + 96, y + 7, "fault", "fault", 0);
        svg.box(x + 160, y + 7, "transitional configuration {members}", "transitional", 0);
        svg.box(x + 396, y + 7, "regular configuration {members}", "regular", 0);
        svg.circle(x + 622, y + 12, 7);
        svg.text(x + 636, y + 16, "small", "event of the witness; no bar: the node is down");
    }
}
