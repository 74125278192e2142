package org.gatun.replica.protocol;

import java.util.Optional;
import java.util.Set;
import org.gatun.ReplicaStatus;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.StateLostException;
import org.gatun.replica.log.ReplicaContext;
import org.gatun.replica.protocol.Decision.Outcome;
import org.gatun.replica.protocol.ReplicaState.Decided;
import org.gatun.replica.protocol.ReplicaState.Electing;
import org.gatun.replica.protocol.ReplicaState.Idle;
import org.gatun.replica.protocol.ReplicaState.InEpoch;
import org.gatun.replica.protocol.ReplicaState.Step;
import org.gatun.replica.transfer.TransferReceiver;
import org.gatun.replica.wire.VoterSet;

/**
 * Describes a {@link ReplicaCore} at one moment, whose fields these are. Valid until the next event.
 *
 * @param loss the exception with which calls fail, or {@code null}
 */
public record StatusReport(ReplicaContext context, ReplicaState state, StateLostException loss) {
    public ReplicaStatus status() {
        return switch (state) {
            case Idle.DISCONNECTED -> status(Phase.DISCONNECTED, "there is no connection to an engine");
            case Idle.WITHDRAWN -> status(Phase.CATCHING_UP, "too far behind to vote" + describeBacklog());
            default ->
                context.applier.isRestoring() ? status(Phase.CATCHING_UP, "restoring the state") : protocolStatus();
        };
    }

    private ReplicaStatus protocolStatus() {
        if (state instanceof final Decided current) {
            return switch (current.step()) {
                case PENDING -> electing(current.election());
                case CATCHING_UP -> catchingUp(current.transfers().receiver());
                case CAUGHT_UP -> caughtUp(current);
                case READY -> status(Phase.READY, "ready");
            };
        }
        if (loss != null) {
            return status(Phase.STATE_LOST, loss.getMessage());
        }
        return state instanceof final Electing current
                ? electing(current.election())
                : status(Phase.ELECTING, "the members are changing, or the first has not started an election");
    }

    private ReplicaStatus electing(final Election election) {
        return status(
                Phase.ELECTING,
                "an election is in progress; members that have not replied: " + election.silentMembers());
    }

    private ReplicaStatus catchingUp(final TransferReceiver receiver) {
        return status(receiver.hasFailed() ? Phase.TRANSFER_FAILED : Phase.CATCHING_UP, receiver.describe());
    }

    private ReplicaStatus caughtUp(final Decided current) {
        if (current instanceof final InEpoch voting) {
            return status(Phase.ELECTING, voting.epoch().describeDelay());
        }
        if (loss != null) {
            return status(Phase.STATE_LOST, loss.getMessage());
        }
        // Without a loss, the application has chosen a recovery, which the next election performs.
        return current.decision().outcome() == Outcome.STATE_LOST
                ? electing(current.election())
                : status(Phase.NO_QUORUM, current.election().describe(current.decision()));
    }

    public ReplicaStatus status(final Phase phase, final String description) {
        return new ReplicaStatus(
                phase,
                description,
                context.state().id(),
                context.log.committed().index() - context.applier.backlogCommands(),
                state instanceof final InEpoch current
                        ? Optional.of(current.decision().leader())
                        : Optional.empty(),
                context.voters().all(),
                context.outcomes.divergedNodes());
    }

    /** Describes what a pending submission is waiting for. */
    public String describeDelay() {
        final ReplicaStatus status = status();
        final String local = context.applier.describeDelay();
        if (status.phase() == Phase.READY && state instanceof final InEpoch ready) {
            return local == null ? ready.epoch().describeDelay() : local;
        }
        return status.description()
                + (local == null || state == Idle.WITHDRAWN ? "" : "; " + local)
                + (context.store.isWriting() ? "; a write to the directory is in progress" : "");
    }

    /** Describes what a change of the voters is waiting for. */
    public String describeDelay(final VoterSet wanted) {
        final Set<Integer> missing = wanted.all();
        missing.removeAll(
                state instanceof final InEpoch ready && ready.step() == Step.READY
                        ? ready.epoch().joinedNodes().keySet()
                        : wanted.all());
        return missing.isEmpty() ? describeDelay() : "no replica has the state on nodes " + missing;
    }

    private String describeBacklog() {
        if (context.applier.backlogBytes() > context.store.backlogBytes()) {
            return ": " + context.applier.describeDelay();
        }
        return context.store.isWriting() ? ": the disk is slow" : "";
    }
}
