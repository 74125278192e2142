package org.gatun.engine.totem.srp.membership;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.QuorumRule;
import org.gatun.engine.totem.srp.ordering.ReceiveWindow;
import org.gatun.engine.totem.srp.state.FailureDetector;
import org.gatun.engine.totem.srp.state.GatherReason;
import org.gatun.engine.totem.srp.state.OldRingState;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.state.RingTimers;
import org.gatun.engine.totem.srp.wire.CommitToken;
import org.gatun.engine.totem.srp.wire.ExtensionEnvelope;
import org.gatun.engine.totem.srp.wire.JoinMessage;
import org.gatun.engine.totem.srp.wire.NodeSet;
import org.gatun.engine.totem.srp.wire.SequenceNumbers;

/**
 * The gather and commit phases of the Totem membership protocol: joins, consensus and the commit token.
 *
 * <p>While all nodes of a gather support {@link ProtocolExtension#LINK_STATE}, the failed list is whatever
 * {@link LinkStatePolicy} excludes at the moment. The first join without that capability switches the gather to C
 * corosync's rules: the list only grows, by the consensus timeout and by the joins of other members. Confined to the
 * ring thread.
 */
public final class Membership {
    /**
     * Ring sequence numbers from this value up are accepted only if they are close to the node's own, so that one
     * corrupt frame cannot exhaust the number space.
     */
    private static final long RING_SEQ_HIGH = 1L << 62;

    private static final long RING_SEQ_NEAR = 1L << 40;
    private static final long RING_SEQ_HIGHEST = RING_SEQ_HIGH + (RING_SEQ_HIGH >> 1);
    /**
     * Upper bound of the random increment used when the next ring sequence number is not yet on disk, as after most
     * crashes. Keep it small: DLM 4.0 and older hang once the number exceeds 2^32.
     */
    private static final int MAX_RANDOM_SKIP = 1 << 20;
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

    private final RingContext ring;
    private final ReceiveWindow receiveWindow;
    private final Recovery recovery;
    private final OldRingState oldRing;
    private final FailureDetector detector;
    private final LinkStatePolicy linkState;
    private final StaleFrameFilter staleFrames;
    private final FencingDeadline deadline;
    private final MemorySegment joinBytes;
    private final MemorySegment commitBytes;
    private final byte[] commitment;
    private final JoinMessage join = new JoinMessage();
    private final CommitToken incoming = new CommitToken();
    private final CommitToken token = new CommitToken();
    /** The nodes that this node knows of in the current gather. */
    private final NodeSet procList = new NodeSet();
    /** The nodes that this node excludes from the next ring. */
    private final NodeSet failedList = new NodeSet();
    /** The nodes whose last join had the same proc and failed lists as this node. */
    private final NodeSet consensus = new NodeSet();
    /** The nodes that have sent a leave message since the last ring was installed. */
    private final NodeSet leaving = new NodeSet();

    private final NodeSet candidates = new NodeSet();
    private final NodeSet excluded = new NodeSet();
    /** The capabilities that all nodes of the installed ring and of the current gather support. */
    private int capabilities;
    /** When this node entered gather from another state. */
    private long gatherStartNs;
    /** When this node left the operational state, or resumed after a pause. An aborted commit does not change it. */
    private long ringLostNs;
    /** The last ring sequence number rejected as implausible, or 0 if none was. */
    private long rejectedRingSeq;

    private boolean failedToReceive;
    private long lastJoinNs;
    /** True for one join interval from {@link #resumedNs}, while the backlog of a pause is read. */
    private boolean ignoresJoins;

    private long resumedNs;
    /** Whether {@link #firstForeignMessageNs} is set for the installed ring. */
    private boolean hasSeenForeignMessage;

    private long firstForeignMessageNs;
    /**
     * Set after the lists overflowed. Until a ring is installed, nodes that are only mentioned in other nodes' joins
     * are not added.
     */
    private boolean listsClosed;
    /** Whether this node, as the representative, has originated the new ring's first ORF token. */
    private boolean originatedOrfToken;

