package org.gatun.sim.network;

/** A UDP payload with its link, its claimed source node and its destination node, and the subnets of their addresses. */
@SuppressWarnings("ArrayRecordComponent") // Never compared or hashed.
public record Datagram(int link, int from, int to, byte[] bytes, int fromSubnet, int toSubnet) {
    /** The UDP payload that fits the MTU of Ethernet. knet, unlike {@code udpu}, forbids IP fragmentation. */
    public static final int PAYLOAD_MAX = 1472;

    /** Creates a datagram between the addresses that the nodes start with. */
    public Datagram(final int link, final int from, final int to, final byte[] bytes) {
        this(link, from, to, bytes, 0, 0);
    }
}
