package org.gatun.replica;

import static org.gatun.replica.ReplicaMessages.ACCEPTED;
import static org.gatun.replica.ReplicaMessages.COMMAND;
import static org.gatun.replica.ReplicaMessages.DECISION;
import static org.gatun.replica.ReplicaMessages.ECHO;
import static org.gatun.replica.ReplicaMessages.FAILURE_CHECK;
import static org.gatun.replica.ReplicaMessages.FAILURE_REPORT;
import static org.gatun.replica.ReplicaMessages.INSTALL_SNAPSHOT;
import static org.gatun.replica.ReplicaMessages.KEEPALIVE;
import static org.gatun.replica.ReplicaMessages.LOSS_CHECK;
import static org.gatun.replica.ReplicaMessages.PREPARE;
import static org.gatun.replica.ReplicaMessages.PROMISE;
import static org.gatun.replica.ReplicaMessages.TRANSFER_FAILED;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.gatun.Member;
import org.gatun.PartitionPolicy;
import org.gatun.ReplicaStatus;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.StateLostException;
import org.gatun.StateMachine;
import org.gatun.View;
import org.gatun.replica.Decision.Outcome;
import org.gatun.replica.DivergenceCheck.Mark;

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
 * <li>Commands (COMMAND) are ordered by delivery. The leader proposes how many to accept, with a checksum, and
 * all accept and vote for the same ones (ACCEPTED). It may attach its own commands to the proposal, which saves a
 * multicast. A command with the votes of a quorum of the {@link VoterSet} is committed, and queued for the state machine.
 * </ol>
 *
 * <p>This is Paxos, with the epoch as the ballot and the group as the network. A state's epoch is the one in which it
 * was last accepted. Of two states, the one with the later epoch, or else the longer log, contains every committed
 * command.
 *
 * <p>To create a state or to change its voters, a replica starts an election, and applies the request of its own
 * application as the coordinator. Of concurrent requests, one takes effect and the others then see its result.
 *
 * <p>A promise or a vote is sent only when the {@link LogStore} has made it stable. The leader accepts commands when its
 * own proposal is delivered, as the others do, so that all have the same log if an election intervenes, and all disks
 * write at the same time. In memory, the proposal is also its vote, so a leader that loses its engine accepts them at
 * once.
 *
 * <p>The protocol relies on the group not to lose messages otherwise. The checksum reveals a missing command, but
 * nothing reveals a missing PREPARE: the replica could then treat as committed what its leader proposed but never
 * accepted.
 *
 * <p>A silent member is either not a replica or hung. It does not block the others for long: a replica that waits
 * without seeing progress starts a new election, which ignores silent members. It measures the wait by sending itself
 * an ECHO on each tick and counting those delivered, so a replica that hangs itself does not suspect the others. Nor
 * does one that is waiting for its own disk.
 *
 * <p>The protocol never waits for the state machine or the disk. If either falls too far behind, the replica withdraws:
 * it is silent until its backlog has shrunk, and then catches up like any other.
 */
final class ReplicaCore {
    /**
     * The settings of a replica.
     *
     * @param temporaryDirectory the directory for snapshots in transit
     * @param maxBacklogBytes the heap usage of unapplied or unwritten entries at which the replica withdraws
     * @param minLogBytes the size from which a durable log is compacted
     */
    record Settings(PartitionPolicy policy, Path temporaryDirectory, long maxBacklogBytes, long minLogBytes) {}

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

    static final int TICKS_PER_STALL_BOUND = 10;

    /**
     * Number of ticks without progress that triggers a new election. With the tick in progress and the ticks of an
     * election that waits for silent members, it leaves a fifth of the stall bound for messages and the disk.
     */
    private static final int MAX_IDLE_TICKS = 4;

    private static final String OTHER_VERSION = "incompatible library version (different message format) at ";

    private final PartitionPolicy policy;
    private final Settings settings;
    private final ReplicaHost host;
    private final LongSupplier random;
    private final LogClock clock;

    /** The commands that this replica has {@linkplain #submit submitted}. */
    final SubmissionTracker submissions;

