package org.gatun.sim.evs;

/**
 * Checks causal delivery: a process that delivers a message has already delivered everything that the sender had
 * delivered or sent before it on the same ring.
 */
final class CausalCheck {
    private CausalCheck() {}

    /** Checks one delivery. If it is not on the ring of its send, a property other than causality is violated. */
    static void check(final TraceEvent event, final CheckReport report) {
        final Message message = event.message;
        if (!event.isFirstDelivery()
                || (message.previousOwn == null && message.prefixSeen == 0)
                || event.configuration == null
                || event.configuration.regular != message.ring) {
            return;
        }
        report.exercised(EvsProperty.CAUSAL_ORDER);
        final boolean lacksOwn = message.previousOwn != null && !message.previousOwn.isDeliveredBy(event);
        final Message missing = lacksOwn
                ? message.previousOwn
                : event.prefixBefore < message.prefixSeen ? message.ring.sentAt(event.prefixBefore) : null;
        if (missing != null) {
            report.broken(
                    EvsProperty.CAUSAL_ORDER,
                    lacksOwn
                            ? "delivered before its sender's previous message"
                            : "delivered before a message that its sender had already delivered",
                    missing.send,
                    event,
                    missing.deliveryAt(event.process));
        }
    }
}
