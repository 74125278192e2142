package org.gatun.tools.status;

import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.gatun.client.VoteQuorumInfo;
import org.gatun.engine.service.GroupRate;
import org.gatun.engine.transport.LinkReport;
import org.gatun.ipc.api.RingId;
import org.gatun.tools.health.ClusterHealth;
import org.gatun.tools.health.ClusterHealth.Problem;
import org.gatun.tools.health.LinkProblems;
import org.gatun.tools.health.QuorumDevice;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.observe.LinkMatrix;
import org.gatun.tools.observe.MemberVersion;
import org.gatun.tools.observe.ProcessGroup;
import org.gatun.tools.observe.Protection;
import org.gatun.tools.status.ProblemOnsets.Onset;
import org.gatun.tools.text.Json;

/** Builds the JSON document of {@code gatun status --json} and the status page. Stateless. */
public final class StatusJson {
    private static final double MICROS_PER_MS = 1e3;

    private StatusJson() {}

    /** Returns the document with the health alone. */
    public static String of(final ClusterHealth health) {
        return health(health, _ -> Optional.empty()).toString();
    }

    /** Returns the document for an engine whose state could not be read. */
    public static String of(
            final ClusterHealth health,
            final HostIdentity identity,
            final Map<Problem, Onset> observed,
            final Instant now) {
        return health(health, problem -> Optional.ofNullable(observed.get(problem)))
                .put("now", now)
                .put("cluster", identity.cluster())
                .put("host", identity.host())
                .toString();
    }

    /** Returns the document for a snapshot. The journal takes precedence over the {@code observed} onsets. */
    public static String of(
            final ClusterHealth health,
            final EngineState state,
            final List<RecentChanges.Change> changes,
            final Map<Problem, Onset> observed,
            final Instant now) {
        final Optional<Protection> protection = Protection.ofRing(state);
        final Set<Integer> nodeIds = state.nodes().keySet();
        final LinkMatrix matrix = new LinkMatrix(state);
        final Set<Integer> suspects = suspects(health, state, matrix);
        return health(
                        health,
                        problem -> ProblemOnsets.recorded(problem, state)
                                .or(() -> Optional.ofNullable(observed.get(problem))))
                .put("now", now)
                .put("cluster", state.text("totem.cluster_name"))
                .put("ring", state.ring().map(RingId::toString).orElse(""))
                .put("quorate", state.isQuorate())
                .put("votes", state.localVotes().map(StatusJson::votes))
                .put("quorum_device", QuorumDevice.of(state).map(StatusJson::device))
                .put("protection", protection.map(Protection::id))
                .put("forward_secrecy", protection.map(Protection::hasForwardSecrecy))
                .put("replay_protection", protection.map(Protection::hasForwardSecrecy))
                .put("nodes", nodeIds.stream().map(id -> node(state, matrix, id).put("suspect", suspects.contains(id))))
                .put("groups", ProcessGroup.of(state).stream().map(StatusJson::group))
                .put("links_in_use", state.linksInUse())
                .put("link_findings", nodeIds.stream().flatMap(id -> state.linkFindings(id).stream()))
                .put("changes", changes.stream().map(StatusJson::change))
                .toString();
    }

    private static Json health(final ClusterHealth health, final Function<Problem, Optional<Onset>> onsets) {
        final Stream<Json> problems =
                health.problems().stream().map(problem -> problem(problem, onsets.apply(problem)));
        return new Json()
                .put("status", health.severity())
                .put("problems", problems)
                .put("unknown_links", health.unknownLinks());
    }

    private static Json problem(final Problem problem, final Optional<Onset> onset) {
        final Json json = new Json()
                .put("severity", problem.severity())
                .put("id", problem.id())
                .put("text", problem.text())
                .put("nodes", problem.nodes());
        onset.ifPresent(known -> json.put(known.isExact() ? "since" : "first_seen", known.at()));
        return json;
    }

    /** Returns the nodes that a problem singles out. The others at most suffer from a fault elsewhere. */
    private static Set<Integer> suspects(final ClusterHealth health, final EngineState state, final LinkMatrix matrix) {
        final Set<Integer> suspects = new HashSet<>(new LinkProblems(state, matrix).suspects());
        health.problems().stream()
                .filter(problem -> !problem.id().matches("link-.*|arbiter-unreachable"))
                .filter(problem -> !problem.nodes().containsAll(state.members()))
                .forEach(problem -> suspects.addAll(problem.nodes()));
        return suspects;
    }

    private static Json device(final QuorumDevice device) {
        return new Json()
                .put("votes", device.votes())
                .put("arbiter", device.arbiter())
                .put("connected", device.isConnected());
    }

    private static Json votes(final VoteQuorumInfo votes) {
        return new Json()
                .put("total", votes.totalVotes())
                .put("expected", votes.expectedVotes())
                .put("quorum", votes.quorum());
    }

    private static Json node(final EngineState state, final LinkMatrix matrix, final int id) {
        final Optional<MemberVersion> version = MemberVersion.of(state, id);
        // The links of a large ring would not fit into the exporter's heap all at once.
        final Supplier<List<Json>> links =
                () -> matrix.entries(id).map(StatusJson::link).toList();
        return new Json()
                .put("id", id)
                .put("name", state.nodes().get(id))
                .put("local", id == state.localNodeId())
                .put("member", state.members().contains(id))
                .put("votes", Optional.ofNullable(state.votes().get(id)).map(VoteQuorumInfo::votes))
                .put("quorum_device", QuorumDevice.of(state).flatMap(device -> device.vote(id)))
                .put("version", version.map(MemberVersion::running))
                .put("installed_version", version.map(MemberVersion::installed))
                .put("links", links)
                .put("protection", Protection.ofPeer(state, id).map(Protection::id));
    }

    private static Json link(final LinkMatrix.Entry entry) {
        final LinkReport link = entry.link();
        return new Json()
                .put("to", link.nodeId())
                .put("number", link.number())
                .put("state", link.state())
                .put("rtt_ms", measured(link.rttUs()).map(micros -> micros / MICROS_PER_MS))
                .put("loss_percent", measured(link.lossPercent()));
    }

    private static Optional<Long> measured(final long figure) {
        return figure == LinkReport.NONE ? Optional.empty() : Optional.of(figure);
    }

    private static Json group(final ProcessGroup group) {
        return new Json()
                .put("name", group.name())
                .put("messages_per_second", group.rate().map(GroupRate::messagesPerSecond))
                .put("bytes_per_second", group.rate().map(GroupRate::bytesPerSecond))
                .put(
                        "members",
                        group.members().stream()
                                .map(member ->
                                        new Json().put("node", member.nodeId()).put("pid", ProcessGroup.pid(member))));
    }

    private static Json change(final RecentChanges.Change change) {
        return new Json()
                .put("at", change.at())
                .put("ring", change.ring())
                .put("text", change.text())
                .put("quorate", change.isQuorate())
                .put("members", change.members());
    }
}
