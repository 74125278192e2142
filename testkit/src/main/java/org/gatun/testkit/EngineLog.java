package org.gatun.testkit;

import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.Queue;
import org.gatun.engine.log.Loggers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.Level;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.SubstituteLogger;

/** Keeps the last lines that a cluster's engines log above level debug, without initializing SLF4J. Thread-safe. */
@SuppressWarnings("serial") // Never serialized.
final class EngineLog extends EventRecordingLogger {
    private static final int LINES_MAX = 100;
    private static final ScopedValue<Logger> CURRENT = ScopedValue.newInstance();

    private final Queue<String> lines = new ArrayDeque<>();

    /** Passes the lines of all other threads to SLF4J, because the JVM may also run an embedded engine. */
    public static final class Provider implements Loggers.Provider {
        @Override
        public Logger getLogger(final String name) {
            return (Logger) Proxy.newProxyInstance(
                    Logger.class.getClassLoader(),
                    new Class<?>[] {Logger.class},
                    (_, method, arguments) -> method.invoke(
                            CURRENT.isBound() ? CURRENT.get() : LoggerFactory.getLogger(name), arguments));
        }
    }

    EngineLog() {
        super(new SubstituteLogger("engine", null, true), null);
    }

    /** Runs the engines, and keeps their lines unless the user has turned the log on. */
    void capture(final Runnable engines) {
        if (Boolean.getBoolean("gatun.testkit.log")) {
            engines.run();
        } else {
            ScopedValue.where(CURRENT, this).run(engines);
        }
    }

    @Override
    public boolean isTraceEnabled() {
        return false;
    }

    @Override
    public boolean isDebugEnabled() {
        return false;
    }

    @Override
    protected synchronized void handleNormalizedLoggingCall(
            final Level level,
            final Marker marker,
            final String text,
            final Object[] arguments,
            final Throwable cause) {
        lines.add(
                level + " " + MessageFormatter.basicArrayFormat(text, arguments) + (cause == null ? "" : ": " + cause));
        if (lines.size() > LINES_MAX) {
            lines.remove();
        }
    }

    /** Adds the lines to a test's failure, as a suppressed exception. */
    synchronized void attachTo(final Throwable failure) {
        if (!lines.isEmpty()) {
            failure.addSuppressed(
                    new AssertionError("the last log lines of all engines:\n" + String.join("\n", lines)));
        }
    }
}
