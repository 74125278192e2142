package org.gatun.replica.protocol;

import static org.gatun.replica.port.ReplicaFailure.check;
import static org.gatun.replica.wire.ReplicaMessages.CHUNK;
import static org.gatun.replica.wire.ReplicaMessages.COMMAND;
import static org.gatun.replica.wire.ReplicaMessages.DECISION;
import static org.gatun.replica.wire.ReplicaMessages.ECHO;
import static org.gatun.replica.wire.ReplicaMessages.FETCH;
import static org.gatun.replica.wire.ReplicaMessages.KEEPALIVE;
import static org.gatun.replica.wire.ReplicaMessages.LOSS_CHECK;
import static org.gatun.replica.wire.ReplicaMessages.PREPARE;
import static org.gatun.replica.wire.ReplicaMessages.PROMISE;
import static org.gatun.replica.wire.ReplicaMessages.TRANSFER_REQUEST;
import static org.gatun.replica.wire.ReplicaMessages.TRANSFER_STATUS;
import static org.gatun.replica.wire.ReplicaMessages.VOTE;

import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.gatun.Member;
import org.gatun.StateLostException;
import org.gatun.replica.apply.SubmissionTracker;
import org.gatun.replica.apply.SubmittedCommand;
import org.gatun.replica.log.Refusal;
import org.gatun.replica.log.ReplicaContext;
import org.gatun.replica.port.ReplicaFailure;
import org.gatun.replica.port.ReplicaHost;
import org.gatun.replica.port.Snapshot;
import org.gatun.replica.protocol.Decision.Outcome;
import org.gatun.replica.transfer.Transfers;
import org.gatun.replica.wire.Batch;
import org.gatun.replica.wire.Epoch;
import org.gatun.replica.wire.LogEntry;
import org.gatun.replica.wire.LogPosition;
import org.gatun.replica.wire.LogPrefix;
import org.gatun.replica.wire.LogTail;
import org.gatun.replica.wire.ReplicaMessages;
import org.gatun.replica.wire.VoterSet;

/**
 * The replication protocol as a deterministic state machine without threads or timers: it consumes views and messages,
 * and emits messages. Section 9 of {@code docs/PROTOCOL.md} explains it, {@link ReplicaState} has its states, and
 * {@code src/test/spin/replica.pml} is its model. This class runs the elections, and {@link EpochState} the epochs
 * between them. Not thread-safe.
 *
 * <p>To create a state or to change its voters, a replica starts an election, and applies the request of its own
 * application as the coordinator. Of concurrent requests, one takes effect and the others then see its result.
 *
 * <p>A commit waits for no particular member. An election waits for its coordinator, and a transfer for its source, but
 * not for long: a replica that sees no progress tries another source, or starts a new election. It measures the wait by
 * sending itself an ECHO on each tick and counting those delivered, so a replica that hangs itself does not suspect the
 * others. Nor does one that is waiting for its own disk.
 */
public final class ReplicaCore {
    /**
     * Number of ticks without progress that triggers a new election. With the tick in progress and the ticks of an
     * election that waits for silent members, it leaves a fifth of the stall bound for messages and the disk.
     */
    private static final int MAX_IDLE_TICKS = 4;

    private static final String OTHER_VERSION = "incompatible library version (different message format) at ";

    public final ReplicaContext context;
    public final SubmissionTracker submissions;

    private final ReplicaHost host;
    private ReplicaState state = ReplicaState.DISCONNECTED;
    /** The members of the view, or empty from the loss of the engine or the end of a ring until the next. */
    private List<Member> members = List.of();
    /** The latest election in this view, or {@code null}. */
    private Election election;
    /** Its latest decision, or {@code null}. */
    private Decision decision;
    /** The transfers of that decision, or {@code null}. */
    private Transfers transfers;
    /** The epoch that the decision began, or {@code null}. */
    private EpochState epoch;

    /** The tick after which this replica starts the view's first election itself, unless it has started one. */
    private long electionTick = Long.MAX_VALUE;

    private long lastProposed;
    /** The last election that this replica has started. */
    private Epoch proposed = Epoch.NONE;
    /** Number of elections in a row without a commit. Each extends the timeout, so that one succeeds on a slow network. */
    private int elections;
    /** The directories that the next epoch which this replica begins should record; see {@link Election#decide}. */
    private Map<Integer, Long> knownDirectories = Map.of();

