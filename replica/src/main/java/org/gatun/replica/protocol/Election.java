package org.gatun.replica.protocol;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.gatun.Member;
import org.gatun.replica.log.LogClock;
import org.gatun.replica.log.RefusalReason;
import org.gatun.replica.log.ReplicaContext;
import org.gatun.replica.protocol.Decision.Outcome;
import org.gatun.replica.wire.Epoch;
import org.gatun.replica.wire.LogPosition;
import org.gatun.replica.wire.Progress;
import org.gatun.replica.wire.StateIdentity;
import org.gatun.replica.wire.VoterSet;

/**
 * One election (phase 1 of Paxos): the members of a view report their positions, and the most up-to-date log becomes
 * the start of a new epoch. A <i>holder</i> is a voter that has replied with the directory that this log records for
 * it. A member with a {@link RefusalReason} counts as absent. Not thread-safe.
 *
 * <pre>
 *  positions                                                      outcome
 *  no state, and fewer nodes than the highest voter count         NO_QUORUM
 *  no state, and enough nodes                                     STATE_LOST
 *  another state has a claim too                                  CONFLICT
 *  the holders are a majority                                     CONTINUE
 *  a voter is absent                                              NO_QUORUM
 *  half are holders, and the others' states were in memory        CONTINUE
 *  fewer nodes than the voter count of one of those others        NO_QUORUM
 *  any other                                                      STATE_LOST
 * </pre>
 *
 * Of several states, the one that the most voters hold is chosen. It displaces another only if it can continue and has
 * more of them, and never one that could continue too and exists only in memory.
 */
final class Election {
    /** Number of ticks for which a majority waits for members that might hold another state. */
    private static final int QUORUM_WAIT_TICKS = 3;
    /** The same for any other outcome, which a silent member is more likely to change. */
    private static final int LONG_WAIT_TICKS = 3 * ReplicaContext.TICKS_PER_STALL_BOUND;

    final Epoch epoch;
    /** The member that started the election, and the only one that may announce its result. */
    final Member coordinator;
    /** The positions reported so far. */
    final SortedMap<Member, LogPosition> positions = new TreeMap<>();
    /** The outcome that the coordinator has last announced, or {@code null}. Used only on the coordinator. */
    Outcome announced;

    /** Whether the coordinator has started another election. Used only on the coordinator. */
    boolean isRestarted;
    /** Number of ticks for which this replica has waited for another without progress. */
    int idleTicks;
    /** Whether this replica's last ECHO has not been delivered yet. */
    boolean isEchoInFlight;

    private final List<Member> members;
    private int ticks;

    Election(final Epoch epoch, final Member coordinator, final List<Member> members) {
        this.epoch = epoch;
        this.coordinator = coordinator;
        this.members = members;
    }

    /** Records a timer tick. The first may come right after the election starts. */
    void onTick() {
        ticks++;
    }

    /** Returns whether this replica, as the coordinator, has announced a decision that begins an epoch. That one is final. */
    boolean hasAnnouncedEpoch() {
        return announced != null && announced.beginsEpoch();
    }

    /** Returns the members that have not reported their positions. */
    List<Member> silentMembers() {
        return members.stream().filter(member -> !positions.containsKey(member)).toList();
    }

    /** One of the states that the members hold, as its most up-to-date replica knows it. */
    private final class Candidate {
        private final Member leader;
        private final LogPosition start;
        private final boolean wasActive;

        Candidate(final Member leader, final Map<Long, Progress> votes) {
            this.leader = leader;
            final LogPosition position = positions.get(leader);
            wasActive = positions.values().stream()
                    .anyMatch(other -> other.epoch().equals(position.epoch()) && other.has(LogPosition.ACTIVE));
            start = position.with(wasActive ? position.voters().activated() : position.voters(), votes);
        }

        /** Returns the directory of each node that has a member which is not refused and satisfies the condition. */
        Map<Integer, Long> directories(final BiPredicate<Integer, LogPosition> condition) {
            final Map<Integer, Long> found = new TreeMap<>();
            positions.forEach((member, position) -> {
                final int node = member.nodeId();
                if (RefusalReason.of(start, node, position) == null
                        && condition.test(node, position)
                        && (!found.containsKey(node) || isRecorded(node, position))) {
                    found.put(node, position.directory());
                }
            });
            return found;
        }

        Map<Integer, Long> present() {
            return directories((node, position) -> true);
        }

        boolean isRecorded(final int node, final LogPosition position) {
            return start.voters().directoryOf(node) == position.directory();
        }

        boolean isHolder(final int node, final LogPosition position) {
            return isRecorded(node, position) && !start.voters().replaced().contains(node);
        }

        boolean hasThisState(final LogPosition position) {
            return position.state().id() == start.state().id();
        }

        Set<Integer> holders() {
            return directories(this::isHolder).keySet();
        }

