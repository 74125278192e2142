package org.gatun.replica;

import static org.gatun.replica.ReplicaMessages.ACCEPTED;
import static org.gatun.replica.ReplicaMessages.COMMAND;
import static org.gatun.replica.ReplicaMessages.DECISION;
import static org.gatun.replica.ReplicaMessages.ECHO;
import static org.gatun.replica.ReplicaMessages.INSTALL_SNAPSHOT;
import static org.gatun.replica.ReplicaMessages.LOSS_CHECK;
import static org.gatun.replica.ReplicaMessages.PREPARE;
import static org.gatun.replica.ReplicaMessages.PROMISE;
import static org.gatun.replica.ReplicaMessages.TRANSFER_FAILED;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.gatun.Member;
import org.gatun.PartitionPolicy;
import org.gatun.ReplicaStatus;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.StateLostException;
import org.gatun.StateMachine;
import org.gatun.View;
import org.gatun.replica.Decision.Outcome;

/**
 * The replication protocol as a deterministic state machine without threads or timers: it consumes views and
 * messages, and emits messages. Not thread-safe.
 *
 * <p>All members of a view receive the same messages in the same order:
 * <ol>
 * <li>After a view change, the first member starts an election for a new epoch (PREPARE), or another member does if the
 * first fails to. Each member promises to accept nothing from earlier epochs, and reports its {@link LogPosition}
 * (PROMISE).
 * <li>When enough have replied, the coordinator announces the outcome of the {@link Election} and names the most
 * up-to-date member as leader (DECISION). Members at a different position receive the leader's snapshot in chunks
 * (INSTALL_SNAPSHOT), while the others proceed.
 * <li>Commands (COMMAND) are ordered by delivery. The leader announces how many it has accepted, with a checksum, and
 * the others accept and acknowledge the same ones (ACCEPTED). A command accepted by a quorum of the {@link VoterSet} is
 * committed and applied.
 * </ol>
 *
 * <p>This is Paxos, with the epoch as the ballot and the group as the network. A state's epoch is the one in which it
 * was last accepted. Of two states, the one with the later epoch, or else the longer log, contains every committed
 * command.
 *
 * <p>To create a state or to change its voters, a replica starts an election, and applies the request of its own
 * application as the coordinator. Of concurrent requests, one takes effect and the others then see its result.
 *
 * <p>The leader accepts commands when its own announcement is delivered, as the others do, so that all have the same
 * log if an election intervenes. The announcement is also its vote, so a leader that loses its engine accepts them at
 * once.
 *
 * <p>The protocol relies on the group not to lose messages otherwise. The checksum reveals a missing command, but
 * nothing reveals a missing PREPARE: the replica could then treat as committed what its leader announced but never
 * accepted.
 *
 * <p>A silent member is either not a replica or hung. It does not block the others for long: a replica that waits
 * without seeing progress starts a new election, which ignores silent members. It measures the wait by sending itself
 * an ECHO on each tick and counting those delivered, so a replica that hangs itself does not suspect the others.
 */
final class ReplicaCore {
    /** Multicasts messages to all members, including this one. */
    interface MessageSender {
        void send(ByteBuffer message);

        /** Calls {@link SnapshotSender#send}, possibly on another thread. Other messages may overtake the chunks. */
        void sendSnapshot(SnapshotSender transfer, Snapshot snapshot);

        /** Reports to the local application that no snapshot could be taken. */
        default void onSnapshotFailure(final Throwable cause) {}
    }

    /**
     * The application's choice of how to begin a new state.
     *
     * @param snapshot the state for RECOVER_FROM_SNAPSHOT, and otherwise {@code null}
     */
    private record Choice(Outcome outcome, Snapshot snapshot) {
        void discard() {
            if (snapshot != null) {
                snapshot.close();
            }
        }
    }

