package org.gatun.test.hosts;

import java.util.Arrays;
import java.util.stream.Collectors;

/**
 * The faults of one directed link of a {@link SwitchedNetwork}. They have the names and meanings of the simulator's
 * faults. Probabilities range from 0 to 1 and apply independently to each frame. A level of 0 is no fault. Immutable.
 */
public final class LinkFaults {
    /** Wildcard EtherType that matches all frames. */
    public static final int ANY = 0;
    /** The EtherType of IPv4. Its faults also apply to ARP. */
    public static final int IPV4 = 0x0800;
    /** The EtherType of IPv6. */
    public static final int IPV6 = 0x86DD;

    /** A link without faults. */
    public static final LinkFaults NONE = new LinkFaults(new double[Level.values().length], ANY);

    /** The arguments of the switch's {@code link} command, in order. */
    private enum Level {
        CUT,
        LOSS,
        BURSTS,
        MTU_BLACK_HOLE,
        DUPLICATION,
        CORRUPTION,
        DELAY_NS,
        JITTER_NS,
        REORDERING,
        REORDERING_NS
    }

    private final double[] levels;
    private final int etherType;

    private LinkFaults(final double[] levels, final int etherType) {
        this.levels = levels;
        this.etherType = etherType;
    }

    /** Drops all frames. */
    public LinkFaults withCut(final boolean dropAll) {
        return with(Level.CUT, dropAll ? 1 : 0);
    }

    /** Drops frames at random. */
    public LinkFaults withLoss(final double probability) {
        return with(Level.LOSS, probability);
    }

    /** Drops this many consecutive frames, then passes three times as many. Links to one host count together. */
    public LinkFaults withBursts(final int frames) {
        return with(Level.BURSTS, frames);
    }

    /** Silently drops IP packets that are longer than this. */
    public LinkFaults withMtuBlackHole(final int bytes) {
        return with(Level.MTU_BLACK_HOLE, bytes);
    }

    /** Forwards some frames twice. */
    public LinkFaults withDuplication(final double probability) {
        return with(Level.DUPLICATION, probability);
    }

    /** Flips one bit of some frames. */
    public LinkFaults withCorruption(final double probability) {
        return with(Level.CORRUPTION, probability);
    }

    /** Delays every frame by the same time. */
    public LinkFaults withDelay(final long ns) {
        return with(Level.DELAY_NS, ns);
    }

    /** Delays each frame by a random time up to this, and preserves the order. */
    public LinkFaults withJitter(final long maxNs) {
        return with(Level.JITTER_NS, maxNs);
    }

    /** Delays some frames by a random time up to {@code maxNs}, so that later frames overtake them. */
    public LinkFaults withReordering(final double probability, final long maxNs) {
        return with(Level.REORDERING, probability).with(Level.REORDERING_NS, maxNs);
    }

    /** Returns a copy whose faults apply only to frames of an EtherType: {@link #IPV4}, {@link #IPV6} or {@link #ANY}. */
    public LinkFaults withOnly(final int type) {
        return new LinkFaults(levels, type);
    }

    private LinkFaults with(final Level level, final double value) {
        final double[] changed = levels.clone();
        changed[level.ordinal()] = value;
        return new LinkFaults(changed, etherType);
    }

    boolean appliesTo(final int type) {
        return etherType == ANY || etherType == type;
    }

    /** Returns the levels as the switch reads them: whole numbers have no fraction or exponent. */
    String arguments() {
        return Arrays.stream(levels)
                .mapToObj(level -> level == (long) level ? Long.toString((long) level) : Double.toString(level))
                .collect(Collectors.joining(" "));
    }
}
