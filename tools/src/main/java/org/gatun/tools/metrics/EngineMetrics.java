package org.gatun.tools.metrics;

import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.client.CmapValue;
import org.gatun.client.VoteQuorumInfo;
import org.gatun.ipc.api.RingId;
import org.gatun.tools.health.ClusterHealth;
import org.gatun.tools.observe.DurationHistogram;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.observe.MemberVersion;
import org.gatun.tools.observe.Protection;

/**
 * Converts an engine's state to Prometheus metrics. It exports all statistics defined in {@code statistics.txt}, and
 * the ring and quorum state under the names used by ClusterLabs' ha_cluster_exporter. Not thread-safe.
 */
final class EngineMetrics {
    private static final MetricFamily UP =
            MetricFamily.gauge("corosync_up", "", "1 if the engine on this host responds");
    private static final MetricFamily MEMBER = MetricFamily.gauge(
            "corosync_member", "", "1 if the node is a member of this node's ring", "node_id", "node");
    private static final MetricFamily VERSION = MetricFamily.gauge(
            "corosync_member_version",
            "",
            "1 for the running and the installed version of each Gatun member that has replied",
            "node_id",
            "version",
            "installed");
    private static final MetricFamily TOKEN_TIMEOUT =
            MetricFamily.gauge("corosync_token_timeout_seconds", "seconds", "Effective token timeout");
    private static final MetricFamily PROTECTION = MetricFamily.gauge(
            "corosync_peer_protection",
            "",
            "1 for the protection of each reachable peer: session-keys, shared-key, hash-only or none",
            "node_id",
            "protection");
    private static final MetricFamily FORWARD_SECRECY = MetricFamily.gauge(
            "corosync_forward_secrecy",
            "",
            "1 if all reachable peers use session keys; 0 if the ring has no forward secrecy or replay protection,"
                    + " as with a C member; absent if no peer is reachable");
    private static final MetricFamily STATUS = MetricFamily.gauge(
            "corosync_health_status",
            "",
            "The exit status of gatun status: 0 = OK, 1 = warning, 2 = critical, 3 = unknown");
    private static final MetricFamily PROBLEM = MetricFamily.gauge(
            "corosync_health_problem",
            "",
            "1 for each current problem of gatun status, with the ids of the affected nodes; absent if there is none",
            "id",
            "severity",
            "nodes");
    private static final MetricFamily QUORATE =
            MetricFamily.gauge("ha_cluster_corosync_quorate", "", "1 if this node's partition has quorum");
    private static final MetricFamily VOTES = MetricFamily.gauge(
            "ha_cluster_corosync_quorum_votes",
            "",
            "Expected votes, total votes present, and votes required for quorum",
            "type");
    private static final MetricFamily MEMBER_VOTES = MetricFamily.gauge(
            "ha_cluster_corosync_member_votes", "", "Votes of each member", "node_id", "node", "local");
    private static final MetricFamily RINGS = MetricFamily.gauge(
            "ha_cluster_corosync_rings",
            "",
            "1 if all nodes are reachable over the link (formerly called a ring)",
            "ring_id",
            "node_id",
            "number",
            "address");
    private static final MetricFamily RING_ERRORS = MetricFamily.gauge(
            "ha_cluster_corosync_ring_errors", "", "Links over which at least one node is unreachable");

    /** The metrics that do not correspond to a single statistics key. */
    static final List<MetricFamily> DERIVED = List.of(
            UP,
            MEMBER,
            VERSION,
            TOKEN_TIMEOUT,
            PROTECTION,
            FORWARD_SECRECY,
            STATUS,
            PROBLEM,
            QUORATE,
            VOTES,
            MEMBER_VOTES,
            RINGS,
            RING_ERRORS);

    /** The values of a minimum before its first sample: the maximum of the unsigned 32-bit or 64-bit type. */
    private static final List<Double> NO_MINIMUM = List.of(0x1p32 - 1, 0x1p64);

    private static final double MILLIS_PER_S = 1e3;

    private final IpcCounterTotals clients = new IpcCounterTotals();

    /** Returns the metrics to export when the engine does not respond. */
    static MetricSnapshots none() {
        final MetricCollector families = new MetricCollector();
        families.put(UP, 0);
        return families.snapshots();
    }