    /**
     * Number of ticks without progress that triggers a new election. It exceeds the duration of an election that waits
     * for all members.
     */
    private static final int MAX_IDLE_TICKS = 4;

    private static final String OTHER_VERSION = "incompatible library version (different message format) at ";

    private final PartitionPolicy policy;
    private final MessageSender sender;
    private final LongSupplier random;
    private final LogClock clock;
    /** Random id of this replica, valid for the lifetime of its process. */
    private final long id;

    /** The commands that this replica has {@linkplain #submit submitted}. */
    final SubmissionTracker submissions;

    private final ReplicatedLog state;
    private long stateId;
    private Epoch epoch = Epoch.NONE;
    /** The {@link LogPosition} flags, except for PRISTINE. */
    private int flags;

    private VoterSet voters = VoterSet.NONE;
    private long promised;
    private long lastProposed;
    /** Whether this replica has started an election since the last view. */
    private boolean hasStartedElection;
    /**
     * Number of elections since the last view. Each extends the timeout, or a snapshot that is slow to write would
     * never be sent.
     */
    private int elections;

    /** The pending choice, or {@code null}. */
    private Choice choice;
    /** The voters that the application has asked for, or {@code null}. */
    private VoterSet wantedVoters;
    /** Set while the last decision was STATE_LOST, even during the next election. */
    private StateLostException loss;

    private Member self;
    private List<Member> members = List.of();
    /** The latest election in this view, or {@code null}. */
    private Election election;
    /** The epoch that the latest election began, or {@code null}. */
    private EpochState epochState;

    /** Creates a replica without a state. */
    ReplicaCore(
            final StateMachine machine,
            final PartitionPolicy policy,
            final MessageSender sender,
            final LongSupplier random,
            final LogClock clock) {
        this.policy = policy;
        this.sender = sender;
        this.random = random;
        this.clock = clock;
        state = new ReplicatedLog(machine);
        id = random.getAsLong();
        submissions = new SubmissionTracker(id, entry -> sender.send(ReplicaMessages.command(entry)));
    }

    /** Submits a command, or a no-op if it is {@code null}. */
    SubmittedCommand submit(final byte[] command) {
        final SubmittedCommand submission = new SubmittedCommand(command);
        submissions.add(submission);
        if (isLost()) {
            sendLossCheck();
        } else if (isActive()) {
            submissions.sendNew();
        }
        return submission;
    }

    private boolean isActive() {
        return epochState != null && epochState.isActive();
    }

    /** Returns whether the state is lost and this replica's application has not chosen how to continue. */
    private boolean isLost() {
        return loss != null && choice == null;
    }

    /**
     * Confirms the loss before the pending submissions fail, because another replica may have completed a recovery that
     * this one has not delivered yet. The check is delivered after any such recovery. During an election, the decision
     * sends it.
     */
    private void sendLossCheck() {
        if (epochState != null) {
            sender.send(ReplicaMessages.allocate(LOSS_CHECK, epochState.epoch, Long.BYTES)
                    .putLong(submissions.lastOrdinal())
                    .flip());
        }
    }

    /** Asks for a new state if no voter turns out to have one. Has no effect once a state is active. */
    void initialize() {
        choose(new Choice(Outcome.INITIALIZE, null));
    }

    /**
     * Asks for a new state if the state is lost, or turns out to be. Has no effect once a state is active.
     *
     * @param snapshot the content of the new state, which this method takes over, or {@code null} for a survivor's
     */
    void recover(final Snapshot snapshot) {
        choose(new Choice(snapshot == null ? Outcome.RECOVER_FROM_SURVIVOR : Outcome.RECOVER_FROM_SNAPSHOT, snapshot));
    }

    private void choose(final Choice chosen) {
        if (isActive() || choice != null) {
            chosen.discard();
            return;
        }
        choice = chosen;
        if (loss != null && !members.isEmpty()) {
            startElection();
        }
    }

    private void dropChoice() {
        if (choice != null) {
            choice.discard();
            choice = null;
        }
    }