    /** The pending choice of the application, or {@code null}. */
    private Recovery recovery;
    /** The voters that the application has asked for, or {@code null}. */
    private VoterSet wantedVoters;
    /** Set while the last decision was STATE_LOST, even during the next election. */
    private StateLostException loss;
    /** The line of the last decision. Elections that keep failing for one reason log it once. */
    private String loggedDecision = "";

    public ReplicaCore(final ReplicaContext context) {
        this.context = context;
        host = context.host;
        submissions = context.submissions;
    }

    private void enter(final ReplicaState next) {
        check(state.canEnter(next), "a replica changes its state only as its table allows");
        state = next;
    }

    /** Submits a command or a linearizable read. */
    public SubmittedCommand submit(final SubmittedCommand submission) {
        submission.tick = context.ticks;
        submissions.add(submission);
        if (isLost()) {
            sendLossCheck();
        }
        return submission;
    }

    /** Submits a read of the local state machine as it is. */
    public SubmittedCommand readLocally(final SubmittedCommand read) {
        read.tick = context.ticks;
        submissions.addQuery(read);
        context.applier.query(read);
        return read;
    }

    private boolean isActive() {
        return epoch != null && epoch.isActive();
    }

    /** Returns whether the state is lost and this replica's application has not chosen how to continue. */
    private boolean isLost() {
        return loss != null && recovery == null;
    }

    /**
     * Confirms the loss before the pending submissions fail, because another replica may have completed a recovery that
     * this one has not delivered yet. The check is delivered after any such recovery. During an election, the decision
     * sends it.
     */
    private void sendLossCheck() {
        if (decision != null) {
            host.send(ReplicaMessages.of(LOSS_CHECK, election.epoch, submissions.lastOrdinal()));
        }
    }

    /**
     * Asks for a new state if the state is lost, or turns out to be. Has no effect once a state is active.
     *
     * @param snapshot see {@link Recovery#snapshot}; this method takes it over
     * @return the id that the state will have if this request takes effect
     */
    public long recover(final Outcome outcome, final Snapshot snapshot) {
        final Recovery chosen = new Recovery(outcome, context.newId(), snapshot);
        if (isActive() || recovery != null) {
            chosen.discard();
        } else {
            recovery = chosen;
            if (loss != null) {
                startElection();
            }
        }
        return chosen.stateId();
    }

    /** Withdraws the application's choice, unless this replica has already announced a new state. */
    public void cancelRecovery() {
        if (election == null || election.announced == null || !election.announced.beginsEpoch()) {
            dropRecovery();
        }
    }

    private void dropRecovery() {
        if (recovery != null) {
            recovery.discard();
            recovery = null;
        }
    }

    /** Asks for other voters until an epoch with them is active, or withdraws the request if it is {@code null}. */
    public void requestVoters(final VoterSet wanted) {
        wantedVoters = wanted;
        changeVotersIfDue();
    }

    /** Returns the pending request of {@link #requestVoters}, or {@code null}. */
    public VoterSet requestedVoters() {
        return wantedVoters;
    }

    /** Starts the election that begins or ends the joint epoch of a change. */
    private void changeVotersIfDue() {
        if (state != ReplicaState.READY
                || wantedVoters == null && !context.voters().isJoint()) {
            return;
        }
        final VoterSet current = context.voters();
        if (wantedVoters != null && !current.isJoint() && current.nodes().equals(wantedVoters.nodes())) {
            wantedVoters = null;
        }
        final boolean isDue = current.isJoint()
                ? wantedVoters != null || decision.leader().equals(context.self)
                : wantedVoters != null
                        && current.canChangeTo(wantedVoters, epoch.joinedNodes().keySet());
        if (isDue && proposed.number() <= epoch.epoch.number()) {
            knownDirectories = current.isJoint() ? Map.of() : epoch.joinedNodes();
            startElection();
        }
    }

    /** Returns what the replica is doing, for a status or the message of a timeout. */
    public StatusReport report() {
        return new StatusReport(context, state, election, decision, epoch, transfers, isLost() ? loss : null);
    }

