package org.gatun.tools.text;

import java.io.StringWriter;
import java.util.Collection;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** Runs a Jackson generator to produce a string. Thread-safe. */
public final class Json {
    private static final JsonFactory FACTORY = new JsonFactory();

    private Json() {}

    /** Returns the JSON array whose elements the given function writes. */
    public static String array(final Consumer<JsonGenerator> elements) {
        return write(json -> elements.accept(json.writeStartArray()));
    }

    /** Returns the JSON object whose properties the given function writes. */
    public static String object(final Consumer<JsonGenerator> properties) {
        return write(json -> properties.accept(json.writeStartObject()));
    }

    /** Writes a property whose value is an array of strings. */
    public static void strings(final JsonGenerator json, final String name, final Collection<String> values) {
        json.writeArrayPropertyStart(name);
        values.forEach(json::writeString);
        json.writeEndArray();
    }

    /** Writes a property whose value is an array of unsigned node ids. */
    public static void nodeIds(final JsonGenerator json, final String name, final Collection<Integer> ids) {
        json.writeArrayPropertyStart(name);
        ids.forEach(id -> json.writeNumber(Integer.toUnsignedLong(id)));
        json.writeEndArray();
    }

    private static String write(final Consumer<JsonGenerator> document) {
        final StringWriter text = new StringWriter();
        // Closing the generator ends the open array or object.
        try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            document.accept(json);
        }
        return text.toString();
    }
}
