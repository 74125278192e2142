package org.gatun.tools.top;

import static org.gatun.tools.text.TerminalText.number;
import static org.gatun.tools.text.TerminalText.printable;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.ipc.api.RingId;
import org.gatun.natives.linux.Clock;
import org.gatun.tools.health.ClusterHealth;
import org.gatun.tools.health.QuorumDevice;
import org.gatun.tools.observe.DurationHistogram;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.observe.LinkMatrix;
import org.gatun.tools.observe.ProcessGroup;
import org.gatun.tools.status.GroupTable;
import org.gatun.tools.status.HostIdentity;
import org.gatun.tools.status.NodeTable;
import org.gatun.tools.status.ProblemOnsets;
import org.gatun.tools.status.RecentChanges;
import org.gatun.tools.status.ScreenRow;
import org.gatun.tools.text.TerminalText;

/**
 * Renders the screen of {@code gatun top} as rows of text: the current state of an engine and its ring, and rates
 * between two snapshots.
 */
public final class TopView {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss");
    /** The format for times that may be weeks in the past. */
    private static final DateTimeFormatter DAY_AND_TIME = DateTimeFormatter.ofPattern("d MMM HH:mm", Locale.ENGLISH);

    private static final double NANOS_PER_S = 1e9;
    private static final double MICROS_PER_MS = 1e3;
    private static final double MILLIS_PER_S = 1e3;
    private static final double P99 = 0.99;

    private final EngineState before;
    private final EngineState now;
    private final int width;
    private final List<ScreenRow> rows = new ArrayList<>();

    private TopView(final EngineState before, final EngineState now, final int width) {
        this.before = before;
        this.now = now;
        this.width = width;
    }

    /**
     * Renders the current state in {@code width} columns, with rates since {@code before}, which may be the same
     * snapshot.
     */
    public static List<ScreenRow> of(
            final EngineState before,
            final EngineState now,
            final List<RecentChanges.Change> changes,
            final Instant time,
            final int width) {
        final TopView view = new TopView(before, now, width);
        view.addRing(time);
        view.addWork();
        // The history precedes the nodes, which may fill the screen.
        view.addChanges(changes);
        view.addNodes();
        view.rows.addAll(GroupTable.of(ProcessGroup.of(now), width));
        return view.rows;
    }

    /** Renders the screen for an engine whose state could not be read. */
    public static List<ScreenRow> of(
            final ClusterHealth health, final HostIdentity identity, final Instant time, final int width) {
        final List<ScreenRow> rows = new ArrayList<>();
        health.problems().forEach(problem -> rows.addAll(wrap(problem, width)));
        rows.addFirst(ScreenRow.title(health.severity(), TIME.format(Clock.localTime(time)) + ' ' + identity.line()));
        return rows;
    }

    private static List<ScreenRow> wrap(final ClusterHealth.Problem problem, final int width) {
        return TerminalText.wrap(printable(problem.text()), width)
                .map(line -> new ScreenRow(line, ScreenRow.Style.BAD))
                .toList();
    }

    private void addRing(final Instant time) {
        final ClusterHealth health = ClusterHealth.of(now);
        final String cluster = now.text("totem.cluster_name");
        rows.add(ScreenRow.title(
                health.severity(),
                text(
                        "%s %s  node %s  ring %s",
                        TIME.format(Clock.localTime(time)),
                        printable(cluster.isEmpty() ? "cluster" : cluster),
                        Integer.toUnsignedString(now.localNodeId()),
                        now.ring().map(RingId::toString).orElse("?"))));
        rows.add(ScreenRow.plain("%s", now.summary()).withStyle(!now.isQuorate()));
        QuorumDevice.of(now).ifPresent(device -> rows.add(ScreenRow.plain("%s", printable(device.summary()))));
        for (final ClusterHealth.Problem problem : health.problems()) {
            rows.addAll(wrap(problem, width));
            ProblemOnsets.recorded(problem, now).ifPresent(onset -> rows.add(ScreenRow.plain("%s", onset.line())));
        }
        health.caveat().ifPresent(caveat -> rows.add(ScreenRow.plain("%s: C corosync, or no reply", caveat)));
    }