    public Membership(final RingContext ring, final ReceiveWindow receiveWindow, final Recovery recovery) {
        this.ring = ring;
        this.receiveWindow = receiveWindow;
        this.recovery = recovery;
        this.oldRing = ring.oldRing;
        this.detector = ring.detector;
        this.staleFrames = new StaleFrameFilter(ring);
        this.deadline = new FencingDeadline(ring);
        this.linkState = new LinkStatePolicy(ring, deadline);
        this.capabilities = ring.ownCapabilities;
        this.joinBytes = ring.options.arena().allocate(JoinMessage.LENGTH_MAX, 8);
        this.commitBytes = ring.options.arena().allocate(CommitToken.LENGTH_MAX, 8);
        final ExitNotice notice = ring.options.exitNotice();
        this.commitment = notice == null ? new byte[ExitNotice.COMMITMENT_LENGTH] : notice.commitment();
    }

    public void start(final long nowNs) {
        linkState.start(nowNs);
    }

    private boolean usesLinkState() {
        return ProtocolExtension.LINK_STATE.isIn(capabilities);
    }

    private boolean hasLinkStateTimedOut(final long nowNs) {
        return usesLinkState() && nowNs - ringLostNs >= LINK_STATE_TIMEOUTS * detector.timeoutNs();
    }

    /**
     * Switches from link-state rules to C corosync's membership rules until the next ring is installed. This node's
     * joins make the others follow.
     */
    private void fallBackToCorosyncRules(final long nowNs) {
        capabilities = 0;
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
        hasSeenForeignMessage = false;
        abortRecovery();
        receiveWindow.restoreOld();
        procList.add(ring.myId);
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
        consensus.clear();
        consensus.add(ring.myId);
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
        ring.multicastControl(joinBytes, encodeJoin(false, procList));
    }

    private int encodeJoin(final boolean leave, final NodeSet proc) {
        return ExtensionEnvelope.appendCapabilities(
                joinBytes, JoinMessage.encode(joinBytes, leave, ring.myId, ring.seq(), proc, failedList), capabilities);
    }

    public void sendLeave() {
        failedList.add(ring.myId);
        final NodeSet others = new NodeSet();
        for (int i = 0; i < procList.size(); i++) {
            if (procList.get(i) != ring.myId) {
                others.add(procList.get(i));
            }
        }
        ring.counters.membJoinTx++;
        final int length = encodeJoin(true, others);
        ring.transport.discardPendingSends();
        ring.transport.multicast(joinBytes, 0, length);
        ring.transport.flush();
    }

