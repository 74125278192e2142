package org.gatun.client;

import org.gatun.ipc.api.CsError;

/** Thrown by the low-level client API when connecting fails, or when a call that returns a value fails. */
public sealed class CsException extends Exception permits MessageReader.MalformedException {
    private static final long serialVersionUID = 1L;

    private final CsError error;

    /**
     * Creates an exception for a failed call.
     *
     * @param operation the name of the call
     */
    public CsException(final String operation, final CsError error) {
        super(operation + ": " + error.symbol() + " (error=" + error.code() + ")");
        this.error = error;
    }

    /**
     * Creates an exception for a failed connection attempt. The error is TRY_AGAIN if the engine is starting, ACCESS if
     * permission is denied, or LIBRARY if no engine is running.
     */
    public CsException(final CsError error, final Exception cause) {
        super(error.symbol() + " (error=" + error.code() + "): " + cause.getMessage(), cause);
        this.error = error;
    }

    /** Returns the error code that the C libraries return for this failure, which is never OK. */
    public CsError error() {
        return error;
    }
}
