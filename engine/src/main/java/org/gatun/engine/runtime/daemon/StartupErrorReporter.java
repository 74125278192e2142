package org.gatun.engine.runtime.daemon;

import java.io.PrintStream;
import java.util.function.Consumer;

/**
 * Reports startup errors that occur before logging is set up. Not thread-safe.
 *
 * @param err standard error, which may be discarded
 * @param systemLog writes a line to the system log
 */
public record StartupErrorReporter(PrintStream err, Consumer<String> systemLog) {
    /** Writes one line to standard error and the system log. */
    public void report(final String line) {
        err.println(line);
        systemLog.accept(line);
    }
}
