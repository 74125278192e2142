package org.gatun.tools.metrics;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.gatun.client.CmapValue;
import org.gatun.engine.service.history.HistoryKeys;
import org.gatun.engine.service.history.RingChange;
import org.gatun.ipc.api.RingId;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.text.Json;
import org.gatun.tools.why.MembershipTimeline;
import org.gatun.tools.why.TimelineEntry;
import tools.jackson.core.JsonGenerator;

/**
 * Builds the JSON document for the ring status page. The membership history comes from the engine if it records one, as
 * Gatun does, and otherwise from the rings observed by {@link #observe}. Not thread-safe.
 */
final class RingStatusJson {
    private static final int CHANGES_MAX = 32;
    private static final double MICROS_PER_MS = 1e3;

    /** A membership change, with the time at which the new ring was formed or first observed. */
    private record Change(String ring, Instant at, Collection<Integer> members, String text) {}

    private final Deque<Change> seen = new ArrayDeque<>();

    /** Records the current ring if it has changed. */
    void observe(final EngineState state, final Instant now) {
        final String ring = state.ring().map(RingId::toString).orElse("");
        if (seen.isEmpty() || !seen.getLast().ring().equals(ring)) {
            seen.add(new Change(ring, now, state.members(), "members " + ids(state.members())));
            if (seen.size() > CHANGES_MAX) {
                seen.remove();
            }
        }
    }

    String of(final EngineState state, final Instant now) {
        return Json.object(json -> write(json, state, now));
    }

    private void write(final JsonGenerator json, final EngineState state, final Instant now) {
        json.writeStringProperty("now", now.toString())
                .writeStringProperty("cluster", state.text("totem.cluster_name"))
                .writeStringProperty("ring", state.ring().map(RingId::toString).orElse(""))
                .writeBooleanProperty("quorate", state.isQuorate())
                .writeArrayPropertyStart("nodes");
        state.nodes().forEach((id, name) -> {
            json.writeStartObject()
                    .writeNumberProperty("id", Integer.toUnsignedLong(id))
                    .writeStringProperty("name", name)
                    .writeBooleanProperty("local", id == state.localNodeId())
                    .writeBooleanProperty("member", state.members().contains(id))
                    .writeArrayPropertyStart("links");
            for (final EngineState.Link link : state.links(id)) {
                json.writeStartObject()
                        .writeNumberProperty("number", link.number())
                        .writeBooleanProperty("up", link.isConnected())
                        .writeBooleanProperty("degraded", link.isDegraded())
                        .writeNumberProperty("ping_ms", link.statistic("latency_ave") / MICROS_PER_MS)
                        .writeEndObject();
            }
            json.writeEndArray().writeEndObject();
        });
        json.writeEndArray().writeArrayPropertyStart("link_findings");
        state.nodes().keySet().forEach(id -> state.linkFindings(id).forEach(json::writeString));
        json.writeEndArray().writeArrayPropertyStart("changes");
        for (final Change change : changes(state)) {
            json.writeStartObject()
                    .writeStringProperty("at", change.at().toString())
                    .writeStringProperty("ring", change.ring())
                    .writeStringProperty("text", change.text())
                    .writeArrayPropertyStart("members");
            change.members().forEach(id -> json.writeNumber(Integer.toUnsignedLong(id)));
            json.writeEndArray().writeEndObject();
        }
        json.writeEndArray();
    }

    /** Returns the error document for an unreachable engine. */
    static String none(final String reason) {
        return Json.object(json -> json.writeStringProperty("error", reason));
    }

    private Collection<Change> changes(final EngineState state) {
        final CmapValue record =
                state.statistics().get(HistoryKeys.KEYS + Integer.toUnsignedString(state.localNodeId()));
        if (record == null) {
            return seen;
        }
        final List<RingChange> changes = RingChange.parseAll(record.toString());
        final Map<String, String> texts = MembershipTimeline.of(Map.of(state.localNodeId(), changes)).stream()
                .collect(Collectors.toMap(entry -> entry.ring().toString(), TimelineEntry::text));
        return changes.stream()
                .map(change -> new Change(
                        change.ring().toString(),
                        Instant.ofEpochMilli(change.atMs()),
                        change.members(),
                        texts.getOrDefault(change.ring().toString(), "members " + ids(change.members()))))
                .toList();
    }

    private static String ids(final Collection<Integer> nodes) {
        return nodes.stream().map(Integer::toUnsignedString).collect(Collectors.joining(" "));
    }
}
