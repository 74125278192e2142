package org.gatun.tools.status;

import java.time.Instant;
import java.util.List;
import org.gatun.client.VoteQuorumInfo;
import org.gatun.ipc.api.RingId;
import org.gatun.tools.observe.ClusterHealth;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.observe.Protection;
import org.gatun.tools.text.Json;
import tools.jackson.core.JsonGenerator;

/** Builds the JSON document of {@code gatun status --json} and the status page. Stateless. */
public final class StatusJson {
    private static final double MICROS_PER_MS = 1e3;

    private StatusJson() {}

    /** Returns the document for an engine whose state could not be read. */
    public static String of(final ClusterHealth health) {
        return Json.object(json -> writeHealth(json, health));
    }

    /** Returns the document for a snapshot. */
    public static String of(
            final ClusterHealth health,
            final EngineState state,
            final List<RecentChanges.Change> changes,
            final Instant now) {
        return Json.object(json -> {
            writeHealth(json, health);
            writeState(json, state, now);
            writeChanges(json, changes);
        });
    }

    private static void writeHealth(final JsonGenerator json, final ClusterHealth health) {
        json.writeStringProperty("status", health.severity().name()).writeArrayPropertyStart("problems");
        for (final ClusterHealth.Problem problem : health.problems()) {
            json.writeStartObject()
                    .writeStringProperty("severity", problem.severity().name())
                    .writeStringProperty("id", problem.id())
                    .writeStringProperty("text", problem.text());
            Json.nodeIds(json, "nodes", problem.nodes());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void writeState(final JsonGenerator json, final EngineState state, final Instant now) {
        json.writeStringProperty("now", now.toString())
                .writeStringProperty("cluster", state.text("totem.cluster_name"))
                .writeStringProperty("ring", state.ring().map(RingId::toString).orElse(""))
                .writeBooleanProperty("quorate", state.isQuorate());
        final VoteQuorumInfo votes = state.votes().get(state.localNodeId());
        if (votes != null) {
            json.writeObjectPropertyStart("votes")
                    .writeNumberProperty("total", votes.totalVotes())
                    .writeNumberProperty("expected", votes.expectedVotes())
                    .writeNumberProperty("quorum", votes.quorum())
                    .writeEndObject();
        }
        Protection.ofRing(state)
                .ifPresent(ring -> json.writeStringProperty("protection", ring.id())
                        .writeBooleanProperty("forward_secrecy", ring.hasForwardSecrecy())
                        .writeBooleanProperty("replay_protection", ring.hasForwardSecrecy()));
        json.writeArrayPropertyStart("nodes");
        state.nodes().forEach((id, name) -> {
            json.writeStartObject()
                    .writeNumberProperty("id", Integer.toUnsignedLong(id))
                    .writeStringProperty("name", name)
                    .writeBooleanProperty("local", id == state.localNodeId())
                    .writeBooleanProperty("member", state.members().contains(id))
                    .writeArrayPropertyStart("links");
            for (final EngineState.Link link : state.peerLinks(id)) {
                json.writeStartObject()
                        .writeNumberProperty("number", link.number())
                        .writeBooleanProperty("up", link.isConnected())
                        .writeBooleanProperty("degraded", link.isDegraded())
                        .writeNumberProperty("ping_ms", link.statistic("latency_ave") / MICROS_PER_MS)
                        .writeEndObject();
            }
            json.writeEndArray();
            Protection.ofPeer(state, id).ifPresent(peer -> json.writeStringProperty("protection", peer.id()));
            json.writeEndObject();
        });
        json.writeEndArray().writeArrayPropertyStart("link_findings");
        state.nodes().keySet().forEach(id -> state.linkFindings(id).forEach(json::writeString));
        json.writeEndArray();
    }

    private static void writeChanges(final JsonGenerator json, final List<RecentChanges.Change> changes) {
        json.writeArrayPropertyStart("changes");
        for (final RecentChanges.Change change : changes) {
            json.writeStartObject()
                    .writeStringProperty("at", change.at().toString())
                    .writeStringProperty("ring", change.ring())
                    .writeStringProperty("text", change.text());
            Json.nodeIds(json, "members", change.members());
            json.writeEndObject();
        }
        json.writeEndArray();
    }
}
