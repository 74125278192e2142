package org.gatun.engine.totem.srp.membership;

import static org.gatun.engine.totem.RingCorruptionError.check;

import java.util.Arrays;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.srp.ordering.ReceiveWindow;
import org.gatun.engine.totem.srp.state.FailureDetector;
import org.gatun.engine.totem.srp.state.GatherReason;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.state.RingTimers;
import org.gatun.engine.totem.srp.wire.ExtensionEnvelope;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.JoinMessage;
import org.gatun.engine.totem.srp.wire.NodeSet;

/**
 * The gather phase of the Totem membership protocol: starts a gather, sends joins and decides on consensus.
 * {@link JoinHandler} applies the joins that arrive, and {@link CommitPhase} takes over once all candidates agree.
 *
 * <p>While all nodes of a gather support {@link ProtocolExtension#LINK_STATE}, the failed list is whatever
 * {@link LinkStatePolicy} excludes at the moment. The first join without that capability switches the gather to C
 * corosync's rules: the list only grows, by the consensus timeout and by the joins of other members. Confined to the
 * ring thread.
 */
public final class Membership {

    /**
     * Minimum interval between joins. Nodes discovered within it are batched into one join. Otherwise n nodes that
     * start together would multicast n² joins.
     */
    private static final int JOIN_BATCH_MS = 1;
    /**
     * A gather that link state has not resolved within this multiple of token + consensus falls back to C corosync's
     * rules. For example, nodes whose nodelists assign different votes may never choose the same ring.
     */
    private static final int LINK_STATE_TIMEOUTS = 2;

    public final FencingDeadline deadline;
    public final CommitPhase commit;

    final MembershipProposal proposal;
    final MembershipFilter filter;
    final LinkStatePolicy linkState;

    private final RingContext ring;
    private final ReceiveWindow receiveWindow;
    private final Recovery recovery;
    private final FailureDetector detector;
    private final MergeBackoff mergeBackoff;
    private final Frame joinBytes;
    /** The nodes that have sent a leave message since the last ring was installed. */
    private final NodeSet leaving = new NodeSet();

    private final NodeSet excluded = new NodeSet();
    /** When this node entered gather from another state. */
    private long gatherStartNs;
    /** When this node left the operational state, or resumed after a pause. An aborted commit does not change it. */
    private long ringLostNs;

    private boolean failedToReceive;
    private long lastJoinNs;

    public Membership(final RingContext ring, final ReceiveWindow receiveWindow, final Recovery recovery) {
        this.ring = ring;
        this.receiveWindow = receiveWindow;
        this.recovery = recovery;
        this.detector = ring.detector;
        this.deadline = new FencingDeadline(ring);
        this.linkState = new LinkStatePolicy(ring, deadline);
        this.mergeBackoff = new MergeBackoff(ring);
        this.proposal = new MembershipProposal(ring);
        this.filter = new MembershipFilter(ring, proposal, linkState);
        this.commit = new CommitPhase(ring, receiveWindow, recovery, proposal, filter, deadline);
        this.joinBytes = new Frame(ring.options.arena().allocate(JoinMessage.LENGTH_MAX, 8));
    }

    public void start(final long nowNs) {
        linkState.start(nowNs);
        mergeBackoff.start(nowNs);
    }

    boolean usesLinkState() {
        return proposal.usesLinkState();
    }

    private boolean hasLinkStateTimedOut(final long nowNs) {
        return usesLinkState() && nowNs - ringLostNs >= LINK_STATE_TIMEOUTS * detector.timeoutNs();
    }

    /**
     * Switches from link-state rules to C corosync's membership rules until the next ring is installed. This node's
     * joins make the others follow, and so does the commit token if they miss those.
     */
    void fallBackToCorosyncRules(final long nowNs) {
        proposal.abandonLinkState();
        if (ring.state() == RingState.GATHER) {
            ring.timers.arm(RingTimers.CONSENSUS, ring.parameters().consensus(), nowNs);
        }
    }

