package org.gatun.engine;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.runtime.logging.LogCatalogEntry;
import org.slf4j.LoggerFactory;

/** Captures a subsystem's log output for a test, diverting it from all other appenders. Not thread-safe. */
public final class LogCapture implements AutoCloseable {
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final Logger logger;
    private final Level before;

    public LogCapture(final String subsystem) {
        logger = (Logger) LoggerFactory.getLogger(Loggers.name(subsystem));
        before = logger.getLevel();
        logger.setLevel(Level.INFO);
        logger.setAdditive(false);
        lines.start();
        logger.addAppender(lines);
    }

    /** Returns the messages logged since the last call, each prefixed with its level. */
    public List<String> take() {
        final List<String> taken = lines.list.stream()
                .map(event -> event.getLevel() + " " + event.getFormattedMessage())
                .toList();
        lines.list.clear();
        return taken;
    }

    /** Returns the catalog id and fields of each message logged since the last call that has an id. */
    public List<String> takeIds() {
        final List<String> taken = lines.list.stream()
                .map(event ->
                        LogCatalogEntry.of(event.getMessage(), event.getArgumentArray(), event.getKeyValuePairs()))
                .filter(Objects::nonNull)
                .map(match -> match.message().id()
                        + match.fields().entrySet().stream()
                                .map(field -> " " + field.getKey().name() + "=" + field.getValue())
                                .collect(Collectors.joining()))
                .toList();
        lines.list.clear();
        return taken;
    }

    /**
     * Like {@link #takeIds()}, but returns only the messages with this id.
     *
     * @throws IllegalArgumentException if the catalog has no such id
     */
    public List<String> takeIds(final String id) {
        if (LogCatalogEntry.byId(id) == null) {
            throw new IllegalArgumentException("unknown message id: " + id);
        }
        return takeIds().stream()
                .filter(message -> message.split(" ")[0].equals(id))
                .toList();
    }

    @Override
    public void close() {
        logger.detachAppender(lines);
        logger.setLevel(before);
        logger.setAdditive(true);
    }
}
