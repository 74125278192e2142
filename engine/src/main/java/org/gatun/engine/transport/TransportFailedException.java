package org.gatun.engine.transport;

/** A fatal transport error: no interface has the bind address at startup, or a socket cannot be created. */
public final class TransportFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public TransportFailedException(final String message) {
        super(message);
    }
}
