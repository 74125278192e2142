package org.gatun.tools.latency;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.engine.transport.LinkReport;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.observe.LinkMatrix;
import org.gatun.tools.text.Json;
import org.gatun.tools.text.TerminalText;

/** Formats a measurement, beside the round trips of the engine's knet links. Not thread-safe. */
public final class LatencyReport {
    private static final List<Integer> PERCENTILES = List.of(50, 90, 99);
    private static final int MAX = 100;
    private static final int MAX_LABEL_WIDTH = 24;
    private static final String NONE = "-";

    private final LatencyResult result;
    private final EngineState engine;
    private final LinkMatrix matrix;
    /** The other nodes that are in the ring or ran a probe. */
    private final SortedSet<Integer> others = new TreeSet<>(Integer::compareUnsigned);

    private final LatencySamples allRoundTrips = new LatencySamples();

    /** Creates a report with the local engine's state after the measurement. */
    public LatencyReport(final LatencyResult result, final EngineState engine) {
        this.result = result;
        this.engine = engine;
        matrix = new LinkMatrix(engine);
        others.addAll(engine.members());
        others.addAll(result.peers().keySet());
        others.remove(engine.localNodeId());
        result.peers().values().forEach(peer -> allRoundTrips.add(peer.roundTrips()));
    }

    private static String engineName(final boolean isGatun) {
        return isGatun ? "Gatun" : "corosync";
    }

    private String transport() {
        return engine.text("totem.transport").isEmpty() ? "knet" : engine.text("totem.transport");
    }

    private Optional<LatencyResult.Peer> peer(final int nodeId) {
        return Optional.ofNullable(result.peers().get(nodeId));
    }

    private static Optional<Double> percentileMs(final LatencySamples samples, final int percentile) {
        final int needed = percentile == MAX ? 1 : LatencySamples.needed(percentile);
        return samples.count() < needed ? Optional.empty() : Optional.of(samples.percentileMs(percentile));
    }

    private List<LinkReport> links(final int nodeId) {
        return matrix.links(engine.localNodeId(), nodeId);
    }

    /**
     * Returns the average round trip of a link's pings, as {@code gatun status} shows it. libknet's {@code latency_min} and
     * {@code latency_max} are of no use: they are the extremes of its average, and not of the pings.
     */
    private static Optional<Double> roundTripMs(final LinkReport link) {
        return link.rttUs() == LinkReport.NONE ? Optional.empty() : Optional.of(link.rttUs() / 1000.0);
    }

    private static String text(final Optional<Double> ms, final String whenEmpty) {
        return ms.map(value -> String.format(Locale.ROOT, value < 100 ? "%.3f" : "%.0f", value))
                .orElse(whenEmpty);
    }

    /** Returns the lines of the table, with one row for own delivery and one for each other node. */
    public List<String> table() {
        final int width = Stream.concat(others.stream(), Stream.of(engine.localNodeId()))
                .mapToInt(id -> label(id).length())
                .reduce("all of these".length(), Math::max);
        final String format = "%-" + (width + 2) + "s %-8s %7s %7s %7s %7s %7s  %s";
        final List<String> lines = new ArrayList<>();
        final boolean hasLinks = others.stream().anyMatch(id -> !links(id).isEmpty());
        lines.add(
                format.formatted("ms", "ENGINE", "SAMPLES", "P50", "P90", "P99", "MAX", hasLinks ? "LINK: PING" : ""));
        lines.add("Own delivery");
        lines.add(row(format, label(engine.localNodeId()), engineName(engine.isGatun()), result.own(), ""));
        if (!others.isEmpty()) {
            lines.add("Round trip to");
        }
        for (final int id : others) {
            lines.add(row(
                    format,
                    label(id),
                    peer(id).map(peer -> engineName(peer.isGatun())).orElse(NONE),
                    peer(id).map(LatencyResult.Peer::roundTrips).orElseGet(LatencySamples::new),
                    links(id).stream()
                            .map(link -> link.number() + ": " + text(roundTripMs(link), "down"))
                            .collect(Collectors.joining("  "))));
        }
        if (result.peers().size() > 1) {
            lines.add(row(format, "all of these", "", allRoundTrips, ""));
        }
        return lines.stream().map(String::stripTrailing).toList();
    }

    private String label(final int nodeId) {
        return TerminalText.cut(engine.label(nodeId), MAX_LABEL_WIDTH);
    }

