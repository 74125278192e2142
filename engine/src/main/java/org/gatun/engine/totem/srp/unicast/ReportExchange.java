package org.gatun.engine.totem.srp.unicast;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.wire.ExtensionEnvelope;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.NodeSet;

/**
 * Exchanges one kind of diagnostic report between the Gatun members of a ring, which may also have C members. The
 * request is an {@link ExtensionEnvelope} without a body. Each member sends its report to the requester alone,
 * in an envelope of the next type. Both pass the {@link UnicastSender}, and may be lost. Confined to the ring thread.
 */
public final class ReportExchange {
    /** Maximum length of a report in bytes. A cmap value cannot be longer. */
    public static final int MAX_LENGTH = 16_000;

    /** In this interval the report is built once, and each member gets it at most once. */
    private static final long INTERVAL_NS = 100_000_000;

    private final RingContext ring;
    private final UnicastSender unicasts;
    private final int requestType;
    private final int bytesPerSecond;
    private final Listener listener;
    private final Frame request;
    private final Frame reply;
    /** The members that have received a reply since {@link #servedNs}. */
    private final NodeSet served = new NodeSet();

    private int replyLength;
    private long builtNs;
    private long servedNs;

    /** Supplies and receives reports. Called on the ring thread. */
    public interface Listener {
        /** Returns this node's report, at most {@link #MAX_LENGTH} bytes. */
        byte[] localReport();

        /**
         * Receives the report of another member, requested or not, and takes ownership of the array.
         *
         * @param validNs how long that member may ignore further requests, or 0 if no longer than a query takes
         */
        void onReport(int nodeId, byte[] report, long validNs);
    }

    /**
     * Creates an exchange whose requests have the given envelope type.
     *
     * @param bytesPerSecond the limit of this node's replies to all members together
     */
    public ReportExchange(
            final RingContext ring,
            final UnicastSender unicasts,
            final int requestType,
            final int bytesPerSecond,
            final Listener listener) {
        this.bytesPerSecond = bytesPerSecond;
        this.ring = ring;
        this.unicasts = unicasts;
        this.requestType = requestType;
        this.listener = listener;
        this.request = new Frame(ring.options.arena().allocate(ExtensionEnvelope.BODY));
        this.reply = new Frame(ring.options.arena().allocate(ExtensionEnvelope.BODY + MAX_LENGTH));
    }

    /** Requests the report of all other members. */
    public void request() {
        ExtensionEnvelope.beginFrame(request, ring.myId, requestType);
        for (int i = 0; i < ring.members().size(); i++) {
            unicasts.sendReport(ring.members().get(i), request, ExtensionEnvelope.BODY);
        }
    }

    /** Handles a request or a reply. */
    public void onFrame(final Frame frame, final long nowNs) {
        final int sender = frame.nodeId();
        final int length = frame.length() - ExtensionEnvelope.BODY;
        if (!unicasts.isPeer(sender) || length > MAX_LENGTH) {
            return;
        }
        if (ExtensionEnvelope.frameType(frame) != requestType) {
            final MemorySegment body = frame.segment().asSlice(frame.offset() + ExtensionEnvelope.BODY, length);
            final long intervalNs = intervalNs(frame.length());
            listener.onReport(sender, body.toArray(ValueLayout.JAVA_BYTE), intervalNs > INTERVAL_NS ? intervalNs : 0);
        } else if (!ring.transport.isBackPressured()) {
            if (replyLength == 0 || nowNs - builtNs >= INTERVAL_NS) {
                buildReply(nowNs);
            }
            if (served.size() == 0 || nowNs - servedNs >= intervalNs(replyLength)) {
                served.clear();
                servedNs = nowNs;
            }
            if (served.add(sender)) {
                unicasts.sendReport(sender, reply, replyLength);
            }
        }
    }

    private void buildReply(final long nowNs) {
        final byte[] report = listener.localReport();
        ExtensionEnvelope.beginFrame(reply, ring.myId, requestType + 1);
        MemorySegment.copy(report, 0, reply.segment(), ValueLayout.JAVA_BYTE, ExtensionEnvelope.BODY, report.length);
        replyLength = ExtensionEnvelope.BODY + report.length;
        builtNs = nowNs;
    }

    /** Returns the time in which the limit allows one reply of this length to each other member. */
    private long intervalNs(final int length) {
        return Math.max(INTERVAL_NS, (ring.members().size() - 1L) * length * 1_000_000_000L / bytesPerSecond);
    }
}
