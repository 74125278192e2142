package org.gatun.engine.totem.srp.membership;

import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.wire.CommitToken;
import org.gatun.engine.totem.srp.wire.NodeSet;

/**
 * Decides whether clients may read, with the quorum of a merged ring, the <em>unconfirmed</em> messages of a ring: those that
 * no quorum is known to have. Clients take them for completed writes, which is right only if no other node has completed writes that this one lacks.
 *
 * <p>The <em>survivors</em> are the transitional members of that ring. Their messages are <em>contested</em> if:
 *
 * <ol>
 *   <li>a newcomer knows of a later quorate ring. Quorums intersect, so a quorate ring has a member of each;
 *   <li>the members that have departed and have not restarted are a quorum, which may have delivered more; or
 *   <li>this node has installed another ring since theirs, and a newcomer that is no survivor comes directly from their
 *       ring, or has unconfirmed messages of it too.
 * </ol>
 *
 * A member that has restarted counts as crashed: what it knew is lost.
 *
 * <p>If no rule applies, they stay unconfirmed, and are <em>carried</em> only if the node keeps its quorum.
 * PROTOCOL, "The last writes of a ring", has the state table.
 * The model is {@code src/test/spin/uniform.pml} with {@code -DMERGES}. Confined to the ring thread.
 */
final class UnconfirmedMessages {
    private final RingContext ring;
    private final NodeSet survivors = new NodeSet();
    /** The other members of the messages' ring, except for those that have shown that they know nothing of it. */
    private final NodeSet departed = new NodeSet();

    private long ringSeq;

    UnconfirmedMessages(final RingContext ring) {
        this.ring = ring;
    }

    /** Called if the installed ring ends with unconfirmed messages, before the next one is installed. */
    void record(final NodeSet transitional) {
        ringSeq = ring.oldRing.seq();
        survivors.set(transitional);
        departed.setDifference(ring.members(), transitional);
    }

    void clear() {
        ringSeq = 0;
    }

    boolean isEmpty() {
        return ringSeq == 0;
    }

    /** Returns the sequence number of the messages' ring, or 0 if there are none. */
    long ringSeq() {
        return ringSeq;
    }

    /** Applies the rules to a ring that is being installed, given its commit token and the nodes that join. */
    boolean areContested(final CommitToken token, final NodeSet newcomers) {
        if (isEmpty() || newcomers.size() == 0) {
            return false;
        }
        final boolean isContested = token.capabilities == 0 ? mayOthersHaveQuorum() : isContestedBy(token, newcomers);
        return isContested || ring.keepsQuorum(departed);
    }

    /** A C member removes what the other members have written into the commit token, so only the votes can decide. */
    private boolean mayOthersHaveQuorum() {
        final TotemParameters parameters = ring.parameters();
        final NodeSet others = new NodeSet();
        parameters.votes().keySet().forEach(others::add);
        others.setDifference(others, survivors);
        return parameters.votes().isEmpty()
                || parameters.isMajority(parameters.votesOf(others.toArray()))
                || ring.keepsQuorum(others);
    }

    /** Applies rules 1 and 3, and removes the restarted members from {@link #departed}. */
    private boolean isContestedBy(final CommitToken token, final NodeSet newcomers) {
        final boolean hasLeftEarlier = ring.oldRing.seq() != ringSeq;
        for (final int nodeId : newcomers.toArray()) {
            final int i = token.members.indexOf(nodeId);
            final boolean isRival =
                    !survivors.contains(nodeId) && (token.oldSeq[i] == ringSeq || token.unconfirmedSeq[i] == ringSeq);
            // A member that has lost its ring id file numbers its later rings from the start.
            final boolean hasRenumbered = departed.contains(nodeId) && token.oldSeq[i] < ringSeq;
            if (token.quorateSeq[i] > (hasRenumbered ? 0 : ringSeq) || (hasLeftEarlier && isRival)) {
                return true;
            }
            if (token.quorateSeq[i] < ringSeq) {
                departed.remove(nodeId);
            }
        }
        return false;
    }
}