    /** Asks for other voters until an epoch with them is active, or withdraws the request if it is {@code null}. */
    void requestVoters(final VoterSet wanted) {
        wantedVoters = wanted;
        changeVotersIfDue();
    }

    /** Returns the pending request of {@link #requestVoters}, or {@code null}. */
    VoterSet requestedVoters() {
        return wantedVoters;
    }

    /** Starts the election that begins or ends the joint epoch of a change. */
    private void changeVotersIfDue() {
        if (!isActive()) {
            return;
        }
        final VoterSet current = epochState.start.voters();
        if (wantedVoters != null && !current.isJoint() && current.nodes().equals(wantedVoters.nodes())) {
            wantedVoters = null;
        }
        if (epochState.isChangingVoters) {
            return;
        }
        epochState.isChangingVoters = current.isJoint()
                ? wantedVoters != null || epochState.leader.equals(self)
                : wantedVoters != null && current.canChangeTo(wantedVoters, epochState.nodesThatAccepted(0));
        if (epochState.isChangingVoters) {
            startElection();
        }
    }

    /** Returns the exception with which calls fail in the phase STATE_LOST. */
    StateLostException loss() {
        return loss;
    }

    ReplicaStatus status() {
        if (members.isEmpty()) {
            return status(Phase.DISCONNECTED, "there is no connection to an engine");
        }
        if (epochState != null && epochState.isPositionChecked && !epochState.isCaughtUp) {
            final String failure = epochState.snapshot.failure();
            return failure == null
                    ? status(Phase.CATCHING_UP, "receiving the state from " + epochState.leader)
                    : status(Phase.TRANSFER_FAILED, "no state from " + epochState.leader + ": " + failure);
        }
        if (isLost()) {
            return status(Phase.STATE_LOST, loss.getMessage());
        }
        if (epochState == null || epochState.decision.outcome() == Outcome.STATE_LOST) {
            final List<Member> silent = election == null ? members : election.silentMembers();
            return status(Phase.ELECTING, "an election is in progress; members that have not replied: " + silent);
        }
        if (epochState.decision.outcome() == Outcome.NO_QUORUM) {
            return status(Phase.NO_QUORUM, election.describe(epochState.decision));
        }
        return isActive() && epochState.isCaughtUp
                ? status(Phase.READY, "ready; the leader is " + epochState.leader)
                : status(Phase.ELECTING, "waiting for a quorum to reach the state of " + epochState.leader);
    }

    ReplicaStatus status(final Phase phase, final String description) {
        return new ReplicaStatus(
                phase,
                description,
                stateId,
                state.applied(),
                hasEpoch() ? Optional.of(epochState.leader) : Optional.empty(),
                voters.all());
    }

    /** Releases the snapshots. Must not be called while another method is running. */
    void close() {
        dropChoice();
        disconnect();
    }

    /** Handles a change of the group's membership. */
    void view(final View view, final Member localMember) {
        members = view.members();
        self = localMember;
        hasStartedElection = false;
        elections = 0;
        clearElection();
        if (members.getFirst().equals(self)) {
            startElection();
        }
    }

    /** Handles the loss of the group. Until the next view, submissions are queued and can be abandoned. */
    void disconnect() {
        if (epochState != null) {
            // The leader's last announcement will never be delivered here, but others may have counted it as a vote.
            state.accept(epochState.acceptUpTo(epochState.announced));
        }
        hasStartedElection = true;
        members = List.of();
        clearElection();
    }

    private void clearElection() {
        endEpoch();
        election = null;
    }

    private void endEpoch() {
        if (epochState != null) {
            epochState.end();
            epochState = null;
        }
    }

