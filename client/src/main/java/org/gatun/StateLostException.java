package org.gatun;

import org.gatun.ipc.api.CsError;

/**
 * Thrown when a {@link Replica} has no state that is known to contain every committed command: at the first start, or
 * after too many replicas were restarted. Calls keep failing until the application makes a choice on any one replica;
 * see {@link Replica#initialize} and {@link Replica#recoverFromSurvivor}. The error code is NOT_EXIST.
 */
public final class StateLostException extends GatunException {
    private static final long serialVersionUID = 1L;

    /** Whether some replica still has a state. */
    private final boolean hasSurvivor;

    /** Creates an exception with a description of what is missing. */
    public StateLostException(final String message, final boolean hasSurvivor) {
        super(message, CsError.NOT_EXIST);
        this.hasSurvivor = hasSurvivor;
    }

    /** Returns whether some replica still has a state, which may lack the latest commands. */
    public boolean hasSurvivor() {
        return hasSurvivor;
    }
}