    public void enterGather(final GatherReason reason, final long nowNs) {
        if (ring.state() == RingState.OPERATIONAL) {
            startGather(reason == GatherReason.TOKEN_LOST_IN_OPERATIONAL, nowNs);
        }
        if (ring.state() != RingState.GATHER) {
            gatherStartNs = nowNs;
        }
        if (hasLinkStateTimedOut(nowNs)) {
            fallBackToCorosyncRules(nowNs);
        }
        if (deadline.hasExpired()) {
            // The ring of this node alone has been interrupted before it was reported.
            deadline.expire(nowNs);
        }
        filter.onGather();
        recovery.abort();
        receiveWindow.restoreOld();
        proposal.add(ring.myId);
        sendJoin(nowNs);
        final TotemParameters p = ring.parameters();
        ring.timers.arm(RingTimers.JOIN, p.join(), nowNs);
        if (!usesLinkState()) {
            ring.timers.arm(RingTimers.CONSENSUS, p.consensus(), nowNs);
        }
        ring.timers.cancel(RingTimers.TOKEN_RETRANSMIT);
        ring.timers.cancel(RingTimers.TOKEN);
        ring.timers.cancel(RingTimers.TOKEN_WARNING);
        ring.timers.cancel(RingTimers.MERGE_DETECT);
        ring.timers.cancel(RingTimers.HEARTBEAT);
        ring.timers.cancel(RingTimers.ROTATION_CHECK);
        proposal.restartConsensus();
        ring.enter(RingState.GATHER, reason);
        ring.lossRecovery.stop();
        if (usesLinkState()) {
            ring.lossRecovery.startGather(nowNs);
        }
    }

    /**
     * Begins a gather, with failure detection timeouts counted from the last token. A member that is cut off now
     * notices only when its own token timeout expires, however early a join or an exit notice makes this node gather.
     */
    private void startGather(final boolean tokenLost, final long nowNs) {
        final long tokenNs = ring.parameters().token() * 1_000_000L;
        final long lastTokenNs =
                nowNs - (tokenLost ? tokenNs : Math.clamp(nowNs - ring.counters.lastTokenRxNs, 0, tokenNs));
        ringLostNs = nowNs;
        detector.startTimeouts(lastTokenNs);
        deadline.onRingLost(lastTokenNs, nowNs);
        if (usesLinkState()) {
            linkState.onGatherStart(lastTokenNs, nowNs);
            if (tokenLost) {
                linkState.startProbing(nowNs);
            }
        }
    }

    /**
     * Sends a join immediately, after a short batching delay if one was just sent, or after a random delay if
     * {@code send_join} is set.
     */
    public void sendJoin(final long nowNs) {
        final int pause = ring.parameters().sendJoin();
        if (pause == 0 && (ring.state() == RingState.OPERATIONAL || nowNs - lastJoinNs >= JOIN_BATCH_MS * 1_000_000L)) {
            sendJoinNow(nowNs);
        } else if (!ring.timers.isArmed(RingTimers.SEND_JOIN)) {
            ring.timers.arm(
                    RingTimers.SEND_JOIN,
                    pause == 0 ? JOIN_BATCH_MS : ring.options.random().applyAsInt(pause),
                    nowNs);
        }
    }

    public void sendJoinNow(final long nowNs) {
        lastJoinNs = nowNs;
        ring.timers.cancel(RingTimers.SEND_JOIN);
        ring.counters.membJoinTx++;
        ring.transport.discardPendingSends();
        final int length =
                JoinMessage.encode(joinBytes, ring.myId, ring.seq(), proposal.procList(), proposal.failedList());
        ring.multicastControl(
                joinBytes, ExtensionEnvelope.appendCapabilities(joinBytes, length, proposal.capabilities()));
    }

    public void sendLeave() {
        proposal.fail(ring.myId);
        final NodeSet others = new NodeSet();
        others.set(proposal.procList());
        others.remove(ring.myId);
        ring.counters.membJoinTx++;
        final int length = ExtensionEnvelope.appendCapabilities(
                joinBytes,
                JoinMessage.encodeLeave(joinBytes, ring.myId, ring.seq(), others, proposal.failedList()),
                proposal.capabilities());
        ring.transport.discardPendingSends();
        ring.multicastToOthers(joinBytes, length);
    }

    public void onJoinTimer(final long nowNs) {
        final NodeSet candidates = proposal.candidates();
        for (int i = 0; i < candidates.size(); i++) {
            if (!proposal.hasAgreed(candidates.get(i))) {
                ring.network.onJoinAwaited(candidates.get(i));
            }
        }
        sendJoin(nowNs);
        ring.timers.arm(RingTimers.JOIN, ring.parameters().join(), nowNs);
    }

    public void onConsensusTimer(final long nowNs) {
        if (ring.state() == RingState.GATHER) {
            consensusExpired(nowNs);
        }
    }