    /** Handles a timer tick, which comes a few seconds after the last view or the previous tick. */
    void onTick() {
        if (election == null) {
            if (!hasStartedElection) {
                startElection();
            }
            return;
        }
        if (election.coordinator.equals(self)) {
            election.onTick();
            decide();
        }
        if (isWaiting()) {
            sender.send(ReplicaMessages.allocate(ECHO, election.epoch, 0).flip());
        }
    }

    /** Returns whether this replica is waiting for another one to act. */
    private boolean isWaiting() {
        if (epochState != null && !epochState.isCaughtUp) {
            return true;
        }
        return hasEpoch() ? epochState.committed < epochState.received : !election.coordinator.equals(self);
    }

    private boolean hasEpoch() {
        return epochState != null && epochState.decision.outcome().beginsEpoch();
    }

    /**
     * Handles this replica's own ECHO, which proves that all earlier messages have been delivered. Timeouts are
     * staggered by member index so that not all members start an election.
     */
    private void onEcho() {
        if (isWaiting() && ++election.idleTicks == MAX_IDLE_TICKS * elections + members.indexOf(self)) {
            startElection();
        }
    }

    private void startElection() {
        hasStartedElection = true;
        lastProposed = Math.max(lastProposed, promised) + 1;
        sender.send(ReplicaMessages.allocate(PREPARE, new Epoch(lastProposed, random.getAsLong()), 0)
                .flip());
    }

    /** Handles the next message from the group. Ignores messages that are not from a replica. */
    void message(final Member from, final ByteBuffer message) {
        final byte kind = ReplicaMessages.getKind(message);
        if (kind == 0) {
            return;
        }
        if (kind == COMMAND) {
            if (hasEpoch()) {
                epochState.receive(LogEntry.get(message));
                sendAccepted();
            }
            return;
        }
        final Epoch messageEpoch = Epoch.get(message);
        if (kind == PREPARE) {
            onPrepare(from, messageEpoch);
        } else if (election != null && messageEpoch.equals(election.epoch)) {
            if (kind == PROMISE) {
                onPromise(from, LogPosition.get(message));
            } else if (kind == DECISION && from.equals(election.coordinator)) {
                onDecision(Decision.get(message));
            } else if (kind == ACCEPTED && hasEpoch()) {
                onAccepted(from, message.getLong(), message.getLong());
            } else if ((kind == INSTALL_SNAPSHOT || kind == TRANSFER_FAILED) && epochState != null) {
                onTransfer(from, kind, message);
            } else if (kind == ECHO && from.equals(self)) {
                onEcho();
            } else if (kind == LOSS_CHECK && from.equals(self) && isLost()) {
                submissions.rejectUpTo(message.getLong(), loss);
            }
        }
    }

    private void onPrepare(final Member from, final Epoch messageEpoch) {
        // An election that was restarted immediately because its number was too low does not extend the timeout.
        elections += election == null || epochState != null || election.idleTicks > 0 ? 1 : 0;
        endEpoch();
        election = new Election(messageEpoch, from, members, policy);
        final LogPosition position = new LogPosition(
                promised,
                clock.nowNs(),
                stateId,
                epoch,
                state.length(),
                flags | (state.isPristine() ? LogPosition.PRISTINE : 0),
                Election.nodesForNewState(policy),
                voters);
        promised = Math.max(promised, messageEpoch.number());
        sender.send(position.put(ReplicaMessages.allocate(PROMISE, messageEpoch, position.length()))
                .flip());
    }

    private void onPromise(final Member from, final LogPosition position) {
        if (position == null) {
            if (stateId == 0) {
                throw new IllegalStateException(OTHER_VERSION + from);
            }
            // Ignore a position from an incompatible library version: its sender will detect the mismatch itself.
            return;
        }
        election.positions.put(from, position);
        if (epochState != null && checkPosition(from, position) && epochState.leader.equals(self)) {
            sendSnapshot();
        }
        if (!election.coordinator.equals(self)) {
            return;
        }
        if (position.promised() >= election.epoch.number()) {
            // The member has promised to reject this epoch, so a higher one is needed. Restart only once for all such
            // members, or elections would multiply.
            lastProposed = Math.max(lastProposed, position.promised());
            if (!election.isRestarted) {
                election.isRestarted = true;
                startElection();
            }
        } else {
            decide();
        }
    }

