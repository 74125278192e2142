package org.gatun.replica;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.gatun.Member;
import org.gatun.Partition;
import org.gatun.PartitionPolicy;
import org.gatun.replica.Decision.Outcome;

/**
 * One leader election (phase 1 of Paxos): the members of a view report their log positions so that one of them can lead
 * a new epoch. A <i>holder</i> is a node with a voting replica of the newest state. Not thread-safe.
 *
 * <pre>
 *  positions, with a majority policy                              outcome
 *  no state, and fewer nodes than some policy has voters          NO_QUORUM
 *  no state, and enough nodes                                     STATE_LOST
 *  an older state has a quorum too                                STATE_LOST
 *  the holders are a quorum                                       CONTINUE
 *  a voter is absent                                              NO_QUORUM
 *  every quorum includes a holder                                 CONTINUE
 *  any other                                                      STATE_LOST
 * </pre>
 *
 * A replica that cannot send a snapshot leads only if the others could not continue without its state. If it is
 * {@linkplain LogPosition#UNCONFIRMABLE unconfirmable}, the state is then lost.
 *
 * <p>A policy without a majority gives up commands at each merge anyway, so it never has the outcome STATE_LOST.
 */
final class Election {
    /** Number of ticks for which a quorum waits for members that might hold another state. */
    private static final int QUORUM_WAIT_TICKS = 3;
    /** The same for any other outcome, which a silent member is more likely to change. */
    private static final int LONG_WAIT_TICKS = 3 * ReplicaCore.TICKS_PER_STALL_BOUND;

    private static final int NO_SOURCE = LogPosition.CANNOT_SNAPSHOT | LogPosition.UNCONFIRMED;

    final Epoch epoch;
    /** The member that started the election, and the only one that may announce its result. */
    final Member coordinator;
    /** The positions reported so far. */
    final Map<Member, LogPosition> positions = new HashMap<>();
    /** The outcome that the coordinator has last announced, or {@code null}. Used only on the coordinator. */
    Outcome announced;

    /** Whether the coordinator has started another election. Used only on the coordinator. */
    boolean isRestarted;
    /** Number of ticks without progress, in the election or in the resulting epoch. */
    int idleTicks;
    /** Whether this replica's last ECHO has not been delivered yet. */
    boolean isEchoInFlight;

    private final List<Member> members;
    private final PartitionPolicy policy;

    private int ticks;

    Election(final Epoch epoch, final Member coordinator, final List<Member> members, final PartitionPolicy policy) {
        this.epoch = epoch;
        this.coordinator = coordinator;
        this.members = members;
        this.policy = policy;
    }

    /** Records a timer tick. The first may come right after the election starts. */
    void onTick() {
        ticks++;
    }

    /** Returns the members that have not reported their positions. */
    List<Member> silentMembers() {
        return members.stream().filter(member -> !positions.containsKey(member)).toList();
    }

    /**
     * Decides the election by the table above.
     *
     * @param wanted the voters that the coordinator's application has asked for, or {@code null}
     * @return the decision, or {@code null} if more positions are needed
     */
    Decision decide(final VoterSet wanted) {
        if (positions.isEmpty()) {
            return null;
        }
        final Member leader = leader();
        final LogPosition start = positions.get(leader);
        final Outcome outcome = outcome(start);
        // A member that has been silent for this long is not a replica, or is effectively unreachable.
        final boolean hasMajority =
                outcome == Outcome.CONTINUE && start.voters().requiresMajority();
        final boolean isComplete =
                positions.size() == members.size() || ticks >= (hasMajority ? QUORUM_WAIT_TICKS : LONG_WAIT_TICKS);
        if (hasMajority && start.has(NO_SOURCE)) {
            final Decision other = continueWithout(NO_SOURCE, start, wanted);
            if (other != null || !isComplete) {
                return other;
            }
            final Decision slow =
                    start.has(LogPosition.UNCONFIRMED) ? continueWithout(LogPosition.UNCONFIRMED, start, wanted) : null;
            if (slow != null) {
                return slow;
            }
            if (start.has(LogPosition.UNCONFIRMABLE)) {
                return new Decision(Outcome.STATE_LOST, start, leader);
            }
        }
        if (!isComplete && (outcome != Outcome.CONTINUE || wanted != null || !canIgnoreSilentMembers(start))) {
            return null;
        }
        return switch (outcome) {
            case CONTINUE -> new Decision(outcome, start.withVoters(nextVoters(start, wanted)), leader);
            case INITIALIZE -> newState(outcome);
            default -> new Decision(outcome, start, leader);
        };
    }

