package org.gatun.engine.totem.srp.state;

import static org.gatun.engine.totem.RingCorruptionError.check;

import java.util.ArrayDeque;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.QuorumRule;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.RingIdStore;
import org.gatun.engine.totem.TotemTransport;
import org.gatun.engine.totem.TransportControl;
import org.gatun.engine.totem.srp.buffer.FramePool;
import org.gatun.engine.totem.srp.buffer.FramePool.PooledFrame;
import org.gatun.engine.totem.srp.wire.ExtensionEnvelope;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.NodeSet;

/**
 * The state shared by the components of the Totem single ring protocol: parameters, I/O interfaces, timers and the
 * node's protocol variables, named as in the Totem papers. Confined to the ring thread.
 */
public final class RingContext {
    /** Bounds memory only. Each frame or timer adds at most a few, and each cycle drains them. */
    private static final int LOOPBACK_CAPACITY = 255;

    public final TotemTransport transport;
    public final TransportControl network;
    public final RingIdStore store;
    public final RingListener listener;
    public final RingCounters counters;
    public final RingEventListener trace;
    public final RingOptions options;
    public final RingTimers timers = new RingTimers();
    public final TokenTimers tokenTimers = new TokenTimers(this);
    public final LossRecoveryTimer lossRecovery;
    public final PauseDetector pauseDetector = new PauseDetector(this);
    public final FailureDetector detector = new FailureDetector(this);
    public final FramePool frames;
    /** The control messages and tokens that this node has sent to itself. */
    public final ArrayDeque<PooledFrame> loopBack = new ArrayDeque<>(LOOPBACK_CAPACITY);

    public final LastToken lastToken;
    public final OldRingState oldRing = new OldRingState();
    public final int myId;
    /** The wire mask of the capabilities that this node offers. */
    public final int ownCapabilities;

    private final NodeSet members = new NodeSet();
    private final NodeSet newMembers = new NodeSet();
    private TotemParameters parameters;
    private QuorumRule quorumRule = QuorumRule.NONE;
    private RingState state = RingState.OPERATIONAL;
    private int ringRep;
    private long ringSeq;
    private long tokenRingSeq;
    private int capabilities;
    private int committedCapabilities;
    private long peerHeardNs;

    public RingContext(
            final TotemParameters parameters,
            final TotemTransport transport,
            final RingIdStore store,
            final RingListener listener,
            final RingCounters counters,
            final RingEventListener trace,
            final RingOptions options) {
        this.parameters = parameters;
        this.transport = transport;
        this.network = options.network();
        this.store = store;
        this.listener = listener;
        this.counters = counters;
        this.trace = trace;
        this.options = options;
        this.myId = parameters.nodeId();
        this.ownCapabilities = ProtocolExtension.mask(options.capabilities());
        this.capabilities = ownCapabilities;
        this.frames = new FramePool(options.arena());
        this.lossRecovery = new LossRecoveryTimer(this);
        this.lastToken = new LastToken(this);
    }

    public TotemParameters parameters() {
        return parameters;
    }

    public void updateParameters(final TotemParameters changed) {
        parameters = changed;
    }

    /** Returns the rule that says which members are quorate together. */
    public QuorumRule quorumRule() {
        return quorumRule;
    }

    public void updateQuorumRule(final QuorumRule latest) {
        quorumRule = latest;
    }

    /** Returns whether these members are quorate by themselves, or this node has no quorum to lose. Allocates. */
    public boolean keepsQuorum(final NodeSet partition) {
        return quorumRule.apply(partition.toArray()) == QuorumRule.Outcome.UNCHANGED;
    }

    public RingState state() {
        return state;
    }

    /** Returns the id of the current ring, or of the ring being formed. */
    public RingId id() {
        return new RingId(ringRep, ringSeq);
    }

    /** Returns the node id of the representative of the current ring, or of the ring being formed. */
    public int rep() {
        return ringRep;
    }

    /** Returns the sequence number of the current ring, or of the ring being formed. */
    public long seq() {
        return ringSeq;
    }

    /** Returns the sequence number before the first message of the ring {@link #id}, and that of its first token. */
    public int firstSeq() {
        return options.firstSeq().applyAsInt(ringSeq);
    }

    /** Returns the members of the last installed ring. The caller must not modify the set. */
    public NodeSet members() {
        return members;
    }

    /** Returns the agreed members of the ring {@link #id}. The caller must not modify the set. */
    public NodeSet newMembers() {
        return newMembers;
    }

    /** Returns the ring sequence number that any new ring must exceed. */
    public long tokenRingSeq() {
        return tokenRingSeq;
    }

    /** Returns the bit mask of the protocol extensions that all members of the installed ring support. */
    public int capabilities() {
        return capabilities;
    }

    /** Returns true if all members of the installed ring support the protocol extension. */
    public boolean supports(final ProtocolExtension capability) {
        return capability.isIn(capabilities);
    }

    /**
     * Returns true if the ring {@link #id} must retransmit and pace as C corosync does, which forwards the commit token
     * without any capability. In the commit state, this covers only the members that the token has reached.
     */
    public boolean hasCMember() {
        return committedCapabilities == 0;
    }

    /** Returns true if the members of the ring {@link #id} have agreed to park its token when it is idle. */
    public boolean usesReservations() {
        return ProtocolExtension.RESERVATIONS.isIn(committedCapabilities);
    }

    /** Returns true if the installed ring is so large that each sender collects the skips and acknowledgements, and relays them. */
    public boolean relaysSkips() {
        return members.size() > options.smallRingMax();
    }

