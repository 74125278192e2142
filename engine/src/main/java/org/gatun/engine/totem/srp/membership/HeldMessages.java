package org.gatun.engine.totem.srp.membership;

import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.wire.CommitToken;
import org.gatun.engine.totem.srp.wire.NodeSet;

/**
 * Decides whether a node may keep its quorum although a ring has ended with messages that no quorum is known to hold.
 * Clients get those messages after the next quorum report. They may take them for completed writes only if no other
 * node has completed writes that this one lacks.
 *
 * <p>The <em>survivors</em> are the transitional members of that ring. Their messages are <em>contested</em> if:
 *
 * <ol>
 *   <li>a newcomer knows of a later quorate ring. Quorums intersect, so a quorate ring has a member of each;
 *   <li>the members that have departed and have not restarted are a quorum, which may have delivered more; or
 *   <li>a newcomer may have other unconfirmed messages of the same ring. The node that has left that ring first yields.
 * </ol>
 *
 * A member that has restarted counts as crashed: what it knew is lost.
 *
 * <pre>
 *  from       event                                       to         effect
 *  NONE       a ring ends with unconfirmed messages       HELD       the services hold their events
 *  HELD       newcomers join, and one of the rules holds  CONTESTED  the node forms a ring of its own
 *  CONTESTED  newcomers join                              CONTESTED  the same
 *  any        the services have reported the quorum       NONE       they release the events
 * </pre>
 *
 * The model is {@code src/test/spin/uniform.pml} with {@code -DMERGES}. Confined to the ring thread.
 */
final class HeldMessages {
    private enum State {
        NONE,
        HELD,
        CONTESTED
    }

    private final RingContext ring;
    private final NodeSet survivors = new NodeSet();
    /** The other members of the messages' ring, except for those that have shown that they know nothing of it. */
    private final NodeSet departed = new NodeSet();

    private State state = State.NONE;
    private long ringSeq;

    HeldMessages(final RingContext ring) {
        this.ring = ring;
    }

    /** Called if the installed ring ends with unconfirmed messages, before the next one is installed. */
    void hold(final NodeSet transitional) {
        state = State.HELD;
        ringSeq = ring.oldRing.seq();
        survivors.set(transitional);
        departed.setDifference(ring.members(), transitional);
    }

    void onSynchronised() {
        state = State.NONE;
    }

    boolean isEmpty() {
        return state == State.NONE;
    }

    /** Returns whether clients must not get the messages while this node reports quorum. */
    boolean areContested() {
        return state == State.CONTESTED;
    }

    /** Returns the sequence number of the messages' ring, or 0 if none are held. */
    long ringSeq() {
        return isEmpty() ? 0 : ringSeq;
    }

    /** Applies the rules to a ring that is being installed, given its commit token and the nodes that join. */
    void onInstall(final CommitToken token, final NodeSet newcomers) {
        if (state != State.HELD || newcomers.size() == 0) {
            return;
        }
        final boolean isContested = token.capabilities == 0 ? mayOthersHaveQuorum() : isContestedBy(token, newcomers);
        if (isContested || ring.keepsQuorum(departed)) {
            state = State.CONTESTED;
        }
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
                    !survivors.contains(nodeId) && (token.oldSeq[i] == ringSeq || token.heldSeq[i] == ringSeq);
            // A member that has lost its ring id file numbers its later rings from the start.
            final boolean hasRenumbered = departed.contains(nodeId) && token.oldSeq[i] < ringSeq;
            if (token.quorateSeq[i] > (hasRenumbered ? 0 : ringSeq) || hasLeftEarlier && isRival) {
                return true;
            }
            if (token.quorateSeq[i] < ringSeq) {
                departed.remove(nodeId);
            }
        }
        return false;
    }
}
