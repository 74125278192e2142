package org.gatun.engine.service;

/** Thrown when a service cannot start. The engine exits with the exception's message. */
public final class ServiceStartException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ServiceStartException(final String message) {
        super(message);
    }
}
