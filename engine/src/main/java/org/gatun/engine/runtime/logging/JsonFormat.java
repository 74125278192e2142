package org.gatun.engine.runtime.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import java.io.StringWriter;
import java.time.Instant;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Formats a log line as one JSON object. A message that {@link LogCatalogEntry} knows also gets its id, fields and help
 * text.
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
    String format(final LogLine logged) {
        final ILoggingEvent event = logged.event();
        final StringWriter line = new StringWriter();
        try (JsonGenerator json = FactoryHolder.FACTORY.createGenerator(ObjectWriteContext.empty(), line)) {
            json.writeStartObject()
                    .writeStringProperty(
                            "time", Instant.ofEpochMilli(event.getTimeStamp()).toString())
                    .writeStringProperty("node", node)
                    .writeNumberProperty("pid", LogLine.PID)
                    .writeStringProperty("priority", logged.priority().label())
                    .writeStringProperty("subsystem", logged.subsystem())
                    .writeStringProperty("text", event.getFormattedMessage());
            if (event.getThrowableProxy() != null) {
                json.writeStringProperty("exception", ThrowableProxyUtil.asString(event.getThrowableProxy()));
            }
            final LogCatalogEntry.Match found =
                    LogCatalogEntry.of(event.getMessage(), event.getArgumentArray(), event.getKeyValuePairs());
            if (found != null) {
                json.writeStringProperty("id", found.message().id()).writeObjectPropertyStart("fields");
                found.fields().forEach((field, value) -> write(json.writeName(field.name()), field.kind(), value));
                json.writeEndObject()
                        .writeStringProperty("help", found.message().help());
            }
            json.writeEndObject();
        }
        return line.toString();
    }

    private static void write(final JsonGenerator json, final LogCatalogEntry.Kind kind, final String value) {
        switch (kind) {
            case TEXT -> json.writeString(value);
            case NUMBER -> json.writeNumber(value);
            case NUMBERS -> json.writeRawValue('[' + value.replace(' ', ',') + ']');
        }
    }

    /** Loads Jackson lazily, since most engines write no JSON log. */
    private static final class FactoryHolder {
        private static final JsonFactory FACTORY = new JsonFactory();
    }
}
