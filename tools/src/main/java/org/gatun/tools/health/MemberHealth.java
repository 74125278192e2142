package org.gatun.tools.health;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.gatun.client.CmapValue;
import org.gatun.engine.config.model.ConfigSummary;
import org.gatun.engine.service.HealthReport;
import org.gatun.engine.service.MemberReport;
import org.gatun.engine.totem.RingProgress.Obstacle;
import org.gatun.engine.transport.LinkReport;
import org.gatun.engine.transport.RejectedSources;
import org.gatun.tools.health.ClusterHealth.Problem;
import org.gatun.tools.health.ClusterHealth.Severity;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.observe.LinkMatrix;
import org.gatun.tools.text.TerminalText;

/**
 * Finds the problems that only one node can see, in the local keys and in the {@link HealthReport} of every other Gatun
 * member. A missing report is a problem too, so no member counts as healthy without evidence. Not thread-safe.
 */
final class MemberHealth {
    private static final Pattern LOSS = Pattern.compile("(\\d{1,10}):(\\d{1,3})");

    private final EngineState state;
    private final LinkMatrix matrix;
    /** The keys of each member, the local one first. */
    private final Map<Integer, SortedMap<String, String>> reports = new LinkedHashMap<>();

    private final List<Problem> problems = new ArrayList<>();

    private MemberHealth(final EngineState state, final LinkMatrix matrix) {
        this.state = state;
        this.matrix = matrix;
        final SortedMap<String, String> local = new TreeMap<>();
        state.settings().tailMap(HealthReport.REPLICAS).forEach((key, value) -> local.put(key, value.toString()));
        // C corosync shows no more of its progress than this.
        local.put(HealthReport.LAG, Long.toString((long) state.number("stats.srp.time_since_token_last_received")));
        HealthReport.STATISTICS.stream()
                .filter(state.statistics()::containsKey)
                .forEach(key -> local.put(key, state.statistics().get(key).toString()));
        reports.put(state.localNodeId(), local);
        for (final int member : state.members()) {
            final CmapValue report = state.statistics().get(MemberReport.HEALTH.key(member));
            if (report != null) {
                reports.putIfAbsent(member, HealthReport.parse(report.toString()));
            }
        }
    }

    /** Returns the problems of a snapshot. */
    static List<Problem> of(final EngineState state, final LinkMatrix matrix) {
        final MemberHealth health = new MemberHealth(state, matrix);
        health.checkProgress();
        health.checkReplies();
        health.checkSending();
        health.checkLosses();
        health.checkRejections();
        health.checkChanges();
        health.checkJournals();
        health.checkClients();
        health.problems.addAll(ReplicaHealth.of(state, health.reports));
        return health.problems;
    }

    private void checkProgress() {
        final int worst = reports.keySet().stream()
                .max(Comparator.comparingLong(member -> number(text(member, HealthReport.LAG))))
                .orElseThrow();
        final long lagMs = number(text(worst, HealthReport.LAG));
        final long tokenMs = number(state.text("runtime.config.totem.token"));
        // An idle ring shows no progress while it holds the token, by default for less than a fifth of the timeout.
        final long limitMs = Math.max(tokenMs / 2, 2 * number(state.text("runtime.config.totem.hold")));
        final String[] words = (text(worst, HealthReport.OBSTACLE) + "   ").split(" ", -1);
        final Obstacle obstacle = Stream.of(Obstacle.values())
                .filter(known -> known.name().equals(words[0]))
                .findFirst()
                .orElse(Obstacle.TOKEN);
        if (tokenMs > 0 && (lagMs >= limitMs || obstacle == Obstacle.RECOVERY)) {
            final int lagging = (int) number(words[1]);
            problems.add(new Problem(
                    lagMs >= tokenMs ? Severity.CRITICAL : Severity.WARNING,
                    "ring-stalled",
                    String.format(Locale.ROOT, "delivery is stalled or %.1f s behind: ", lagMs / 1000.0)
                            + explain(obstacle, lagging, number(words[2]), number(words[3])),
                    lagging == 0 ? List.of() : List.of(lagging)));
        }
    }

    private String explain(final Obstacle obstacle, final int lagging, final long recovered, final long unrecovered) {
        return switch (obstacle) {
            case RECOVERY ->
                "the new ring is in recovery, and retransmits messages that some members lack: " + recovered
                        + " done, at most " + unrecovered + " to go";
            case MEMBERSHIP -> "the nodes are forming a new ring, so the members and votes below are out of date";
            case TOKEN -> "the token does not arrive. A member is down, paused or cut off";
            case RETRANSMISSION ->
                state.label(lagging) + " does not receive a message. Check its MTU, its firewall and packet loss";
            case SYNCHRONISATION -> "the new ring is still synchronizing, or waits for the quorum device";
            case BACKLOG -> "the network loses packets, or carries less than the clients send";
        };
    }

    /** Only Gatun members announce a summary of their configuration. */
    private void checkReplies() {
        final List<Integer> silent = state.members().stream()
                .filter(member -> !reports.containsKey(member))
                .filter(member -> state.statistics().containsKey(ConfigSummary.key(member)))
                .toList();
        warn(
                "member-silent",
                "no reply from " + state.labels(silent) + ": down, paused, overloaded or cut off from this node",
                silent);
    }

    /** Explains missing nodes and failed links by send failures, which outlast their repair. */
    private void checkSending() {
        final String key = "stats.engine.send_failures";
        final List<Integer> nodes = members(member -> !text(member, key).isEmpty()
                && state.nodes().keySet().stream().anyMatch(peer -> isCutOff(member, peer)));
        if (!nodes.isEmpty()) {
            final int first = nodes.getFirst();
            final String host = first == state.localNodeId() ? "this host" : state.label(first);
            warn("cannot-send", host + " cannot send to " + text(first, key), nodes);
        }
    }

