package org.gatun.replica.log;

import java.util.Map;
import org.gatun.replica.port.ReplicaFailure;
import org.gatun.replica.wire.LogPosition;
import org.gatun.replica.wire.Progress;

/** The reasons for which a replica may not take part in a state. It then stops, and its data stays as it is. */
public enum RefusalReason {
    FOREIGN("it holds another state than the other replicas, or commands that the recovery of their state has not seen."
            + " Use the right directory. To discard its data instead, " + RefusalReason.REPLACE),
    MISSING("this node has voted with a directory, which is missing. Mount its volume, or correct the path."
            + " If its data is lost for good, " + RefusalReason.REPLACE),
    OUTDATED("its directory is outdated: this node has since voted with another one, or with a newer copy of this one."
            + " Use the current directory. If that is lost for good, " + RefusalReason.REPLACE),
    DIVERGED("it has committed commands that the other replicas lack, so some replica has voted with an outdated copy"
            + " of its directory. To keep this history, start all other replicas with empty directories and "
            + RefusalReason.OPTION
            + ". Then run \"gatun store recover\" (in Java, recoverFromSurvivor). To discard it, "
            + RefusalReason.REPLACE),
    DUPLICATE("another replica of this state runs on this node, and only one can vote. Stop that one first");

    private static final String OPTION = "--replaced-directory (in Java, ReplicaOptions.withReplacedDirectory)";
    private static final String REPLACE = "start once with an empty directory and " + OPTION;

    private final String text;

    RefusalReason(final String text) {
        this.text = text;
    }

    /**
     * Checks a replica against the position of the most up-to-date one, with the votes that any member has seen.
     *
     * @return FOREIGN, MISSING, OUTDATED, or {@code null} if the replica may take part
     */
    public static RefusalReason of(final LogPosition start, final int nodeId, final LogPosition position) {
        if (isForeign(start, position)) {
            return FOREIGN;
        }
        final long recorded = start.voters().directoryOf(nodeId);
        if (recorded > 0 && recorded != position.directory() && !position.has(LogPosition.REPLACEMENT)) {
            return position.hasState() ? OUTDATED : MISSING;
        }
        return isRolledBack(position, start.votes()) ? OUTDATED : null;
    }

    private static boolean isForeign(final LogPosition start, final LogPosition position) {
        return !position.has(LogPosition.PRISTINE)
                && position.state().id() != start.state().id()
                && !start.state().replaces(position);
    }

    /** Returns whether a directory lacks entries for which it has voted. */
    static boolean isRolledBack(final LogPosition position, final Map<Long, Progress> votes) {
        final Progress voted = votes.get(position.directory());
        return voted != null && position.progress().compareTo(voted) < 0;
    }

    public ReplicaFailure failure() {
        return new ReplicaFailure(text, null);
    }
}
