package org.gatun.engine.transport.knet.link;

/** Spreads timers that would otherwise expire together. Stateless, deterministic and thread-safe. */
public final class Jitter {
    /** 2^64 divided by the golden ratio, the multiplier of Fibonacci hashing. */
    private static final long MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;

    private Jitter() {}

    /** Returns a pseudorandom time from 0 to a quarter of {@code delayNs}, which must not be negative. */
    public static long of(final long delayNs, final long seed) {
        final long hash = seed * MULTIPLIER;
        return Math.unsignedMultiplyHigh((hash ^ hash >>> Integer.SIZE) * MULTIPLIER, delayNs / 4);
    }
}
