package org.gatun.tools.top;

import static org.gatun.tools.text.TerminalText.printable;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.gatun.client.CpgIterationEntry;
import org.gatun.ipc.api.RingId;
import org.gatun.tools.observe.ClusterHealth;
import org.gatun.tools.observe.DurationHistogram;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.status.RecentChanges;
import org.gatun.tools.text.TerminalText;

/**
 * Renders the screen of {@code gatun top} as rows of text: the current state of an engine and its ring, and rates
 * between two snapshots.
 */
public final class TopView {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("HH:mm:ss").withZone(ZoneId.systemDefault());
    /** The format for times that may be weeks in the past. */
    private static final DateTimeFormatter DAY_AND_TIME =
            DateTimeFormatter.ofPattern("d MMM HH:mm", Locale.ENGLISH).withZone(ZoneId.systemDefault());

    private static final double NANOS_PER_S = 1e9;
    private static final double MICROS_PER_MS = 1e3;
    private static final double MILLIS_PER_S = 1e3;
    private static final double KILO = 1e3;
    private static final int NAME_WIDTH = 14;
    private static final int GROUP_WIDTH = 27;
    private static final double P99 = 0.99;
    /** Number of pings that may still be in flight and are not counted as lost. */
    private static final int PINGS_IN_FLIGHT = 1;

    private final EngineState before;
    private final EngineState now;
    private final List<ScreenRow> rows = new ArrayList<>();

    private TopView(final EngineState before, final EngineState now) {
        this.before = before;
        this.now = now;
    }

    /** Renders the current state, with rates since {@code before}, which may be the same snapshot. */
    public static List<ScreenRow> of(
            final EngineState before,
            final EngineState now,
            final List<RecentChanges.Change> changes,
            final Instant time) {
        final TopView view = new TopView(before, now);
        view.addRing(time);
        view.addWork();
        // The history precedes the nodes, which may fill the screen.
        view.addChanges(changes);
        view.addNodes();
        view.addGroups();
        return view.rows;
    }

    /** Renders the screen for an engine whose state could not be read. */
    public static List<ScreenRow> of(final ClusterHealth health, final Instant time) {
        final List<ScreenRow> rows = new ArrayList<>(problems(health));
        rows.addFirst(ScreenRow.title(health.severity(), TIME.format(time)));
        return rows;
    }

    private static List<ScreenRow> problems(final ClusterHealth health) {
        return health.problems().stream()
                .map(problem -> new ScreenRow(TerminalText.fit(problem.text()), ScreenRow.Style.BAD))
                .toList();
    }

    private void addRing(final Instant time) {
        final ClusterHealth health = ClusterHealth.of(now);
        final String cluster = now.text("totem.cluster_name");
        rows.add(ScreenRow.title(
                health.severity(),
                text(
                        "%s %s  node %s  ring %s",
                        TIME.format(time),
                        printable(cluster.isEmpty() ? "cluster" : cluster),
                        Integer.toUnsignedString(now.localNodeId()),
                        now.ring().map(RingId::toString).orElse("?"))));
        rows.add(ScreenRow.plain("%s", now.summary()).withStyle(!now.isQuorate()));
        rows.addAll(problems(health));
    }

    private void addChanges(final List<RecentChanges.Change> changes) {
        rows.add(ScreenRow.heading("RECENT MEMBERSHIP CHANGES"));
        RecentChanges.lines(changes).forEach(line -> rows.add(ScreenRow.plain("%s", line)));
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
                                + DAY_AND_TIME.format(
                                        Instant.ofEpochMilli((long) now.number("stats.schedmiss.0.timestamp")))));
    }

    private void addNodes() {
        rows.add(ScreenRow.heading(
                "%10s %-14s %-6s %4s %-4s %7s %7s %4s %7s %7s",
                "NODE", "NAME", "STATE", "LINK", "", "PING ms", "MAX ms", "LOST", "OUT B/s", "IN B/s"));
        now.nodes().forEach((id, name) -> {
            final boolean isMember = now.members().contains(id);
            final String node = text(
                    "%10s %-14s %-6s",
                    Integer.toUnsignedString(id),
                    cut(printable(name), NAME_WIDTH),
                    id == now.localNodeId() ? "local" : isMember ? "member" : "GONE");
            final List<EngineState.Link> links = now.peerLinks(id);
            if (links.isEmpty()) {
                rows.add(ScreenRow.plain("%s", node).withStyle(!isMember));
            }
            for (final EngineState.Link link : links) {
                rows.add(ScreenRow.plain(
                                "%s %4d %-4s %7.2f %7.2f %3.0f%% %7s %7s",
                                link == links.getFirst() ? node : " ".repeat(node.length()),
                                link.number(),
                                link.isDegraded() ? "POOR" : link.isConnected() ? "up" : "DOWN",
                                link.statistic("latency_ave") / MICROS_PER_MS,
                                link.statistic("latency_max") / MICROS_PER_MS,
                                lostPercent(link.prefix()),
                                rate(link.prefix() + "tx_total_bytes"),
                                rate(link.prefix() + "rx_total_bytes"))
                        .withStyle(!isMember || !link.isConnected() || link.isDegraded()));
            }
        });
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

    private void addGroups() {
        final Map<String, TreeSet<String>> groups = new TreeMap<>();
        for (final CpgIterationEntry process : now.processes()) {
            groups.computeIfAbsent(printable(process.groupName()), name -> new TreeSet<>())
                    .add(Integer.toUnsignedString(process.nodeId()) + ":" + Integer.toUnsignedString(process.pid()));
        }
        rows.add(ScreenRow.heading("%-27s %7s %s", "GROUP", "MEMBERS", "NODE:PROCESS"));
        groups.forEach((name, members) -> rows.add(
                ScreenRow.plain("%-27s %7d %s", cut(name, GROUP_WIDTH), members.size(), String.join(" ", members))));
    }

    private double increase(final String key) {
        // A counter decreases if it was cleared or the engine restarted.
        return Math.max(0, now.number(key) - before.number(key));
    }

    private String rate(final String key) {
        final double seconds = (now.atNs() - before.atNs()) / NANOS_PER_S;
        return seconds <= 0 ? "0" : number(increase(key) / seconds);
    }

    private double lostPercent(final String link) {
        final double pings = increase(link + "tx_ping_packets");
        final double lost = pings - increase(link + "rx_pong_packets") - PINGS_IN_FLIGHT;
        return lost <= 0 ? 0 : 100 * lost / pings;
    }

    /** Formats a number with an SI suffix, in at most six characters. */
    private static String number(final double value) {
        final String units = " kMGT";
        double rest = value;
        int unit = 0;
        while (rest >= 10 * KILO && unit < units.length() - 1) {
            rest /= KILO;
            unit++;
        }
        return text("%.0f%s", rest, units.substring(unit, unit + 1).strip());
    }

    private static String time(final double seconds) {
        return seconds < 1 ? text("%.2f ms", seconds * MILLIS_PER_S) : text("%.1f s", seconds);
    }

    /** Shortens a name in the middle, because either end may distinguish it. */
    private static String cut(final String name, final int width) {
        return name.length() > width
                ? name.substring(0, width / 2) + '~' + name.substring(name.length() - (width - 1) / 2)
                : name;
    }

    private static String text(final String format, final Object... values) {
        return String.format(Locale.ROOT, format, values);
    }
}
