package org.gatun.sim;

import java.util.Arrays;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Counts simulated faults by kind. Not thread-safe. */
public final class FaultCounts {
    private final long[] counts = new long[SimFault.values().length];

    void count(final SimFault fault) {
        counts[fault.ordinal()]++;
    }

    public void add(final FaultCounts other) {
        for (int i = 0; i < counts.length; i++) {
            counts[i] += other.counts[i];
        }
    }

    /** Returns the number of injected faults, excluding side effects of other faults. */
    public long total() {
        return injected(true) + injected(false);
    }

    /**
     * Returns the number of injected single-frame faults if {@code ofFrames} is true, or else of injected node and link
     * faults.
     */
    public long injected(final boolean frameFaults) {
        long sum = 0;
        for (final SimFault fault : SimFault.values()) {
            sum += fault.isFrameFault() == frameFaults && !fault.isConsequence() ? of(fault) : 0;
        }
        return sum;
    }

    public long of(final SimFault fault) {
        return counts[fault.ordinal()];
    }

    /** Returns one line each for node and link faults, frame faults, and side effects. */
    @Override
    public String toString() {
        return String.format(
                "node and link faults: %d (%s)%nframe faults: %d (%s)%neffects: %s%n",
                injected(false),
                kinds(fault -> !fault.isFrameFault()),
                injected(true),
                kinds(fault -> fault.isFrameFault() && !fault.isConsequence()),
                kinds(SimFault::isConsequence));
    }

    private String kinds(final Predicate<SimFault> chosen) {
        return Arrays.stream(SimFault.values())
                .filter(chosen)
                .map(fault -> fault + " " + of(fault))
                .collect(Collectors.joining(", "));
    }
}
