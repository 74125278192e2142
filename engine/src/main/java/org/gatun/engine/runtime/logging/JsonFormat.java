package org.gatun.engine.runtime.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.encoder.JsonEscapeUtil;
import java.time.Instant;
import org.gatun.engine.config.LogPriority;

/**
 * Formats a log line as one JSON object. A message that {@link LogMessage} knows also gets its id, fields and help text.
 *
 * <pre>
 *   {"time":"2025-11-22T21:59:41.123Z","node":"alpha","pid":4711,"priority":"warning","subsystem":"TOTEM",
 *    "text":"Token has not been received in 2250 ms","id":"token-late","fields":{"ms":2250},"help":"The token is …"}
 * </pre>
 *
 * <p>An exception gets a separate property. Immutable.
 *
 * @param node the name of this node
 */
record JsonFormat(String node) {
    private static final long PID = ProcessHandle.current().pid();

    String line(final ILoggingEvent event, final LogPriority priority) {
        final String text = event.getFormattedMessage();
        final StringBuilder line = new StringBuilder(300).append('{');
        append(line, "time", Instant.ofEpochMilli(event.getTimeStamp()).toString());
        append(line.append(','), "node", node);
        line.append(",\"pid\":").append(PID);
        append(line.append(','), "priority", priority.label());
        append(line.append(','), "subsystem", LineFormat.subsystem(event));
        append(line.append(','), "text", text);
        if (event.getThrowableProxy() != null) {
            append(line.append(','), "exception", ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
        final LogMessage.Match found =
                LogMessage.of(event.getMessage(), event.getArgumentArray(), event.getKeyValuePairs());
        if (found != null) {
            append(line.append(','), "id", found.message().id());
            line.append(",\"fields\":{");
            found.fields().forEach((field, value) -> {
                append(line, field, value);
                line.append(',');
            });
            line.setLength(line.length() - (found.fields().isEmpty() ? 0 : 1));
            append(line.append("},"), "help", found.message().help());
        }
        return line.append('}').toString();
    }

    private static void append(final StringBuilder line, final LogMessage.LogField field, final String value) {
        switch (field.kind()) {
            case TEXT -> append(line, field.name(), value);
            case NUMBER -> line.append('"').append(field.name()).append("\":").append(value);
            case NUMBERS ->
                line.append('"')
                        .append(field.name())
                        .append("\":[")
                        .append(value.replace(' ', ','))
                        .append(']');
        }
    }

    private static void append(final StringBuilder line, final String name, final String value) {
        line.append('"')
                .append(name)
                .append("\":\"")
                .append(JsonEscapeUtil.jsonEscapeString(value))
                .append('"');
    }
}
