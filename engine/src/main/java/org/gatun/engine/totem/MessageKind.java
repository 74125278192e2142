package org.gatun.engine.totem;

/** The delivery and packing requirements of a message. Messages of all kinds share one total order. */
public enum MessageKind {
    /**
     * The message is delivered as soon as all earlier messages have been delivered. It may share a packet with other
     * messages.
     */
    AGREED,
    /**
     * Like {@link #AGREED}, but always starts a new packet and is fragmented only if it exceeds one. A receiver drops a
     * sender's packets up to the end of a broken fragment chain, and such a message is never among them.
     */
    NEW_PACKET,
    /**
     * The message is delivered only once all members are known to have received it. Behaves like {@link #AGREED} unless
     * every member supports safe delivery.
     */
    SAFE
}