    private final ApplierQueue applier;
    private final LogStore store;
    private final ReplicatedLog state;
    private final FailureReporter reporter;
    /** The node that the state belongs to, or 0 until it is known. */
    private int nodeId;

    private long stateId;
    private Epoch epoch = Epoch.NONE;

    /** The {@link LogPosition} flags, except for PRISTINE and the applier's state. */
    private int flags;

    private VoterSet voters = VoterSet.NONE;
    private long promised;
    private long lastProposed;
    /** Whether this replica has started an election since the last view. */
    private boolean hasStartedElection;

    private long ticks;
    /** The value of {@link #ticks} at the last view. */
    private long viewTick;
    /** Number of elections in a row without a commit. Each extends the timeout, so that one succeeds on a slow network. */
    private int elections;
    /** Whether this replica ignores the group because of its backlog. */
    private boolean isWithdrawn;
    /** Number of ticks after which a snapshot is presumed to hang: 60 stall bounds, or twice as many as any has taken. */
    private long maxSnapshotTicks = 60 * TICKS_PER_STALL_BOUND;
    /** The confirmed state at the last tick. */
    private Mark lastConfirmed = Mark.NONE;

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
    /** The latest election in this view that was decided, or {@code null}. */
    private Election decided;
    /** The epoch that the latest election began, or {@code null}. */
    private EpochState epochState;

    /**
     * Creates a replica without a state.
     *
     * @param disk the store of a durable replica, which must then {@link #load} it, or {@code null}
     */
    ReplicaCore(
            final StateMachine machine,
            final Settings settings,
            final KeyValueStore disk,
            final ReplicaHost host,
            final LongSupplier random,
            final LogClock clock) {
        this.settings = settings;
        this.host = host;
        this.random = random;
        this.clock = clock;
        policy = settings.policy();
        submissions = new SubmissionTracker(random.getAsLong(), this::sendCommands);
        applier = new ApplierQueue(machine, host, submissions, settings.temporaryDirectory(), this::checkFailures);
        store = disk == null
                ? LogStore.NONE
                : new DurableLogStore(disk, host, this::header, random, settings.minLogBytes());
        state = new ReplicatedLog(applier, store);
        reporter = new FailureReporter(host, state, applier);
    }

    private DurableLogStore.Header header() {
        return new DurableLogStore.Header(
                nodeId, state.committed(), state.storedCommits(), applier.confirmed(), position());
    }

    /** Continues from the content of the disk, if there is any. Blocks, and must precede the first view. */
    void load() throws IOException {
        final DurableLogStore.Recovered stored =
                store instanceof final DurableLogStore disk ? disk.load(settings.temporaryDirectory()) : null;
        if (stored != null) {
            final LogPosition position = stored.header().position();
            nodeId = stored.header().nodeId();
            promised = position.promised();
            stateId = position.stateId();
            epoch = position.epoch();
            flags = position.flags() & (LogPosition.VOTING | LogPosition.COMMITTED);
            voters = position.voters();
            clock.observe(position.index());
            state.recover(stored);
        }
    }

    private LogPosition position() {
        return new LogPosition(
                promised,
                clock.nowNs(),
                stateId,
                epoch,
                state.length(),
                flags
                        | (state.isPristine() ? LogPosition.PRISTINE : 0)
                        | (applier.isStalled() ? LogPosition.CANNOT_SNAPSHOT : 0)
                        | (applier.isConfirmed() ? 0 : LogPosition.UNCONFIRMED),
                Election.nodesForNewState(policy),
                voters);
    }

    /** Returns whether all replicas on all voters have failed to confirm. A decided election shows who they are. */
    private boolean isUnconfirmable() {
        return decided != null
                && !applier.isConfirmed()
                && voters.isCoveredBy(decided.nodesWhere(member -> reporter.hasAnswered(member, stateId)));
    }

    SubmittedCommand submit(final SubmittedCommand submission) {
        submission.tick = ticks;
        submissions.add(submission);
        if (isLost()) {
            sendLossCheck();
        } else if (isReady()) {
            submissions.sendNew();
        }
        return submission;
    }

