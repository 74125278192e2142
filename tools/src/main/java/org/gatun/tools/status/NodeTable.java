package org.gatun.tools.status;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.gatun.engine.transport.LinkReport;
import org.gatun.tools.health.LinkProblems;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.observe.LinkMatrix;
import org.gatun.tools.text.TerminalText;

/**
 * Renders the nodes and the matrix of their links, for {@code gatun status} and {@code gatun top}. If the figures of all
 * links do not fit the terminal's width, each pair of nodes gets one symbol, and each node its worst figures.
 */
public final class NodeTable {
    /** The word for whatever no engine has reported. */
    static final String UNKNOWN = "UNKNOWN";

    private static final int NAME_WIDTH = 14;
    private static final int MAX_DEGRADED_LISTED = 3;
    private static final double MICROS_PER_MS = 1e3;

    private final EngineState state;
    private final LinkMatrix matrix;
    private final SortedMap<Integer, String> nodes;
    private final int idWidth;
    private final String nodeFormat;

    private NodeTable(final EngineState state, final LinkMatrix matrix, final int maxNameWidth) {
        this.state = state;
        this.matrix = matrix;
        nodes = state.nodes();
        nodes.replaceAll((id, name) -> TerminalText.cut(name, maxNameWidth));
        idWidth =
                nodes.isEmpty() ? 1 : Integer.toUnsignedString(nodes.lastKey()).length();
        final int nameWidth = nodes.values().stream().mapToInt(String::length).reduce("NAME".length(), Math::max);
        nodeFormat = "%" + Math.max("NODE".length(), idWidth) + "s  %-" + nameWidth + "s  %-7s";
    }

    /** Returns the most detailed table that fits a number of columns, or else the narrowest. */
    public static List<ScreenRow> of(final EngineState state, final LinkMatrix matrix, final int width) {
        final NodeTable table = new NodeTable(state, matrix, NAME_WIDTH);
        List<ScreenRow> rows = new NodeTable(state, matrix, width).figures();
        rows = fits(rows, width) ? rows : table.figures();
        if (!matrix.numbers().isEmpty()) {
            rows = fits(rows, width) ? rows : table.symbols(" ");
            rows = fits(rows, width) ? rows : table.symbols("");
            state.linksInUse().stream()
                    .flatMap(line -> TerminalText.wrap(TerminalText.printable(line), width))
                    .map(line -> ScreenRow.plain("%s", line))
                    .forEach(rows::add);
            table.addDegraded(rows, width);
        }
        return rows;
    }

    private static boolean fits(final List<ScreenRow> rows, final int width) {
        return rows.stream().allMatch(row -> row.text().length() <= width);
    }

    private List<ScreenRow> figures() {
        final List<ScreenRow> rows = new ArrayList<>();
        if (matrix.numbers().isEmpty()) {
            rows.add(ScreenRow.heading("%s", heading()));
            nodes.keySet().forEach(id -> rows.add(row(id, node(id), /* hasFaultyLink= */ false)));
            return rows;
        }
        // A cell is as wide as "0.25 10%" or DEGRADED, so that the layout is stable.
        rows.add(ScreenRow.heading("%s  LINK%s", heading(), columns(to -> " %8s".formatted("TO " + id(to)))));
        for (final int from : nodes.keySet()) {
            // Only the silence of a member is remarkable.
            final String absent = state.members().contains(from) ? UNKNOWN : "?";
            for (final int number : matrix.numbers()) {
                final String cells =
                        columns(to -> " %8s".formatted(to == from ? "-" : cell(matrix.link(from, to, number), absent)));
                rows.add(row(
                        from,
                        "%s  %4s%s"
                                .formatted(number == matrix.numbers().getFirst() ? node(from) : blank(), number, cells),
                        matrix.entries(from).anyMatch(entry -> entry.link().number() == number && isFaulty(entry))));
            }
        }
        rows.add(ScreenRow.plain("Each link from row to column: round trip in ms, and ping loss"));
        return rows;
    }

    private static String cell(final Optional<LinkReport> link, final String absent) {
        return link.map(known -> known.state() == LinkReport.State.UP
                        ? (millis(known.rttUs()) + ' ' + percent(known.lossPercent())).strip()
                        : known.state().name())
                .orElse(absent);
    }

