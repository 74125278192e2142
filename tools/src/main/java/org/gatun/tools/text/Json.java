package org.gatun.tools.text;

import java.io.StringWriter;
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

    private static String write(final Consumer<JsonGenerator> document) {
        final StringWriter text = new StringWriter();
        // Closing the generator ends the open array or object.
        try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            document.accept(json);
        }
        return text.toString();
    }
}