    private void addChanges(final List<RecentChanges.Change> changes) {
        rows.add(ScreenRow.heading("RECENT CHANGES"));
        RecentChanges.lines(changes).stream()
                .flatMap(line -> TerminalText.wrap(line, width))
                .forEach(line -> rows.add(ScreenRow.plain("%s", line)));
    }

    private void addWork() {
        final DurationHistogram rotations = DurationHistogram.parse(
                        now.statistics().get("stats.engine.token_rotations"))
                .since(DurationHistogram.parse(before.statistics().get("stats.engine.token_rotations")));
        rows.add(ScreenRow.plain(
                "Token     %s, timeout %s ms, lost %.0f",
                rotations.count() == 0
                        ? text("every %.0f ms", now.number("stats.srp.mtt_rx_token"))
                        : text(
                                "every %s, 99 %% within %s",
                                time(rotations.meanSeconds()), time(rotations.quantileSeconds(P99))),
                now.text("runtime.config.totem.token"),
                now.number("stats.srp.operational_token_lost")));
        rows.add(ScreenRow.plain(
                "Messages  %s/s sent, %s/s received, %s/s retransmitted, %.0f queued",
                rate("stats.srp.mcast_tx"),
                rate("stats.srp.mcast_rx"),
                rate("stats.srp.mcast_retx"),
                now.number("stats.srp.avg_backlog_calc")));
        addTraffic();
        final double pauseMs = now.number("stats.schedmiss.0.delay");
        rows.add(ScreenRow.plain(
                "Pauses    %s%s",
                now.statistics().containsKey("stats.engine.max_cycle_time_us")
                        ? "longest " + time(now.number("stats.engine.max_cycle_time_us") / MICROS_PER_MS / MILLIS_PER_S)
                                + ", " + number(now.number("stats.engine.slow_cycles")) + " above 10 ms; "
                        : "",
                pauseMs == 0
                        ? "none near the token timeout"
                        : "last " + time(pauseMs / MILLIS_PER_S) + " on "
                                + DAY_AND_TIME.format(Clock.localTime(
                                        Instant.ofEpochMilli((long) now.number("stats.schedmiss.0.timestamp"))))));
    }

    /** Adds the traffic of each link number, summed over all peers. */
    private void addTraffic() {
        final Map<Integer, List<EngineState.Link>> links = now.nodes().keySet().stream()
                .flatMap(id -> now.peerLinks(id).stream())
                .collect(Collectors.groupingBy(EngineState.Link::number, TreeMap::new, Collectors.toList()));
        links.forEach((number, peers) -> rows.add(ScreenRow.plain(
                "Link %d    %s bytes/s sent, %s bytes/s received",
                number,
                rate(peers.stream().map(link -> link.prefix() + "tx_total_bytes")),
                rate(peers.stream().map(link -> link.prefix() + "rx_total_bytes")))));
    }

    private void addNodes() {
        rows.addAll(NodeTable.of(now, new LinkMatrix(before, now), width));
        for (final int id : now.nodes().keySet()) {
            now.links(id).stream().filter(EngineState.Link::isDegraded).forEach(this::addDegradation);
        }
    }

    /** Adds the figures of a degraded link, split so that they fit a terminal of 80 columns. */
    private void addDegradation(final EngineState.Link link) {
        final String[] parts = link.degradation().split("(?<=degraded:) |(?<=,) (?=round trip)");
        for (int i = 0; i < parts.length; i++) {
            rows.add(ScreenRow.plain(i == 0 ? "%s" : "  %s", parts[i]).withStyle(true));
        }
    }

    private String rate(final String key) {
        return rate(Stream.of(key));
    }

    private String rate(final Stream<String> keys) {
        final double seconds = (now.atNs() - before.atNs()) / NANOS_PER_S;
        return seconds <= 0
                ? "0"
                : number(keys.mapToDouble(key -> now.increase(key, before)).sum() / seconds);
    }

    private static String time(final double seconds) {
        return seconds < 1 ? text("%.2f ms", seconds * MILLIS_PER_S) : text("%.1f s", seconds);
    }

    private static String text(final String format, final Object... values) {
        return String.format(Locale.ROOT, format, values);
    }
}