    /** Returns true if the members of the ring {@link #id} keep what they recover, and so free its frames during the recovery. */
    public boolean slidesRecoveryWindow() {
        return ProtocolExtension.SAFE_DELIVERY.isIn(committedCapabilities);
    }

    /** Returns true if the members of the ring {@link #id} have agreed on {@link ProtocolExtension#FAST_FORMATION}. */
    public boolean usesFastFormation() {
        return ProtocolExtension.FAST_FORMATION.isIn(committedCapabilities);
    }

    /** Decides the rules of the ring, from the capabilities that the commit token has when this node forwards it. */
    public void onCommitToken(final int collected) {
        committedCapabilities = ProtocolExtension.FAST_RETRANSMIT.isIn(collected) ? collected : 0;
    }

    /** Returns true if this node supports the protocol extension, whether or not the other members do. */
    public boolean offers(final ProtocolExtension capability) {
        return capability.isIn(ownCapabilities);
    }

    /** Records that a frame of another node has arrived. */
    public void onPeerHeard(final long nowNs) {
        peerHeardNs = nowNs;
    }

    /**
     * Returns true if this node is alone and has received nothing for a consensus timeout. Its frames may still reach
     * others, whose ring would gather for each of them and then time out. It therefore sends only beacons and probes.
     */
    public boolean isIsolated(final long nowNs) {
        return newMembers.size() == 1
                && offers(ProtocolExtension.LINK_STATE)
                && nowNs - peerHeardNs >= parameters.consensus() * 1_000_000L;
    }

    public boolean isRep() {
        return ringRep == myId;
    }

    public boolean isMyRing(final int rep, final long seq) {
        return rep == ringRep && seq == ringSeq;
    }

    /** Returns whether a field of the frame holds the ring {@link #id}. */
    public boolean isMyRing(final Frame frame, final int field) {
        return frame.hasRingId(field, ringRep, ringSeq);
    }

    /** Starts a Gatun-only frame for the ring {@link #id}. The caller continues at {@link ExtensionEnvelope#RING_BODY}. */
    public void beginFrame(final Frame frame, final int type) {
        ExtensionEnvelope.beginFrame(frame, myId, type);
        frame.putRingId(ExtensionEnvelope.BODY, ringRep, ringSeq);
    }

    /** Returns whether a frame comes from {@link #beginFrame} in the ring {@link #id}, and has at least the length. */
    public boolean isMyFrame(final Frame frame, final int length) {
        return frame.length() >= length && isMyRing(frame, ExtensionEnvelope.BODY);
    }

    /** Returns the member of the new ring to which this node forwards the token. */
    public int successor() {
        return newMembers.get((newMembers.indexOf(myId) + 1) % newMembers.size());
    }

    /** Initialises a singleton ring id that no earlier incarnation of this node has used. */
    public void begin() {
        ringRep = myId;
        ringSeq = store.load() + 1;
        recordRingSeq(ringSeq);
    }

    /** Records the id and members of the ring to which this node has committed. */
    public void form(final int rep, final long seq, final NodeSet agreed) {
        check(Long.compareUnsigned(seq, ringSeq) > 0, "ring sequence numbers increase");
        check(agreed.contains(myId), "a node commits only to a ring that includes it");
        check(agreed.get(0) == rep, "the representative is the first member");
        ringRep = rep;
        ringSeq = seq;
        newMembers.set(agreed);
        recordRingSeq(seq);
    }

    /** Installs the ring that was being formed. */
    public void install(final int agreedCapabilities) {
        members.set(newMembers);
        capabilities = agreedCapabilities;
    }

    /** Records and persists a ring sequence number, so that later rings exceed it, even after a restart. */
    public void recordRingSeq(final long seq) {
        tokenRingSeq = seq;
        store.reserve(seq);
    }

    /** Multicasts a control message to all nodes, including this one. */
    public void multicastControl(final Frame frame, final int length) {
        multicastToOthers(frame, length);
        sendToSelf(frame, length);
    }

    /** Multicasts a frame to all other nodes, and flushes the transport. */
    public void multicastToOthers(final Frame frame, final int length) {
        transport.multicast(frame.segment(), frame.offset(), length);
        transport.flush();
    }

    /** Copies a frame into {@link #loopBack}. If that is full, the frame is dropped as on a network. */
    void sendToSelf(final Frame frame, final int length) {
        if (loopBack.size() < LOOPBACK_CAPACITY) {
            final PooledFrame copy = frames.allocate(length);
            frame.copyTo(copy, 0, length);
            loopBack.add(copy);
        }
    }

    /**
     * Returns half the token timeout: the threshold for detecting a process pause and for considering a token overdue.
     */
    long halfTokenNs() {
        return parameters.token() * 500_000L;
    }

    /**
     * Performs a state transition, which is validated, counted and traced. All state changes go through this method.
     *
     * @param reason the reason for entering gather, or null for any other state
     */
    public void enter(final RingState next, final GatherReason reason) {
        if (!state.leadsTo(next)) {
            throw new IllegalStateException("illegal state transition: from=" + state + ", to=" + next);
        }
        state = next;
        switch (next) {
            case OPERATIONAL -> counters.operationalEntered++;
            case GATHER -> counters.gatherEntered++;
            case COMMIT -> counters.commitEntered++;
            case RECOVERY -> counters.recoveryEntered++;
        }
        if (next != RingState.GATHER) {
            counters.continuousGather = 0;
        } else if (reason == GatherReason.CONSENSUS_EXPIRED) {
            counters.continuousGather++;
        }
        trace.stateEntered(next, reason, id());
    }
}
