package org.gatun.sim.ring;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.function.BiConsumer;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.TransportControl;
import org.gatun.engine.totem.srp.state.RingListener;
import org.gatun.sim.evs.ConfigurationId;
import org.gatun.sim.evs.ProcessTrace;

/**
 * Records the trace of one incarnation of a node. It intercepts the callbacks from the ring to the group layer and
 * observes outgoing frames. Not thread-safe.
 */
public final class RingRecorder implements RingListener {
    private static final int[] NONE = {};

    /** The shortest frame into which a packet is split (PROTOCOL, 3.1). */
    private static final int MIN_SPLIT_LENGTH = 1200;

    private final RingListener layer;
    private final ProcessTrace trace;
    private final int nodeId;
    private final BiConsumer<ConfigurationId, int[]> installed;
    private final TransportControl network;
    /** Whether the last new frame of this visit has the length at which a packet is split. */
    private boolean lastFilledDatagram;

    private RingId lastSentIn;
    private int lastSent;
    private ConfigurationId current;
    private int[] members = NONE;
    private MemorySegment incoming;
    private boolean acceptedToken;
    private int[] requestsTaken = NONE;
    private RingId deliveredIn;
    private int deliveredUpTo;
    private boolean deliveredAny;
    /**
     * The ring of the last delivery before the token arrived. The token may be held, and requesting messages that
     * arrive meanwhile is legitimate.
     */
    private RingId visitIn;

    private int visitUpTo;
    /** The ring of the last token. The next fields are that token's seq and the highest aru seen in that ring. */
    private RingId tokenIn;

    private int tokenSeq;
    private int highestAru;
    private RingId passedIn;
    private int passedSeq;
    /** The aru with which the last regular visit ended. */
    private int passedAru;
    /** Whether the last accepted token was borrowed. */
    private boolean borrowed;

    public RingRecorder(
            final RingListener layer,
            final ProcessTrace trace,
            final int nodeId,
            final TransportControl network,
            final BiConsumer<ConfigurationId, int[]> installed) {
        this.layer = layer;
        this.trace = trace;
        this.nodeId = nodeId;
        this.network = network;
        this.installed = installed;
    }

    public int[] members() {
        return members;
    }

    /** Records a quorum notification for a ring. */
    public void quorum(final RingId ring, final boolean quorate) {
        trace.quorum(ring.representative(), ring.sequence(), quorate, false);
    }

    /** Called before an incoming frame is passed to the ring. */
    public void onIncoming(final MemorySegment frame) {
        acceptedToken = false;
        final MemorySegment content = TotemFrameFields.unwrapRelay(frame);
        incoming = content.byteSize() >= 57 && TotemFrameFields.isToken(content, 0) ? content : null;
    }

    /** Called after the ring has processed the incoming frame. */
    public void onIncomingProcessed() {
        incoming = null;
    }

    /** Called when the ring multicasts a frame. */
    public void onMulticast(final MemorySegment s, final long o, final int length) {
        if (length < TotemFrameFields.PAYLOAD || !TotemFrameFields.isOrdinaryMcast(s, o)) {
            return;
        }
        final RingId messageRing = TotemFrameFields.messageRing(s, o);
        final int epoch = trace.ring(messageRing.representative(), messageRing.sequence());
        final int seq = TotemFrameFields.seq(s, o);
        final int hash = TotemFrameFields.hash(s, o, length);
        final boolean fresh = TotemFrameFields.origin(s, o) == nodeId && isUnsent(messageRing, seq);
        if (fresh) {
            lastSentIn = messageRing;
            lastSent = seq;
            if (lastFilledDatagram) {
                trace.part();
            }
            final int unused = Math.max(MIN_SPLIT_LENGTH, network.maxUnfragmentedLength()) - length;
            lastFilledDatagram = unused >= 0 && unused <= Short.BYTES;
            trace.send(
                    epoch,
                    Integer.toUnsignedLong(TotemFrameFields.counter(s, o)),
                    seq,
                    TotemFrameFields.isSafe(s, o),
                    hash);
        } else {
            trace.retransmit(
                    TotemFrameFields.origin(s, o),
                    epoch,
                    Integer.toUnsignedLong(TotemFrameFields.counter(s, o)),
                    messageRing.representative(),
                    messageRing.sequence(),
                    seq,
                    hash);
        }
    }

    /** Returns the seq field of the last accepted token. */
    public int tokenSeq() {
        return tokenSeq;
    }

    /** Returns true if this node has seen a token of the ring whose aru is at least {@code seq}. */
    public boolean isCoveredByAru(final RingId ring, final int seq) {
        return ring.equals(tokenIn) && highestAru - seq >= 0;
    }