    private void consensusExpired(final long nowNs) {
        ring.counters.consensusTimeouts++;
        if (proposal.isAgreed(failedToReceive)) {
            proposal.restartConsensus();
            ring.tokenTimers.arm(nowNs);
            ring.timers.cancel(RingTimers.TOKEN_RETRANSMIT);
            return;
        }
        // Spare members until the link-state timeout: a member that is cut off still follows the rules of the installed
        // ring.
        final boolean sparesMembers =
                ring.supports(ProtocolExtension.LINK_STATE) && !failedToReceive && !detector.hasTimeoutElapsed(nowNs);
        for (int i = 0; i < proposal.procList().size(); i++) {
            final int id = proposal.procList().get(i);
            if (!proposal.hasAgreed(id) && !(sparesMembers && ring.members().contains(id))) {
                proposal.fail(id);
            }
        }
        if (proposal.failedList().isFull()) {
            proposal.resetToLastMembership();
        }
        enterGather(GatherReason.CONSENSUS_TIMEOUT, nowNs);
    }

    public void onTokenTimeout(final long nowNs) {
        ring.trace.tokenLost(ring.state());
        switch (ring.state()) {
            case OPERATIONAL -> {
                ring.counters.operationalTokenLost++;
                ring.network.ringLost(nowNs);
                enterGather(GatherReason.TOKEN_LOST_IN_OPERATIONAL, nowNs);
            }
            case GATHER -> {
                ring.counters.gatherTokenLost++;
                if (!usesLinkState()) {
                    consensusExpired(nowNs);
                }
                enterGather(GatherReason.CONSENSUS_EXPIRED, nowNs);
            }
            case COMMIT -> {
                ring.counters.commitTokenLost++;
                enterGather(GatherReason.TOKEN_LOST_IN_COMMIT, nowNs);
            }
            case RECOVERY -> {
                ring.counters.recoveryTokenLost++;
                enterGather(GatherReason.TOKEN_LOST_IN_RECOVERY, nowNs);
            }
        }
    }

    /** Returns whether a new ring has been agreed but not yet installed. */
    boolean isForming() {
        return ring.state() == RingState.COMMIT || ring.state() == RingState.RECOVERY;
    }

    /**
     * Called when a missing message has not arrived for half the token timeout. The probes show whose fault that is.
     */
    public void onReceiveStalled(final long nowNs) {
        if (usesLinkState()) {
            linkState.startProbing(nowNs);
        }
    }

    /**
     * Returns whether to call {@link #failedToReceive} for a message that has been missing for at least the token timeout.
     * If that would exclude this node, it waits for token + consensus, like any other exclusion.
     */
    public boolean endsStalledRing(final long missingMs, final long nowNs) {
        return missingMs * 1_000_000L >= detector.timeoutNs()
                || (usesLinkState() && linkState.isOnlyAMinoritySilent(nowNs));
    }

    /**
     * Ends a ring whose messages do not arrive. If only a minority is silent, link state excludes it. Otherwise the
     * fault counts as this node's. It gives up its quorum before the others continue with a majority. If they have none,
     * it may be quorate alone, and waits for their agreement, as in C corosync.
     */
    public void failedToReceive(final long nowNs) {
        if (usesLinkState() && linkState.isOnlyAMinoritySilent(nowNs)) {
            enterGather(GatherReason.LINK_STATE_CHANGE, nowNs);
            return;
        }
        ring.trace.failedToReceive();
        if (ring.offers(ProtocolExtension.LINK_STATE) && linkState.othersHaveMajority()) {
            deadline.expire(nowNs);
            withdraw(GatherReason.FAILED_TO_RECEIVE, nowNs);
            return;
        }
        failedToReceive = true;
        // Link state cannot detect this fault: short probes may pass where large messages do not.
        fallBackToCorosyncRules(nowNs);
        proposal.fail(ring.myId);
        enterGather(GatherReason.FAILED_TO_RECEIVE, nowNs);
    }

    public void onFencingTimer(final long nowNs) {
        if (deadline.onTimer(usesLinkState(), nowNs)) {
            withdraw(GatherReason.FENCING_DEADLINE, nowNs);
        } else if (wouldAgreeTooLate(nowNs)) {
            consensusExpired(nowNs);
        }
    }

    /**
     * Returns whether the consensus timeout of a minority is about to coincide with the fencing deadline, as a second one
     * does. It then expires one retransmission period early, so that the nodes give up their quorum together, not each alone.
     */
    private boolean wouldAgreeTooLate(final long nowNs) {
        final boolean timesOutSoon =
                ring.state() == RingState.GATHER && ring.timers.isDue(RingTimers.CONSENSUS, deadline.soonNs(nowNs));
        return timesOutSoon && deadline.expiresSoonInMinority(nowNs) && isPartlyAgreed();
    }