    /** The leader proposes a short batch of its own at once, unless that could overtake one of its earlier commands. */
    private void sendCommands(final List<LogEntry> entries) {
        final LogEntry first = entries.getFirst();
        if (isLeading()
                && first.number() == first.firstPending()
                && first.length() <= SubmissionTracker.MAX_BATCH_BYTES) {
            entries.forEach(epochState::receive);
            announce(entries);
        } else {
            host.send(ReplicaMessages.command(entries));
        }
    }

    private boolean isLeading() {
        return isReady() && epochState.leader.equals(self);
    }

    private boolean isReady() {
        return epochState != null && epochState.isReady;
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
            host.send(ReplicaMessages.allocate(LOSS_CHECK, epochState.epoch, Long.BYTES)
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
     * @param snapshot the new state from {@link ReplicatedLog#snapshotOf}, which this method takes over, or
     *     {@code null} for a survivor's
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
        if (loss != null && !members.isEmpty() && !isWithdrawn) {
            startElection();
        }
    }

    /** Withdraws the application's choice, unless this replica has already announced a new state. */
    void cancelChoice() {
        if (election == null || election.announced == null || !election.announced.beginsEpoch()) {
            dropChoice();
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
        if (isWithdrawn) {
            return status(Phase.CATCHING_UP, "too far behind to vote" + describeBacklog());
        }
        if (applier.isRestoring()) {
            return status(Phase.CATCHING_UP, "restoring the state");
        }
        if (epochState != null && epochState.isPositionChecked && !epochState.isCaughtUp) {
            return status(epochState.snapshot.phase(), epochState.snapshot.describe(epochState.leader));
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
        return isReady()
                ? status(Phase.READY, "ready; the leader is " + epochState.leader)
                : status(Phase.ELECTING, "waiting for a quorum to reach the state of " + epochState.leader);
    }

    ReplicaStatus status(final Phase phase, final String description) {
        return new ReplicaStatus(
                phase,
                description,
                stateId,
                state.committed().index() - applier.backlogEntries(),
                hasEpoch() ? Optional.of(epochState.leader) : Optional.empty(),
                voters.all());
    }

    /** Describes what a pending submission is waiting for. */
    String describeDelay() {
        final ReplicaStatus status = status();
        final String local = applier.describeDelay();
        if (status.phase() == Phase.READY) {
            return local == null ? epochState.describeDelay() : local;
        }
        return status.description()
                + (local == null || isWithdrawn ? "" : "; " + local)
                + (store.isWriting() ? "; a write to the directory is in progress" : "");
    }

    /** Describes what a change of the voters is waiting for. */
    String describeDelay(final VoterSet wanted) {
        final Set<Integer> missing = isActive() ? epochState.nodesBehind(wanted, 0) : Set.of();
        return missing.isEmpty() ? describeDelay() : "no replica has the state on nodes " + missing;
    }

    private String describeBacklog() {
        if (applier.backlogBytes() > store.backlogBytes()) {
            return ": " + applier.describeDelay();
        }
        return store.isWriting() ? ": the disk is slow" : "";
    }

    /** Returns whether a submission has been pending for longer than the stall bound. */
    boolean isStalled() {
        return submissions.hasPendingBefore(ticks - TICKS_PER_STALL_BOUND);
    }

    /** Returns the number of committed entries that the state machine has not applied. */
    long lag() {
        return applier.backlogEntries();
    }

    /** Releases the snapshots. Must not be called while another method is running. */
    void close() {
        applier.close();
        dropChoice();
        disconnect();
    }

    /** Handles a change of the group's membership. */
    void view(final View view, final Member localMember) {
        if (nodeId != 0 && nodeId != localMember.nodeId() && store.isDurable()) {
            throw new IllegalStateException(
                    "the directory belongs to node " + nodeId + ", but this is node " + localMember.nodeId());
        }
        nodeId = localMember.nodeId();
        members = view.members();
        self = localMember;
        viewTick = ticks;
        hasStartedElection = false;
        elections = 0;
        clearElection();
        if (members.getFirst().equals(self) && !isWithdrawn) {
            startElection();
        }
    }

    /** Handles the loss of the group. Until the next view, submissions are queued and can be abandoned. */
    void disconnect() {
        hasStartedElection = true;
        members = List.of();
        leaveEpoch();
    }

    private void leaveEpoch() {
        if (epochState != null) {
            // The leader's last proposal will never be delivered here, but others may have counted it as a vote.
            state.accept(epochState.acceptUpTo(epochState.voted, List.of()));
        }
        clearElection();
    }

    private void clearElection() {
        endEpoch();
        election = null;
        decided = null;
    }

    private void endEpoch() {
        if (epochState != null) {
            epochState.end();
            epochState = null;
        }
    }

    /** Handles a timer tick, of which there are {@link #TICKS_PER_STALL_BOUND} per stall bound. */
    void onTick() {
        applier.onTick();
        ticks++;
        checkFailures();
        checkProgress();
        // Last, because a replica that is writing suspects no other.
        if (!applier.confirmed().equals(lastConfirmed)) {
            lastConfirmed = applier.confirmed();
            store.sync(() -> {});
        }
    }

    private void checkProgress() {
        if (isWithdrawn) {
            isWithdrawn = backlogBytes() > settings.maxBacklogBytes() / 2;
            if (!isWithdrawn && !members.isEmpty()) {
                startElection();
            }
            return;
        }
        // Only at a tick, because a burst of resent commands may exceed the limit for a moment.
        if (backlogBytes() > settings.maxBacklogBytes()) {
            isWithdrawn = true;
            leaveEpoch();
            return;
        }
        if (election == null) {
            // The first tick may come right after the view.
            if (!hasStartedElection && ticks - viewTick > 1) {
                startElection();
            }
            return;
        }
        if (election.coordinator.equals(self)) {
            election.onTick();
            decide();
        }
        if (epochState != null && epochState.snapshotTicks >= 0) {
            epochState.snapshotTicks++;
        }
        if (epochState != null
                && isUnconfirmable()
                && epochState.leader.equals(self)
                && !epochState.start.has(LogPosition.UNCONFIRMABLE)) {
            startElection();
        } else if (isAwaited()) {
            send(KEEPALIVE);
        }
        if (!isWaiting()) {
            elections = isActive() ? 0 : elections;
        } else if (!election.isEchoInFlight && !store.isWriting()) {
            election.isEchoInFlight = true;
            send(ECHO);
        }
    }

    private void send(final byte kind) {
        host.send(ReplicaMessages.allocate(kind, election.epoch, 0).flip());
    }

    private long backlogBytes() {
        final long buffered = epochState == null || epochState.isCaughtUp ? 0 : epochState.bufferedBytes;
        return Math.max(applier.backlogBytes(), store.backlogBytes()) + buffered;
    }

    /** Returns whether others are waiting for a decision or a snapshot that this replica is working on. */
    private boolean isAwaited() {
        if (epochState == null) {
            return election.coordinator.equals(self);
        }
        if (!applier.isConfirmed() || epochState.snapshotTicks < 0 || epochState.snapshotTicks > maxSnapshotTicks) {
            return false;
        }
        // A leader that was elected although it was stalled has no better successor.
        return !applier.isStalled() || applier.isTakingSnapshot() || epochState.start.has(LogPosition.CANNOT_SNAPSHOT);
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

    /** Handles this replica's own ECHO, which proves that all earlier messages have been delivered. */
    private void onEcho() {
        election.isEchoInFlight = false;
        if (isWaiting() && ++election.idleTicks >= MAX_IDLE_TICKS * Math.max(1, elections)) {
            startElection();
        }
    }

    /** A slow election or snapshot excuses only the waits that it causes, and not that for a commit. */
    private void onKeepalive() {
        if (!isReady()) {
            election.idleTicks = 0;
        }
    }

    private void checkFailures() {
        // While a restore is queued, the last failure may belong to another state.
        if (!applier.isConfirmed() && !applier.isRestoring() && !members.isEmpty()) {
            reporter.ask(position());
        }
    }

    private void startElection() {
        hasStartedElection = true;
        lastProposed = Math.max(lastProposed, promised) + 1;
        host.send(ReplicaMessages.allocate(PREPARE, new Epoch(lastProposed, random.getAsLong()), 0)
                .flip());
    }

    /** Handles the next message from the group. Ignores messages that are not from a replica. */
    void message(final Member from, final ByteBuffer message) {
        final byte kind = ReplicaMessages.getKind(message);
        if (kind == 0) {
            return;
        }
        if (isWithdrawn) {
            if (kind == ACCEPTED && from.nodeId() == nodeId && !from.equals(self)) {
                stopVoting();
            }
            return;
        }
        if (kind == COMMAND) {
            onCommands(from, message);
            return;
        }
        final Epoch messageEpoch = Epoch.get(message);
        if (kind == PREPARE) {
            onPrepare(from, messageEpoch);
        } else if (kind == FAILURE_CHECK || kind == FAILURE_REPORT) {
            reporter.onMessage(from, kind, messageEpoch, message, position());
        } else if (election != null && messageEpoch.equals(election.epoch)) {
            if (kind == PROMISE) {
                onPromise(from, LogPosition.get(message));
            } else if (kind == DECISION && from.equals(election.coordinator)) {
                onDecision(Decision.get(message));
            } else if (kind == ACCEPTED && hasEpoch()) {
                onAccepted(
                        from,
                        message.getLong(),
                        message.getLong(),
                        message.getLong(),
                        ReplicaMessages.getEntries(message));
            } else if ((kind == INSTALL_SNAPSHOT || kind == TRANSFER_FAILED) && epochState != null) {
                onTransfer(from, kind, message);
            } else if (kind == ECHO && from.equals(self)) {
                onEcho();
            } else if (kind == KEEPALIVE) {
                onKeepalive();
            } else if (kind == LOSS_CHECK && from.equals(self) && isLost()) {
                submissions.rejectUpTo(message.getLong(), loss);
            }
        }
    }

    /** Another replica votes for this node, and this one may never receive what that one has accepted. */
    private void stopVoting() {
        if ((flags & LogPosition.VOTING) != 0) {
            flags &= ~LogPosition.VOTING;
            store.sync(() -> {});
        }
    }

    private void onCommands(final Member from, final ByteBuffer message) {
        if (hasEpoch()) {
            ReplicaMessages.getEntries(message).forEach(epochState::receive);
            sendAccepted();
        }
        if (from.equals(self) && isReady()) {
            submissions.onDelivered();
        }
    }

    private void onPrepare(final Member from, final Epoch messageEpoch) {
        // An election that was restarted immediately because its number was too low does not extend the timeout.
        elections += election == null || epochState != null || election.idleTicks > 0 ? 1 : 0;

        final LogPosition position = position().withFlags(isUnconfirmable() ? LogPosition.UNCONFIRMABLE : 0);
        endEpoch();
        election = new Election(messageEpoch, from, members, policy);
        promised = Math.max(promised, messageEpoch.number());
        store.sync(() -> host.send(position.put(ReplicaMessages.allocate(PROMISE, messageEpoch, position.length()))
                .flip()));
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
            host.send(decision.put(ReplicaMessages.allocate(DECISION, election.epoch, decision.length()))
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
        decided = election;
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
        if (epochState.leader.equals(self) && election.takesLeaderAsItIs(epochState.decision)) {
            applier.confirm();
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
        accept(epochState.buffered);
        epochState.buffered.clear();
        apply();
    }

    /** Appends entries to the log, and votes for them when they are stable. */
    private void accept(final List<LogEntry> entries) {
        state.accept(entries);
        final EpochState current = epochState;
        final long count = current.accepted;
        store.sync(() -> {
            current.stable = count;
            if (current == epochState) {
                sendAccepted();
            }
        });
    }

    /**
     * Announces a new vote or proposal, once the previous announcements have been delivered. Each proposal costs a vote
     * of every member, so the next one waits for its commit, for the leader's own vote, or for a command to attach.
     */
    private void sendAccepted() {
        final boolean mayPropose = isLeading() && epochState.committed >= epochState.proposed;
        if (epochState.isCaughtUp
                && epochState.announcementsInFlight == 0
                && (epochState.stable > epochState.voted || mayPropose && epochState.received > epochState.proposed)) {
            announce(List.of());
        }
    }

    /** Sends this replica's vote and, as the leader, proposes all that it has received, which ends with these entries. */
    private void announce(final List<LogEntry> attached) {
        epochState.proposed = isLeading() ? epochState.received : 0;
        epochState.voted = isLeading() && !store.isDurable() ? epochState.proposed : epochState.stable;
        epochState.announcementsInFlight++;
        host.send(ReplicaMessages.accepted(
                epochState.epoch, epochState.voted, epochState.proposed, epochState.receivedChecksum, attached));
    }

    private void onAccepted(
            final Member from,
            final long vote,
            final long proposal,
            final long checksum,
            final List<LogEntry> attached) {
        if (from.nodeId() == nodeId && !election.positions.containsKey(self)) {
            stopVoting();
        }
        if (from.equals(epochState.leader) && proposal > epochState.accepted) {
            final List<LogEntry> entries = epochState.acceptUpTo(proposal, from.equals(self) ? List.of() : attached);
            if (epochState.accepted != proposal || epochState.acceptedChecksum != checksum) {
                restartElection();
                return;
            }
            if (epochState.isCaughtUp) {
                accept(entries);
            } else {
                epochState.buffered.addAll(entries);
            }
        }
        if (from.equals(self)) {
            epochState.announcementsInFlight--;
            if (!attached.isEmpty()) {
                submissions.onDelivered();
            }
        }
        final boolean wasActive = epochState.isActive();
        if (epochState.recordAccepted(from, vote)) {
            if (epochState.isCaughtUp) {
                election.idleTicks = 0;
                elections = wasActive ? 0 : elections;
            }
            apply();
            if (!wasActive) {
                dropChoice();
            }
        }
        sendAccepted();
        changeVotersIfDue();
    }

    private void apply() {
        if (epochState.isCaughtUp && epochState.isActive()) {
            flags |= LogPosition.COMMITTED;
            state.commit(epochState.start.index() + epochState.committed);
            if (!epochState.isReady) {
                epochState.isReady = true;
                checkFailures();
                submissions.resend();
                submissions.sendNew();
            }
        }
    }

    /** Starts a state transfer. A failure affects only the receivers, and this replica keeps its state. */
    private void sendSnapshot() {
        final EpochState current = epochState;
        if (current.snapshotTicks >= 0) {
            return;
        }
        current.snapshotTicks = 0;
        final long startTick = ticks;
        final SnapshotSender transfer = new SnapshotSender(current, random.getAsLong());
        applier.snapshot(
                state.tail(),
                current::isOver,
                snapshot -> {
                    current.snapshotTicks = -1;
                    maxSnapshotTicks = Math.max(maxSnapshotTicks, 2 * (ticks - startTick));
                    flags &= ~LogPosition.CANNOT_SNAPSHOT;
                    host.sendSnapshot(transfer, snapshot);
                },
                failure -> {
                    current.snapshotTicks = -1;
                    flags |= LogPosition.CANNOT_SNAPSHOT;
                    host.send(transfer.failure(failure));
                });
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
        epochState.snapshot.onChunk(message, host, settings.temporaryDirectory(), this::install);
    }

    private void install(final Snapshot snapshot, final LogTail tail) {
        // The snapshot may already include entries of this epoch.
        if (tail.committed().index() + tail.uncommitted().size()
                > epochState.start.index() + epochState.buffered.size()) {
            restartElection();
            return;
        }
        state.restore(snapshot, tail, hasEpoch() ? submissions.inFlight() : List.of());
        if (!hasEpoch()) {
            takeStart(epochState.start.epoch());
            store.sync(() -> {});
            return;
        }
        final int included = (int) (state.length() - epochState.start.index());
        epochState.buffered.subList(0, included).clear();
        joinEpoch();
    }

    /** Starts a new election because this replica lacks entries that the leader has. Others may lack them too. */
    private void restartElection() {
        clearElection();
        startElection();
    }
}
