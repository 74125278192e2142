package org.gatun.engine.totem.srp.state;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.totem.PacketListener;

/** Receives the ring's packets and events on behalf of the process group layer. Called on the ring thread. */
public interface RingListener extends PacketListener {

    /** Called before the ring numbers frames, with or without a token. Pending packets must be committed now. */
    void onTokenReceived();

    /** Called in place of the multicast of a new frame, by a node that is alone and keeps its frames off the network. */
    default void onWithheld(final MemorySegment segment, final long offset, final int length) {}
}
