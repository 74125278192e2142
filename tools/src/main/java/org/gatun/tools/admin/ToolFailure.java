package org.gatun.tools.admin;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.Locale;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;
import org.gatun.tools.observe.ClusterHealth;

/** Terminates a tool with a message on standard error and an exit status. */
final class ToolFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;
    /** The advice that is printed when {@link #isEngineDown} is true. */
    static final String NO_ENGINE_ADVICE = ClusterHealth.ENGINE_DOWN;

    private final int status;

    ToolFailure(final int status, final String message) {
        super(message, null, false, false);
        this.status = status;
    }

    /** Creates a failure with exit status 1. */
    ToolFailure(final String message) {
        this(1, message);
    }

    /**
     * Creates a connection failure. The message matches the C tool's, for scripts, and a line of advice is added if no
     * engine is running.
     */
    ToolFailure(final String message, final CsException e) {
        this(isEngineDown(e) ? message + '\n' + NO_ENGINE_ADVICE : message);
    }

    static boolean isEngineDown(final CsException e) {
        return connectionError(e) == CsError.LIBRARY;
    }

    /** Fails with exit status 1 and the message followed by the error's symbol, unless the error is {@code OK}. */
    static void check(final CsError error, final String message) {
        if (error != CsError.OK) {
            throw new ToolFailure(message + error.symbol());
        }
    }

    int status() {
        return status;
    }

    /** Returns the C library's {@code strerror} text for a file error. */
    static String reason(final IOException e) {
        if (e instanceof NoSuchFileException) {
            return "No such file or directory";
        }
        if (e instanceof AccessDeniedException) {
            return "Permission denied";
        }
        if (e instanceof final FileSystemException failure && failure.getReason() != null) {
            return failure.getReason();
        }
        return String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the error of a failed connection as the C libraries report it, which is LIBRARY if no engine is running.
     */
    static CsError connectionError(final CsException e) {
        return e.error() == CsError.NOT_EXIST ? CsError.LIBRARY : e.error();
    }
}