        /** Returns the number of voters that have a copy of this state. */
        int weight() {
            return directories((node, position) -> isRecorded(node, position) && hasThisState(position))
                    .size();
        }

        Outcome outcome() {
            if (!start.hasState()) {
                // An absent node may hold a state.
                return present().size() < voterCount() ? Outcome.NO_QUORUM : Outcome.STATE_LOST;
            }
            if (start.voters().isQuorum(holders())) {
                return Outcome.CONTINUE;
            }
            if (!present().keySet().containsAll(start.voters().all())) {
                return Outcome.NO_QUORUM;
            }
            // A directory may return, and its half could then replace this one in the same way.
            final Set<Integer> others = start.voters().all();
            others.removeAll(holders());
            final boolean mayReturn =
                    others.stream().anyMatch(node -> start.voters().directoryOf(node) > 0);
            if (start.voters().intersectsEveryQuorum(holders()) && !mayReturn) {
                return Outcome.CONTINUE;
            }
            return present().size() < nodesToHear() ? Outcome.NO_QUORUM : Outcome.STATE_LOST;
        }

        /**
         * Returns how many nodes must respond before this state counts as lost. Its holders may have missed the addition
         * of voters that now have a majority. The voters that have lost their data have restarted since, with a newer
         * voter count.
         */
        int nodesToHear() {
            return positions.entrySet().stream()
                    .filter(entry ->
                            start.voters().all().contains(entry.getKey().nodeId())
                                    && !isHolder(entry.getKey().nodeId(), entry.getValue()))
                    .mapToInt(entry -> entry.getValue().voterCount())
                    .max()
                    .orElse(0);
        }

        boolean hasClaimAgainst(final Candidate chosen) {
            final boolean canContinue = outcome() == Outcome.CONTINUE;
            return !start.has(LogPosition.PRISTINE)
                    && (chosen.outcome() == Outcome.CONTINUE
                            ? weight() >= chosen.weight() || (canContinue && start.directory() < 0)
                            : canContinue);
        }

        VoterSet nextVoters(final VoterSet wanted, final Map<Integer, Long> known) {
            final VoterSet voters = start.voters();
            final Map<Integer, Long> directories = new TreeMap<>(known);
            // Only a member itself knows that its directory may replace another.
            directories.keySet().removeIf(node -> voters.directoryOf(node) != 0 && node != coordinator.nodeId());
            directories.putAll(present());
            if (voters.isJoint() && wasActive) {
                return voters.target().with(directories);
            }
            final boolean canChange = wanted != null && voters.canChangeTo(wanted, known.keySet());
            return (canChange ? voters.jointWith(wanted) : voters).with(directories);
        }
    }

    /** Returns the states that no recovery has replaced, the chosen one first. Without any, a member that has none. */
    private List<Candidate> candidates() {
        final Map<Long, Progress> votes = new HashMap<>();
        positions.values().forEach(one -> one.votes().forEach((id, vote) -> votes.merge(id, vote, Progress::max)));
        final Map<Long, Member> leaders = new TreeMap<>();
        positions.forEach((member, position) -> {
            final Member best = leaders.get(position.state().id());
            if (position.hasState()
                    && positions.values().stream()
                            .noneMatch(other -> other.state().replaces(position))
                    && (best == null
                            || position.progress().compareTo(positions.get(best).progress()) > 0)) {
                leaders.put(position.state().id(), member);
            }
        });
        return (leaders.isEmpty() ? List.of(positions.firstKey()) : leaders.values())
                .stream()
                        .map(leader -> new Candidate(leader, votes))
                        .sorted(Comparator.comparingInt(Candidate::weight)
                                .thenComparingLong(
                                        candidate -> candidate.start.state().origin())
                                .reversed())
                        .toList();
    }

    /** Returns the highest number of voters that any member is configured with, since some may not know of added nodes. */
    private int voterCount() {
        return positions.values().stream()
                .mapToInt(LogPosition::voterCount)
                .max()
                .orElseThrow();
    }

    /**
     * Decides the election by the table above.
     *
     * @param wanted the voters that the coordinator's application has asked for, or {@code null}
     * @param known the directories, by node, that the coordinator wants to be recorded even if their promises are late:
     *     those that have voted in its last epoch, or its own. With any, a majority is not enough for an immediate decision
     * @return the decision, or {@code null} if more positions are needed
     */
    Decision decide(final VoterSet wanted, final Map<Integer, Long> known) {
        if (positions.isEmpty()) {
            return null;
        }
        final List<Candidate> candidates = candidates();
        final Candidate chosen = candidates.getFirst();
        final Outcome outcome = candidates.stream().skip(1).anyMatch(other -> other.hasClaimAgainst(chosen))
                ? Outcome.CONFLICT
                : chosen.outcome();
        // A member that has been silent for this long is not a replica, or is effectively unreachable.
        final boolean isComplete = positions.size() == members.size()
                || ticks >= (outcome == Outcome.CONTINUE ? QUORUM_WAIT_TICKS : LONG_WAIT_TICKS);
        // Some replica in any majority has every committed entry. Only other nodes can have a majority for another
        // state.
        final VoterSet voters = chosen.start.voters();
        final boolean isCertain = outcome == Outcome.CONTINUE
                && known.isEmpty()
                && silentMembers().stream().allMatch(member -> voters.directoryOf(member.nodeId()) != 0);
        if (!isComplete && !isCertain) {
            return null;
        }
        final VoterSet next = outcome == Outcome.CONTINUE ? chosen.nextVoters(wanted, known) : voters;
        return new Decision(outcome, chosen.start.with(next, chosen.start.votes()), chosen.leader);
    }