    /** Returns whether some of the other candidates have agreed to the proposal, but not all. */
    private boolean isPartlyAgreed() {
        return !proposal.isAgreed(failedToReceive)
                && Arrays.stream(proposal.candidates().toArray())
                        .anyMatch(id -> id != ring.myId && proposal.hasAgreed(id));
    }

    /**
     * Forms a ring of this node alone, which needs no frame from any other node. One join in which the node fails
     * itself tells the others not to wait for it.
     */
    private void withdraw(final GatherReason reason, final long nowNs) {
        proposal.fail(ring.myId);
        enterGather(reason, nowNs);
        if (ring.timers.isArmed(RingTimers.SEND_JOIN)) {
            sendJoinNow(nowNs);
        }
        ring.timers.cancel(RingTimers.FENCING);
        formSingletonRing(nowNs);
    }

    private void formSingletonRing(final long nowNs) {
        failedToReceive = false;
        proposal.resetToSingleton();
        commit.createRing(nowNs);
    }

    /**
     * Ends the ring of the member whose published hash matches this exit notice. Any other notice is forged, replayed or
     * late. The ring ends even if the member is not excluded yet, so that no node numbers messages that no quorum holds.
     */
    public void onExitNotice(final byte[] noticeHash, final long nowNs) {
        final int nodeId = detector.takeCommitment(noticeHash);
        final boolean isOfPeer = nodeId != 0 && nodeId != ring.myId;
        if (isOfPeer && usesLinkState() && detector.onExit(nodeId)) {
            ring.trace.memberExited(nodeId, noticeHash);
            if (!applyExclusions(GatherReason.MEMBER_EXITED, nowNs)
                    && ring.newMembers().contains(nodeId)) {
                enterGather(GatherReason.MEMBER_EXITED, nowNs);
            }
        }
    }

    public void onProbe(final Frame frame, final long nowNs) {
        if (usesLinkState()) {
            linkState.onProbe(frame, nowNs);
        }
    }

    public void onProbeTimer(final long nowNs) {
        if (!usesLinkState()) {
            return;
        }
        if (linkState.wasPaused(nowNs)) {
            // No probes were exchanged during the pause, so it must not cause a fallback to C corosync's rules.
            ringLostNs = nowNs;
        }
        linkState.onTick(proposal.procList(), nowNs);
        if (ring.state() == RingState.GATHER && hasLinkStateTimedOut(nowNs)) {
            enterGather(GatherReason.CONSENSUS_TIMEOUT, nowNs);
            return;
        }
        final int failedBefore = proposal.failedList().size();
        applyExclusions(GatherReason.LINK_STATE_CHANGE, nowNs);
        if (proposal.failedList().size() > failedBefore) {
            ring.counters.consensusTimeouts++;
        }
    }

    /**
     * Gathers again if the policy now excludes other nodes. A recovery continues unless it loses a member.
     *
     * @return true if this node has entered gather
     */
    boolean applyExclusions(final GatherReason reason, final long nowNs) {
        linkState.exclude(proposal.procList(), excluded);
        if (excluded.isEqualTo(proposal.failedList())
                || (ring.state() == RingState.RECOVERY && !excluded.intersects(ring.newMembers()))) {
            return false;
        }
        proposal.setFailed(excluded);
        linkState.onExclusionsChanged(nowNs);
        enterGather(reason, nowNs);
        deadline.onProposal(proposal.candidates(), nowNs);
        return true;
    }

    public void onForeignMcast(final int systemFrom, final long nowNs) {
        if (isForming()) {
            ring.counters.rxMsgDropped++;
        } else if (!filter.defersMerge(systemFrom, nowNs)) {
            onForeignFrame(
                    systemFrom,
                    GatherReason.FOREIGN_MESSAGE_IN_OPERATIONAL,
                    GatherReason.FOREIGN_MESSAGE_IN_GATHER,
                    nowNs);
        }
    }

    public void onForeignMergeDetect(final int systemFrom, final int ringCapabilities, final long nowNs) {
        if (ring.network.isConfigured(systemFrom)) {
            detector.onCapabilities(systemFrom, ringCapabilities, nowNs);
        }
        if (!isForming()) {
            onForeignFrame(systemFrom, GatherReason.MERGE_IN_OPERATIONAL, GatherReason.MERGE_IN_GATHER, nowNs);
        }
    }

