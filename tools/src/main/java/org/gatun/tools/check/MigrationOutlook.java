package org.gatun.tools.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.config.model.QuorumSettings;
import org.gatun.engine.config.model.SessionSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.model.TransportKind;
import org.gatun.engine.service.votequorum.QuorumPrediction;

/** What one cluster gains by Gatun, and which limits apply to it: its rows in the table of docs/GUARANTEES.md. Stateless. */
final class MigrationOutlook {
    private static final String GAIN = "gain";
    private static final String LIMIT = "limit";

    private MigrationOutlook() {}

    /** Returns a note for each gain and each limit. */
    static List<CheckFinding> of(final ConfigMap keys, final TotemSettings totem, final GatunSettings gatun) {
        if (totem.nodes().size() < 2) {
            return List.of();
        }
        final List<CheckFinding> notes = new ArrayList<>();
        final QuorumSettings quorum = QuorumSettings.of(keys);
        final boolean hasVotes = QuorumSettings.VOTEQUORUM.equals(keys.getString("quorum.provider"));
        final boolean isKnet = totem.transport() == TransportKind.KNET;
        final boolean usesLibknet = isKnet && !gatun.usesJavaKnet(totem.links());
        final boolean hasRivalQuorums = quorum.twoNode() || quorum.device() != null;
        notes.add(CheckFinding.note(
                GAIN, "a lost token is sent again after about one rotation, instead of token_retransmit"));
        if (hasRivalQuorums) {
            notes.add(
                    CheckFinding.note(
                            LIMIT,
                            "with " + (quorum.twoNode() ? "two_node" : "a quorum device")
                                    + ", messages wait for the token and a partition can lose a completed write, as with C corosync"));
        } else if (hasVotes) {
            final boolean movesQuorum = quorum.lastManStanding()
                    || quorum.allowDownscale()
                    || quorum.tieBreaker().isOn();
            notes.add(CheckFinding.note(
                    GAIN,
                    "a partition loses no completed write, unless a node restarts during it"
                            + (movesQuorum ? ", or the nodes disagree on quorum after successive partitions" : "")));
        }
        if (totem.transport() == TransportKind.UDP) {
            notes.add(CheckFinding.note(LIMIT, "over udp, messages wait for the token, as with C corosync"));
        } else if (hasVotes && !hasRivalQuorums) {
            notes.add(CheckFinding.note(GAIN, "under light load, messages do not wait for the token"));
        }
        final String timeouts = FailureDetectionTimeouts.of(keys).failoverMs() / 1000.0 + " s";
        final boolean usesExitNotices = gatun.failureDetection() == GatunSettings.FailureDetection.FAST && !usesLibknet;
        if (usesExitNotices && hasVotes && survivesEachExit(keys, totem.nodes())) {
            notes.add(CheckFinding.note(
                    GAIN,
                    "a node whose engine has exited is excluded in 0.1 s instead of " + timeouts
                            + ", while all others run"));
            notes.add(CheckFinding.note(LIMIT, "a dead host is excluded after " + timeouts + ", as with C corosync"));
        } else {
            notes.add(CheckFinding.note(
                    LIMIT,
                    "a crashed engine or a dead host can take " + timeouts + " to be excluded, as with C corosync"));
        }
        if (!isKnet || !totem.knet().crypto().isEnabled()) {
            notes.add(CheckFinding.note(
                    LIMIT, "the ring is not encrypted, so any host that reaches its port can join it"));
        } else if (!usesLibknet && gatun.sessions().mode() != SessionSettings.Mode.OFF) {
            notes.add(CheckFinding.note(
                    GAIN, "session keys add forward secrecy and replay protection, except in FIPS mode"));
        }
        if (totem.links().size() == 1) {
            notes.add(CheckFinding.note(
                    LIMIT, "with one link, a node that loses more than 3 % of its packets can stall the ring"));
        }
        notes.add(CheckFinding.note(LIMIT, "count on the gains only once all nodes run Gatun"));
        return List.copyOf(notes);
    }

    /** Returns whether the others have quorum without any one node, and without a quorum device. */
    private static boolean survivesEachExit(final ConfigMap keys, final List<NodeEntry> nodes) {
        return nodes.stream().allMatch(lost -> {
            final Set<Integer> others = nodes.stream()
                    .map(NodeEntry::nodeId)
                    .filter(id -> id != lost.nodeId())
                    .collect(Collectors.toSet());
            final QuorumPrediction rest =
                    QuorumPrediction.of(keys, others.iterator().next(), others, /* deviceVotes= */ false);
            return rest.votes() >= rest.quorum();
        });
    }
}
