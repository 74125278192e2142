package org.gatun.engine.totem;

/** What a message asks of the ring. All messages are delivered in one order. */
public enum MessageKind {
    /** To be delivered as soon as everything before it has been; shares packets with others. */
    AGREED,
    /**
     * The same, but it begins a packet, and goes on into the next only where it is longer. A receiver drops a sender's
     * packets up to the end of a broken chain of fragments; such a message is never among them.
     */
    APART,
    /**
     * To be delivered when all members are known to have it, where all of them deliver such messages so; else as {@link
     * #AGREED}.
     */
    SAFE
}
