package org.gatun.engine.journal;

import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.totem.RingId;

/**
 * The result of counting the votes of a ring on one node.
 *
 * @param votes the votes present, including those that the quorum device casts
 * @param needed the votes required for quorum
 */
public record VoteCount(RingId ring, boolean isQuorate, int votes, int expected, int needed, Device device) {
    /** The state of this node's quorum device. */
    public enum Device {
        NONE("the quorum device was removed"),
        UNREGISTERED("the quorum device's daemon stopped"),
        SILENT("the quorum device's daemon stopped responding"),
        ABSTAINING("the quorum device withdrew its vote"),
        VOTING("the quorum device cast its vote");

        private final String change;

        Device(final String change) {
            this.change = change;
        }
    }

    /** Describes the difference from an earlier count of the same ring, or returns an empty string if none matters. */
    public String changeSince(final VoteCount earlier) {
        final List<String> changes = new ArrayList<>();
        if ((device == Device.VOTING) != (earlier.device == Device.VOTING)) {
            changes.add(device.change);
        } else if (votes != earlier.votes) {
            changes.add("the votes present changed from " + earlier.votes + " to " + votes);
        }
        if (expected != earlier.expected) {
            changes.add("the expected votes changed from " + earlier.expected + " to " + expected);
        } else if (needed != earlier.needed) {
            changes.add("the votes needed changed from " + earlier.needed + " to " + needed);
        }
        return changes.isEmpty() && isQuorate != earlier.isQuorate
                ? "the conditions for quorum changed"
                : String.join(" and ", changes);
    }

    /** Returns this count as an entry holds it, given whether the node had quorum before. */
    public QuorumChange after(final VoteState was) {
        final VoteState deviceVote = switch (device) {
            case NONE -> VoteState.UNKNOWN;
            case VOTING -> VoteState.YES;
            default -> VoteState.NO;
        };
        return new QuorumChange(isQuorate ? VoteState.YES : VoteState.NO, was, votes, expected, needed, deviceVote);
    }
}
