package org.gatun.replica.port;

/** Stops a replica for a reason that an operator can act on. The message says how. */
public final class ReplicaFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ReplicaFailure(final String message, final Throwable cause) {
        super(message, cause);
    }

    /** Checks an invariant of the protocol. A replica that has broken one must not vote again. */
    public static void check(final boolean holds, final String invariant) {
        if (!holds) {
            throw new IllegalStateException("broken invariant: " + invariant);
        }
    }
}
