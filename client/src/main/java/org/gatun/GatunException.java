package org.gatun;

import java.util.Objects;
import org.gatun.ipc.api.CsError;
import org.jspecify.annotations.Nullable;

/** Thrown when a call fails. Carries the {@code cs_error_t} that the C libraries return for the same failure. */
public class GatunException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final CsError error;

    /**
     * Creates an exception with a cause.
     *
     * @param message a description of what failed
     */
    public GatunException(final String message, final CsError error, final @Nullable Throwable cause) {
        super(message + ": " + error.symbol() + " (error=" + error.code() + ")", cause);
        this.error = Objects.requireNonNull(error);
    }

    /** Creates an exception without a cause. */
    public GatunException(final String message, final CsError error) {
        this(message, error, null);
    }

    /** Returns the error code, which is never OK. */
    public CsError error() {
        return error;
    }
}
