package org.gatun.engine.totem;

/**
 * A fatal error: the ring's internal state is corrupt, regardless of which caller exposed it. Must only be caught to
 * terminate the engine, because a node that continued would send wrong data that its peers cannot detect.
 */
public final class RingCorruptionError extends AssertionError {
    private static final long serialVersionUID = 1;

    private RingCorruptionError(final String invariant) {
        super("a ring invariant is violated: " + invariant, null);
    }

    public RingCorruptionError(final RuntimeException cause) {
        super("the ring state is inconsistent: " + cause, cause);
    }

    /**
     * Asserts an invariant of the ring, whether or not the JVM has assertions enabled. No frame from the network, however
     * forged, may be able to violate it.
     *
     * @param invariant what must hold, as a constant, so that the call does not allocate
     * @throws RingCorruptionError if it does not hold
     */
    public static void check(final boolean holds, final String invariant) {
        if (!holds) {
            throw new RingCorruptionError(invariant);
        }
    }
}
