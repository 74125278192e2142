package org.gatun.engine.totem.srp;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.config.TotemParameters;
import org.gatun.engine.totem.Capability;
import org.gatun.engine.totem.RingIdStore;
import org.gatun.engine.totem.TotemNetwork;
import org.gatun.engine.totem.TotemTransport;
import org.gatun.ipc.message.RingId;

/**
 * What the parts of the protocol share: parameters, ports, timers, and the node's variables (named as in the
 * literature). One thread.
 */
final class Ring {
    final TotemTransport transport;
    final TotemNetwork network;
    final RingIdStore store;
    final RingListener listener;
    final RingCounters counters;
    final RingTrace trace;
    final RingOptions options;
    final RingTimers timers = new RingTimers();
    final TokenTimers tokenTimers = new TokenTimers(this);
    final Standstill standstill = new Standstill(this);
    final FailureDetector detector = new FailureDetector(this);
    final FrameStore frames;
    final LoopBack loopBack;
    final LastToken lastToken;
    final OldRing oldRing = new OldRing();
    final int myId;
    final int firstSeq;
    /** The wire mask of the capabilities that this node offers. */
    final int ownCapabilities;

    private final NodeSet members = new NodeSet();
    private final NodeSet newMembers = new NodeSet();
    private TotemParameters parameters;
    private RingState state = RingState.OPERATIONAL;
    private int ringRep;
    private long ringSeq;
    private long tokenRingSeq;
    private int capabilities;
    private long peerHeardNs;

    Ring(final TotemParameters parameters, final TotemTransport transport, final RingIdStore store,
        final RingListener listener, final RingCounters counters, final RingTrace trace, final RingOptions options) {
        this.parameters = parameters;
        this.transport = transport;
        this.network = options.network();
        this.store = store;
        this.listener = listener;
        this.counters = counters;
        this.trace = trace;
        this.options = options;
        this.myId = parameters.nodeId();
        this.firstSeq = options.firstSeq();
        this.ownCapabilities = Capability.mask(options.capabilities());
        this.capabilities = ownCapabilities;
        this.frames = new FrameStore(options.arena());
        this.loopBack = new LoopBack(frames);
        this.lastToken = new LastToken(this);
    }

    TotemParameters parameters() {
        return parameters;
    }

    void updateParameters(final TotemParameters changed) {
        parameters = changed;
    }

    RingState state() {
        return state;
    }

    /** The current ring, or the one being formed. */
    RingId id() {
        return new RingId(ringRep, ringSeq);
    }

    /** The representative in {@link #id}. */
    int rep() {
        return ringRep;
    }

    /** The sequence in {@link #id}. */
    long seq() {
        return ringSeq;
    }

    /** The members of the last ring that was installed; to be read only. */
    NodeSet members() {
        return members;
    }

    /** The members of {@link #id}, once it was agreed on; to be read only. */
    NodeSet newMembers() {
        return newMembers;
    }

    /** The sequence that new rings are above. */
    long tokenRingSeq() {
        return tokenRingSeq;
    }

    /** Returns the wire mask of the capabilities that all of {@link #members} support. */
    int capabilities() {
        return capabilities;
    }

    /** Returns true if all of {@link #members} support the capability. */
    boolean supports(final Capability capability) {
        return capability.isIn(capabilities);
    }

    /** Records that a frame of another node has arrived. */
    void onPeerHeard(final long nowNs) {
        peerHeardNs = nowNs;
    }

    /**
     * Returns true if this node is alone and has received nothing for a consensus timeout. Its frames may still reach
     * others, whose ring would gather for each of them and then time out. It therefore sends only beacons and probes.
     */
    boolean isIsolated(final long nowNs) {
        return newMembers.size() == 1 && Capability.LINK_STATE.isIn(ownCapabilities)
            && nowNs - peerHeardNs >= parameters.consensus() * 1_000_000L;
    }

    boolean isRep() {
        return ringRep == myId;
    }

    boolean isMyRing(final int rep, final long seq) {
        return rep == ringRep && seq == ringSeq;
    }

    /** The member of the new ring that gets the token from this one. */
    int successor() {
        return newMembers.get((newMembers.indexOf(myId) + 1) % newMembers.size());
    }

    /** The node is alone, in a ring that it had in no life before. */
    void begin() {
        ringRep = myId;
        ringSeq = store.load() + 1;
        noteRingSeq(ringSeq);
    }

    /** The node has agreed on a ring. */
    void form(final int rep, final long seq, final NodeSet agreed) {
        ringRep = rep;
        ringSeq = seq;
        newMembers.set(agreed);
        noteRingSeq(seq);
    }

    /** The ring that was being formed stands. */
    void install(final int agreedCapabilities) {
        members.set(newMembers);
        capabilities = agreedCapabilities;
    }

    /** Takes note of the sequence that a ring has: new ones are above it, in this life of the node and the next. */
    void noteRingSeq(final long seq) {
        tokenRingSeq = seq;
        store.reserve(seq);
    }

    /** Sends a control message to all, this node included. */
    void multicastControl(final MemorySegment bytes, final int length) {
        transport.multicast(bytes, 0, length);
        transport.flush();
        loopBack.add(bytes, 0, length);
    }

    /** Half of the token timeout: from there on a pause counts, and a token is doubted. */
    long halfTokenNs() {
        return parameters.token() * 500_000L;
    }

    /** The only place where the state changes: checked, counted and traced. {@code reason} is null but for gather. */
    void enter(final RingState next, final GatherReason reason) {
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
