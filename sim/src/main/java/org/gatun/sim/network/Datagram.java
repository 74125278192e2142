package org.gatun.sim.network;

/** A UDP payload with its link, its claimed source node and its destination node. */
@SuppressWarnings("ArrayRecordComponent") // Never compared or hashed.
public record Datagram(int link, int from, int to, byte[] bytes) {
    /** The UDP payload that fits the MTU of Ethernet. knet, unlike {@code udpu}, forbids IP fragmentation. */
    public static final int PAYLOAD_MAX = 1472;
}
