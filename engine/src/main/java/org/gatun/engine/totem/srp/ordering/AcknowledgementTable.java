package org.gatun.engine.totem.srp.ordering;

import java.util.Arrays;
import org.gatun.engine.totem.QuorumRule;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.wire.NodeSet;

/**
 * Records which messages each member of the installed ring holds, and decides whether a quorum holds one. A member's
 * entry is its aru and a mask of the next 64 numbers, like a selective acknowledgement in TCP, and one number at any distance. Entries only grow, so
 * late, reordered and replayed acknowledgements do no harm. Confined to the ring thread; does not allocate.
 */
public final class AcknowledgementTable {
    private final RingContext ring;
    // By position among the members.
    private final int[] votes = new int[NodeSet.MAX];
    private final int[] arus = new int[NodeSet.MAX];
    private final long[] masks = new long[NodeSet.MAX];
    private final int[] singles = new int[NodeSet.MAX];

    private long quorum;
    private boolean isQuorumWithAnyOther;
    private int confirmed;

    AcknowledgementTable(final RingContext ring) {
        this.ring = ring;
    }

    /** Starts a ring whose members have all frames up to a number. Until {@link #setRule}, a quorum is all of them. */
    void reset(final int seq) {
        Arrays.fill(arus, seq);
        Arrays.fill(masks, 0);
        Arrays.fill(singles, seq);
        confirmed = seq;
        setRule(QuorumRule.NONE);
    }

    /** Sets the votes. If only a tie breaker makes the ring quorate, a quorum is all members. */
    public void setRule(final QuorumRule rule) {
        long total = 0;
        long fewest = Integer.MAX_VALUE;
        for (int i = 0; i < ring.members().size(); i++) {
            votes[i] = rule.votesOf(ring.members().get(i));
            total += votes[i];
            fewest = ring.members().get(i) == ring.myId ? fewest : Math.min(fewest, votes[i]);
        }
        quorum = Math.min(total, rule.quorumVotes());
        isQuorumWithAnyOther = rule.votesOf(ring.myId) + fewest >= quorum;
    }

    /** Records that a node holds all frames up to {@code aru}, and {@code aru + 1 + i} for each bit i of the mask. */
    public void acknowledge(final int nodeId, final int aru, final long mask) {
        final int member = ring.members().indexOf(nodeId);
        if (member >= 0) {
            merge(member, aru, mask);
        }
    }

    /** Records that a member holds one message. */
    public void acknowledgeSingle(final int nodeId, final int seq) {
        final int member = ring.members().indexOf(nodeId);
        singles[member] += Math.max(0, seq - singles[member]);
    }

    /** Records that all members have the frames up to a number. That also keeps old entries from wrapping around. */
    void acknowledgeForAll(final int seq) {
        confirm(seq);
        for (int member = 0; member < ring.members().size(); member++) {
            merge(member, seq, 0);
            singles[member] += Math.max(0, seq - singles[member]);
        }
    }

    private void merge(final int member, final int aru, final long mask) {
        final int ahead = aru - arus[member];
        masks[member] = ahead > 0 ? mask | shift(masks[member], ahead) : masks[member] | shift(mask, -ahead);
        arus[member] += Math.max(0, ahead);
    }

    private static long shift(final long mask, final int distance) {
        return Integer.compareUnsigned(distance, Long.SIZE) < 0 ? mask >>> distance : 0;
    }

    /** Returns the aru in the entry of the member at a position. */
    public int aruOf(final int member) {
        return arus[member];
    }

    /** Returns whether the member at a position has acknowledged a number. */
    public boolean hasAcknowledged(final int member, final int seq) {
        final boolean isInMask = (shift(masks[member], seq - arus[member] - 1) & 1) != 0;
        return seq - arus[member] <= 0 || isInMask || seq == singles[member];
    }

    /** Records that a quorum holds each message up to a number, as it does those that any member has delivered. */
    public void confirm(final int seq) {
        confirmed += Math.max(0, seq - confirmed);
    }

    /** Returns the highest number that was passed to {@link #confirm}. */
    public int confirmed() {
        return confirmed;
    }

    /** Returns whether a quorum is known to hold a message, given that its sender and this node do. */
    public boolean isHeldByQuorum(final int seq, final int sender) {
        if (seq - confirmed <= 0) {
            return true;
        }
        long holders = 0;
        for (int member = 0; member < ring.members().size(); member++) {
            final int nodeId = ring.members().get(member);
            holders += nodeId == ring.myId || nodeId == sender || hasAcknowledged(member, seq) ? votes[member] : 0;
        }
        return holders >= quorum;
    }

    /** Returns whether this node and each other member are a quorum, so that no receiver waits for its messages. */
    public boolean isQuorumWithAnyOther() {
        return isQuorumWithAnyOther;
    }
}
