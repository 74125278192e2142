package org.gatun.sim.evs;

import java.util.BitSet;

/**
 * Tracks and checks what one process sent and delivered on one ring, from its regular configuration to the end of the
 * following transitional one.
 */
final class RingDeliveries {
    private final CheckReport report;
    /** The positions in the ring's order that have been delivered or skipped. */
    private final BitSet delivered = new BitSet();

    private Configuration ring;
    private int prefix;
    /** The position after the highest delivered one. */
    private int end;

    private Message lastSent;
    /** The deliveries with the highest position in the regular and in the transitional configuration, or null. */
    private TraceEvent highestRegular;

    private TraceEvent highestTransitional;

    RingDeliveries(final CheckReport report) {
        this.report = report;
    }

    /** Starts tracking a regular configuration. */
    void open(final Configuration regular) {
        ring = regular;
        delivered.clear();
        delivered.or(regular.skipped);
        prefix = delivered.nextClearBit(0);
        end = 0;
        lastSent = null;
        highestRegular = null;
        highestTransitional = null;
    }

    /** Returns the length of the gap-free prefix of the ring's order that has been delivered. */
    int prefix() {
        return prefix;
    }

    void sent(final Message message) {
        message.prefixSeen = Math.clamp(message.position, 0, prefix);
        message.previousOwn = lastSent;
        lastSent = message;
    }

    void delivered(final TraceEvent event) {
        final int position = event.message.position;
        if (event.message.ring != ring || position < 0) {
            return;
        }
        if (end > 0) {
            final String what = "delivered after a message with a higher sequence number";
            report.check(EvsProperty.RING_ORDER, position >= end, what, event);
        }
        delivered.set(position);
        prefix = delivered.nextClearBit(prefix);
        if (event.configuration != null && event.configuration.isTransitional()) {
            report.exercised(EvsProperty.NO_HOLES_BUT_DEPARTED);
            highestTransitional = position > positionOf(highestTransitional) ? event : highestTransitional;
        } else {
            report.exercised(EvsProperty.NO_HOLES);
            highestRegular = position > positionOf(highestRegular) ? event : highestRegular;
            checkNumberedBefore(event);
        }
        end = Math.max(end, position + 1);
    }

    /** Checks the numbers that a delivery passes. A transitional one may pass a number that a departed node uses later. */
    private void checkNumberedBefore(final TraceEvent delivery) {
        for (int position = end; position < delivery.message.position; position++) {
            final Message passed = ring.sentAt(position);
            if (passed != null) {
                final String what = "a number was used after the delivery of a higher one";
                report.check(
                        EvsProperty.NUMBERED_AFTER_DELIVERY,
                        passed.send.time <= delivery.time,
                        what,
                        delivery,
                        passed.send);
            }
        }
    }

    private static int positionOf(final TraceEvent delivery) {
        return delivery == null ? -1 : delivery.message.position;
    }

    /**
     * Ends the ring and checks for gaps.
     *
     * @param survived whether the process continues or has settled, in which case it must have delivered its own
     *     messages
     * @param event the event that ends the ring
     */
    void close(final boolean survived, final TraceEvent event) {
        if (ring == null) {
            return;
        }
        for (Message own = lastSent; survived && own != null; own = own.previousOwn) {
            report.check(
                    EvsProperty.SELF_DELIVERY,
                    own.isDeliveredBy(event),
                    "not delivered to its sender",
                    own.send,
                    event);
        }
        int hole = prefix;
        for (; hole < positionOf(highestRegular); hole = delivered.nextClearBit(hole + 1)) {
            reportHole(EvsProperty.NO_HOLES, hole, highestRegular);
        }
        for (; hole < positionOf(highestTransitional); hole = delivered.nextClearBit(hole + 1)) {
            final Message missing = ring.sentAt(hole);
            if (missing != null && highestTransitional.configuration.members().contains(missing.id.origin())) {
                reportHole(EvsProperty.NO_HOLES_BUT_DEPARTED, hole, highestTransitional);
            }
        }
        ring = null;
    }

    private void reportHole(final EvsProperty property, final int position, final TraceEvent later) {
        final Message missing = ring.sentAt(position);
        if (missing != null) {
            report.broken(property, "a message is missing before a later one", missing.send, later);
        } else {
            final String seq = Integer.toUnsignedString(ring.seqAt(position));
            report.broken(property, "missing before a later one: seq=" + seq, later);
        }
    }
}
