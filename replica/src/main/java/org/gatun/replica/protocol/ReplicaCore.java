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
import org.gatun.replica.log.RefusalReason;
import org.gatun.replica.log.ReplicaContext;
import org.gatun.replica.port.ReplicaFailure;
import org.gatun.replica.port.ReplicaHost;
import org.gatun.replica.protocol.Decision.Outcome;
import org.gatun.replica.protocol.ReplicaState.Blocked;
import org.gatun.replica.protocol.ReplicaState.Decided;
import org.gatun.replica.protocol.ReplicaState.Electing;
import org.gatun.replica.protocol.ReplicaState.Idle;
import org.gatun.replica.protocol.ReplicaState.InElection;
import org.gatun.replica.protocol.ReplicaState.InEpoch;
import org.gatun.replica.protocol.ReplicaState.Step;
import org.gatun.replica.transfer.Transfers;
import org.gatun.replica.wire.Batch;
import org.gatun.replica.wire.Epoch;
import org.gatun.replica.wire.LogEntry;
import org.gatun.replica.wire.LogPosition;
import org.gatun.replica.wire.LogPrefix;
import org.gatun.replica.wire.LogTail;
import org.gatun.replica.wire.ReplicaMessages;
import org.gatun.replica.wire.VoterSet;
import org.gatun.spi.Snapshot;

