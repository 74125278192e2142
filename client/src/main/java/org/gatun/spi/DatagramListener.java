package org.gatun.spi;

import java.nio.ByteBuffer;
import org.gatun.GroupListener;
import org.gatun.Member;

/**
 * A listener that needs a Gatun engine on its node. Its group is a {@link DatagramGroup}, and it receives no message
 * from beyond a gap: of the messages that two members receive in one view, those of one are a prefix of the other's.
 * With another engine, a join fails with NOT_SUPPORTED, and a reconnection closes the group with that error.
 */
public interface DatagramListener extends GroupListener {
    /**
     * Called for each datagram that a member has sent to this node.
     *
     * @param datagram an array-backed buffer, which the listener may keep or modify
     */
    void onDatagram(Member from, ByteBuffer datagram);

    /**
     * Called when the ring's regular configuration ends. The remaining messages of that ring are discarded. The next
     * call other than {@link #onDatagram} is {@link #onDisconnect} or {@link #onView}, even if the members are the same.
     */
    void onRingEnd();
}
