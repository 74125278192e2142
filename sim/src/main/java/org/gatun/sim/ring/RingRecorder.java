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
    private TotemFrame incoming;
    private boolean acceptedToken;
    private int[] requestsTaken = NONE;
    /** The ring of the last delivery since the last regular configuration, or {@code null}. */
    private RingId deliveredIn;

    private int deliveredUpTo;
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

    /** Called before an incoming frame is passed to the ring. */
    public void onIncoming(final TotemFrame frame) {
        acceptedToken = false;
        final TotemFrame content = frame.unwrapRelay();
        incoming = content.bytes().byteSize() >= 57 && content.type() == TotemFrame.TOKEN ? content : null;
    }

    /** Called after the ring has processed the incoming frame. */
    public void onIncomingProcessed() {
        incoming = null;
    }

    /** Called when the ring multicasts a frame. */
    public void onMulticast(final TotemFrame frame) {
        final long length = frame.bytes().byteSize();
        if (length < TotemFrame.PAYLOAD || !frame.isOrdinaryMcast()) {
            return;
        }
        final RingId ring = frame.messageRing();
        final int epoch = trace.epochOf(ring);
        final int seq = frame.seq();
        if (frame.origin() == nodeId && isUnsent(ring, seq)) {
            lastSentIn = ring;
            lastSent = seq;
            if (lastFilledDatagram) {
                trace.part();
            }
            final long unused = Math.max(MIN_SPLIT_LENGTH, network.maxUnfragmentedLength()) - length;
            lastFilledDatagram = unused >= 0 && unused <= Short.BYTES;
            trace.send(epoch, frame.counter(), seq, frame.isSafe(), frame.hash());
        } else {
            trace.retransmit(frame.origin(), epoch, frame.counter(), ring, seq, frame.hash());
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
    public void onTokenForwarded(final TotemFrame token) {
        if (token.type() != TotemFrame.TOKEN) {
            return;
        }
        final RingId ring = token.tokenRing();
        final int tokenSeq = token.tokenSeq();
        if (ring.equals(passedIn) && tokenSeq == passedSeq) {
            return;
        }
        passedIn = ring;
        passedSeq = tokenSeq;
        if (ring.equals(visitIn) && current.equals(ConfigurationId.regular(ring))) {
            for (final int seq : token.requests()) {
                if (Arrays.stream(requestsTaken).noneMatch(taken -> taken == seq)) {
                    trace.requestRetransmit(ring, seq, visitUpTo);
                }
            }
        }
        // A borrowed token has not completed a rotation, so its aru must not justify a release.
        passedAru = borrowed ? passedAru : token.aru();
        borrowed = false;
        trace.passToken(ring, tokenSeq, token.ringSeq(), passedAru);
    }

    private boolean isUnsent(final RingId ring, final int seq) {
        return !ring.equals(lastSentIn) || seq - lastSent > 0;
    }

    @Override
    public void onPacket(
            final int originator,
            final MemorySegment packet,
            final long offset,
            final int length,
            final boolean foreignOrder) {
        final TotemFrame frame =
                new TotemFrame(packet.asSlice(offset - TotemFrame.PAYLOAD, TotemFrame.PAYLOAD + length));
        final int seq = frame.seq();
        deliveredIn = frame.messageRing();
        if (originator == nodeId
                && members().length == 1
                && deliveredIn.sequence() == current.ring().sequence()
                && isUnsent(deliveredIn, seq)) {
            // An isolated node does not put its messages on the network.
            onMulticast(frame);
        }
        deliveredUpTo = seq;
        final int epoch = trace.epochOf(deliveredIn);
        trace.deliver(frame.origin(), epoch, frame.counter(), seq, frame.hash());
        layer.onPacket(originator, packet, offset, length, foreignOrder);
    }

    @Override
    public void onConfigurationChange(
            final boolean transitional,
            final RingId ringId,
            final int[] newMembers,
            final int[] left,
            final int[] joined) {
        if (!transitional || current != null) {
            current = new ConfigurationId(ringId, transitional ? current.ring() : null);
            members = newMembers.clone();
            installed.accept(current, members);
            deliveredIn = transitional ? deliveredIn : null;
            trace.install(current, members);
        }
        layer.onConfigurationChange(transitional, ringId, newMembers, left, joined);
    }

    @Override
    public void onSynchronisation(final boolean waiting) {
        layer.onSynchronisation(waiting);
    }

    @Override
    public void onTokenReceived() {
        visitIn = deliveredIn;
        visitUpTo = deliveredUpTo;
        acceptedToken = true;
        lastFilledDatagram = false;
        if (incoming != null) {
            requestsTaken = incoming.requests();
            borrowed = incoming.isLent();
            final RingId ring = incoming.tokenRing();
            final int aru = incoming.aru();
            highestAru = ring.equals(tokenIn) && aru - highestAru < 0 ? highestAru : aru;
            tokenIn = ring;
            tokenSeq = incoming.ringSeq();
            trace.token(ring, incoming.tokenSeq(), tokenSeq, aru);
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
