package org.gatun.test.hosts;

import java.util.SplittableRandom;

/**
 * One directed link of the fault-injecting switch. Each link has its own random generator, so its faults depend only on
 * the seed and on its own frames.
 *
 * <p>Any thread may set the faults. Everything else is confined to the switch thread.
 */
final class FaultLink {
    private static final int ETHERNET_HEADER = 14;

    private final SplittableRandom random;
    private final FaultLinkCounters counters = new FaultLinkCounters();
    private volatile LinkFaults faults = LinkFaults.NONE;
    private boolean affected;
    private int copies;
    private int corruptBit;

    FaultLink(final long seed) {
        random = new SplittableRandom(seed);
    }

    FaultLinkCounters counters() {
        return counters;
    }

    LinkFaults faults() {
        return faults;
    }

    void setFaults(final LinkFaults next) {
        faults = next;
    }

    /**
     * Chooses the faults for one frame. Afterwards, {@link #copies} is the number of copies to forward (0 to 2), and
     * {@link #corruptBit} is the bit to flip, or negative for none.
     *
     * @param laterFragment true for an IP fragment other than the first. It is never corrupted, because the UDP
     *     checksum misses some two-bit errors
     */
    void decide(final int frameLength, final int etherType, final boolean laterFragment) {
        final LinkFaults now = faults;
        copies = 0;
        corruptBit = -1;
        affected = now.etherType() == LinkFaults.ANY || now.etherType() == etherType;
        if (!affected) {
            copies = 1;
        } else if (now.cut()) {
            counters.addCut();
        } else if (now.mtu() > 0 && frameLength - ETHERNET_HEADER > now.mtu()) {
            counters.addOversized();
        } else if (happens(now.loss())) {
            counters.addLost();
        } else {
            copies = 1;
            if (happens(now.duplicate())) {
                counters.addDuplicated();
                copies = 2;
            }
            if (happens(now.corrupt()) && !laterFragment) {
                counters.addCorrupted();
                corruptBit = random.nextInt(ETHERNET_HEADER * 8, frameLength * 8);
            }
        }
    }

    int copies() {
        return copies;
    }

    int corruptBit() {
        return corruptBit;
    }

    /** Returns a random delay for one copy of the frame in nanoseconds, or 0 to forward it immediately. */
    long nextDelayNs() {
        final LinkFaults now = faults;
        if (!affected) {
            return 0;
        }
        long delay = now.delayNs();
        if (now.jitterNs() > 0) {
            delay += random.nextLong(now.jitterNs() + 1);
        }
        if (now.reorderNs() > 0 && happens(now.reorder())) {
            counters.addReordered();
            delay += 1 + random.nextLong(now.reorderNs());
        }
        return delay;
    }

    private boolean happens(final double probability) {
        return probability > 0 && random.nextDouble() < probability;
    }
}
