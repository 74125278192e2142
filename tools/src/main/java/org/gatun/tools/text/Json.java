package org.gatun.tools.text;

import java.io.StringWriter;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * A JSON object under construction. Not thread-safe.
 *
 * <p>A value is another object, a boolean, a number, or a collection or stream of values. An {@link Integer} is unsigned,
 * as node ids are. A {@link Supplier} creates a large value only while it is written. Anything else becomes a
 * string.
 */
public final class Json {
    private static final JsonFactory FACTORY = new JsonFactory();

    private final Map<String, Object> properties = new LinkedHashMap<>();

    /** Adds a property, unless the value is an empty {@link Optional}, and returns this. */
    public Json put(final String name, final Object value) {
        switch (value) {
            case final Optional<?> optional -> optional.ifPresent(present -> put(name, present));
            case final Stream<?> elements -> properties.put(name, elements.toList());
            default -> properties.put(name, value);
        }
        return this;
    }

    /** Returns the text of an array. */
    public static String array(final Stream<?> elements) {
        return text(elements.toList());
    }

    /** Returns the text of this object. */
    @Override
    public String toString() {
        return text(this);
    }

    private static String text(final Object value) {
        final StringWriter text = new StringWriter();
        try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            write(json, value);
        }
        return text.toString();
    }

    private static void write(final JsonGenerator json, final Object value) {
        switch (value) {
            case final Json object -> {
                json.writeStartObject();
                object.properties.forEach((name, property) -> write(json.writeName(name), property));
                json.writeEndObject();
            }
            case final Collection<?> elements -> {
                json.writeStartArray();
                elements.forEach(element -> write(json, element));
                json.writeEndArray();
            }
            case final Supplier<?> lazy -> write(json, lazy.get());
            case final Boolean flag -> json.writeBoolean(flag);
            case final Integer number -> json.writeNumber(Integer.toUnsignedLong(number));
            case final Double number -> json.writeNumber(number);
            case final Number number -> json.writeNumber(number.toString());
            default -> json.writeString(value.toString());
        }
    }
}
