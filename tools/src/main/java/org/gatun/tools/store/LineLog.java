package org.gatun.tools.store;

import java.time.temporal.ChronoUnit;
import java.util.logging.ConsoleHandler;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.gatun.GatunException;
import org.gatun.client.CsException;
import org.gatun.tools.text.TerminalText;

/** Writes the log of the library to standard error, with one line for each record. Thread-safe. */
final class LineLog extends Formatter {
    private LineLog() {}

    static void install() {
        disable();
        final Handler handler = new ConsoleHandler();
        handler.setFormatter(new LineLog());
        Logger.getLogger("").addHandler(handler);
    }

    static void disable() {
        LogManager.getLogManager().reset();
    }

    static void setLevel(final Level level) {
        Logger.getLogger("").setLevel(level);
    }

    static void info(final String message) {
        Logger.getLogger("").info(message);
    }

    /** Removes the code that ends the message of a {@link GatunException}, which adds nothing for an operator. */
    static String withoutCode(final String message) {
        return message.replaceAll(": CS_ERR_\\w+ \\(error=\\d+\\)", "");
    }

    /** Returns the message of an exception, and what its causes add to it. */
    static String describe(final Throwable failure) {
        return withCauses(
                failure instanceof GatunException ? failure.getMessage() : failure.toString(), failure.getCause());
    }

    /** Appends what a chain of exceptions, which may be null, adds to a message. */
    private static String withCauses(final String message, final Throwable first) {
        String text = message;
        for (Throwable cause = first; cause != null && !(cause instanceof CsException); cause = cause.getCause()) {
            if (cause.getMessage() == null || !text.contains(withoutCode(cause.getMessage()))) {
                text += ": " + cause;
            }
        }
        return withoutCode(text);
    }

    @Override
    public String format(final LogRecord entry) {
        final String text = withCauses(formatMessage(entry), entry.getThrown());
        final String level = entry.getLevel().equals(Level.SEVERE)
                ? "ERROR"
                : entry.getLevel().getName();
        return entry.getInstant().truncatedTo(ChronoUnit.MILLIS) + " " + level + " " + TerminalText.printable(text)
                + "\n";
    }
}
