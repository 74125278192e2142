package org.gatun.engine.totem.srp.state;

import java.lang.foreign.Arena;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.function.LongToIntFunction;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.TransportControl;

/**
 * The dependencies and options of a ring, apart from its Totem parameters.
 *
 * @param arena owns the ring's native memory and must be closed only after the ring's last use
 * @param random returns a number from 0 to its argument. Used for the delays before joins and probes, the incarnation
 *     number, and ring sequence numbers that cannot be persisted.
 * @param firstSeq returns where message, token and probe sequence numbers begin, given the ring sequence number.
 *     Must be 0 for compatibility with corosync. Tests use other values, the same on all nodes, to start near a wrap-around.
 * @param smallRingMax the largest ring whose members multicast their skips and acknowledgements. Must be the same on all nodes:
 *     {@link #SMALL_RING_MAX}, or less in tests.
 * @param network the management side of the transport
 * @param capabilities the extensions that this node offers. With none, its frames are those of C corosync.
 * @param exitNotice the notice that will be sent when this engine has exited, or {@code null} if none will be
 */
public record RingOptions(
        Arena arena,
        IntUnaryOperator random,
        LongToIntFunction firstSeq,
        int smallRingMax,
        TransportControl network,
        Set<ProtocolExtension> capabilities,
        ExitNotice exitNotice) {
    /** Multicasts from all to all save a delay, but their datagrams grow with the square of the members. */
    public static final int SMALL_RING_MAX = 5;
}
