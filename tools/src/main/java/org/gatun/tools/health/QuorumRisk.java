package org.gatun.tools.health;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.gatun.client.VoteQuorumInfo.Flag;
import org.gatun.engine.config.model.ConfigSummary;
import org.gatun.engine.config.model.ConfigSummary.Finding;
import org.gatun.engine.config.model.QuorumSettings;
import org.gatun.engine.service.votequorum.QuorumPrediction;
import org.gatun.tools.observe.EngineState;

/**
 * Predicts whether a remedy would cost this partition its quorum. Every tool that recommends a reload or a restart takes
 * its warning from here. Each method returns a sentence without its full stop, or nothing if no quorum would be lost.
 * Immutable.
 */
public record QuorumRisk(EngineState state) {
    private static final Pattern VOTES = Pattern.compile("(\\d{1,9}) (\\d{1,9}) (\\d{1,9}) (\\d{1,9})");

    /** Returns a remedy, followed by its warning if there is one. */
    static String append(final String remedy, final Optional<String> warning) {
        return remedy + warning.map(text -> ". " + text).orElse("");
    }

    /** Returns a remedy that includes a reload, followed by the warning of {@link #ofReload()}. */
    static String withReload(final EngineState state, final String remedy) {
        return append(remedy, new QuorumRisk(state).ofReload());
    }

    /** Returns the quorum and the votes that are in force, including expected votes that were set by hand. */
    public QuorumPrediction current() {
        return state.localVotes()
                .map(info -> new QuorumPrediction(info.quorum(), info.totalVotes()))
                .orElseGet(this::configured);
    }

    private QuorumPrediction configured() {
        return state.predictQuorum(state.keys(), state.localNodeId(), state.members());
    }

    /** Judges a reload of the files that the members have now. */
    public Optional<String> ofReload() {
        if (!hasQuorum()) {
            return Optional.empty();
        }
        final QuorumPrediction unchanged = configured();
        return state.members().stream()
                .flatMap(member -> ofReload(reportedBy(member).orElse(unchanged)).stream())
                .findFirst();
    }

    /** Judges a reload with the given result. */
    public Optional<String> ofReload(final QuorumPrediction then) {
        return hasQuorum() ? judge("A reload now", then) : Optional.empty();
    }

    private Optional<QuorumPrediction> reportedBy(final int member) {
        final String summary = Objects.toString(state.statistics().get(ConfigSummary.key(member)), "");
        final Matcher numbers = VOTES.matcher(ConfigSummary.parse(summary).finding(Finding.VOTES));
        final int first = has(Flag.QDEVICE_CAST_VOTE) ? 3 : 1;
        return numbers.matches()
                ? Optional.of(new QuorumPrediction(
                        Integer.parseInt(numbers.group(first)), Integer.parseInt(numbers.group(first + 1))))
                : Optional.empty();
    }

    /** Judges a restart of the engines of the given members, one at a time. */
    public Optional<String> ofRestart(final List<Integer> nodes) {
        return hasQuorum()
                ? nodes.stream().flatMap(node -> without(node).stream()).findFirst()
                : Optional.empty();
    }

    private Optional<String> without(final int node) {
        final Set<Integer> others = new TreeSet<>(state.members());
        others.remove(node);
        final int votes = others.isEmpty()
                ? 0
                : state.predictQuorum(state.keys(), others.iterator().next(), others)
                        .votes();
        // Expected votes that were raised by hand outlast the restart. Lowered ones end when the node is back.
        final String action = "A restart of " + state.label(node) + " now";
        return judge(action, new QuorumPrediction(current().quorum(), votes)).or(() -> judge(action, configured()));
    }

    /** Judges a restart of corosync-qdevice. */
    Optional<String> ofDeviceRestart() {
        return state.localVotes()
                .filter(info -> hasQuorum() && info.has(Flag.QDEVICE_CAST_VOTE))
                .flatMap(info -> judge(
                        "A restart of the device now",
                        new QuorumPrediction(info.quorum(), info.totalVotes() - info.qdeviceVotes())));
    }

    private Optional<String> judge(final String action, final QuorumPrediction then) {
        // A partition that is quorate with too few votes, as by the tie breaker, stays so while they do not change.
        if (then.votes() >= then.quorum() || then.equals(current())) {
            return Optional.empty();
        }
        final boolean mayBeTie = has(Flag.AUTO_TIE_BREAKER) && then.votes() > 0 && then.votes() == then.quorum() - 1;
        return Optional.of(action + " would lose quorum, with " + then.votes() + " of the " + then.quorum()
                + " votes needed" + (mayBeTie ? ", unless the tie breaker favours the remaining nodes" : ""));
    }

    private boolean hasQuorum() {
        return QuorumSettings.VOTEQUORUM.equals(state.text("quorum.provider"))
                && (state.isQuorate() || has(Flag.QUORATE));
    }

    private boolean has(final Flag flag) {
        return state.localVotes().filter(info -> info.has(flag)).isPresent();
    }
}
