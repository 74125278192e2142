package org.gatun.engine.totem.srp;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.engine.totem.NodeIdConflict;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.QuorumRule;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.RingIdStore;
import org.gatun.engine.totem.RingProgress;
import org.gatun.engine.totem.TotemGroupListener;
import org.gatun.engine.totem.TotemTransport;
import org.gatun.engine.totem.TransportListener;
import org.gatun.engine.totem.srp.buffer.FramePool;
import org.gatun.engine.totem.srp.buffer.FramePool.PooledFrame;
import org.gatun.engine.totem.srp.membership.JoinHandler;
import org.gatun.engine.totem.srp.membership.Membership;
import org.gatun.engine.totem.srp.membership.Recovery;
import org.gatun.engine.totem.srp.ordering.FrameSegmenter;
import org.gatun.engine.totem.srp.ordering.McastSender;
import org.gatun.engine.totem.srp.ordering.ReceiveWindow;
import org.gatun.engine.totem.srp.state.GatherReason;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.state.RingCounters;
import org.gatun.engine.totem.srp.state.RingEventListener;
import org.gatun.engine.totem.srp.state.RingListener;
import org.gatun.engine.totem.srp.state.RingOptions;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.state.RingTimers;
import org.gatun.engine.totem.srp.state.TokenState;
import org.gatun.engine.totem.srp.token.TokenHandler;
import org.gatun.engine.totem.srp.unicast.DatagramExchange;
import org.gatun.engine.totem.srp.unicast.ReportExchange;
import org.gatun.engine.totem.srp.unicast.UnicastSender;
import org.gatun.engine.totem.srp.wire.ExtensionEnvelope;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.JoinMessage;
import org.gatun.engine.totem.srp.wire.McastMessage;
import org.gatun.engine.totem.srp.wire.TotemHeader;

/**
 * The Totem single ring protocol, as a non-blocking state machine without a clock, socket or file of its own. Confined
 * to the ring thread.
 * <pre>
 *  from         to           cause
 *  (start)      gather       interface
 *  operational  gather       token lost; exit notice; a member has moved on; foreign mcast or merge detect;
 *                            a join or leave that concerns us; failed to receive; interface
 *  gather       gather       consensus timeout; new information in a join; link state change
 *  gather       commit       representative: agreement; others: commit token for the same candidates
 *  any          commit       representative: a join completes the agreement (outside gather practically never)
 *  commit       commit       a later commit token for the same candidates
 *  commit       recovery     commit token complete
 *  commit       gather       token lost; join of a member of the new ring; link state change
 *  recovery     operational  two rotations after all recovery messages were received everywhere
 *  recovery     gather       token lost; join of a member of the new ring; failed to receive; interface;
 *                            a member of the new ring is excluded
 *  any          commit       the fencing deadline: through gather, to a ring of this node alone
 * </pre>
 */
public final class SingleRing implements TransportListener {
    /** Bounds the work of one cycle. What remains is done in the next, so the value does not affect the protocol. */
    private static final int LOOPBACK_BATCH = 32;

    private final RingContext ring;
    private final ReceiveWindow receiveWindow;
    private final FrameSegmenter segmenter;
    private final McastSender sender;
    private final Membership membership;
    private final JoinHandler joins;
    private final TokenHandler tokenHandler;
    private final UnicastSender unicasts;
    private final ExitNotice.Hasher noticeHasher = new ExitNotice.Hasher();
    private final Frame received = new Frame();
    private final Frame inspected = new Frame();
    private ReportExchange journal;
    private ReportExchange links;
    private ReportExchange health;
    private DatagramExchange datagrams;
    private boolean begun;
    private boolean started;
    private boolean gatherForced;

