package org.gatun.sim.evs;

import java.util.BitSet;

/**
 * Tracks and checks what one process sent and delivered on one ring, from its regular configuration to the end of the
 * following transitional one.
 */
final class RingDeliveries {
    private final TraceIndex history;
    private final MessageTable messages;
    private final CheckReport report;
    private final int p;
    private int ring = Trace.NONE;
    private final BitSet delivered = new BitSet();
    private int prefix;
    private int own = MessageTable.NONE;
    private int highestRegular;
    private int highestRegularEvent;
    private int highestTransitional;
    private int highestTransitionalEvent;

    RingDeliveries(final TraceIndex history, final CheckReport report, final int p) {
        this.history = history;
        this.report = report;
        this.p = p;
        messages = history.messages;
    }

    /** Starts tracking a regular configuration. */
    void open(final int regular) {
        ring = regular;
        delivered.clear();
        prefix = 0;
        own = MessageTable.NONE;
        highestRegular = -1;
        highestTransitional = -1;
    }

    /** Returns the length of the gap-free prefix of the ring's order that has been delivered. */
    int prefix() {
        return prefix;
    }

    void sent(final int message) {
        messages.prefixSeen[message] =
                Math.min(prefix, Math.max(0, history.rings.position(messages.ring[message], messages.seq[message])));
        messages.previousOwn[message] = own;
        own = message;
    }

    void delivered(final int message, final int event, final boolean transitional) {
        final int position = ring == Trace.NONE || messages.ring[message] != ring
                ? -1
                : history.rings.position(ring, messages.seq[message]);
        if (position < 0) {
            return;
        }
        report.exercised(EvsProperty.RING_ORDER, delivered.isEmpty() ? 0 : 1);
        if (position < delivered.length()) {
            report.broken(
                    EvsProperty.RING_ORDER,
                    "delivered after a message with a higher sequence number",
                    history.event(p, event));
        }
        delivered.set(position);
        prefix = delivered.nextClearBit(prefix);
        if (transitional) {
            report.exercised(EvsProperty.NO_HOLES_BUT_DEPARTED);
            if (position > highestTransitional) {
                highestTransitional = position;
                highestTransitionalEvent = event;
            }
        } else {
            report.exercised(EvsProperty.NO_HOLES);
            if (position > highestRegular) {
                highestRegular = position;
                highestRegularEvent = event;
            }
        }
    }

    /**
     * Ends the ring and checks for gaps.
     *
     * @param survived whether the process continues or has settled, in which case it must have delivered its own
     *     messages
     * @param event the event that ends the ring
     */
    void close(final boolean survived, final int event) {
        if (ring == Trace.NONE) {
            return;
        }
        if (survived) {
            for (int message = own; message != MessageTable.NONE; message = messages.previousOwn[message]) {
                report.exercised(EvsProperty.SELF_DELIVERY);
                if (history.deliveredAt[p][message] == TraceIndex.NEVER) {
                    report.broken(
                            EvsProperty.SELF_DELIVERY,
                            "not delivered to its sender",
                            history.send(message),
                            history.event(p, event));
                }
            }
        }
        holes();
        ring = Trace.NONE;
    }

    private void holes() {
        for (int hole = prefix; hole < highestRegular; hole = delivered.nextClearBit(hole + 1)) {
            hole(EvsProperty.NO_HOLES, hole, highestRegularEvent);
        }
        if (highestTransitional < 0) {
            return;
        }
        final int transitional = history.processes[p].configuration(highestTransitionalEvent, TraceEventField.C);
        for (int hole = Math.max(prefix, delivered.nextClearBit(highestRegular + 1));
                hole < highestTransitional;
                hole = delivered.nextClearBit(hole + 1)) {
            final int missing = history.rings.messageAt(ring, hole);
            if (missing != MessageTable.NONE
                    && messages.isSent(missing)
                    && history.isMember(transitional, messages.origin(missing))) {
                hole(EvsProperty.NO_HOLES_BUT_DEPARTED, hole, highestTransitionalEvent);
            }
        }
    }

    private void hole(final EvsProperty property, final int position, final int laterEvent) {
        final int missing = history.rings.messageAt(ring, position);
        final EventRef later = history.event(p, laterEvent);
        if (missing != MessageTable.NONE && messages.isSent(missing)) {
            report.broken(property, "a message is missing before a later one", history.send(missing), later);
        } else {
            report.broken(
                    property,
                    "missing before a later one: seq=" + Integer.toUnsignedString(history.rings.seqAt(ring, position)),
                    later);
        }
    }
}
