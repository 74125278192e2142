package org.gatun.sim;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.slf4j.LoggerFactory;

/** Turns off logging, which would flood the output of thousands of simulations. */
public final class SimLog {
    private SimLog() {}

    @SuppressWarnings("LockOnNonEnclosingClassLiteral")
    public static void off() {
        // SLF4J holds this lock while it initializes Logback, and hands substitute loggers to other threads meanwhile.
        synchronized (LoggerFactory.class) {
            ((Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME)).setLevel(Level.OFF);
        }
    }
}
