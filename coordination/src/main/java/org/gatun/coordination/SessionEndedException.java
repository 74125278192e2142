package org.gatun.coordination;

import org.gatun.GatunException;
import org.gatun.ipc.api.CsError;

/**
 * Thrown for a write whose {@link StoreSession} has ended, or whose {@linkplain Store#whileHeld lock} is no longer held.
 * The write has changed nothing. The error code is CONTEXT_NOT_FOUND.
 */
public final class SessionEndedException extends GatunException {
    private static final long serialVersionUID = 1L;

    SessionEndedException(final String message) {
        super(message, CsError.CONTEXT_NOT_FOUND);
    }
}
