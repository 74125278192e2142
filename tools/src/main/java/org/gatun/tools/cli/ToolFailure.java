package org.gatun.tools.cli;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.Locale;
import org.gatun.client.CsException;
import org.gatun.engine.config.parser.FileErrorFormatter;
import org.gatun.ipc.api.CsError;
import org.gatun.tools.health.ClusterHealth;

/** Terminates a tool with a message on standard error and an exit status. */
public final class ToolFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;

    public ToolFailure(final int status, final String message) {
        super(message, null, false, false);
        this.status = status;
    }

    /** Creates a failure with exit status 1. */
    public ToolFailure(final String message) {
        this(1, message);
    }

    /**
     * Creates a connection failure. The message matches the C tool's, for scripts, and a line of advice is added if no
     * engine is running.
     */
    public ToolFailure(final String message, final CsException e) {
        this(isEngineDown(e) ? message + '\n' + ClusterHealth.ENGINE_DOWN : message);
    }

    /** Terminates a tool that has already printed its output. */
    public static ToolFailure silent(final int status) {
        return new ToolFailure(status, null);
    }

    /** Creates a connection failure whose message ends with the error's number. */
    public static ToolFailure withCode(final String message, final CsException e) {
        return new ToolFailure(message + connectionError(e).code(), e);
    }

    /** Creates a connection failure whose message ends with the error's symbol. */
    public static ToolFailure withSymbol(final String message, final CsException e) {
        return new ToolFailure(message + connectionError(e).symbol(), e);
    }

    /** Returns whether a connection failed because no engine is running. */
    public static boolean isEngineDown(final CsException e) {
        return connectionError(e) == CsError.LIBRARY;
    }

    /** Fails with exit status 1 and the message followed by the error's symbol, unless the error is {@code OK}. */
    public static void check(final CsError error, final String message) {
        if (error != CsError.OK) {
            throw new ToolFailure(message + error.symbol());
        }
    }

    public int status() {
        return status;
    }

    /** Returns the C library's {@code strerror} text for a file error. */
    public static String reason(final IOException e) {
        return e instanceof FileSystemException
                ? FileErrorFormatter.reason(e)
                : String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the error of a failed connection as the C libraries report it, which is LIBRARY if no engine is running.
     */
    private static CsError connectionError(final CsException e) {
        return e.error() == CsError.NOT_EXIST ? CsError.LIBRARY : e.error();
    }
}