    /** Creates a ring, which stays inactive until {@link #start} and the first interface report. */
    public SingleRing(
            final TotemParameters parameters,
            final TotemTransport transport,
            final RingIdStore store,
            final RingListener listener,
            final RingCounters counters,
            final RingEventListener trace,
            final RingOptions options) {
        this.ring = new RingContext(parameters, transport, store, listener, counters, trace, options);
        this.receiveWindow = new ReceiveWindow(ring);
        this.segmenter = new FrameSegmenter(ring);
        this.sender = new McastSender(ring, receiveWindow, segmenter);
        final Recovery recovery = new Recovery(ring, receiveWindow, sender);
        this.membership = new Membership(ring, receiveWindow, recovery);
        this.joins = new JoinHandler(ring, membership);
        this.tokenHandler = new TokenHandler(ring, receiveWindow, sender, membership, recovery);
        this.unicasts = new UnicastSender(ring);
    }

    /** Starts the background timers. The protocol itself starts with the first interface report. */
    public void start(final long nowNs) {
        ring.pauseDetector.start(nowNs);
        ring.onPeerHeard(nowNs);
        membership.start(nowNs);
        tokenHandler.progress.start(nowNs);
    }

    @Override
    public void onInterfaceChange(final boolean up, final long nowNs) {
        if (!begun) {
            begun = true;
            ring.begin();
            ring.trace.ringIdLoaded(ringId());
        }
        started = true;
        membership.enterGather(GatherReason.INTERFACE_CHANGE, nowNs);
    }

    @Override
    public ReceiveBuffer receiveBuffer(final int length) {
        return length <= FramePool.SMALL_SLOT ? ring.frames.receiveBuffer() : null;
    }

    @Override
    public void onFrame(final MemorySegment s, final long o, final int length, final long nowNs) {
        if (!started) {
            return;
        }
        if (received.wrap(s, o, length).isValid()) {
            if (received.type() == TotemHeader.ORF_TOKEN) {
                ring.listener.beforeVisit();
            }
            onFrame(received, nowNs);
        } else if (ExitNotice.matches(s, o, length)) {
            membership.onExitNotice(noticeHasher.commitmentOf(s, o), nowNs);
        } else {
            onBadFrame(received);
        }
    }

    /** Handles a frame that has a valid header, unless the services have meanwhile left the ring. */
    private void onFrame(final Frame frame, final long nowNs) {
        if (!started) {
            return;
        }
        if (frame.nodeId() != ring.myId) {
            ring.onPeerHeard(nowNs);
        }
        switch (frame.type()) {
            case TotemHeader.ORF_TOKEN -> {
                ring.counters.orfTokenRx++;
                tokenHandler.onToken(frame, nowNs);
            }
            case TotemHeader.MCAST -> {
                ring.counters.mcastRx++;
                onMcast(frame, nowNs);
            }
            case TotemHeader.MERGE_DETECT -> {
                ring.counters.membMergeDetectRx++;
                tokenHandler.merges.onMergeDetect(frame, nowNs);
            }
            case TotemHeader.JOIN -> {
                ring.counters.membJoinRx++;
                joins.onJoin(frame, nowNs);
            }
            case TotemHeader.COMMIT_TOKEN -> {
                ring.counters.membCommitTokenRx++;
                membership.commit.onCommitToken(frame, nowNs, tokenHandler);
            }
            case TotemHeader.HOLD_CANCEL -> {
                switch (ExtensionEnvelope.frameType(frame)) {
                    case ExtensionEnvelope.NONE -> {
                        ring.counters.tokenHoldCancelRx++;
                        tokenHandler.onHoldCancel(frame, nowNs);
                    }
                    case ExtensionEnvelope.JOURNAL_REQUEST, ExtensionEnvelope.JOURNAL_REPLY -> {
                        if (journal != null) {
                            journal.onFrame(frame, nowNs);
                        }
                    }
                    case ExtensionEnvelope.LINKS_REQUEST, ExtensionEnvelope.LINKS_REPLY -> {
                        if (links != null) {
                            links.onFrame(frame, nowNs);
                        }
                    }
                    case ExtensionEnvelope.HEALTH_REQUEST, ExtensionEnvelope.HEALTH_REPLY -> {
                        if (health != null) {
                            health.onFrame(frame, nowNs);
                        }
                    }
                    case ExtensionEnvelope.DATAGRAM -> {
                        if (datagrams != null) {
                            datagrams.onFrame(frame);
                        }
                    }
                    case ExtensionEnvelope.CREDIT_REQUEST, ExtensionEnvelope.CREDIT_GRANT ->
                        unicasts.onFrame(frame, nowNs);
                    case ExtensionEnvelope.SEGMENT -> {
                        final Frame whole = segmenter.onSegment(frame);
                        if (whole != null && whole.isValid() && whole.type() == TotemHeader.MCAST) {
                            onFrame(whole, nowNs);
                        }
                    }
                    case ExtensionEnvelope.PROBE -> membership.onProbe(frame, nowNs);
                    case ExtensionEnvelope.ACKNOWLEDGEMENT -> tokenHandler.onAcknowledgement(frame, nowNs);
                    case ExtensionEnvelope.RESERVATION_REQUEST -> tokenHandler.onReservationRequest(frame, nowNs);
                    case ExtensionEnvelope.RESERVATION_GRANT -> tokenHandler.onReservationGrant(frame, nowNs);
                    default -> {
                        // The frame is either a beacon, which needs no further processing, or an extension of a later
                        // version.
                    }
                }
            }
            default -> onBadFrame(frame);
        }
    }