    /**
     * Decides as if the members with any of these flags had lost their state, which is always safe.
     *
     * @return the decision if it continues the same state, or else {@code null}
     */
    private Decision continueWithout(final int flags, final LogPosition start, final VoterSet wanted) {
        final Election rest = new Election(epoch, coordinator, members, policy);
        rest.ticks = ticks;
        positions.forEach((member, position) ->
                rest.positions.put(member, position.has(flags) ? position.withoutState() : position));
        final Decision decision = rest.decide(wanted);
        return decision != null && decision.outcome() == Outcome.CONTINUE && isSameState(decision.start(), start)
                ? decision
                : null;
    }

    /**
     * Returns whether the leader's exceptions need no confirmation. Either the application has chosen its state, or too
     * few replicas have the same log and the policy never reports a loss.
     */
    boolean takesLeaderAsItIs(final Decision decision) {
        final VoterSet voters = decision.start().voters();
        return decision.outcome() == Outcome.RECOVER_FROM_SURVIVOR
                || !voters.requiresMajority()
                        && !voters.isQuorum(
                                nodesWhere(member -> positions.get(member).isAt(decision.start())));
    }

    /** Some replica in any majority has every committed entry. Only other nodes can have a quorum for another state. */
    private boolean canIgnoreSilentMembers(final LogPosition start) {
        final VoterSet voters = start.voters();
        return voters.requiresMajority()
                && voters.isQuorum(holders(start))
                && silentMembers().stream().allMatch(member -> voters.all().contains(member.nodeId()));
    }

    private Outcome outcome(final LogPosition start) {
        if (!start.hasState()) {
            // An absent node may hold a state.
            return nodes().size() < nodesForNewState()
                    ? Outcome.NO_QUORUM
                    : requiresMajority(policy) ? Outcome.STATE_LOST : Outcome.INITIALIZE;
        }
        final VoterSet voters = start.voters();
        if (rival(start).isPresent()) {
            return Outcome.STATE_LOST;
        }
        if (voters.isQuorum(holders(start))) {
            return Outcome.CONTINUE;
        }
        if (!voters.isCoveredBy(nodes())) {
            return Outcome.NO_QUORUM;
        }
        return !voters.requiresMajority() || voters.intersectsEveryQuorum(holders(start))
                ? Outcome.CONTINUE
                : Outcome.STATE_LOST;
    }

    static boolean requiresMajority(final PartitionPolicy policy) {
        return policy.quorumSize() > policy.voterCount() / 2;
    }

    static int nodesForNewState(final PartitionPolicy policy) {
        return policy.voterCount() == Integer.MAX_VALUE ? policy.quorumSize() : policy.voterCount();
    }

    /** Returns the highest number of nodes that any replica requires, since some may not know of added nodes. */
    private int nodesForNewState() {
        return positions.values().stream()
                .mapToInt(LogPosition::nodesForNewState)
                .max()
                .orElseThrow();
    }

    /**
     * Returns the oldest other state that has a majority too. Like the newest state, each is judged by the position of
     * its leader, because its other replicas may have missed a change of voters.
     */
    private Optional<LogPosition> rival(final LogPosition start) {
        return positions.values().stream()
                .filter(other ->
                        start.voters().requiresMajority() && other.voters().requiresMajority())
                .filter(other -> !isSameState(other, start))
                .map(other -> positions.get(leaderOf(other)))
                .filter(other -> other.voters().isQuorum(holders(other)))
                .min(Comparator.comparingLong(LogPosition::stateId));
    }

    private static boolean isSameState(final LogPosition a, final LogPosition b) {
        return a.stateId() == b.stateId()
                || !a.voters().requiresMajority() && !b.voters().requiresMajority();
    }

    private VoterSet nextVoters(final LogPosition start, final VoterSet wanted) {
        final VoterSet voters = start.voters();
        if (voters.isJoint() && start.has(LogPosition.COMMITTED)) {
            return voters.target();
        }
        return wanted != null && voters.canChangeTo(wanted, holders(start)) ? voters.jointWith(wanted) : voters;
    }

    /** Returns whether a new state can begin in this way. Initialization never discards a command. */
    boolean permits(final Outcome choice) {
        return switch (choice) {
            case INITIALIZE -> positions.values().stream().allMatch(position -> position.has(LogPosition.PRISTINE));
            case RECOVER_FROM_SURVIVOR -> positions.get(leader()).hasState();
            default -> positions.containsKey(coordinator);
        };
    }