    /** Names the members between which messages keep being retransmitted, unless a faulty link explains that. */
    private void checkLosses() {
        final SortedSet<Integer> senders = new TreeSet<>(Integer::compareUnsigned);
        final SortedSet<Integer> receivers = new TreeSet<>(Integer::compareUnsigned);
        long percent = 0;
        for (final int receiver : reports.keySet()) {
            for (final MatchResult loss :
                    LOSS.matcher(text(receiver, HealthReport.MISSED)).results().toList()) {
                final int sender = (int) number(loss.group(1));
                if (state.members().contains(sender)
                        && matrix.links(sender, receiver).stream()
                                .allMatch(link -> link.state() == LinkReport.State.UP)) {
                    senders.add(sender);
                    receivers.add(receiver);
                    percent = Math.max(percent, number(loss.group(2)));
                }
            }
        }
        warn(
                "messages-lost",
                "up to " + percent + " % of the messages from " + state.labels(List.copyOf(senders)) + " to "
                        + state.labels(List.copyOf(receivers))
                        + " are lost and retransmitted. Check their ports, cables and MTU, and the network's load",
                Stream.concat(senders.stream(), receivers.stream()).distinct().toList());
    }

    private boolean isCutOff(final int member, final int peer) {
        return !state.members().contains(peer)
                || matrix.links(member, peer).stream().anyMatch(link -> link.state() == LinkReport.State.DOWN);
    }

    /**
     * Explains missing nodes and failed links by dropped packets. Any host can send such packets, so they are no problem
     * by themselves.
     */
    private void checkRejections() {
        warnOfRejections(
                "wrong-key",
                "wrong key or format (authkey, crypto_cipher, crypto_hash or transport) in packets from ",
                RejectedSources.Reason.WRONG_KEY,
                (member, peer) -> !state.members().contains(peer));
        warnOfRejections(
                "address-rejected",
                "rejected source address (not as in the nodelist) in packets from ",
                RejectedSources.Reason.UNLISTED_ADDRESS,
                this::isCutOff);
    }

    private void warnOfRejections(
            final String id,
            final String text,
            final RejectedSources.Reason reason,
            final BiPredicate<Integer, Integer> isAffected) {
        final SortedMap<Integer, String> sources = new TreeMap<>(Integer::compareUnsigned);
        for (final int member : reports.keySet()) {
            RejectedSources.parse(text(member, RejectedSources.KEY)).stream()
                    .filter(rejection -> rejection.reason() == reason && isAffected.test(member, rejection.nodeId()))
                    .forEach(rejection -> sources.putIfAbsent(
                            rejection.nodeId(), state.label(rejection.nodeId()) + " at " + rejection.address()));
        }
        // A reload may have removed a node since.
        sources.keySet().retainAll(state.nodes().keySet());
        warn(id, text + TerminalText.someOf(List.copyOf(sources.values())), List.copyOf(sources.keySet()));
    }

    private void checkChanges() {
        final String key = "stats.engine.pending_address_changes";
        final List<Integer> moving = members(member -> !text(member, key).isEmpty());
        if (!moving.isEmpty()) {
            final String changes =
                    TerminalText.someOf(List.of(text(moving.getFirst(), key).split(", ")));
            warn(
                    "address-change-pending",
                    elsewhere(moving) + "an address change is incomplete: " + changes
                            + ". Keep the old addresses, and check the new ones and the file on these nodes",
                    moving);
        }
        final List<Integer> rekeying =
                members(member -> number(text(member, "stats.engine.crypto_change_pending")) != 0);
        if (!rekeying.isEmpty()) {
            final String remedy = QuorumRisk.withReload(state, ClusterHealth.KEY_ROTATION_PENDING);
            warn("key-rotation-pending", elsewhere(rekeying) + remedy, rekeying);
        }
    }

    private void checkJournals() {
        final List<Integer> nodes =
                members(member -> !text(member, HealthReport.JOURNAL_FAILURE).isEmpty());
        if (!nodes.isEmpty()) {
            warn(
                    "journal-not-saved",
                    "the journal cannot be saved on " + state.labels(nodes) + ": "
                            + text(nodes.getFirst(), HealthReport.JOURNAL_FAILURE)
                            + ". Check the state directory and its disk",
                    nodes);
        }
    }

    private void checkClients() {
        for (final int member :
                members(id -> !text(id, HealthReport.SLOW_CLIENT).isEmpty())) {
            warn(
                    "client-dropped",
                    state.label(member) + " has just dropped the client " + text(member, HealthReport.SLOW_CLIENT)
                            + ", which did not read its events. Check whether that program hangs, and restart it",
                    List.of(member));
        }
    }

    /** Returns the start of a sentence about other nodes, or nothing if it is about the local one too. */
    private String elsewhere(final List<Integer> nodes) {
        return nodes.contains(state.localNodeId()) ? "" : "on " + state.labels(nodes) + ", ";
    }

    private List<Integer> members(final Predicate<Integer> condition) {
        return reports.keySet().stream().filter(condition).toList();
    }

    private String text(final int member, final String key) {
        return reports.get(member).getOrDefault(key, "");
    }

    private static long number(final String text) {
        return text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
    }

    private void warn(final String id, final String text, final List<Integer> nodes) {
        if (!nodes.isEmpty()) {
            problems.add(new Problem(Severity.WARNING, id, text, nodes));
        }
    }
}
