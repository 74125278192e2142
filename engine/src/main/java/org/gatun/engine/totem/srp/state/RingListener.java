package org.gatun.engine.totem.srp.state;

import org.gatun.engine.totem.PacketListener;

/** Receives the ring's packets and events on behalf of the process group layer. Called on the ring thread. */
public interface RingListener extends PacketListener {

    /** Called when a token has been accepted. Packets to be sent during this visit must be committed now. */
    void onTokenReceived();
}