    private void onBadFrame(final Frame frame) {
        ring.counters.rxMsgDropped++;
        ring.trace.badFrame(frame.length());
    }

    @Override
    public int originatorOf(final MemorySegment s, final long o, final int length) {
        final Frame frame = inspected.wrap(s, o, length);
        if (!frame.isValid()) {
            return 0;
        }
        // The header of a leave has no node ID.
        return frame.type() == TotemHeader.JOIN && length >= JoinMessage.LENGTH
                ? frame.getInt(TotemHeader.LENGTH)
                : frame.nodeId();
    }

    @Override
    public void onIdConflict(final NodeIdConflict kind, final int nodeId) {
        ring.trace.idConflict(kind, nodeId);
    }

    @Override
    public void onDuplicate(final int nodeId, final long nowNs) {
        ring.detector.onDuplicate(nodeId, nowNs);
    }

    @Override
    public boolean isMember(final int nodeId) {
        return ring.members().contains(nodeId);
    }

    @Override
    public boolean isHealthyMember(final int nodeId) {
        return ring.state() == RingState.OPERATIONAL
                && ring.members().contains(nodeId)
                && tokenHandler.isAruAdvancing();
    }

    private void onMcast(final Frame frame, final long nowNs) {
        if (frame.length() < McastMessage.LENGTH || frame.length() > FramePool.FRAME_MAX) {
            ring.counters.rxMsgDropped++;
            return;
        }
        final int from = McastMessage.systemFrom(frame);
        final boolean isOurs = ring.isMyRing(frame, McastMessage.RING_ID);
        // Drop frames from non-members that carry our ring id. Services would treat the sender as a member that no
        // membership change ever removes.
        if (isOurs ? !ring.members().contains(from) && !ring.newMembers().contains(from) : from == 0) {
            ring.counters.rxMsgDropped++;
        } else if (isOurs) {
            if (receiveWindow.onMcast(frame)) {
                tokenHandler.onMessage(frame, nowNs);
            }
        } else if (membership.predatesOperationalRing(from, McastMessage.ringSeq(frame))) {
            tokenHandler.merges.startRotationCheck(nowNs);
        } else {
            membership.onForeignMcast(from, nowNs);
        }
    }

    /**
     * Processes looped-back frames and expired timers.
     *
     * @return the number of work items processed
     */
    public int doWork(final long nowNs) {
        int work = 0;
        // In a ring of one node each visit queues the next, so stop after one to let the clients be served in between.
        for (boolean visited = false; !visited && work < LOOPBACK_BATCH && !ring.loopBack.isEmpty(); ) {
            final PooledFrame frame = ring.loopBack.remove();
            visited = frame.type() == TotemHeader.ORF_TOKEN;
            onFrame(frame, nowNs);
            frame.free();
            work++;
        }
        if (tokenHandler.hasWork()) {
            tokenHandler.doWork(nowNs);
            work++;
        }
        if (gatherForced) {
            gatherForced = false;
            membership.onTokenTimeout(nowNs);
        }
        int timer;
        while (work < 2 * LOOPBACK_BATCH && (timer = ring.timers.pollExpired(nowNs)) >= 0) {
            onTimer(timer, nowNs);
            work++;
        }
        return work;
    }

