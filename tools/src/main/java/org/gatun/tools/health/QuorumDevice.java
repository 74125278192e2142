package org.gatun.tools.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.gatun.client.VoteQuorumInfo;
import org.gatun.client.VoteQuorumInfo.Flag;
import org.gatun.engine.service.HealthReport;
import org.gatun.engine.service.MemberReport;
import org.gatun.engine.service.votequorum.QdeviceSocket;
import org.gatun.tools.health.ClusterHealth.Problem;
import org.gatun.tools.health.ClusterHealth.Severity;
import org.gatun.tools.observe.EngineState;

/**
 * The quorum device of a snapshot, and its arbiter. Immutable.
 *
 * <p>A vote does not prove that the arbiter is alive: with {@code 2nodelms}, or {@code lms} and {@code wait_for_all},
 * corosync-qdevice keeps its last vote when it loses the connection. Each member therefore reports its daemon's status.
 */
public final class QuorumDevice {
    private static final String DEFAULT_PORT = "5403";

    /** The state of the device on one member. */
    public enum Vote {
        VOTING("voting"),
        NOT_VOTING("NOT VOTING"),
        NOT_RESPONDING("NOT RESPONDING"),
        NOT_REGISTERED("NOT REGISTERED");

        private final String label;

        Vote(final String label) {
            this.label = label;
        }

        private static Vote of(final VoteQuorumInfo info) {
            if (!info.has(Flag.QDEVICE_REGISTERED)) {
                return NOT_REGISTERED;
            }
            if (!info.has(Flag.QDEVICE_ALIVE)) {
                return NOT_RESPONDING;
            }
            return info.has(Flag.QDEVICE_CAST_VOTE) ? VOTING : NOT_VOTING;
        }
    }

    private final EngineState state;

    private QuorumDevice(final EngineState state) {
        this.state = state;
    }

    /** Returns the device, if one is configured here or registered on any member. */
    public static Optional<QuorumDevice> of(final EngineState state) {
        final boolean exists = !state.text("quorum.device.model").isEmpty()
                || state.votes().values().stream().anyMatch(info -> info.has(Flag.QDEVICE_REGISTERED));
        return exists ? Optional.of(new QuorumDevice(state)) : Optional.empty();
    }

    /** Returns the device's state on a node, or empty if the node is missing or has not sent its votes. */
    public Optional<Vote> vote(final int nodeId) {
        return Optional.ofNullable(state.votes().get(nodeId)).map(Vote::of);
    }

    /** Returns the number of votes that the device can cast. */
    public int votes() {
        return state.localVotes().map(VoteQuorumInfo::qdeviceVotes).orElse(0);
    }

    /** Returns the arbiter in use, or else the configured one, as {@code host:port}. Only the model {@code net} has one. */
    public Optional<String> arbiter() {
        return connectionWord(state.localNodeId(), 1).or(this::configuredArbiter);
    }

    private Optional<String> configuredArbiter() {
        final String host = state.text("quorum.device.net.host");
        final String port = state.text("quorum.device.net.port");
        return host.isEmpty() ? Optional.empty() : Optional.of(host + ':' + (port.isEmpty() ? DEFAULT_PORT : port));
    }

    /** Returns whether the local daemon confirms a connection to the arbiter, or empty if it cannot be queried. */
    public Optional<Boolean> isConnected() {
        return isConnected(state.localNodeId());
    }

    private Optional<Boolean> isConnected(final int member) {
        return vote(member)
                .filter(vote -> vote == Vote.VOTING || vote == Vote.NOT_VOTING)
                .flatMap(_ -> connectionWord(member, 0))
                .map(QdeviceSocket.CONNECTED::equals);
    }

    /** Returns a word of a member's {@link HealthReport#ARBITER}. */
    private Optional<String> connectionWord(final int member, final int index) {
        final Object text = member == state.localNodeId()
                ? state.statistics().get(HealthReport.ARBITER)
                : HealthReport.parse(Objects.toString(state.statistics().get(MemberReport.HEALTH.key(member)), ""))
                        .get(HealthReport.ARBITER);
        return Stream.of(Objects.toString(text, "").split(" "))
                .skip(index)
                .findFirst()
                .filter(word -> !word.isEmpty());
    }

    /** Returns one line about the device on the local node. */
    public String summary() {
        final String connection =
                isConnected().map(is -> is ? "connected" : "NOT CONNECTED").orElse("connection UNKNOWN");
        return "Quorum device: " + votes() + (votes() == 1 ? " vote" : " votes")
                + vote(state.localNodeId()).map(vote -> ", " + vote.label).orElse("")
                + arbiter().map(name -> "; arbiter " + name + ", " + connection).orElse("");
    }

    /** Returns the device's problems, each with a remedy. */
    List<Problem> problems() {
        final List<Problem> problems = new ArrayList<>();
        final String arbiter = "the arbiter" + arbiter().map(name -> ' ' + name).orElse("");
        final List<Integer> cutOff = state.members().stream()
                .filter(id -> !isConnected(id).orElse(true))
                .toList();
        final boolean isSilent =
                cutOff.stream().anyMatch(id -> connectionWord(id, 0).equals(Optional.of(QdeviceSocket.SILENT)));
        warn(
                problems,
                "arbiter-unreachable",
                arbiter + " is not connected to ",
                cutOff,
                "Check corosync-qnetd on the arbiter, and the network path to it"
                        + (isSilent ? ", and whether corosync-qdevice hangs" : ""));
        warn(
                problems,
                "heuristics-failed",
                "the heuristics of the quorum device fail on ",
                state.members().stream()
                        .filter(id -> connectionWord(id, 2).equals(Optional.of(QdeviceSocket.HEURISTICS_FAILED)))
                        .toList(),
                "In a split, the arbiter prefers the other nodes. Run the commands of quorum.device.heuristics there");
        warn(
                problems,
                "qdevice-unregistered",
                "the quorum device is not registered on ",
                members(Vote.NOT_REGISTERED),
                "Run systemctl start corosync-qdevice there");
        warn(
                problems,
                "qdevice-not-voting",
                "the quorum device has hung or crashed, and does not vote for ",
                members(Vote.NOT_RESPONDING),
                "Run systemctl restart corosync-qdevice there");
        warn(
                problems,
                "qdevice-not-voting",
                "the quorum device does not vote for ",
                members(Vote.NOT_VOTING),
                !cutOff.isEmpty()
                        ? "Stop no node until " + arbiter + " is back"
                        : "Run corosync-qdevice-tool -sv there, to see whether " + arbiter
                                + " is unreachable or has chosen another partition");
        return problems;
    }

    private List<Integer> members(final Vote vote) {
        return state.members().stream()
                .filter(id -> vote(id).equals(Optional.of(vote)))
                .toList();
    }

    private void warn(
            final List<Problem> problems,
            final String id,
            final String text,
            final List<Integer> nodes,
            final String remedy) {
        if (!nodes.isEmpty()) {
            final String names = state.labels(nodes);
            problems.add(new Problem(Severity.WARNING, id, text + names + ". " + remedy, nodes));
        }
    }
}