    /**
     * Returns the decision to begin a new state after STATE_LOST. Its log begins at the highest reading of any
     * {@link LogClock}, so its indexes are above those of all lost states.
     *
     * @return the decision, or {@code null} if a state cannot begin in this way. Initialization never discards a command
     */
    Decision newState(final Outcome choice, final long stateId) {
        final Candidate lost = candidates().getFirst();
        final boolean isPossible = switch (choice) {
            case INITIALIZE -> positions.values().stream().allMatch(position -> position.has(LogPosition.PRISTINE));
            case RECOVER_FROM_SURVIVOR -> lost.start.hasState();
            default ->
                positions.containsKey(coordinator)
                        && RefusalReason.of(lost.start, coordinator.nodeId(), positions.get(coordinator)) == null;
        };
        if (!isPossible) {
            return null;
        }
        final long origin = positions.values().stream()
                .mapToLong(position -> Math.max(position.clockUs(), position.index() + 1))
                .max()
                .orElseThrow();
        final VoterSet former = lost.start.voters();
        final VoterSet voters = lost.start.hasState()
                ? new VoterSet(former.nodes(), former.next(), List.of(), Map.of())
                : VoterSet.of(
                        lost.present().keySet().stream().limit(voterCount()).toList());
        final StateIdentity state = StateIdentity.after(lost.start, stateId, origin);
        return new Decision(
                choice,
                new LogPosition(
                        0, 0, 0, state, Epoch.NONE, origin, 0, 0, voters.with(lost.present()), lost.start.votes()),
                choice == Outcome.RECOVER_FROM_SNAPSHOT ? coordinator : lost.leader);
    }

    /** Describes a decision for the log. */
    String summarize(final Decision decision) {
        if (!decision.outcome().beginsEpoch()) {
            return "unavailable: " + describe(decision);
        }
        final String action = switch (decision.outcome()) {
            case INITIALIZE -> "creates the state";
            case RECOVER_FROM_SURVIVOR -> "recovers the state from the copy";
            case RECOVER_FROM_SNAPSHOT -> "recovers the state from a snapshot";
            default -> "continues the log";
        };
        final LogPosition start = decision.start();
        return "epoch " + epoch.number() + " " + action + " on node "
                + Integer.toUnsignedString(decision.leader().nodeId()) + ": index=" + start.index() + " state="
                + start.state() + " voters=" + start.voters().all();
    }

    /** Describes why a decision begins no epoch. */
    String describe(final Decision decision) {
        if (decision.outcome() == Outcome.CONFLICT) {
            final Map<String, List<Integer>> nodes = positions.keySet().stream()
                    .filter(member -> positions.get(member).hasState())
                    .collect(Collectors.groupingBy(
                            member -> positions.get(member).state().toString(),
                            TreeMap::new,
                            Collectors.mapping(Member::nodeId, Collectors.toList())));
            return "the replicas hold different states, on these nodes: " + nodes
                    + ". Stop the replicas of the wrong one, or start the remaining voters";
        }
        final boolean isLost = decision.outcome() == Outcome.STATE_LOST;
        final Candidate chosen =
                new Candidate(decision.leader(), decision.start().votes());
        if (!decision.start().hasState()) {
            return isLost
                    ? "no replica has a state: this is the first start, or all replicas have lost their data"
                    : "no reachable replica has a state, and a new one needs replicas on " + voterCount()
                            + " nodes; they run on nodes " + chosen.present().keySet();
        }
        final Set<Integer> voters = decision.start().voters().all();
        final Set<Integer> absent = new TreeSet<>(voters);
        absent.removeAll(chosen.present().keySet());
        final String cause;
        if (isLost) {
            cause = "the others have lost their data, so committed commands may be lost";
        } else if (absent.isEmpty()) {
            cause = "other nodes might, so the voter count requires replicas on " + chosen.nodesToHear()
                    + " nodes; they run on nodes " + chosen.present().keySet();
        } else {
            cause = "no replica is reachable on nodes " + absent;
        }
        return "of the voters " + voters + ", too few hold the state (nodes " + chosen.holders() + "); " + cause;
    }
}