    private List<ScreenRow> symbols(final String gap) {
        final List<ScreenRow> rows = new ArrayList<>();
        final Set<Integer> suspects = new LinkProblems(state, matrix).suspects();
        // The ids of the columns read downwards.
        for (int i = 0; i < idWidth; i++) {
            final int digit = i;
            final String digits =
                    columns(to -> gap + ("%" + idWidth + "s").formatted(id(to)).charAt(digit));
            rows.add(
                    i < idWidth - 1
                            ? ScreenRow.heading("%s %s", blank(), digits)
                            : ScreenRow.heading("%s %s  MAX ms LOSS", heading(), digits));
        }
        for (final int from : nodes.keySet()) {
            final String text = "%s %s  %6s %4s"
                    .formatted(
                            node(from),
                            columns(to -> gap + (to == from ? '-' : symbol(matrix.links(from, to)))),
                            millis(highest(from, LinkReport::rttUs)),
                            percent(highest(from, LinkReport::lossPercent)));
            rows.add(row(from, text, suspects.contains(from)));
        }
        rows.add(ScreenRow.plain("Row to column:  . up  o up, but a link DOWN  ! DEGRADED  X all DOWN  ? " + UNKNOWN));
        return rows;
    }

    private static char symbol(final List<LinkReport> links) {
        final List<LinkReport.State> states =
                links.stream().map(LinkReport::state).toList();
        if (states.contains(LinkReport.State.DEGRADED)) {
            return '!';
        }
        if (states.contains(LinkReport.State.DOWN)) {
            return states.contains(LinkReport.State.UP) ? 'o' : 'X';
        }
        return states.isEmpty() ? '?' : '.';
    }

    private long highest(final int from, final ToLongFunction<LinkReport> figure) {
        return matrix.entries(from)
                .map(LinkMatrix.Entry::link)
                .mapToLong(figure)
                .reduce(LinkReport.NONE, Math::max);
    }

    /** Adds the figures of the worst degraded links, for which their cells have no space. */
    private void addDegraded(final List<ScreenRow> rows, final int width) {
        matrix.entries()
                .filter(entry -> entry.link().state() == LinkReport.State.DEGRADED)
                .sorted(Comparator.comparingLong(entry -> -entry.link().lossPercent()))
                .limit(MAX_DEGRADED_LISTED)
                .map(entry -> "Link %s from node %s to node %s is DEGRADED: %s"
                        .formatted(
                                entry.link().number(),
                                id(entry.from()),
                                id(entry.link().nodeId()),
                                symptom(entry.link())))
                .forEach(text -> rows.add(new ScreenRow(TerminalText.fit(text, width), ScreenRow.Style.BAD)));
    }

    /** A degraded link is up. If it lost every ping, it was measured in an outage, or with packets that are too long for it. */
    private static String symptom(final LinkReport link) {
        return link.lossPercent() == 100
                ? "up now, but failed its last test"
                : millis(link.rttUs()) + " ms, " + percent(link.lossPercent()) + " loss";
    }

    /** A missing node has its own row highlighted, and not also those of all members. */
    private boolean isFaulty(final LinkMatrix.Entry entry) {
        return entry.link().state() != LinkReport.State.UP
                && state.members().contains(entry.link().nodeId());
    }

    private ScreenRow row(final int id, final String text, final boolean hasFaultyLink) {
        return ScreenRow.plain("%s", text)
                .withStyle(hasFaultyLink || !state.members().contains(id));
    }

    private String columns(final Function<Integer, String> cell) {
        return nodes.keySet().stream().map(cell).collect(Collectors.joining());
    }

    private String heading() {
        return nodeFormat.formatted("NODE", "NAME", "STATE");
    }

    private String blank() {
        return nodeFormat.formatted("", "", "");
    }

    private String node(final int id) {
        final String role =
                id == state.localNodeId() ? "local" : state.members().contains(id) ? "member" : "MISSING";
        return nodeFormat.formatted(id(id), nodes.get(id), role);
    }

    private static String id(final int nodeId) {
        return Integer.toUnsignedString(nodeId);
    }

    /** Formats microseconds as milliseconds, in four characters below ten seconds. */
    private static String millis(final long micros) {
        final double millis = micros / MICROS_PER_MS;
        final int decimals = millis < 9.995 ? 2 : millis < 99.95 ? 1 : 0;
        return micros == LinkReport.NONE ? "" : String.format(Locale.ROOT, "%." + decimals + "f", millis);
    }

    private static String percent(final long loss) {
        return loss == LinkReport.NONE ? "" : loss + "%";
    }
}