    /** Releases the snapshots. Must not be called while another method is running. */
    public void close() {
        context.applier.close();
        dropRecovery();
        onDisconnect();
    }

    public void onView(final List<Member> viewMembers, final Member self) {
        context.onView(self);
        context.outcomes.onView(viewMembers);
        leaveView(ReplicaState.ELECTING);
        members = viewMembers;
        elections = 0;
        // The first tick may come right after the view.
        electionTick = context.ticks + 1;
        if (members.getFirst().equals(self)) {
            startElection();
        }
    }

    /** Handles the end of the regular configuration, after which other members may deliver what this one does not. */
    public void onRingEnd() {
        leaveView(ReplicaState.ELECTING);
    }

    /** Handles the loss of the group. Until the next view, submissions are queued and can be abandoned. */
    public void onDisconnect() {
        leaveView(ReplicaState.DISCONNECTED);
    }

    private void leaveView(final ReplicaState next) {
        leaveEpoch(state == ReplicaState.WITHDRAWN ? state : next);
        members = List.of();
        knownDirectories = Map.of();
        election = null;
        proposed = Epoch.NONE;
    }

    private void leaveEpoch(final ReplicaState next) {
        enter(next);
        if (epoch != null) {
            epoch.end();
        }
        if (transfers != null) {
            transfers.end();
        }
        submissions.setSender(null);
        epoch = null;
        transfers = null;
        decision = null;
    }

    /** Handles a timer tick, of which there are {@link ReplicaContext#TICKS_PER_STALL_BOUND} per stall bound. */
    public void onTick() {
        context.ticks++;
        context.applier.onTick();
        final long backlogBytes = Math.max(context.applier.backlogBytes(), context.store.backlogBytes())
                + (epoch == null ? 0 : epoch.bufferedBytes());
        // Only at a tick, because a burst of resent commands may exceed the limit for a moment.
        if (backlogBytes > context.settings.maxBacklogBytes()) {
            if (state != ReplicaState.WITHDRAWN) {
                host.log(
                        Level.WARNING,
                        "stops voting until it has caught up: " + backlogBytes
                                + " bytes wait for its disk or its state machine",
                        null);
            }
            leaveEpoch(ReplicaState.WITHDRAWN);
            election = null;
        } else if (state == ReplicaState.WITHDRAWN) {
            if (backlogBytes <= context.settings.maxBacklogBytes() / 2) {
                enter(members.isEmpty() ? ReplicaState.DISCONNECTED : ReplicaState.ELECTING);
                startElection();
            }
        } else if (election != null) {
            checkProgress();
        } else if (context.ticks > electionTick) {
            startElection();
        }
        // Last, because a replica that is writing suspects no other.
        context.store.onTick();
    }

    private void checkProgress() {
        if (epoch != null) {
            epoch.onTick();
        } else if (election.coordinator.equals(context.self)) {
            election.onTick();
            decide();
            host.send(ReplicaMessages.of(KEEPALIVE, election.epoch));
        }
        if (state == ReplicaState.CATCHING_UP) {
            transfers.receiver().onTick();
        } else if (state == ReplicaState.READY) {
            elections = 0;
        }
        if (isWaiting() && !election.isEchoInFlight && !context.store.isWriting()) {
            election.isEchoInFlight = true;
            host.send(ReplicaMessages.of(ECHO, election.epoch));
        }
    }

    /** Returns whether this replica is waiting for one particular other. */
    private boolean isWaiting() {
        return switch (state) {
            case CATCHING_UP -> !transfers.receiver().isWriting();
            case ELECTING, BLOCKED -> epoch != null || !election.coordinator.equals(context.self);
            default -> false;
        };
    }

    /** Handles this replica's own ECHO, which proves that all earlier messages have been delivered. */
    private void onEcho() {
        election.isEchoInFlight = false;
        if (isWaiting() && ++election.idleTicks >= MAX_IDLE_TICKS * Math.max(1, elections)) {
            if (state == ReplicaState.CATCHING_UP && transfers.tryNextSource()) {
                election.idleTicks = 0;
            } else {
                startElection();
            }
        }
    }