    private void onTimer(final int timer, final long nowNs) {
        switch (timer) {
            case RingTimers.TOKEN, RingTimers.HEARTBEAT -> membership.onTokenTimeout(nowNs);
            case RingTimers.TOKEN_WARNING -> ring.tokenTimers.onWarning(nowNs);
            case RingTimers.TOKEN_RETRANSMIT -> tokenHandler.retransmitter.onRetransmitTimer(nowNs);
            case RingTimers.LOSS_RECOVERY -> onLossRecoveryTimer(nowNs);
            case RingTimers.HOLD_RETRANSMIT -> tokenHandler.onHoldTimer(nowNs);
            case RingTimers.PACING -> tokenHandler.onPacingTimer(nowNs);
            case RingTimers.TOKEN_DEFERRAL -> tokenHandler.onDeferralTimer(nowNs);
            case RingTimers.MERGE_DETECT -> tokenHandler.merges.onMergeTimer(nowNs);
            case RingTimers.CONFIRMATION -> tokenHandler.onConfirmationTimer();
            case RingTimers.ACKNOWLEDGEMENT -> tokenHandler.onAcknowledgementTimer();
            case RingTimers.ROTATION_CHECK -> tokenHandler.merges.onRotationCheckTimer(nowNs);
            case RingTimers.JOIN -> membership.onJoinTimer(nowNs);
            case RingTimers.CONSENSUS -> membership.onConsensusTimer(nowNs);
            case RingTimers.SEND_JOIN -> membership.sendJoinNow(nowNs);
            case RingTimers.PROBE -> membership.onProbeTimer(nowNs);
            case RingTimers.FENCING -> membership.onFencingTimer(nowNs);
            case RingTimers.CREDIT -> unicasts.onTimer(nowNs);
            case RingTimers.PAUSE -> ring.pauseDetector.onTick(nowNs);
            default -> throw new IllegalStateException("unknown timer: timer=" + timer);
        }
    }

    private void onLossRecoveryTimer(final long nowNs) {
        ring.lossRecovery.backOff(nowNs);
        // Under back pressure the original has not left this host yet.
        if (ring.transport.isBackPressured()) {
            return;
        }
        switch (ring.state()) {
            case GATHER -> membership.sendJoin(nowNs);
            case COMMIT -> ring.lastToken.send();
            case OPERATIONAL, RECOVERY -> tokenHandler.onTokenLate();
        }
    }

    /** Returns the earliest timer deadline, or {@code nowNs} if work is already pending. */
    public long nextDeadlineNs(final long nowNs) {
        return ring.loopBack.isEmpty() && !gatherForced && !tokenHandler.hasWork()
                ? ring.timers.next(nowNs + 3_600_000_000_000L)
                : nowNs;
    }

    /** Makes this node take part in the exchange of journals, which it ignores otherwise. */
    public ReportExchange exchangeJournal(final ReportExchange.Listener listener) {
        journal = new ReportExchange(ring, unicasts, ExtensionEnvelope.JOURNAL_REQUEST, Integer.MAX_VALUE, listener);
        return journal;
    }

    /** Makes this node take part in the exchange of link reports, which it ignores otherwise. */
    public ReportExchange exchangeLinks(final ReportExchange.Listener listener) {
        // Monitoring polls these, so they are limited to 16 kbit/s.
        links = new ReportExchange(ring, unicasts, ExtensionEnvelope.LINKS_REQUEST, 2000, listener);
        return links;
    }

    /** Makes this node take part in the exchange of health reports, which it ignores otherwise. */
    public ReportExchange exchangeHealth(final ReportExchange.Listener listener) {
        health = new ReportExchange(ring, unicasts, ExtensionEnvelope.HEALTH_REQUEST, Integer.MAX_VALUE, listener);
        return health;
    }

