package org.gatun.engine.totem.srp.unicast;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.totem.TotemGroupListener;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.wire.ExtensionEnvelope;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.natives.memory.SegmentView;

/**
 * Carries the services' datagrams between two members of a ring, outside the ordered stream. Does not allocate.
 * Confined to the ring thread.
 */
public final class DatagramExchange {
    /** Maximum length of a datagram in bytes, including the service's header. */
    private static final int MAX_LENGTH = 8448;

    private final RingContext ring;
    private final UnicastSender unicasts;
    private final TotemGroupListener listener;
    private final Frame frame;
    private final SegmentView headView = new SegmentView();
    private final SegmentView bodyView = new SegmentView();

    public DatagramExchange(final RingContext ring, final UnicastSender unicasts, final TotemGroupListener listener) {
        this.ring = ring;
        this.unicasts = unicasts;
        this.listener = listener;
        this.frame = new Frame(ring.options.arena().allocate(ExtensionEnvelope.BODY + MAX_LENGTH));
    }

    /** See {@link org.gatun.engine.totem.TotemGroupSender#sendDatagram}. */
    public void send(
            final int nodeId,
            final MemorySegment head,
            final int headLength,
            final MemorySegment body,
            final long bodyOffset,
            final int bodyLength) {
        if (bodyLength <= MAX_LENGTH - headLength) {
            ExtensionEnvelope.beginFrame(frame, ring.myId, ExtensionEnvelope.DATAGRAM);
            final int bodyField = ExtensionEnvelope.BODY + headLength;
            frame.view().putBytes(ExtensionEnvelope.BODY, headView.wrap(head), 0, headLength);
            frame.view().putBytes(bodyField, bodyView.wrap(body), bodyOffset, bodyLength);
            unicasts.sendDatagram(nodeId, frame, bodyField + bodyLength);
        }
    }

    /** Handles a frame with an envelope of type {@link ExtensionEnvelope#DATAGRAM}. */
    public void onFrame(final Frame received) {
        if (unicasts.isPeer(received.nodeId()) && !received.isBigEndian()) {
            final int length = received.length() - ExtensionEnvelope.BODY;
            listener.onDatagram(
                    received.nodeId(), received.segment(), received.offset() + ExtensionEnvelope.BODY, length);
        }
    }
}