    /** Announces the outcome. Late positions can change it until an epoch has begun. */
    private void decide() {
        if (election.isRestarted || election.announced != null && election.announced.beginsEpoch()) {
            return;
        }
        Decision decision = election.decide(wantedVoters);
        if (decision != null && decision.outcome() == Outcome.STATE_LOST && choice != null) {
            if (election.permits(choice.outcome())) {
                decision = election.newState(choice.outcome());
            } else {
                dropChoice();
                election.announced = null;
            }
        }
        if (decision != null && decision.outcome() != election.announced) {
            election.announced = decision.outcome();
            sender.send(decision.put(ReplicaMessages.allocate(DECISION, election.epoch, decision.length()))
                    .flip());
        }
    }

    private void onDecision(final Decision decision) {
        if (decision == null) {
            throw new IllegalStateException(OTHER_VERSION + election.coordinator);
        }
        final LogPosition start = decision.start();
        if (start.hasState() && start.voters().requiresMajority() != Election.requiresMajority(policy)) {
            throw new IllegalStateException("partition policy differs from that of " + decision.leader()
                    + ": one of the policies allows two partitions to make progress");
        }
        election.idleTicks = 0;
        endEpoch();
        epochState = new EpochState(election, decision);
        loss = decision.outcome() == Outcome.STATE_LOST
                ? new StateLostException(election.describe(decision), start.hasState())
                : null;
        if (isLost()) {
            sendLossCheck();
        } else if (loss != null) {
            startElection();
        }
        boolean isAnyoneBehind = false;
        for (final Map.Entry<Member, LogPosition> one : election.positions.entrySet()) {
            isAnyoneBehind |= checkPosition(one.getKey(), one.getValue());
        }
        if (isAnyoneBehind && decision.leader().equals(self)) {
            sendSnapshot();
        }
    }

    /**
     * Compares a member's position with the start of the epoch. A member that has promised to reject this epoch must
     * wait for the next.
     *
     * @return true if the member needs the leader's snapshot
     */
    private boolean checkPosition(final Member member, final LogPosition position) {
        if (position.promised() >= epochState.epoch.number()) {
            return false;
        }
        final boolean needsSnapshot = epochState.decision.needsSnapshot(member, position);
        if (member.equals(self)) {
            epochState.isPositionChecked = true;
            if (!needsSnapshot) {
                startFromOwnState();
            }
        }
        return needsSnapshot;
    }

    private void startFromOwnState() {
        if (!hasEpoch()) {
            epochState.isCaughtUp = true;
            return;
        }
        if (epochState.decision.outcome() == Outcome.RECOVER_FROM_SNAPSHOT) {
            state.reset(choice.snapshot());
        }
        state.rebase(epochState.start.index());
        joinEpoch();
    }

    /** Records that this replica has the state with which the epoch starts, as accepted in the given epoch. */
    private void takeStart(final Epoch acceptedIn) {
        epochState.isCaughtUp = true;
        stateId = epochState.start.stateId();
        voters = epochState.start.voters();
        epoch = acceptedIn;
        clock.observe(epochState.start.index());
    }

    /** Joins the epoch once this replica has everything accepted before it, and appends the entries buffered since. */
    private void joinEpoch() {
        takeStart(epochState.epoch);
        flags = flags & ~LogPosition.COMMITTED | LogPosition.VOTING;
        state.accept(epochState.buffered);
        epochState.buffered.clear();
        apply();
        sendAccepted();
    }