    public void onJoinTimer(final long nowNs) {
        for (int i = 0; i < procList.size(); i++) {
            if (!consensus.contains(procList.get(i)) && !failedList.contains(procList.get(i))) {
                ring.network.onJoinAwaited(procList.get(i));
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

    void consensusExpired(final long nowNs) {
        ring.counters.consensusTimeouts++;
        if (isAgreed()) {
            consensus.clear();
            consensus.add(ring.myId);
            ring.tokenTimers.arm(nowNs);
            ring.timers.cancel(RingTimers.TOKEN_RETRANSMIT);
            return;
        }
        // Spare members until the link-state timeout: a member that is cut off still follows the rules of the installed
        // ring.
        final boolean sparesMembers =
                ring.supports(ProtocolExtension.LINK_STATE) && !failedToReceive && !detector.hasTimeoutElapsed(nowNs);
        for (int i = 0; i < procList.size(); i++) {
            final int id = procList.get(i);
            if (!consensus.contains(id) && !(sparesMembers && ring.members().contains(id))) {
                failedList.add(id);
            }
        }
        if (failedList.isFull()) {
            resetToLastMembership();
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
    private boolean isForming() {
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
        failedList.add(ring.myId);
        enterGather(GatherReason.FAILED_TO_RECEIVE, nowNs);
    }

    public void onFencingTimer(final long nowNs) {
        if (deadline.onTimer(nowNs)) {
            withdraw(GatherReason.FENCING_DEADLINE, nowNs);
        }
    }

    /**
     * Forms a ring of this node alone, which needs no frame from any other node. One join in which the node fails
     * itself tells the others not to wait for it.
     */
    private void withdraw(final GatherReason reason, final long nowNs) {
        failedList.add(ring.myId);
        enterGather(reason, nowNs);
        if (ring.timers.isArmed(RingTimers.SEND_JOIN)) {
            sendJoinNow(nowNs);
        }
        ring.timers.cancel(RingTimers.FENCING);
        formSingletonRing(nowNs);
    }

    private void formSingletonRing(final long nowNs) {
        failedToReceive = false;
        procList.clear();
        procList.add(ring.myId);
        failedList.clear();
        createRing(nowNs);
    }

    /** Called for each token visit in recovery, which shows that the members of the new ring are present. */
    public void onRecoveryVisit(final long nowNs) {
        deadline.onToken(nowNs);
    }

    public void updateQuorumRule(final QuorumRule rule) {
        deadline.setRule(rule);
    }

    /** Called when the services have synchronised on the installed ring. */
    public void onSynchronised() {
        deadline.onSynchronised();
    }

    /**
     * Excludes the member whose published hash matches this exit notice. Any other notice is forged, replayed or late.
     */
    public void onExitNotice(final byte[] noticeHash, final long nowNs) {
        final int nodeId = detector.takeCommitment(noticeHash);
        if (nodeId != 0 && nodeId != ring.myId && usesLinkState() && detector.onDeparture(nodeId)) {
            ring.trace.memberExited(nodeId);
            applyExclusions(GatherReason.MEMBER_EXITED, nowNs);
        }
    }

    public void onProbe(
            final MemorySegment s, final long o, final int length, final boolean bigEndian, final long nowNs) {
        if (usesLinkState()) {
            linkState.onProbe(s, o, length, bigEndian, nowNs);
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
        linkState.onTick(procList, nowNs);
        if (ring.state() == RingState.GATHER && hasLinkStateTimedOut(nowNs)) {
            enterGather(GatherReason.CONSENSUS_TIMEOUT, nowNs);
            return;
        }
        final int failedBefore = failedList.size();
        applyExclusions(GatherReason.LINK_STATE_CHANGE, nowNs);
        if (failedList.size() > failedBefore) {
            ring.counters.consensusTimeouts++;
        }
    }

    /** Gathers again if the policy now excludes other nodes. A recovery continues unless it loses a member. */
    private void applyExclusions(final GatherReason reason, final long nowNs) {
        linkState.exclude(procList, excluded);
        if (!excluded.isEqualTo(failedList)
                && (ring.state() != RingState.RECOVERY || excluded.intersects(ring.newMembers()))) {
            failedList.set(excluded);
            enterGather(reason, nowNs);
        }
    }

    public void onForeignMcast(final int systemFrom, final long nowNs) {
        if (isForming()) {
            ring.counters.rxMsgDropped++;
        } else if (!defersMerge(systemFrom, nowNs)) {
            onForeignFrame(
                    systemFrom,
                    GatherReason.FOREIGN_MESSAGE_IN_OPERATIONAL,
                    GatherReason.FOREIGN_MESSAGE_IN_GATHER,
                    nowNs);
        }
    }

    /**
     * Returns true for one join interval from the first message of a foreign ring of C corosync. Such a node reports
     * that it has lost quorum only when its service synchronization completes. That sends messages, and an immediate
     * join in response would interrupt it and leave the node quorate for another gather. A later message or
     * merge detect starts the merge.
     */
    private boolean defersMerge(final int systemFrom, final long nowNs) {
        // A message from a member's foreign ring shows that it is this node whose quorum is stale.
        if (ring.state() != RingState.OPERATIONAL
                || ring.members().contains(systemFrom)
                || detector.supports(systemFrom, ProtocolExtension.LINK_STATE)) {
            return false;
        }
        if (!hasSeenForeignMessage) {
            hasSeenForeignMessage = true;
            firstForeignMessageNs = nowNs;
        }
        return nowNs - firstForeignMessageNs < ring.parameters().join() * 1_000_000L;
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
        if (isUnconfigured(systemFrom) || !admits(systemFrom, nowNs)) {
            return;
        }
        if (usesLinkState()
                && ring.state() == RingState.OPERATIONAL
                && ring.members().contains(systemFrom)) {
            linkState.onMemberInOtherRing(systemFrom, nowNs);
        }
        if (procList.add(systemFrom) || ring.state() == RingState.OPERATIONAL) {
            linkState.onGatherGrown(nowNs);
            enterGather(ring.state() == RingState.OPERATIONAL ? inOperational : inGather, nowNs);
        }
    }

    private boolean admits(final int nodeId, final long nowNs) {
        if (deadline.hasExpired()) {
            return false;
        }
        return !usesLinkState() || procList.contains(nodeId) || linkState.admits(nodeId, nowNs);
    }

    public void onJoin(
            final MemorySegment s, final long o, final int length, final boolean bigEndian, final long nowNs) {
        if (!join.decode(s, o, length, bigEndian) || join.systemFrom == 0 || !isPlausibleInJoin(join.ringSeq)) {
            ring.counters.rxMsgDropped++;
            return;
        }
        // A node that was removed from the nodelist may still send a leave for its current ring.
        if (!(join.leave && ring.members().contains(join.systemFrom)) && isUnconfigured(join.systemFrom)) {
            return;
        }
        if (dropsJoin(nowNs)) {
            ring.counters.rxMsgDropped++;
            return;
        }
        detector.onCapabilities(join.systemFrom, join.capabilities, nowNs);
        detector.onJoinReceived(join.systemFrom, nowNs);
        if (isStaleAfterPause(nowNs) || !admits(join.systemFrom, nowNs)) {
            return;
        }
        if (!staleFrames.isStale(join.systemFrom, join.ringSeq)) {
            deadline.setPresent(
                    join.systemFrom,
                    join.proc.contains(ring.myId)
                            && !join.failed.contains(ring.myId)
                            && !join.failed.contains(join.systemFrom),
                    nowNs);
        }
        if (Long.compareUnsigned(ring.tokenRingSeq(), join.ringSeq) < 0) {
            ring.recordRingSeq(join.ringSeq);
        }
        switch (ring.state()) {
            case OPERATIONAL -> {
                if (!predatesOperationalRing(join.systemFrom, join.ringSeq) && !join.failed.contains(ring.myId)) {
                    process(nowNs);
                }
            }
            case GATHER -> process(nowNs);
            case COMMIT -> {
                if (concernsNewRing()) {
                    process(nowNs);
                    enterGather(GatherReason.JOIN_IN_COMMIT, nowNs);
                } else if (precludesNewRing()) {
                    // Yield alone. A failed list with only some of the members would compete with the sender's.
                    failedList.merge(ring.newMembers());
                    failedList.remove(ring.myId);
                    enterGather(GatherReason.JOIN_IN_COMMIT, nowNs);
                }
            }
            case RECOVERY -> {
                if (concernsNewRing()) {
                    if (senderHasInstalledRing()) {
                        procList.set(ring.newMembers());
                        failedList.clear();
                        consensus.clear();
                    }
                    process(nowNs);
                    ring.counters.recoveryTokenLost++;
                    enterGather(GatherReason.JOIN_IN_RECOVERY, nowNs);
                }
            }
        }
    }

    /** Returns whether the join is a departure that is stale or removes no known node, or has been stale for too long. */
    private boolean dropsJoin(final long nowNs) {
        final boolean isStale = staleFrames.isStale(join.systemFrom, join.ringSeq);
        if (join.leave) {
            return isStale || !procList.contains(join.systemFrom);
        }
        if (usesLinkState()) {
            // Link state needs no time limit: it excludes a silent node regardless of joins.
            return isStale && join.withdraws();
        }
        return isStale && ring.state() != RingState.OPERATIONAL && !staleFrames.admitStaleJoin(join.systemFrom, nowNs);
    }

    /** Returns whether the ring is operational, and a frame is from a member but carries an earlier ring's number. */
    public boolean predatesOperationalRing(final int systemFrom, final long ringSeq) {
        return ring.state() == RingState.OPERATIONAL
                && ring.members().contains(systemFrom)
                && staleFrames.isStale(systemFrom, ringSeq);
    }

    /**
     * Returns whether a frame's sender is missing from the nodelist, and if so counts the frame as dropped. No token
     * can be sent to such a node, so a ring with it could never form. This happens when a node keeps running after it
     * was removed from the list or given another id.
     */
    private boolean isUnconfigured(final int nodeId) {
        final boolean isUnconfigured = !ring.network.isConfigured(nodeId);
        if (isUnconfigured) {
            ring.counters.rxMsgDropped++;
        }
        return isUnconfigured;
    }

    /**
     * Returns whether a ring sequence number is plausible. Every node accepts every number below
     * {@link #RING_SEQ_HIGH}, so that all continue from the same one, even if a corrupt frame has raised it.
     */
    private boolean isPlausible(final long ringSeq) {
        return ringSeq >= 0 && (ringSeq < RING_SEQ_HIGH || ringSeq - ring.tokenRingSeq() <= RING_SEQ_NEAR);
    }

    /**
     * Returns whether a join's ring sequence number is plausible or close to the one last rejected. The latter lets a
     * node with an empty state directory join a ring with very high numbers.
     */
    private boolean isPlausibleInJoin(final long ringSeq) {
        if (isPlausible(ringSeq)) {
            return true;
        }
        final boolean isRepeated =
                ringSeq > 0 && ringSeq < RING_SEQ_HIGHEST && Math.abs(ringSeq - rejectedRingSeq) <= RING_SEQ_NEAR;
        rejectedRingSeq = ringSeq;
        return isRepeated;
    }

    private boolean concernsNewRing() {
        return ring.newMembers().contains(join.systemFrom) && Long.compareUnsigned(join.ringSeq, ring.seq()) >= 0;
    }

    /**
     * Returns whether a member that the commit token has not reached now proposes a ring of several nodes without this
     * one. It will never accept the token, and waiting for the token timeout would only prolong this node's quorum.
     */
    private boolean precludesNewRing() {
        return !usesLinkState()
                && join.failed.contains(ring.myId)
                && join.proc.size() - join.failed.size() > 1
                && ring.members().contains(join.systemFrom)
                && ring.newMembers().contains(join.systemFrom)
                && Long.compareUnsigned(join.ringSeq, oldRing.seq()) >= 0
                && linkState.othersHaveMajority();
    }

    /**
     * Returns whether the join shows that its sender has already installed the ring being formed: it agreed on the same
     * failed list, and only installation clears that list. This node then resets its lists too.
     *
     * <p>C corosync keeps them. If a ring is interrupted after some members have installed it, the others again fail
     * the nodes outside it, and two rings that both do so can interrupt each other forever.
     */
    private boolean senderHasInstalledRing() {
        return join.ringSeq == ring.seq() && !failedList.isSubsetOf(join.failed);
    }

    /**
     * Drops the joins that were queued during a pause. If the other members can have evicted this node with a majority,
     * their probes are kept, and so are joins that propose such a majority. These make it give up its quorum at once.
     */
    private boolean isStaleAfterPause(final long nowNs) {
        final long pauseNs = ring.pauseDetector.pauseNs(nowNs);
        if (pauseNs == 0) {
            ignoresJoins &= nowNs - resumedNs < ring.parameters().join() * 1_000_000L;
            return ignoresJoins && !joinProposesMajorityWithoutThisNode();
        }
        ring.trace.pauseDetected(pauseNs / 1_000_000);
        ring.pauseDetector.clear(nowNs);
        resumedNs = nowNs;
        ignoresJoins = linkState.othersHaveMajority();
        return ignoresJoins || ring.transport.discardPending();
    }

    private boolean joinProposesMajorityWithoutThisNode() {
        final TotemParameters p = ring.parameters();
        final NodeSet proposed = new NodeSet();
        proposed.setDifference(join.proc, join.failed);
        return join.failed.contains(ring.myId) && p.isMajority(p.votesOf(proposed.toArray()));
    }

    private void recordLeave() {
        if (join.leave && join.lastFailed != 0) {
            leaving.add(join.lastFailed);
        }
    }

    private void process(final long nowNs) {
        final int from = join.systemFrom;
        recordLeave();
        if (usesLinkState() && from != ring.myId && !ProtocolExtension.LINK_STATE.isIn(join.capabilities)) {
            fallBackToCorosyncRules(nowNs);
        }
        if (usesLinkState()) {
            processByLinkState(from, nowNs);
            return;
        }
        if (hasSameLists()) {
            if (agree(nowNs)) {
                return;
            }
        } else if (!(join.proc.isSubsetOf(procList) && join.failed.isSubsetOf(failedList))
                && !failedList.contains(from)
                && from != ring.myId) {
            // This node's own joins carry nothing new, and a forged one must not make it fail itself.
            if (listsClosed) {
                join.proc.retain(procList);
                join.failed.retain(procList);
            }
            final boolean gainedNodes = procList.merge(join.proc);
            final boolean changed = mergeFailed(from) || gainedNodes;
            if (!join.proc.isSubsetOf(procList) || failedList.isFull()) {
                resetToLastMembership();
            }
            // C corosync re-enters gather even if the lists are unchanged. Two nodes that ignore each other's failed
            // list then respond to each other's joins forever, and neither consensus timer expires.
            if (changed) {
                final boolean wasForming = isForming();
                enterGather(GatherReason.MERGE_DURING_JOIN, nowNs);
                if (!gainedNodes && join.failed.contains(ring.myId) && linkState.othersHaveMajority()) {
                    shortenConsensusTimeout(nowNs);
                }
                if (!gainedNodes && !wasForming && hasSameLists()) {
                    // Only the failed list changed, and it now matches the sender's, so count its agreement without
                    // another join.
                    agree(nowNs);
                }
                return;
            }
        }
        if (ring.state() == RingState.OPERATIONAL) {
            enterGather(GatherReason.JOIN_IN_OPERATIONAL, nowNs);
        }
    }

    /**
     * Called when a peer has failed this node, and so may be about to install a quorate ring without it. The restarted
     * consensus timeout then counts from the last join of any remaining candidate. If all are silent, a full timeout
     * would only prolong this node's quorum.
     */
    private void shortenConsensusTimeout(final long nowNs) {
        final TotemParameters p = ring.parameters();
        candidates.setDifference(procList, failedList);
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
     * Processes a join under link-state rules. It can add nodes to the gather and count towards consensus, but its
     * failed list excludes no node here.
     */
    private void processByLinkState(final int from, final long nowNs) {
        if (join.leave || join.withdraws()) {
            if (from != ring.myId && procList.contains(from) && detector.onDeparture(from)) {
                if (!join.leave) {
                    linkState.onWithdrawal(nowNs);
                }
                applyExclusions(GatherReason.MERGE_DURING_JOIN, nowNs);
            }
            return;
        }
        detector.onJoin(from);
        applyExclusions(GatherReason.MERGE_DURING_JOIN, nowNs);
        if (failedList.contains(from)) {
            return;
        }
        if (from != ring.myId) {
            linkState.onJoin(join.failed, nowNs);
        }
        if (procList.merge(join.proc)) {
            linkState.onGatherGrown(nowNs);
            enterGather(GatherReason.MERGE_DURING_JOIN, nowNs);
        } else if (ring.state() == RingState.OPERATIONAL) {
            enterGather(GatherReason.JOIN_IN_OPERATIONAL, nowNs);
        }
        if (ring.state() == RingState.GATHER && hasSameLists()) {
            agree(nowNs);
        } else if (from != ring.myId) {
            consensus.remove(from);
        }
    }

    private boolean hasSameLists() {
        return join.proc.isEqualTo(procList) && join.failed.isEqualTo(failedList);
    }

    /**
     * Records that the join's sender has the same lists, and creates the ring if consensus is reached and this node is
     * the representative.
     *
     * @return true if this node forms a singleton ring because it failed to receive
     */
    private boolean agree(final long nowNs) {
        if (!join.leave) {
            consensus.add(join.systemFrom);
        }
        if (isAgreed()) {
            if (failedToReceive) {
                formSingletonRing(nowNs);
                return true;
            }
            if (isLowest() && !(usesLinkState() && linkState.vetoes(candidates, nowNs))) {
                createRing(nowNs);
            }
        }
        return false;
    }

    /** Adopts the failed list of a member, or fails a sender that has failed this node. Returns true on a change. */
    private boolean mergeFailed(final int from) {
        if (ring.members().contains(from)) {
            return staleFrames.mergeFailed(join, failedList);
        }
        return join.failed.contains(ring.myId) && failedList.add(from);
    }

    /**
     * Recovers from full lists, which only forged joins can cause and which prevent consensus. Resets the lists to the
     * last ring's members and ignores nodes mentioned only by others until a ring, possibly a singleton, is installed.
     * Otherwise nodes that have reset and nodes that have not would keep changing each other's lists forever.
     */
    private void resetToLastMembership() {
        listsClosed = true;
        ring.counters.rxMsgDropped++;
        procList.set(ring.members());
        procList.add(ring.myId);
        failedList.clear();
    }

    private boolean isAgreed() {
        candidates.setDifference(procList, failedList);
        if (candidates.size() == 0 && !failedToReceive) {
            return false;
        }
        return candidates.isSubsetOf(consensus);
    }

    private boolean isLowest() {
        for (int i = 0; i < candidates.size(); i++) {
            if (Integer.compareUnsigned(candidates.get(i), ring.myId) < 0) {
                return false;
            }
        }
        return candidates.contains(ring.myId);
    }

    private void createRing(final long nowNs) {
        candidates.setDifference(procList, failedList);
        long ringSeq = ring.tokenRingSeq() + 4;
        if (!ring.store.reserve(ringSeq)) {
            // The number is not on disk, or not yet. Instead of blocking, skip ahead at random, which also makes reuse
            // unlikely.
            ringSeq += ring.options.random().applyAsInt(MAX_RANDOM_SKIP);
        }
        token.create(ring.myId, ringSeq, candidates);
        token.capabilities = ring.ownCapabilities;
        enterCommit(nowNs);
    }

    private void abortRecovery() {
        if (ring.state() == RingState.RECOVERY) {
            recovery.abort();
        }
    }

    private void enterCommit(final long nowNs) {
        abortRecovery();
        receiveWindow.saveOld();
        ring.form(token.ringRep, token.ringSeq, token.members);
        fillMyEntry();
        ring.timers.cancel(RingTimers.JOIN);
        ring.timers.cancel(RingTimers.SEND_JOIN);
        ring.timers.cancel(RingTimers.CONSENSUS);
        originatedOrfToken = false;
        ring.tokenTimers.arm(nowNs);
        ring.enter(RingState.COMMIT, null);
        sendToken(nowNs);
    }

    private void fillMyEntry() {
        final int mine = token.index;
        token.oldRep[mine] = oldRing.rep();
        token.oldSeq[mine] = oldRing.seq();
        token.aru[mine] = oldRing.aru();
        token.highDelivered[mine] = receiveWindow.highDelivered();
        token.received[mine] = oldRing.aru() == oldRing.highSeq() ? 1 : 0;
        int highest = oldRing.aru();
        for (int i = 0; i <= mine; i++) {
            if (oldRing.isOriginOf(token, i) && SequenceNumbers.less(highest, token.aru[i])) {
                highest = token.aru[i];
            }
        }
        for (int i = 0; i <= mine; i++) {
            if (oldRing.isOriginOf(token, i) && SequenceNumbers.less(token.aru[i], highest)) {
                token.received[i] = 0;
            }
        }
        token.capabilities &= ring.ownCapabilities;
        System.arraycopy(commitment, 0, token.commitments, mine * commitment.length, commitment.length);
        token.index = mine + 1;
    }

    private void sendToken(final long nowNs) {
        token.tokenSeq++;
        ring.lastToken.store(ring.successor(), commitBytes, token.encode(commitBytes, ring.myId));
        ring.counters.membCommitTokenTx++;
        ring.transport.discardPendingSends();
        ring.timers.arm(RingTimers.TOKEN_RETRANSMIT, ring.parameters().tokenRetransmit(), nowNs);
        ring.lastToken.send();
        ring.lossRecovery.stop();
        ring.onCommitToken(token.capabilities);
        if (!ring.hasCMember()) {
            ring.lossRecovery.start(nowNs);
        }
    }

    /**
     * Returns whether the returning commit token still has this node's entry unchanged. Otherwise the node would be
     * missing from its own transitional configuration.
     */
    private boolean isOwnEntryIntact() {
        final int mine = incoming.members.indexOf(ring.myId);
        return oldRing.isOriginOf(incoming, mine) && incoming.aru[mine] == oldRing.aru();
    }

    public void onCommitToken(
            final MemorySegment s,
            final long o,
            final int length,
            final boolean bigEndian,
            final long nowNs,
            final OrfTokenSource tokenSource) {
        if (!incoming.decode(s, o, length, bigEndian) || !isPlausible(incoming.ringSeq)) {
            ring.counters.rxMsgDropped++;
            return;
        }
        switch (ring.state()) {
            case GATHER -> {
                candidates.setDifference(procList, failedList);
                if (incoming.members.isEqualTo(candidates)
                        && Long.compareUnsigned(incoming.ringSeq, ring.seq()) > 0
                        && incoming.index < incoming.members.size()
                        && incoming.members.get(incoming.index) == ring.myId) {
                    token.decode(s, o, length, bigEndian);
                    enterCommit(nowNs);
                }
            }
            case COMMIT -> {
                if (ring.isMyRing(incoming.ringRep, incoming.ringSeq)
                        && incoming.index == incoming.members.size()
                        && incoming.members.isEqualTo(ring.newMembers())
                        && isOwnEntryIntact()) {
                    token.decode(s, o, length, bigEndian);
                    sendToken(nowNs);
                    tokenSource.beginRing();
                    detector.onCommitted(token);
                    deadline.onCommitted(token, nowNs);
                    recovery.enter(token, nowNs);
                }
            }
            case RECOVERY -> {
                // A duplicate from the first rotation does not show that the second is complete.
                if (ring.isRep()
                        && !originatedOrfToken
                        && ring.isMyRing(incoming.ringRep, incoming.ringSeq)
                        && (ring.hasCMember()
                                || SequenceNumbers.lessOrEqual(token.tokenSeq, incoming.tokenSeq))) {
                    originatedOrfToken = true;
                    tokenSource.originate(nowNs);
                }
            }
            default -> {}
        }
    }

    /** Installs the newly formed ring and resets the membership lists. */
    public void install(final long nowNs) {
        excluded.setDifference(ring.members(), ring.newMembers());
        excluded.setDifference(excluded, detector.departed());
        recovery.enterOperational(leaving);
        capabilities = ring.capabilities();
        detector.onInstall();
        deadline.onInstall(nowNs);
        staleFrames.onInstall();
        linkState.onInstall(excluded, nowNs);
        procList.set(ring.newMembers());
        failedList.clear();
        consensus.clear();
        leaving.clear();
        listsClosed = false;
        ring.pauseDetector.restart(nowNs);
    }
}