    private void startElection() {
        if (!members.isEmpty() && state != ReplicaState.WITHDRAWN) {
            electionTick = Long.MAX_VALUE;
            lastProposed = Math.max(lastProposed, context.promised()) + 1;
            proposed = new Epoch(lastProposed, context.newId());
            host.send(ReplicaMessages.of(PREPARE, proposed));
        }
    }

    /** Handles the next message from the group, or a datagram. Ignores what is not from a replica. */
    public void onMessage(final Member from, final ByteBuffer message) {
        final byte kind = ReplicaMessages.getKind(message);
        if (kind == 0 || state == ReplicaState.WITHDRAWN) {
            return;
        }
        final Epoch messageEpoch = Epoch.get(message);
        if (kind == PREPARE) {
            onPrepare(from, messageEpoch);
        } else if (election != null && messageEpoch.equals(election.epoch)) {
            onMessage(from, kind, message);
        }
    }

    private void onMessage(final Member from, final byte kind, final ByteBuffer message) {
        final boolean isOwn = from.equals(context.self);
        if (kind == COMMAND && epoch != null) {
            epoch.onCommand(from, message);
        } else if (kind == VOTE && epoch != null) {
            epoch.onVote(from, message);
            changeVotersIfDue();
        } else if (kind == PROMISE) {
            onPromise(from, LogPosition.get(message));
        } else if (kind == DECISION && from.equals(election.coordinator)) {
            onDecision(Decision.get(message));
        } else if (kind == TRANSFER_REQUEST && state.isCaughtUp()) {
            transfers.onRequest(from, message);
        } else if (kind == FETCH && state.isCaughtUp()) {
            transfers.onFetch(from, message);
        } else if ((kind == CHUNK || kind == TRANSFER_STATUS) && state == ReplicaState.CATCHING_UP) {
            election.idleTicks = transfers.onReply(kind, message) ? 0 : election.idleTicks;
        } else if (kind == ECHO && isOwn) {
            onEcho();
        } else if (kind == KEEPALIVE && state != ReplicaState.CATCHING_UP) {
            election.idleTicks = 0;
        } else if (kind == LOSS_CHECK && isOwn && isLost()) {
            submissions.rejectUpTo(message.getLong(), loss);
        }
    }

    private void onPrepare(final Member from, final Epoch next) {
        // An election that was restarted immediately because its number was too low does not extend the timeout.
        elections += election == null || decision != null || election.idleTicks > 0 ? 1 : 0;
        leaveEpoch(ReplicaState.ELECTING);
        election = new Election(next, from, members);
        final LogPosition position = context.position();
        context.promise(
                next,
                () -> host.send(position.put(ReplicaMessages.allocate(PROMISE, next, position.length()))
                        .flip()));
    }

    private void onPromise(final Member from, final LogPosition position) {
        if (position == null) {
            if (context.state().id() == 0) {
                throw new ReplicaFailure(OTHER_VERSION + from, null);
            }
            // Ignore a position from an incompatible library version: its sender will detect the mismatch itself.
            return;
        }
        election.positions.put(from, position);
        final boolean isRejected = position.promised() >= election.epoch.number();
        if (decision != null && from.equals(context.self)) {
            followDecision();
        }
        if (election.coordinator.equals(context.self) && isRejected) {
            // The member has promised to reject this epoch, so a higher one is needed. Restart only once for all such
            // members, or elections would multiply.
            lastProposed = Math.max(lastProposed, position.promised());
            if (!election.isRestarted) {
                election.isRestarted = true;
                startElection();
            }
        } else if (election.coordinator.equals(context.self)) {
            decide();
        }
    }

    /** Announces the outcome. Late positions can change it until an epoch has begun. */
    private void decide() {
        if (election.isRestarted || election.announced != null && election.announced.beginsEpoch()) {
            return;
        }
        Decision next = election.decide(wantedVoters, knownDirectories);
        if (next != null && next.outcome() == Outcome.STATE_LOST && recovery != null) {
            final Decision recovered = election.newState(recovery.outcome(), recovery.stateId());
            if (recovered == null) {
                dropRecovery();
                election.announced = null;
            } else {
                next = recovered;
            }
        }
        if (next != null && next.outcome() != election.announced) {
            election.announced = next.outcome();
            host.send(next.put(ReplicaMessages.allocate(DECISION, election.epoch, next.length()))
                    .flip());
        }
    }