    private static String row(
            final String format,
            final String label,
            final String engineName,
            final LatencySamples samples,
            final String links) {
        final List<Object> cells = new ArrayList<>(List.of("  " + label, engineName, samples.count()));
        PERCENTILES.forEach(percentile -> cells.add(text(percentileMs(samples, percentile), NONE)));
        cells.add(text(percentileMs(samples, MAX), NONE));
        cells.add(links);
        return format.formatted(cells.toArray());
    }

    /** Returns one sentence or two for each gap in the table, and for each event that affected its figures. */
    public List<String> notes() {
        final List<String> notes = new ArrayList<>();
        if (result.isStalled()) {
            notes.add(
                    "The ring had stalled when the measurement ended; see gatun status. Missing messages count with the "
                            + "time that they had taken by then, so the figures are too low.");
        }
        if (result.ringChanges() > 0) {
            notes.add("The ring changed during the measurement, and the figures include that delay; see "
                    + (engine.isGatun() ? "gatun why." : "corosync's log."));
        }
        others.stream()
                .flatMap(id -> links(id).stream())
                .filter(link -> link.state() == LinkReport.State.DEGRADED)
                .forEach(link -> notes.add("Link " + link.number() + " to " + engine.label(link.nodeId())
                        + " is degraded, with " + link.lossPercent()
                        + "% loss. Its ping is from when that was detected; see gatun status."));
        result.peers().forEach((id, peer) -> {
            peer.leftAfter()
                    .ifPresent(after ->
                            notes.add(engine.label(id) + " left the measurement after " + after.toSeconds() + " s."));
            if (peer.roundTrips().missing() > 0 && !result.isStalled()) {
                notes.add(engine.label(id) + " did not reply to "
                        + peer.roundTrips().missing()
                        + " of the requests. They count with the time that was spent waiting for them.");
            }
        });
        final List<Integer> absent =
                others.stream().filter(id -> peer(id).isEmpty()).toList();
        if (!absent.isEmpty()) {
            notes.add("No round trip to " + engine.labels(absent) + ": run gatun latency there at the same time.");
        }
        if (result.lateRequests() > 0) {
            notes.add(
                    result.lateRequests() + " of " + result.own().count()
                            + " requests were sent late, because of a stall, backpressure or a busy CPU. The figures include that wait.");
        }
        final long fewest = result.peers().values().stream()
                .mapToLong(peer -> peer.roundTrips().count())
                .reduce(result.own().count(), Math::min);
        PERCENTILES.stream()
                .filter(percentile -> fewest < LatencySamples.needed(percentile))
                .findFirst()
                .ifPresent(percentile -> notes.add("P" + percentile + " needs " + LatencySamples.needed(percentile)
                        + " samples. A percentile with too few is not shown: raise --seconds."));
        if (!"knet".equals(transport())) {
            notes.add("The transport " + transport() + " does not measure its links. Use ping for their round trip.");
        }
        return notes.stream().map(TerminalText::printable).toList();
    }

    /** Returns the figures and notes as JSON, without the percentiles that have too few samples. */
    public Json json() {
        return node(engine.localNodeId())
                .put("engine", engineName(engine.isGatun()))
                .put("transport", transport())
                .put("complete", result.isComplete())
                .put("ring_changes", result.ringChanges())
                .put("late_requests", result.lateRequests())
                .put("own_delivery", json(result.own()))
                .put("round_trip", json(allRoundTrips))
                .put("peers", others.stream().map(this::peerJson))
                .put("notes", notes());
    }

    private Json node(final int nodeId) {
        return new Json().put("id", nodeId).put("name", engine.nodes().getOrDefault(nodeId, ""));
    }

    private Json peerJson(final int nodeId) {
        return node(nodeId)
                .put("engine", peer(nodeId).map(peer -> engineName(peer.isGatun())))
                .put("round_trip", peer(nodeId).map(peer -> json(peer.roundTrips())))
                .put(
                        "links",
                        links(nodeId).stream()
                                .map(link ->
                                        new Json().put("number", link.number()).put("rtt_ms", roundTripMs(link))));
    }

    private static Json json(final LatencySamples samples) {
        final Json json = new Json().put("samples", samples.count()).put("missing", samples.missing());
        PERCENTILES.forEach(percentile -> json.put("p" + percentile + "_ms", percentileMs(samples, percentile)));
        return json.put("max_ms", percentileMs(samples, MAX));
    }
}