    /** Returns the given metrics and those of an assessment. */
    static MetricSnapshots withHealth(final MetricSnapshots others, final ClusterHealth health) {
        final MetricCollector families = new MetricCollector();
        families.put(STATUS, health.severity().exitStatus());
        // The text is no label, because it may contain a figure that changes with every scrape.
        for (final ClusterHealth.Problem problem : health.problems()) {
            final String nodes =
                    problem.nodes().stream().map(Integer::toUnsignedString).collect(Collectors.joining(","));
            families.put(PROBLEM, 1, problem.id(), problem.severity().name().toLowerCase(Locale.ROOT), nodes);
        }
        return new MetricSnapshots(
                Stream.concat(others.stream(), families.snapshots().stream()).toList());
    }

    MetricSnapshots of(final EngineState state) {
        final MetricCollector families = new MetricCollector();
        families.put(UP, 1);
        families.put(
                TOKEN_TIMEOUT, EngineState.number(state.settings().get("runtime.config.totem.token")) / MILLIS_PER_S);
        addQuorum(families, state);
        addLinks(families, state);
        for (final int id : state.members()) {
            MemberVersion.of(state, id)
                    .ifPresent(version -> families.put(
                            VERSION, 1, Integer.toUnsignedString(id), version.running(), version.installed()));
        }
        addProtection(families, state);
        state.statistics().forEach((key, value) -> addStatistic(families, state, key, value));
        clients.endScrape();
        return families.snapshots();
    }

    private static void addQuorum(final MetricCollector families, final EngineState state) {
        final Map<Integer, String> nodes = state.nodes();
        nodes.forEach((id, name) ->
                families.put(MEMBER, state.members().contains(id) ? 1 : 0, Integer.toUnsignedString(id), name));
        families.put(QUORATE, state.isQuorate() ? 1 : 0);
        state.votes()
                .forEach((id, info) -> families.put(
                        MEMBER_VOTES,
                        info.votes(),
                        Integer.toUnsignedString(id),
                        nodes.get(id),
                        Boolean.toString(id == state.localNodeId())));
        final VoteQuorumInfo local = state.votes().get(state.localNodeId());
        if (local != null) {
            families.put(VOTES, local.expectedVotes(), "expected_votes");
            families.put(VOTES, local.highestExpected(), "highest_expected");
            families.put(VOTES, local.totalVotes(), "total_votes");
            families.put(VOTES, local.quorum(), "quorum");
        }
    }

    /** Adds the links for which this node has an address. A link is faulty if any peer is disconnected on it. */
    private static void addLinks(final MetricCollector families, final EngineState state) {
        final String ring = state.ring().map(RingId::toString).orElse("");
        final String localId = Integer.toUnsignedString(state.localNodeId());
        final String localNode = "nodelist.node." + state.text("nodelist.local_node_pos");
        final Set<Integer> faulty = state.nodes().keySet().stream()
                .flatMap(id -> state.peerLinks(id).stream())
                .filter(link -> !link.isConnected())
                .map(EngineState.Link::number)
                .collect(Collectors.toSet());
        int errors = 0;
        for (int link = 0; link < EngineState.Link.COUNT_MAX; link++) {
            final String address = state.text(localNode + ".ring" + link + "_addr");
            if (!address.isEmpty()) {
                errors += faulty.contains(link) ? 1 : 0;
                families.put(RINGS, faulty.contains(link) ? 0 : 1, ring, localId, Integer.toString(link), address);
            }
        }
        families.put(RING_ERRORS, errors);
    }

    private static void addProtection(final MetricCollector families, final EngineState state) {
        for (final int id : state.nodes().keySet()) {
            Protection.ofPeer(state, id)
                    .ifPresent(peer -> families.put(PROTECTION, 1, Integer.toUnsignedString(id), peer.id()));
        }
        Protection.ofRing(state).ifPresent(ring -> families.put(FORWARD_SECRECY, ring.hasForwardSecrecy() ? 1 : 0));
    }

    private void addStatistic(
            final MetricCollector families, final EngineState state, final String key, final CmapValue value) {
        final MetricDefinition definition = MetricDefinition.find(key).orElse(null);
        if (definition == null || definition.family().kind() == MetricFamily.Kind.TEXT) {
            return;
        }
        final MetricFamily family = definition.family();
        final double number = EngineState.number(value);
        if (family.kind() == MetricFamily.Kind.HISTOGRAM) {
            families.put(family, DurationHistogram.parse(value));
        } else if (definition.isPerConnection()) {
            final String service = state.service(definition.labelValues(key).getFirst());
            if (family.kind() == MetricFamily.Kind.COUNTER) {
                families.put(family, clients.add(family.name() + ' ' + service, key, number), service);
            } else {
                families.add(family, number, List.of(service));
            }
        } else if (!key.endsWith("_min") || !NO_MINIMUM.contains(number)) {
            families.add(family, number / definition.divisor(), definition.labelValues(key));
        }
    }
}