    /**
     * Returns the decision to begin a new state. Its log begins at the highest reading of any {@link LogClock}, so
     * its indexes are above those of all lost states.
     */
    Decision newState(final Outcome choice) {
        // An older state that still has its quorum was never lost, and should not have been replaced.
        final Member survivor =
                rival(positions.get(leader())).map(this::leaderOf).orElseGet(this::leader);
        final LogPosition last = positions.get(survivor);
        final long stateId = positions.values().stream()
                .mapToLong(position -> Math.max(position.clockNs(), position.index() + 1))
                .max()
                .orElseThrow();
        return new Decision(
                choice,
                LogPosition.ofNewState(stateId, last.hasState() ? last.voters() : VoterSet.of(policy, nodes())),
                choice == Outcome.RECOVER_FROM_SNAPSHOT ? coordinator : survivor);
    }

    /** Describes why a decision begins no epoch. */
    String describe(final Decision decision) {
        final LogPosition start = decision.start();
        final boolean isLost = decision.outcome() == Outcome.STATE_LOST;
        if (!start.hasState()) {
            return isLost
                    ? "no replica has a state: this is the first start, or all replicas have restarted"
                    : "no reachable replica has a state, and a new one needs replicas on " + nodesForNewState()
                            + " nodes; they run on nodes " + new TreeSet<>(nodes());
        }
        if (rival(start).isPresent()) {
            return "partitions with states of different identities have merged";
        }
        if (isLost && start.has(LogPosition.UNCONFIRMABLE)) {
            return "apply threw an exception at " + decision.leader()
                    + ", and the replicas that could confirm it have restarted";
        }
        final Set<Integer> absent = start.voters().all();
        absent.removeAll(nodes());
        return "of the voters " + start.voters().all() + ", too few hold the state (nodes " + holders(start) + "); "
                + (isLost
                        ? "the others have restarted, so committed commands may be lost"
                        : "no replica is reachable on nodes " + absent);
    }

    private Set<Integer> nodes() {
        return nodesWhere(positions::containsKey);
    }

    private Set<Integer> holders(final LogPosition state) {
        final Set<Integer> holders = new TreeSet<>();
        positions.forEach((member, position) -> {
            if (position.has(LogPosition.VOTING) && isSameState(position, state)) {
                holders.add(member.nodeId());
            }
        });
        return holders;
    }

    /** Returns the nodes on which every replica that has reported its position satisfies the predicate. */
    Set<Integer> nodesWhere(final Predicate<Member> predicate) {
        final Set<Integer> nodes = new HashSet<>();
        positions.keySet().forEach(member -> nodes.add(member.nodeId()));
        positions.keySet().stream().filter(predicate.negate()).forEach(member -> nodes.remove(member.nodeId()));
        return nodes;
    }

    /** Returns the replica with the longest log in the winning partition, or the first replica if none has a state. */
    private Member leader() {
        // Replicas that do not share the leader's kind of policy will stop, so the more common kind wins.
        return leaderOf(Collections.max(
                positions.values(),
                Comparator.comparingLong(this::countWithSamePolicy)
                        .thenComparing(position -> position.voters().requiresMajority())
                        .thenComparingLong(LogPosition::stateId)));
    }

    private long countWithSamePolicy(final LogPosition position) {
        return positions.values().stream()
                .filter(other -> position.hasState() && other.hasState())
                .filter(other ->
                        other.voters().requiresMajority() == position.voters().requiresMajority())
                .count();
    }

    private Member leaderOf(final LogPosition state) {
        final Map<Epoch, List<Member>> partitions = positions.keySet().stream()
                .filter(member -> positions.get(member).hasState() && isSameState(positions.get(member), state))
                .collect(Collectors.groupingBy(member -> positions.get(member).epoch()));
        if (partitions.isEmpty()) {
            return Collections.min(positions.keySet());
        }
        final Comparator<Map.Entry<Epoch, List<Member>>> priority =
                Comparator.comparing(this::partition, policy.mergePriority());
        return mostUpToDate(partitions.entrySet().stream()
                .max(priority.thenComparingLong(partition -> partition.getKey().nonce()))
                .orElseThrow()
                .getValue());
    }

    private Partition partition(final Map.Entry<Epoch, List<Member>> partition) {
        final LogPosition longest = positions.get(mostUpToDate(partition.getValue()));
        return new Partition(
                partition.getValue().stream().sorted().toList(),
                partition.getKey().number(),
                longest.index() - longest.stateId());
    }

    /** Returns the first of the members with the longest log, preferably one that can take a snapshot. */
    private Member mostUpToDate(final List<Member> partition) {
        return partition.stream()
                .sorted()
                .max(Comparator.comparing(
                        positions::get,
                        Comparator.comparingLong(LogPosition::index)
                                .thenComparing(position -> !position.has(NO_SOURCE))))
                .orElseThrow();
    }
}
