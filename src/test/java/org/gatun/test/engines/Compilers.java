package org.gatun.test.engines;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/** The compilers of the Gatun engines in one trial of a campaign. */
public enum Compilers {
    /** The flags of the launcher, on a ring that is old enough to run the code of C2. */
    SHIPPED(Duration.ofSeconds(20)),
    /** Cheaper, because C2 of many engines occupies all CPUs for a while. */
    C1_ONLY(Duration.ZERO);

    /** A prime, so that the shipped flags meet every scenario and ring size. */
    private static final int PERIOD = 13;

    private static final Set<Integer> SHIPPED_SEEDS = Set.of(1, 4, 8, 11);

    private final Duration ringAge;

    Compilers(final Duration ringAge) {
        this.ringAge = ringAge;
    }

    /** Returns the shipped flags for at least one of any four consecutive seeds. */
    public static Compilers ofSeed(final long seed) {
        return SHIPPED_SEEDS.contains(Math.floorMod(seed, PERIOD)) ? SHIPPED : C1_ONLY;
    }

    /** Takes effect at the next start of each engine. */
    public void applyTo(final Cluster cluster) {
        if (this == C1_ONLY) {
            cluster.engines().forEach(engine -> engine.setJvmOptions("-XX:TieredStopAtLevel=1"));
        }
    }

    /** Waits until a ring that has just formed is old enough for its first fault. */
    public void awaitRingAge() {
        final long endNs = System.nanoTime() + ringAge.toNanos();
        while (endNs - System.nanoTime() > 0) {
            LockSupport.parkNanos(endNs - System.nanoTime());
        }
    }
}
