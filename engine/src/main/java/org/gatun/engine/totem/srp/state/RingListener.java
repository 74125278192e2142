package org.gatun.engine.totem.srp.state;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.srp.buffer.FramePool.PooledFrame;

/** Receives the ring's packets and events, in ring order. Called on the ring thread. */
public interface RingListener {
    /** Delivers a packet, which is valid only during the call unless the listener retains it. */
    void onPacket(PooledFrame packet);

    /** See {@link org.gatun.engine.totem.TotemGroupListener#onUnconfirmedMessages}. */
    void onUnconfirmedMessages();

    /** See {@link org.gatun.engine.totem.TotemGroupListener#onContestedMessages}. */
    default void onContestedMessages() {}

    /** Reports a configuration change. The listener may retain the arrays. */
    void onConfigurationChange(boolean transitional, RingId ringId, int[] members, int[] left, int[] joined);

    /** Reports that the following packets belong to service synchronisation. */
    void onSynchronisation();

    /** Reports that the token has been forwarded after a token callback was requested. */
    void onTokenSent();

    /** Called before the ring numbers frames, with or without a token. Pending packets must be queued now. */
    void onTokenReceived();

    /** Called in place of the multicast of a new frame, by a node that is alone and keeps its frames off the network. */
    default void onWithheld(final MemorySegment segment, final long offset, final int length) {}

    /** Called before a token from the network is processed, so that deferred work can still use that visit. */
    default void beforeVisit() {}

    /** Called when packets have been delivered before the ring's slower sends, so that clients can be woken early. */
    default void onEarlyDelivery() {}
}