/**
 * The replication protocol as a deterministic state machine without threads or timers: it consumes views and messages,
 * and emits messages. Section 9 of {@code docs/PROTOCOL.md} explains it, and {@code src/test/spin/replica.pml} is its
 * model. This class runs the elections, and {@link EpochState} the epochs between them. Not thread-safe.
 *
 * <p>Its {@link ReplicaState} changes only as follows.
 *
 * <pre>
 *  from                      to                 event
 *  any but WITHDRAWN         DISCONNECTED       the engine is lost
 *  any but WITHDRAWN         AWAITING_ELECTION  a view, or the end of a ring
 *  any but WITHDRAWN         Electing           a PREPARE
 *  Electing, Blocked         Blocked            a DECISION that begins no epoch; late positions can cause another
 *  Electing, Blocked         InEpoch            a DECISION that begins an epoch
 *  any                       WITHDRAWN          too many entries wait for the state machine or the disk
 *  WITHDRAWN                 AWAITING_ELECTION  half of them are left; DISCONNECTED if there is no view
 * </pre>
 *
 * Blocked and InEpoch begin at the {@link Step} PENDING.
 *
 * <pre>
 *  from                      to                 event
 *  PENDING                   CATCHING_UP        the own PROMISE is delivered too, and the log differs from the decision's
 *  PENDING                   CAUGHT_UP          the same, but no transfer is needed
 *  CATCHING_UP               CAUGHT_UP          a transfer is complete
 *  CAUGHT_UP (only InEpoch)  READY              the epoch is active
 * </pre>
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
    private ReplicaState state = Idle.DISCONNECTED;
    /** The members of the view, or empty from the loss of the engine or the end of a ring until the next. */
    private List<Member> members = List.of();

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
        return state instanceof final InEpoch current && current.epoch().isActive();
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
        if (state instanceof final Decided current) {
            host.send(ReplicaMessages.of(LOSS_CHECK, current.election().epoch, submissions.lastOrdinal()));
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
        if (!(state instanceof final InElection current && current.election().hasAnnouncedEpoch())) {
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
        if (!(state instanceof final InEpoch ready && ready.step() == Step.READY)
                || (wantedVoters == null && !context.voters().isJoint())) {
            return;
        }
        final EpochState epoch = ready.epoch();
        final VoterSet current = context.voters();
        if (wantedVoters != null && !current.isJoint() && current.nodes().equals(wantedVoters.nodes())) {
            wantedVoters = null;
        }
        final boolean isDue = current.isJoint()
                ? wantedVoters != null || ready.decision().leader().equals(context.self)
                : wantedVoters != null
                        && current.canChangeTo(wantedVoters, epoch.joinedNodes().keySet());
        if (isDue && proposed.number() <= epoch.epoch.number()) {
            knownDirectories = current.isJoint() ? Map.of() : epoch.joinedNodes();
            startElection();
        }
    }

    /** Returns what the replica is doing, for a status or the message of a timeout. */
    public StatusReport report() {
        return new StatusReport(context, state, isLost() ? loss : null);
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
        leaveView(Idle.AWAITING_ELECTION);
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
        leaveView(Idle.AWAITING_ELECTION);
    }

    /** Handles the loss of the group. Until the next view, submissions are queued and can be abandoned. */
    public void onDisconnect() {
        leaveView(Idle.DISCONNECTED);
    }

    private void leaveView(final Idle next) {
        enter(state == Idle.WITHDRAWN ? state : next);
        members = List.of();
        knownDirectories = Map.of();
        proposed = Epoch.NONE;
    }

    /** Enters a state, and ends the epoch and the transfers of the former one. */
    private void enter(final ReplicaState next) {
        final ReplicaState former = state;
        state = next;
        if (former instanceof final InEpoch inEpoch) {
            inEpoch.epoch().end();
        }
        if (former instanceof final Decided decided) {
            decided.transfers().end();
        }
        submissions.setSender(null);
    }

    /** Takes the next step in following the current decision, and returns the new state. */
    private Decided advanceTo(final Step next) {
        final Decided advanced = decided().advanceTo(next);
        state = advanced;
        return advanced;
    }

    /** Returns the state where it must have a decision, as in the callbacks of transfers and epochs. */
    private Decided decided() {
        check(state instanceof Decided, "transfers and epochs end with their decision");
        return (Decided) state;
    }

    /** Handles a timer tick, of which there are {@link ReplicaContext#TICKS_PER_STALL_BOUND} per stall bound. */
    public void onTick() {
        context.ticks++;
        context.applier.onTick();
        final long backlogBytes = Math.max(context.applier.backlogBytes(), context.store.backlogBytes())
                + (state instanceof final InEpoch inEpoch ? inEpoch.epoch().bufferedBytes() : 0);
        // Only at a tick, because a burst of resent commands may exceed the limit for a moment.
        if (backlogBytes > context.settings.maxBacklogBytes()) {
            if (state != Idle.WITHDRAWN) {
                host.log(
                        Level.WARNING,
                        "stops voting until it has caught up: " + backlogBytes
                                + " bytes wait for its disk or its state machine",
                        null);
            }
            enter(Idle.WITHDRAWN);
        } else if (state == Idle.WITHDRAWN) {
            if (backlogBytes <= context.settings.maxBacklogBytes() / 2) {
                enter(members.isEmpty() ? Idle.DISCONNECTED : Idle.AWAITING_ELECTION);
                startElection();
            }
        } else if (state instanceof final InElection current) {
            checkProgress(current.election());
        } else if (context.ticks > electionTick) {
            startElection();
        }
        // Last, because a replica that is writing suspects no other.
        context.store.onTick();
    }

    private void checkProgress(final Election election) {
        if (state instanceof final InEpoch current) {
            current.epoch().onTick();
        } else if (isCoordinator(election)) {
            election.onTick();
            decide(election);
            host.send(ReplicaMessages.of(KEEPALIVE, election.epoch));
        }
        if (state.isAt(Step.CATCHING_UP)) {
            decided().transfers().receiver().onTick();
        } else if (state.isAt(Step.READY)) {
            elections = 0;
        }
        if (isWaiting() && !election.isEchoInFlight && !context.store.isWriting()) {
            election.isEchoInFlight = true;
            host.send(ReplicaMessages.of(ECHO, election.epoch));
        }
    }

    private boolean isCoordinator(final Election election) {
        return election.coordinator.equals(context.self);
    }

    /** Returns whether this replica is waiting for one particular other. */
    private boolean isWaiting() {
        return switch (state) {
            case Idle _ -> false;
            case final Decided current
            when current.step() == Step.CATCHING_UP ->
                !current.transfers().receiver().isWriting();
            case final InEpoch current -> current.step() == Step.PENDING;
            case final InElection current -> !isCoordinator(current.election());
        };
    }

    /** Handles this replica's own ECHO, which proves that all earlier messages have been delivered. */
    private void onEcho(final Election election) {
        election.isEchoInFlight = false;
        if (isWaiting() && ++election.idleTicks >= MAX_IDLE_TICKS * Math.max(1, elections)) {
            if (state.isAt(Step.CATCHING_UP) && decided().transfers().tryNextSource()) {
                election.idleTicks = 0;
            } else {
                startElection();
            }
        }
    }

    private void startElection() {
        if (!members.isEmpty() && state != Idle.WITHDRAWN) {
            electionTick = Long.MAX_VALUE;
            lastProposed = Math.max(lastProposed, context.promised()) + 1;
            proposed = new Epoch(lastProposed, context.newId());
            host.send(ReplicaMessages.of(PREPARE, proposed));
        }
    }

    /** Handles the next message from the group, or a datagram. Ignores what is not from a replica. */
    public void onMessage(final Member from, final ByteBuffer message) {
        final byte kind = ReplicaMessages.getKind(message);
        if (kind == 0 || state == Idle.WITHDRAWN) {
            return;
        }
        final Epoch messageEpoch = Epoch.get(message);
        if (kind == PREPARE) {
            onPrepare(from, messageEpoch);
        } else if (state instanceof final InElection current && messageEpoch.equals(current.election().epoch)) {
            switch (current) {
                case final Electing electing -> onElectionMessage(electing.election(), from, kind, message);
                case final Blocked blocked -> onMessageAfterDecision(blocked, from, kind, message);
                case final InEpoch inEpoch -> onMessageInEpoch(inEpoch, from, kind, message);
            }
        }
    }

    private void onMessageInEpoch(final InEpoch current, final Member from, final byte kind, final ByteBuffer message) {
        switch (kind) {
            case COMMAND -> current.epoch().onCommand(from, message);
            case VOTE -> {
                current.epoch().onVote(from, message);
                changeVotersIfDue();
            }
            default -> onMessageAfterDecision(current, from, kind, message);
        }
    }

    private void onMessageAfterDecision(
            final Decided current, final Member from, final byte kind, final ByteBuffer message) {
        switch (current.step()) {
            case PENDING -> onElectionMessage(current.election(), from, kind, message);
            case CATCHING_UP -> onMessageWhileCatchingUp(current, from, kind, message);
            case CAUGHT_UP, READY -> onMessageWhenCaughtUp(current, from, kind, message);
        }
    }

    private void onMessageWhileCatchingUp(
            final Decided current, final Member from, final byte kind, final ByteBuffer message) {
        switch (kind) {
            case CHUNK, TRANSFER_STATUS -> {
                if (current.transfers().onReply(kind, message)) {
                    current.election().idleTicks = 0;
                }
            }
            case KEEPALIVE -> {
                // This replica waits for its source, so a sign of life from the coordinator is no progress.
            }
            default -> onElectionMessage(current.election(), from, kind, message);
        }
    }

    private void onMessageWhenCaughtUp(
            final Decided current, final Member from, final byte kind, final ByteBuffer message) {
        switch (kind) {
            case TRANSFER_REQUEST -> current.transfers().onRequest(from, message);
            case FETCH -> current.transfers().onFetch(from, message);
            default -> onElectionMessage(current.election(), from, kind, message);
        }
    }

    /** Handles the kinds that can arrive both before and after a decision. */
    private void onElectionMessage(
            final Election election, final Member from, final byte kind, final ByteBuffer message) {
        switch (kind) {
            case PROMISE -> onPromise(election, from, LogPosition.get(message));
            case DECISION -> {
                if (from.equals(election.coordinator)) {
                    onDecision(election, Decision.get(message));
                }
            }
            case KEEPALIVE -> election.idleTicks = 0;
            case ECHO -> {
                if (from.equals(context.self)) {
                    onEcho(election);
                }
            }
            case LOSS_CHECK -> {
                if (from.equals(context.self) && isLost()) {
                    submissions.rejectUpTo(message.getLong(), loss);
                }
            }
            default -> {
                // The message is for replicas in another state.
            }
        }
    }

    private void onPrepare(final Member from, final Epoch next) {
        // An election that was restarted immediately because its number was too low does not extend the timeout.
        elections += state instanceof final Electing former && former.election().idleTicks == 0 ? 0 : 1;
        enter(new Electing(new Election(next, from, members)));
        final LogPosition position = context.position();
        context.promise(
                next,
                () -> host.send(position.put(ReplicaMessages.allocate(PROMISE, next, position.length()))
                        .flip()));
    }

    private void onPromise(final Election election, final Member from, final LogPosition position) {
        if (position == null) {
            if (context.state().id() == 0) {
                throw new ReplicaFailure(OTHER_VERSION + from, null);
            }
            // Ignore a position from an incompatible library version: its sender will detect the mismatch itself.
            return;
        }
        election.positions.put(from, position);
        final boolean isRejected = position.promised() >= election.epoch.number();
        if (state instanceof final Decided current && from.equals(context.self)) {
            followDecision(current);
        }
        if (isCoordinator(election) && isRejected) {
            // The member has promised to reject this epoch, so a higher one is needed. Restart only once for all such
            // members, or elections would multiply.
            lastProposed = Math.max(lastProposed, position.promised());
            if (!election.isRestarted) {
                election.isRestarted = true;
                startElection();
            }
        } else if (isCoordinator(election)) {
            decide(election);
        }
    }

    /** Announces the outcome. Late positions can change it until an epoch has begun. */
    private void decide(final Election election) {
        if (election.isRestarted || election.hasAnnouncedEpoch()) {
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

    private void onDecision(final Election election, final Decision next) {
        if (next == null) {
            throw new ReplicaFailure(OTHER_VERSION + election.coordinator, null);
        }
        check(!(state instanceof InEpoch), "an election begins at most one epoch");
        final Transfers transfers =
                new Transfers(context, election.epoch, next.start(), this::sources, this::onTransfer);
        if (next.outcome().beginsEpoch()) {
            final EpochState epoch = new EpochState(context, election.epoch, next.start(), this::onReady);
            enter(new InEpoch(election, next, transfers, epoch, Step.PENDING));
            knownDirectories = Map.of();
        } else {
            enter(new Blocked(election, next, transfers, Step.PENDING));
        }
        election.idleTicks = 0;
        logDecision(election, next);
        loss = next.outcome() == Outcome.STATE_LOST
                ? new StateLostException(election.describe(next), next.start().hasState())
                : null;
        if (isLost()) {
            sendLossCheck();
        } else if (loss != null) {
            startElection();
        }
        if (election.positions.containsKey(context.self)) {
            followDecision(decided());
        }
    }

    private void logDecision(final Election election, final Decision decision) {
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
    private void followDecision(final Decided current) {
        final Election election = current.election();
        final Decision decision = current.decision();
        final boolean hasEpoch = current instanceof InEpoch;
        final LogPosition own = election.positions.get(context.self);
        if (own.promised() >= election.epoch.number()) {
            // It has promised to reject this epoch, and waits for the next.
            return;
        }
        final LogPosition start = decision.start();
        final RefusalReason refusal = RefusalReason.of(start, context.self.nodeId(), own);
        // Without an epoch, it is still open which state is the foreign one.
        if (refusal != null && (refusal != RefusalReason.FOREIGN || hasEpoch)) {
            throw refusal.failure();
        }
        if (start.hasState() && start.state().id() != own.state().id()) {
            // A survivor's last entries keep their indexes, at which the lost state may have committed other commands.
            submissions.rejectSent(new StateLostException(
                    "the state was lost and recovered while this command was pending", /* hasSurvivor= */ true));
        }
        final long recorded = start.voters().directoryOf(context.self.nodeId());
        if (hasEpoch && recorded != 0 && recorded != own.directory()) {
            if (election.positions.values().stream().anyMatch(other -> other.directory() == recorded)) {
                throw RefusalReason.DUPLICATE.failure();
            }
            // Its promise came too late for the decision, so its votes would not count.
            knownDirectories = Map.of(context.self.nodeId(), own.directory());
            startElection();
        } else if (decision.needsTransfer(context.self, hasEpoch ? own : context.position())) {
            advanceTo(Step.CATCHING_UP).transfers().tryNextSource();
        } else {
            beginState(decision, election.epoch);
            onCaughtUp();
        }
    }

    /** Makes the leader's log the start of a new state, if one begins. */
    private void beginState(final Decision decision, final Epoch epoch) {
        final LogPrefix origin = new LogPrefix(decision.start().index(), epoch.id());
        if (decision.outcome() == Outcome.RECOVER_FROM_SNAPSHOT) {
            context.log.install(recovery.snapshot(), LogTail.at(new LogPrefix(origin.index() - 1, origin.epochId())));
        }
        if (decision.outcome().beginsState()) {
            context.log.append(new LogEntry(context.log.length(), origin, Batch.EMPTY));
        }
    }

    private Stream<Member> sources() {
        return Stream.concat(
                Stream.of(decided().decision().leader()),
                state instanceof final InEpoch current ? current.epoch().joined.keySet().stream() : Stream.empty());
    }

    private void onTransfer(final Snapshot content, final LogTail tail) {
        context.log.install(content, tail);
        if (state instanceof final Blocked blocked) {
            final LogPosition start = blocked.decision().start();
            context.join(start, start.epoch());
            context.store.sync(() -> {});
        }
        onCaughtUp();
    }

    private void onCaughtUp() {
        if (advanceTo(Step.CAUGHT_UP) instanceof final InEpoch current) {
            current.epoch().join();
        }
    }

    private void onReady() {
        final InEpoch ready = (InEpoch) advanceTo(Step.READY);
        dropRecovery();
        submissions.setSender(ready.epoch()::send);
        changeVotersIfDue();
    }
}
