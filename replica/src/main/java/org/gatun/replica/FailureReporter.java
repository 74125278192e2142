package org.gatun.replica;

import static org.gatun.replica.ReplicaMessages.FAILURE_CHECK;
import static org.gatun.replica.ReplicaMessages.FAILURE_REPORT;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import org.gatun.Member;
import org.gatun.replica.DivergenceCheck.Mark;

/**
 * Exchanges the reports that a {@link DivergenceCheck} needs. A replica asks about the last command for which its state
 * machine has thrown (FAILURE_CHECK), and every replica answers when it has applied that command (FAILURE_REPORT).
 *
 * <pre>
 *  the receiver of a check                     reports its failures up to
 *  has applied the command, or will            that command
 *  has restored a later state                  that state
 *  has not accepted the command, or lost it    nothing
 * </pre>
 *
 * The exchange needs no epoch, because an epoch may be waiting for the snapshot of the replica that asks. Instead, both
 * messages name committed entries, which a receiver that has accepted them commits too. A quorum has accepted each
 * committed entry, so a quorum can report on it unless replicas have lost their state. Confined to the core's events.
 */
final class FailureReporter {
    /** The subject of a check. */
    private record Question(long stateId, LogPrefix failure) {}

    private final ReplicaHost host;
    private final ReplicatedLog log;
    private final ApplierQueue applier;
    /** The members that have answered the {@link #latest} check. */
    private final Set<Member> answered = new HashSet<>();

    private Question latest;

    FailureReporter(final ReplicaHost host, final ReplicatedLog log, final ApplierQueue applier) {
        this.host = host;
        this.log = log;
        this.applier = applier;
    }

    /** Asks all replicas, including this one, for their {@link Failures}. */
    void ask(final LogPosition own) {
        final Question question = new Question(own.stateId(), applier.lastFailure());
        if (!question.equals(latest)) {
            latest = question;
            answered.clear();
        }
        host.send(allocate(FAILURE_CHECK, own.epoch(), own.stateId(), applier.lastFailure())
                .flip());
    }

    /** Returns whether a member has answered the check for the last failure of this state. */
    boolean hasAnswered(final Member member, final long stateId) {
        return answered.contains(member) && latest.equals(new Question(stateId, applier.lastFailure()));
    }

    /** Handles a FAILURE_CHECK or a FAILURE_REPORT, from the field after its epoch onwards. */
    void onMessage(
            final Member from, final byte kind, final Epoch epoch, final ByteBuffer message, final LogPosition own) {
        if (message.get() != LogPosition.FORMAT) {
            return;
        }
        final long stateId = message.getLong();
        final LogPrefix asked = LogPrefix.get(message);
        // Without a majority, the same index of a state may hold other commands in another epoch.
        final boolean isSameLog =
                stateId == own.stateId() && (own.voters().requiresMajority() || epoch.equals(own.epoch()));
        if (kind == FAILURE_CHECK) {
            final boolean hasCommand = isSameLog && log.commitIfAccepted(asked);
            final ByteBuffer report = allocate(FAILURE_REPORT, epoch, stateId, asked);
            applier.withDivergenceCheck(check -> host.send(
                    (hasCommand ? check.markAt(asked) : Mark.NONE).put(report).flip()));
            return;
        }
        final Mark report = Mark.get(message);
        if (isSameLog && log.commitIfAccepted(report.prefix())) {
            applier.withDivergenceCheck(check -> {
                if (check.onReport(from, report, own.voters()) && new Question(stateId, asked).equals(latest)) {
                    answered.add(from);
                }
            });
        }
    }

    /** Returns the fields that a check and its reports share, with capacity for the rest of a report. */
    private static ByteBuffer allocate(final byte kind, final Epoch epoch, final long stateId, final LogPrefix asked) {
        final int length = 1 + Long.BYTES + LogPrefix.LENGTH + (kind == FAILURE_REPORT ? Mark.LENGTH : 0);
        return asked.put(ReplicaMessages.allocate(kind, epoch, length)
                .put(LogPosition.FORMAT)
                .putLong(stateId));
    }
}
