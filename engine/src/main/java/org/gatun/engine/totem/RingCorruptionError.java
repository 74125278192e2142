package org.gatun.engine.totem;

/**
 * A fatal error: the ring's internal state is corrupt, regardless of which caller exposed it. Must only be caught to
 * terminate the engine, because a node that continued would send wrong data that its peers cannot detect.
 */
public final class RingCorruptionError extends Error {
    private static final long serialVersionUID = 1;

    public RingCorruptionError(final RuntimeException cause) {
        super("the ring state is inconsistent: " + cause, cause);
    }
}
