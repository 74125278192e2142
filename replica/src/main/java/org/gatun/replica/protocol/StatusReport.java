package org.gatun.replica.protocol;

import java.util.Optional;
import java.util.Set;
import org.gatun.ReplicaStatus;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.StateLostException;
import org.gatun.replica.log.ReplicaContext;
import org.gatun.replica.protocol.Decision.Outcome;
import org.gatun.replica.transfer.TransferReceiver;
import org.gatun.replica.transfer.Transfers;
import org.gatun.replica.wire.VoterSet;

/**
 * Describes a {@link ReplicaCore} at one moment, whose fields these are. Valid until the next event.
 *
 * @param loss the exception with which calls fail, or {@code null}
 */
public record StatusReport(
        ReplicaContext context,
        ReplicaState state,
        Election election,
        Decision decision,
        EpochState epoch,
        Transfers transfers,
        StateLostException loss) {
    public ReplicaStatus status() {
        if (state == ReplicaState.DISCONNECTED) {
            return status(Phase.DISCONNECTED, "there is no connection to an engine");
        }
        if (state == ReplicaState.WITHDRAWN) {
            return status(Phase.CATCHING_UP, "too far behind to vote" + describeBacklog());
        }
        if (context.applier.isRestoring()) {
            return status(Phase.CATCHING_UP, "restoring the state");
        }
        if (state == ReplicaState.CATCHING_UP) {
            final TransferReceiver receiver = transfers.receiver();
            return status(receiver.hasFailed() ? Phase.TRANSFER_FAILED : Phase.CATCHING_UP, receiver.describe());
        }
        if (loss != null && (state == ReplicaState.BLOCKED || decision == null)) {
            return status(Phase.STATE_LOST, loss.getMessage());
        }
        if (state == ReplicaState.ELECTING || decision.outcome() == Outcome.STATE_LOST) {
            return status(
                    Phase.ELECTING,
                    election == null
                            ? "the members are changing, or the first has not started an election"
                            : "an election is in progress; members that have not replied: " + election.silentMembers());
        }
        return switch (state) {
            case BLOCKED -> status(Phase.NO_QUORUM, election.describe(decision));
            case VOTING -> status(Phase.ELECTING, epoch.describeDelay());
            default -> status(Phase.READY, "ready");
        };
    }

    public ReplicaStatus status(final Phase phase, final String description) {
        return new ReplicaStatus(
                phase,
                description,
                context.state().id(),
                context.log.committed().index() - context.applier.backlogCommands(),
                epoch == null ? Optional.empty() : Optional.of(decision.leader()),
                context.voters().all(),
                context.outcomes.divergedNodes());
    }

    /** Describes what a pending submission is waiting for. */
    public String describeDelay() {
        final ReplicaStatus status = status();
        final String local = context.applier.describeDelay();
        if (status.phase() == Phase.READY) {
            return local == null ? epoch.describeDelay() : local;
        }
        return status.description()
                + (local == null || state == ReplicaState.WITHDRAWN ? "" : "; " + local)
                + (context.store.isWriting() ? "; a write to the directory is in progress" : "");
    }

    /** Describes what a change of the voters is waiting for. */
    public String describeDelay(final VoterSet wanted) {
        final Set<Integer> missing = wanted.all();
        missing.removeAll(state == ReplicaState.READY ? epoch.joinedNodes().keySet() : wanted.all());
        return missing.isEmpty() ? describeDelay() : "no replica has the state on nodes " + missing;
    }

    private String describeBacklog() {
        if (context.applier.backlogBytes() > context.store.backlogBytes()) {
            return ": " + context.applier.describeDelay();
        }
        return context.store.isWriting() ? ": the disk is slow" : "";
    }
}