    /** Returns for how long a message may have waited, and why. */
    public RingProgress progress(final long nowNs) {
        return tokenHandler.progress.progress(nowNs);
    }

    /** Makes this node take part in the exchange of datagrams, which it ignores otherwise. */
    public DatagramExchange exchangeDatagrams(final TotemGroupListener listener) {
        datagrams = new DatagramExchange(ring, unicasts, listener);
        return datagrams;
    }

    /** Returns the sender, through which the group layer queues its packets. */
    public McastSender sender() {
        return sender;
    }

    /** Makes the next {@link #doWork} send, or cancel any token hold. Must be called when a message is queued. */
    public void requestSend() {
        tokenHandler.requestSend();
    }

    /** Returns whether this node gives up its quorum because a quorum has evicted it, and has not reported that yet. */
    public boolean isEvicted() {
        return membership.deadline.isReportingEviction();
    }

    /** Returns whether this node keeps the token until the next burst of its visit is due. */
    public boolean isPacing() {
        return ring.lastToken.state() == TokenState.PACING;
    }

    /** Reports that service synchronisation has completed, so that ordinary messages flow again. */
    public void synchronisationComplete() {
        sender.synchronised();
        receiveWindow.acknowledgements.setRule(ring.quorumRule());
        membership.onSynchronised();
        if (sender.hasBacklog()) {
            tokenHandler.requestSend();
        }
    }

    /**
     * Replaces the rule by which this node decides whether to give up its quorum at the fencing deadline, and which
     * members must hold a message before it is delivered.
     */
    public void updateQuorumRule(final QuorumRule rule) {
        ring.updateQuorumRule(rule);
        if (sender.isSynchronised()) {
            receiveWindow.acknowledgements.setRule(rule);
        }
        membership.commit.onQuorumRuleChanged();
    }

    /** Requests one {@link RingListener#onTokenSent} call at the next token visit. */
    public void requestTokenCallback() {
        tokenHandler.requestCallback();
    }

    /** Makes the next {@link #doWork} treat the token as lost. */
    public void forceGather() {
        gatherForced = started;
    }

    /** Multicasts a leave message and stops the ring. No input may be passed in afterwards. */
    public void leave() {
        if (started) {
            membership.sendLeave();
            started = false;
            gatherForced = false;
            ring.timers.cancelAll();
        }
    }

    /** Returns the Totem parameters in effect. */
    public TotemParameters parameters() {
        return ring.parameters();
    }

    /**
     * Keeps the token from leaving this node until {@link #resumeToken}, or for a fifth of the token timeout, which is
     * about the default token hold. To the protocol this is a network delay. It has no effect without a C member.
     *
     * <p>C corosync discards an old key on its second token visit after a reload. It assumes that no member passes
     * the token before it has loaded the new key.
     */
    public void deferToken(final long nowNs) {
        // A series of reloads must not use up the token timeout.
        if (ring.hasCMember() && !ring.timers.isArmed(RingTimers.TOKEN_DEFERRAL)) {
            ring.timers.arm(RingTimers.TOKEN_DEFERRAL, ring.parameters().tokenLossMs() / 5, nowNs);
        }
    }

    /** Makes the next {@link #doWork} end the effect of {@link #deferToken}, if it has any. */
    public void resumeToken() {
        if (ring.timers.isArmed(RingTimers.TOKEN_DEFERRAL)) {
            ring.timers.arm(RingTimers.TOKEN_DEFERRAL, 0, ring.counters.lastTokenRxNs);
        }
    }

    /** Replaces the Totem parameters. Each timer uses the new values when it is next armed. */
    public void updateParameters(final TotemParameters parameters) {
        ring.updateParameters(parameters);
    }

    /** Returns true if every member of the last installed ring supports the capability. */
    public boolean supports(final ProtocolExtension capability) {
        return ring.supports(capability);
    }

    public RingState state() {
        return ring.state();
    }

    /** Returns a copy of the members of the last installed ring, in ascending order. Empty before the first ring. */
    public int[] members() {
        return ring.members().toArray();
    }

    /** Returns the id of the current ring, or of the ring being formed. */
    public RingId ringId() {
        return ring.id();
    }
}