    private void onDecision(final Decision next) {
        if (next == null) {
            throw new ReplicaFailure(OTHER_VERSION + election.coordinator, null);
        }
        check(epoch == null, "an election begins at most one epoch");
        leaveEpoch(ReplicaState.ELECTING);
        election.idleTicks = 0;
        decision = next;
        logDecision();
        transfers = new Transfers(context, election.epoch, next.start(), this::sources, this::onTransfer);
        if (next.outcome().beginsEpoch()) {
            epoch = new EpochState(context, election.epoch, next.start(), this::onReady);
            knownDirectories = Map.of();
        }
        loss = next.outcome() == Outcome.STATE_LOST
                ? new StateLostException(election.describe(next), next.start().hasState())
                : null;
        if (isLost()) {
            sendLossCheck();
        } else if (loss != null) {
            startElection();
        }
        if (election.positions.containsKey(context.self)) {
            followDecision();
        }
    }

    private void logDecision() {
        final String line = election.summarize(decision);
        if (!line.equals(loggedDecision)) {
            loggedDecision = line;
            // Replicas without a state wait for each other at each first start.
            final boolean isRoutine = decision.outcome() == Outcome.CONTINUE
                    || decision.outcome() == Outcome.INITIALIZE
                    || !decision.start().hasState();
            host.log(isRoutine ? Level.INFO : Level.WARNING, line, null);
        }
    }

    /** Compares the position that this replica has reported with the decision, once both have been delivered. */
    private void followDecision() {
        final LogPosition own = election.positions.get(context.self);
        if (own.promised() >= election.epoch.number()) {
            // It has promised to reject this epoch, and waits for the next.
            return;
        }
        final LogPosition start = decision.start();
        final Refusal refusal = Refusal.of(start, context.self.nodeId(), own);
        // Without an epoch, it is still open which state is the foreign one.
        if (refusal != null && (refusal != Refusal.FOREIGN || epoch != null)) {
            throw refusal.failure();
        }
        if (start.hasState() && start.state().id() != own.state().id()) {
            // A survivor's last entries keep their indexes, at which the lost state may have committed other commands.
            submissions.rejectSent(
                    new StateLostException("the state was lost and recovered while this command was pending", true));
        }
        final long recorded = start.voters().directoryOf(context.self.nodeId());
        if (epoch != null && recorded != 0 && recorded != own.directory()) {
            if (election.positions.values().stream().anyMatch(other -> other.directory() == recorded)) {
                throw Refusal.DUPLICATE.failure();
            }
            // Its promise came too late for the decision, so its votes would not count.
            knownDirectories = Map.of(context.self.nodeId(), own.directory());
            startElection();
        } else if (decision.needsTransfer(context.self, epoch == null ? context.position() : own)) {
            enter(ReplicaState.CATCHING_UP);
            transfers.tryNextSource();
        } else {
            beginState();
            onCaughtUp();
        }
    }

    /** Makes the leader's log the start of a new state, if one begins. */
    private void beginState() {
        final LogPrefix origin = new LogPrefix(decision.start().index(), election.epoch.id());
        if (decision.outcome() == Outcome.RECOVER_FROM_SNAPSHOT) {
            context.log.install(recovery.snapshot(), LogTail.at(new LogPrefix(origin.index() - 1, origin.epochId())));
        }
        if (decision.outcome().beginsState()) {
            context.log.append(new LogEntry(context.log.length(), origin, Batch.EMPTY));
        }
    }

    private Stream<Member> sources() {
        return Stream.concat(
                Stream.of(decision.leader()), epoch == null ? Stream.empty() : epoch.joined.keySet().stream());
    }

    private void onTransfer(final Snapshot content, final LogTail tail) {
        context.log.install(content, tail);
        if (epoch == null) {
            context.join(decision.start(), decision.start().epoch());
            context.store.sync(() -> {});
        }
        onCaughtUp();
    }

    private void onCaughtUp() {
        enter(epoch == null ? ReplicaState.BLOCKED : ReplicaState.VOTING);
        if (epoch != null) {
            epoch.join();
        }
    }

    private void onReady() {
        enter(ReplicaState.READY);
        dropRecovery();
        submissions.setSender(epoch::send);
        changeVotersIfDue();
    }
}
