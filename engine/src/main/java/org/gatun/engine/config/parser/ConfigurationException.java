package org.gatun.engine.config.parser;

/** Thrown when the configuration is invalid. The message tells the operator what is wrong and where. */
public final class ConfigurationException extends Exception {
    /** Exit status for invalid logging settings. */
    public static final int EXIT_LOGGING = 7;
    /** Exit status for a file that cannot be read, parsed or accepted. */
    public static final int EXIT_CONFIGURATION = 8;
    /** Exit status for a missing state directory. */
    public static final int EXIT_STATE_DIRECTORY = 16;
    /** Exit status for settings with which a service cannot start. */
    public static final int EXIT_SERVICE = 20;

    private static final long serialVersionUID = 1L;

    private final int exitStatus;

    /** Creates an exception with the status {@link #EXIT_CONFIGURATION}. */
    public ConfigurationException(final String message) {
        this(EXIT_CONFIGURATION, message);
    }

    /** Creates an exception with the status that the daemon exits with if it occurs at startup. */
    public ConfigurationException(final int exitStatus, final String message) {
        super(VisibleText.of(message));
        this.exitStatus = exitStatus;
    }

    /** Returns the status that the daemon exits with if this exception occurs at startup. */
    public int exitStatus() {
        return exitStatus;
    }
}