    /** Returns true if the last incoming frame was a token that the ring accepted. */
    public boolean acceptedToken() {
        return acceptedToken;
    }

    /** Called when the ring forwards the token. */
    public void onTokenForwarded(final MemorySegment s, final long o) {
        if (!TotemFrameFields.isToken(s, o)) {
            return;
        }
        final RingId ring = TotemFrameFields.tokenRing(s, o);
        final int tokenSeq = TotemFrameFields.tokenSeq(s, o);
        if (ring.equals(passedIn) && tokenSeq == passedSeq) {
            return;
        }
        passedIn = ring;
        passedSeq = tokenSeq;
        if (ring.equals(visitIn) && current.equals(ConfigurationId.regular(ring.representative(), ring.sequence()))) {
            for (final int seq : TotemFrameFields.requests(s, o)) {
                if (Arrays.stream(requestsTaken).noneMatch(taken -> taken == seq)) {
                    trace.requestRetransmit(ring.representative(), ring.sequence(), seq, visitUpTo);
                }
            }
        }
        // A borrowed token has not completed a rotation, so its aru must not justify a release.
        passedAru = borrowed ? passedAru : TotemFrameFields.aru(s, o);
        borrowed = false;
        trace.passToken(ring.representative(), ring.sequence(), tokenSeq, TotemFrameFields.ringSeq(s, o), passedAru);
    }

    private boolean isUnsent(final RingId ring, final int seq) {
        return !ring.equals(lastSentIn) || seq - lastSent > 0;
    }

    @Override
    public void onDeliver(
            final int originator,
            final MemorySegment packet,
            final long offset,
            final int length,
            final boolean foreignOrder) {
        final long frame = offset - TotemFrameFields.PAYLOAD;
        final int seq = TotemFrameFields.seq(packet, frame);
        deliveredIn = TotemFrameFields.messageRing(packet, frame);
        if (originator == nodeId
                && members().length == 1
                && deliveredIn.sequence() == current.seq()
                && isUnsent(deliveredIn, seq)) {
            // An isolated node does not put its messages on the network.
            onMulticast(packet, frame, TotemFrameFields.PAYLOAD + length);
        }
        deliveredUpTo = seq;
        deliveredAny = true;
        trace.deliver(
                TotemFrameFields.origin(packet, frame),
                trace.ring(deliveredIn.representative(), deliveredIn.sequence()),
                Integer.toUnsignedLong(TotemFrameFields.counter(packet, frame)),
                seq,
                TotemFrameFields.hash(packet, frame, TotemFrameFields.PAYLOAD + length));
        layer.onDeliver(originator, packet, offset, length, foreignOrder);
    }

    @Override
    public void onConfigurationChange(
            final boolean transitional,
            final RingId ringId,
            final int[] newMembers,
            final int[] left,
            final int[] joined) {
        if (!transitional) {
            current = ConfigurationId.regular(ringId.representative(), ringId.sequence());
            members = newMembers.clone();
            installed.accept(current, members);
            deliveredAny = false;
            trace.regular(ringId.representative(), ringId.sequence(), members);
        } else if (current != null) {
            trace.transitional(ringId.representative(), ringId.sequence(), current.rep(), current.seq(), newMembers);
            current = ConfigurationId.transitional(
                    ringId.representative(), ringId.sequence(), current.rep(), current.seq());
            members = newMembers.clone();
            installed.accept(current, members);
        }
        layer.onConfigurationChange(transitional, ringId, newMembers, left, joined);
    }

    @Override
    public void onWaitingTransAck(final boolean waiting) {
        layer.onWaitingTransAck(waiting);
    }

    @Override
    public void onTokenReceived() {
        visitIn = deliveredAny ? deliveredIn : null;
        visitUpTo = deliveredUpTo;
        acceptedToken = true;
        lastFilledDatagram = false;
        if (incoming != null) {
            requestsTaken = TotemFrameFields.requests(incoming, 0);
            borrowed = TotemFrameFields.isLent(incoming);
            final RingId ring = TotemFrameFields.tokenRing(incoming, 0);
            final int aru = TotemFrameFields.aru(incoming, 0);
            highestAru = ring.equals(tokenIn) && aru - highestAru < 0 ? highestAru : aru;
            tokenIn = ring;
            tokenSeq = TotemFrameFields.ringSeq(incoming, 0);
            trace.token(
                    ring.representative(),
                    ring.sequence(),
                    TotemFrameFields.tokenSeq(incoming, 0),
                    TotemFrameFields.ringSeq(incoming, 0),
                    TotemFrameFields.aru(incoming, 0));
            // A visit that continues after a linger calls this method again.
            incoming = null;
        }
        layer.onTokenReceived();
    }

    @Override
    public void onTokenSent() {
        layer.onTokenSent();
    }
}
