package org.gatun.test.hosts;

/**
 * The faults injected on one directed link. Probabilities range from 0 to 1 and apply independently to each frame and
 * link. Immutable.
 *
 * @param loss probability that a frame is lost
 * @param duplicate probability that a frame arrives twice
 * @param reorder probability that a frame is delayed by up to {@code reorderNs}, so that later frames overtake it
 * @param corrupt probability that one bit of a frame is flipped
 * @param delayNs delay of every frame, in nanoseconds
 * @param jitterNs maximum additional delay in nanoseconds, uniformly distributed
 * @param reorderNs maximum delay of a reordered frame, in nanoseconds
 * @param mtu size of the largest IP packet that is forwarded, in bytes, or 0 for no limit
 * @param cut true to drop all frames
 * @param etherType the frames that the faults apply to: {@link #IPV4}, {@link #IPV6} or {@link #ANY}
 */
public record LinkFaults(
        double loss,
        double duplicate,
        double reorder,
        double corrupt,
        long delayNs,
        long jitterNs,
        long reorderNs,
        int mtu,
        boolean cut,
        int etherType) {

    /** Wildcard EtherType that matches all frames. */
    public static final int ANY = 0;
    /** The EtherType of IPv4. */
    public static final int IPV4 = 0x0800;
    /** The EtherType of IPv6. */
    public static final int IPV6 = 0x86DD;

    private static final long REORDER_NS = 2_000_000;

    /** A link without faults. */
    public static final LinkFaults NONE = new LinkFaults(0, 0, 0, 0, 0, 0, REORDER_NS, 0, false, ANY);

    public LinkFaults withLoss(final double probability) {
        return new LinkFaults(
                probability, duplicate, reorder, corrupt, delayNs, jitterNs, reorderNs, mtu, cut, etherType);
    }

    public LinkFaults withDuplicate(final double probability) {
        return new LinkFaults(loss, probability, reorder, corrupt, delayNs, jitterNs, reorderNs, mtu, cut, etherType);
    }

    public LinkFaults withReorder(final double probability, final long maxDelayNs) {
        return new LinkFaults(
                loss, duplicate, probability, corrupt, delayNs, jitterNs, maxDelayNs, mtu, cut, etherType);
    }

    public LinkFaults withCorrupt(final double probability) {
        return new LinkFaults(loss, duplicate, reorder, probability, delayNs, jitterNs, reorderNs, mtu, cut, etherType);
    }

    public LinkFaults withDelay(final long eachNs, final long jitter) {
        return new LinkFaults(loss, duplicate, reorder, corrupt, eachNs, jitter, reorderNs, mtu, cut, etherType);
    }

    public LinkFaults withMtu(final int bytes) {
        return new LinkFaults(loss, duplicate, reorder, corrupt, delayNs, jitterNs, reorderNs, bytes, cut, etherType);
    }

    public LinkFaults withCut(final boolean dropAll) {
        return new LinkFaults(loss, duplicate, reorder, corrupt, delayNs, jitterNs, reorderNs, mtu, dropAll, etherType);
    }

    /** Returns a copy whose faults apply only to frames of the given EtherType. */
    public LinkFaults withOnly(final int type) {
        return new LinkFaults(loss, duplicate, reorder, corrupt, delayNs, jitterNs, reorderNs, mtu, cut, type);
    }
}