    /**
     * Announces how many entries this replica has accepted, which for the leader is all that it has received. At most
     * one such message is in flight.
     */
    private void sendAccepted() {
        if (!epochState.isCaughtUp || epochState.isAnnouncementInFlight) {
            return;
        }
        final boolean isLeading = epochState.leader.equals(self) && epochState.isActive();
        final long count = isLeading ? epochState.received : epochState.accepted;
        if (count > epochState.announced) {
            epochState.announced = count;
            epochState.isAnnouncementInFlight = true;
            sender.send(ReplicaMessages.allocate(ACCEPTED, epochState.epoch, 2 * Long.BYTES)
                    .putLong(count)
                    .putLong(isLeading ? epochState.receivedChecksum : 0)
                    .flip());
        }
    }

    private void onAccepted(final Member from, final long count, final long checksum) {
        if (from.nodeId() == self.nodeId() && !election.positions.containsKey(self)) {
            // Another replica votes for this node, and this one may never receive what that one has accepted.
            flags &= ~LogPosition.VOTING;
        }
        if (from.equals(epochState.leader) && count > epochState.accepted) {
            final List<LogEntry> entries = epochState.acceptUpTo(count);
            if (epochState.accepted != count || epochState.acceptedChecksum != checksum) {
                restartElection();
                return;
            }
            if (epochState.isCaughtUp) {
                state.accept(entries);
            } else {
                epochState.buffered.addAll(entries);
            }
        }
        if (from.equals(self)) {
            epochState.isAnnouncementInFlight = false;
        }
        final boolean wasActive = epochState.isActive();
        if (epochState.recordAccepted(from, count)) {
            election.idleTicks = 0;
            apply();
            if (!wasActive) {
                dropChoice();
                submissions.resend();
                submissions.sendNew();
            }
        }
        sendAccepted();
        changeVotersIfDue();
    }

    private void apply() {
        if (epochState.isCaughtUp && epochState.isActive()) {
            flags |= LogPosition.COMMITTED;
            state.apply(epochState.start.index() + epochState.committed, entry -> {
                if (entry.replica() == id) {
                    submissions.completeIfApplied(entry.number(), state.results());
                }
            });
        }
    }

    /** Starts a state transfer. A failure affects only the receivers, and this replica keeps its state. */
    private void sendSnapshot() {
        final SnapshotSender transfer = new SnapshotSender(epochState, random.getAsLong());
        try {
            sender.sendSnapshot(transfer, Snapshot.of(state::writeSnapshot));
            flags &= ~LogPosition.SNAPSHOT_FAILED;
        } catch (final IOException | RuntimeException | Error e) {
            flags |= LogPosition.SNAPSHOT_FAILED;
            sender.send(transfer.failure(e));
            sender.onSnapshotFailure(e);
        }
    }

    private void onTransfer(final Member from, final byte kind, final ByteBuffer message) {
        // An earlier decision of this election may have started a transfer of another state.
        if (!from.equals(epochState.leader) || message.getLong() != epochState.start.stateId()) {
            return;
        }
        election.idleTicks = 0;
        if (epochState.isCaughtUp || !epochState.isPositionChecked) {
            return;
        }
        if (kind == TRANSFER_FAILED) {
            epochState.snapshot.onFailure(message);
            return;
        }
        try (Snapshot complete = epochState.snapshot.onChunk(message)) {
            if (complete != null) {
                install(complete);
            }
        }
    }

    private void install(final Snapshot snapshot) {
        // The snapshot may already include entries of this epoch.
        if (!state.restore(snapshot, epochState.start.index() + epochState.buffered.size())) {
            restartElection();
            return;
        }
        if (!hasEpoch()) {
            takeStart(epochState.start.epoch());
            return;
        }
        final int included = (int) (state.length() - epochState.start.index());
        epochState.buffered.subList(0, included).clear();
        submissions.completeAllApplied(state.results());
        joinEpoch();
    }

    /** Starts a new election because this replica lacks entries that the leader has. Others may lack them too. */
    private void restartElection() {
        clearElection();
        startElection();
    }
}
