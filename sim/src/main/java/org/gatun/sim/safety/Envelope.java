package org.gatun.sim.safety;

import java.util.List;
import org.gatun.sim.network.FaultyNetwork;
import org.gatun.sim.plan.Fault;

/**
 * The networks that Gatun supports: 10 Mbit/s for up to 32 nodes, 100 Mbit/s for more, and a token rotation below an
 * eighth of the token timeout, queueing included.
 */
public final class Envelope {
    private static final int SMALL_RING = 32;
    private static final int ROTATIONS_PER_TIMEOUT = 8;

    private Envelope() {}

    /** Returns the lowest supported line rate, in kbit/s. */
    public static int minKbitPerS(final int nodes) {
        return nodes <= SMALL_RING ? 10_000 : 100_000;
    }

    /** Returns true if a network is supported while it has all these faults at once. */
    static boolean contains(final List<Fault> faults, final int nodes, final int tokenMs) {
        return faults.stream().allMatch(fault -> kbitPerS(fault) >= minKbitPerS(nodes))
                && ROTATIONS_PER_TIMEOUT * rotationMs(faults) < tokenMs;
    }

    /** Returns the longest time that faults can add to a token rotation in any ring. */
    static long rotationMs(final List<Fault> faults) {
        return faults.stream().mapToLong(fault -> hops(fault) * delayMs(fault)).sum();
    }

    /** A limit on packets counts with those of 125 bytes, which is about the length of a token or a probe. */
    private static int kbitPerS(final Fault fault) {
        return switch (fault.kind()) {
            case LINE_RATE, SLOW_INTERFACE, PORT_BYTE_RATE, PORT_PACKET_RATE -> fault.level();
            default -> Integer.MAX_VALUE;
        };
    }

    /** Returns the longest delay of one datagram, with full queues. */
    private static long delayMs(final Fault fault) {
        return switch (fault.kind()) {
            case DELAY, JITTER, LONG_PACKET_DELAY, SHORT_PACKET_DELAY -> fault.level();
            case REORDERING -> FaultyNetwork.holdBackMs(fault);
            case LINE_RATE, SLOW_INTERFACE -> Math.ceilDiv(FaultyNetwork.QUEUE_BYTES * Byte.SIZE, fault.level());
            case PORT_BYTE_RATE -> Math.ceilDiv(fault.size() * Byte.SIZE, fault.level());
            case PORT_PACKET_RATE -> Math.ceilDiv(fault.size() * 1000, fault.level());
            default -> 0;
        };
    }

    /** Returns how many of a fault's paths one rotation can take. The token enters and leaves each node once. */
    private static long hops(final Fault fault) {
        final long senders =
                fault.paths().stream().map(Fault.Path::from).distinct().count();
        final long receivers =
                fault.paths().stream().map(Fault.Path::to).distinct().count();
        final long hops = Math.min(senders, receivers);
        return fault.culprits().isEmpty()
                ? hops
                : Math.min(hops, 2L * fault.culprits().size());
    }
}
