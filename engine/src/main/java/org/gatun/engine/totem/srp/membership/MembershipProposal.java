package org.gatun.engine.totem.srp.membership;

import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.wire.JoinMessage;
import org.gatun.engine.totem.srp.wire.NodeSet;

/**
 * The membership that this node proposes in its joins, and the nodes that agree with it. No other class
 * modifies these sets. Confined to the ring thread.
 */
final class MembershipProposal {
    /** The nodes that this node knows of in the current gather. */
    private final NodeSet procList = new NodeSet();
    /** The nodes that this node excludes from the next ring. */
    private final NodeSet failedList = new NodeSet();
    /** The nodes whose last join had the same proc and failed lists as this node. */
    private final NodeSet consensus = new NodeSet();

    private final RingContext ring;
    private final NodeSet candidates = new NodeSet();
    /**
     * Set after the lists overflowed. Until a ring is installed, nodes that are only mentioned in other nodes' joins
     * are not added.
     */
    private boolean listsClosed;

    private int capabilities;

    MembershipProposal(final RingContext ring) {
        this.ring = ring;
        this.capabilities = ring.ownCapabilities;
    }

    /** Returns the capabilities that all nodes of the installed ring and of the current gather support. */
    int capabilities() {
        return capabilities;
    }

    /** Switches to C corosync's rules until the next ring is installed. */
    void abandonLinkState() {
        capabilities = 0;
    }

    boolean usesLinkState() {
        return ProtocolExtension.LINK_STATE.isIn(capabilities);
    }

    /** Returns the proc list; read-only. */
    NodeSet procList() {
        return procList;
    }

    /** Returns the failed list; read-only. */
    NodeSet failedList() {
        return failedList;
    }

    /** Adds a node to the proc list, and returns true if it is new. */
    boolean add(final int nodeId) {
        return procList.add(nodeId);
    }

    boolean addAll(final NodeSet nodes) {
        return procList.merge(nodes);
    }

    /** Adds a node to the failed list, and returns true if it is new. */
    boolean fail(final int nodeId) {
        return failedList.add(nodeId);
    }

    boolean failAll(final NodeSet nodes) {
        return failedList.merge(nodes);
    }

    /** Fails all other members of the ring that is being formed. */
    void failNewMembers() {
        failedList.merge(ring.newMembers());
        failedList.remove(ring.myId);
    }

    /** Replaces the failed list, as only link state may. */
    void setFailed(final NodeSet nodes) {
        failedList.set(nodes);
    }

    /** Records that a node's last join had the same lists. */
    void addAgreement(final int nodeId) {
        consensus.add(nodeId);
    }

    /** Records that a node's last join had other lists. */
    void removeAgreement(final int nodeId) {
        consensus.remove(nodeId);
    }

    boolean hasAgreed(final int nodeId) {
        return consensus.contains(nodeId);
    }

    /** Proposes a ring of this node alone. */
    void resetToSingleton() {
        procList.clear();
        procList.add(ring.myId);
        failedList.clear();
    }

    /** Returns the members of the proposed ring. The set is valid until the next call, and must not be modified. */
    NodeSet candidates() {
        candidates.setDifference(procList, failedList);
        return candidates;
    }

    /** Proposes the members of the ring that was last committed, without failed nodes or any agreement. */
    void resetToNewRing() {
        procList.set(ring.newMembers());
        failedList.clear();
        consensus.clear();
    }

    void onInstall() {
        capabilities = ring.capabilities();
        resetToNewRing();
        listsClosed = false;
    }

    /** Forgets the agreement of all other nodes. */
    void restartConsensus() {
        consensus.clear();
        consensus.add(ring.myId);
    }

    /** Returns whether the join has the same proc and failed lists as this node. */
    boolean matches(final JoinMessage join) {
        return join.proc.isEqualTo(procList) && join.failed.isEqualTo(failedList);
    }

    /** Removes the unknown nodes from a join if the lists have overflowed; see {@link #resetToLastMembership}. */
    void restrict(final JoinMessage join) {
        if (listsClosed) {
            join.proc.retain(procList);
            join.failed.retain(procList);
        }
    }

    /**
     * Recovers from full lists, which only forged joins can cause and which prevent consensus. Resets the lists to the
     * last ring's members and ignores nodes mentioned only by others until a ring, possibly a singleton, is installed.
     * Otherwise nodes that have reset and nodes that have not would keep changing each other's lists forever.
     */
    void resetToLastMembership() {
        listsClosed = true;
        ring.counters.rxMsgDropped++;
        procList.set(ring.members());
        procList.add(ring.myId);
        failedList.clear();
    }

    /**
     * Returns whether all candidates agree.
     *
     * @param mayBeEmpty whether a proposal without any candidate counts as agreed
     */
    boolean isAgreed(final boolean mayBeEmpty) {
        if (candidates().size() == 0 && !mayBeEmpty) {
            return false;
        }
        return candidates.isSubsetOf(consensus);
    }

    /** Returns whether this node is the candidate with the lowest id, and would be the ring's representative. */
    boolean isLowest() {
        final NodeSet proposed = candidates();
        for (int i = 0; i < proposed.size(); i++) {
            if (Integer.compareUnsigned(proposed.get(i), ring.myId) < 0) {
                return false;
            }
        }
        return proposed.contains(ring.myId);
    }
}