    private void onForeignFrame(
            final int systemFrom, final GatherReason inOperational, final GatherReason inGather, final long nowNs) {
        if (filter.isUnconfigured(systemFrom) || !admits(systemFrom, nowNs)) {
            return;
        }
        if (usesLinkState()
                && ring.state() == RingState.OPERATIONAL
                && ring.members().contains(systemFrom)) {
            linkState.onMemberInOtherRing(systemFrom, nowNs);
        }
        if (proposal.add(systemFrom) || ring.state() == RingState.OPERATIONAL) {
            linkState.onGatherGrown(nowNs);
            enterGather(ring.state() == RingState.OPERATIONAL ? inOperational : inGather, nowNs);
        }
    }

    boolean admits(final int nodeId, final long nowNs) {
        final boolean wouldStartMerge =
                ring.state() == RingState.OPERATIONAL && !proposal.procList().contains(nodeId);
        if (deadline.hasExpired() || (wouldStartMerge && mergeBackoff.isActive(nowNs))) {
            return false;
        }
        return !usesLinkState() || proposal.procList().contains(nodeId) || linkState.admits(nodeId, nowNs);
    }

    /** Returns whether the ring is operational, and a frame is from a member but carries an earlier ring's number. */
    public boolean predatesOperationalRing(final int systemFrom, final long ringSeq) {
        return ring.state() == RingState.OPERATIONAL
                && ring.members().contains(systemFrom)
                && filter.isStale(systemFrom, ringSeq);
    }

    /**
     * Called when a peer has failed this node, and so may be about to install a quorate ring without it. The restarted
     * consensus timeout then counts from the last join of any remaining candidate. If all are silent, a full timeout
     * would only prolong this node's quorum.
     */
    void shortenConsensusTimeout(final long nowNs) {
        final TotemParameters p = ring.parameters();
        final NodeSet candidates = proposal.candidates();
        long silenceNs = nowNs - gatherStartNs;
        for (int i = 0; i < candidates.size(); i++) {
            if (candidates.get(i) != ring.myId) {
                silenceNs = Math.min(silenceNs, detector.sinceJoinNs(candidates.get(i), nowNs));
            }
        }
        // Leave one join interval for joins that are under way.
        final long remainingMs = Math.max(p.join(), p.consensus() - silenceNs / 1_000_000L);
        ring.timers.arm(RingTimers.CONSENSUS, (int) Math.min(remainingMs, p.consensus()), nowNs);
    }

    /**
     * Records that the join's sender has the same lists, and creates the ring if consensus is reached and this node is
     * the representative.
     *
     * @return true if this node forms a singleton ring because it failed to receive
     */
    boolean agree(final JoinMessage join, final long nowNs) {
        check(proposal.matches(join), "only a join with the same lists counts as agreement");
        if (!join.leave) {
            proposal.addAgreement(join.systemFrom);
        }
        if (proposal.isAgreed(failedToReceive)) {
            if (failedToReceive) {
                formSingletonRing(nowNs);
                return true;
            }
            if (proposal.isLowest() && !(usesLinkState() && linkState.vetoes(proposal.candidates(), nowNs))) {
                commit.createRing(nowNs);
            }
        }
        return false;
    }

    /** Records that a node has announced its departure, so that it is not reported as failed. */
    void onLeave(final int nodeId) {
        leaving.add(nodeId);
    }

    /** Installs the newly formed ring and resets the membership lists. */
    public void install(final long nowNs) {
        excluded.setDifference(ring.members(), ring.newMembers());
        excluded.setDifference(excluded, detector.departed());
        recovery.enterOperational(leaving);
        detector.onInstall();
        deadline.onInstall(nowNs);
        filter.onInstall();
        final boolean hasFailedANode = !proposal.failedList().isSubsetOf(leaving);
        if (hasFailedANode && !usesLinkState() && ring.offers(ProtocolExtension.LINK_STATE)) {
            mergeBackoff.onSplit(nowNs);
        }
        linkState.onInstall(excluded, nowNs);
        proposal.onInstall();
        leaving.clear();
        ring.pauseDetector.restart(nowNs);
    }

    /** Called when the services have reported the quorum of the installed ring. */
    public void onSynchronised() {
        recovery.unconfirmed.clear();
        if (ring.state() == RingState.OPERATIONAL) {
            deadline.onSynchronised();
            commit.onSynchronised();
        }
    }
}
