package org.gatun.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Converts values to bytes and back. An implementation must be thread-safe, and must decode what the other running
 * releases of the application encode.
 *
 * @param <T> the type of the values
 */
public interface Codec<T> {
    /**
     * Returns the value in a new array.
     *
     * @throws IOException if the value cannot be encoded
     */
    byte[] encode(T value) throws IOException;

    /**
     * Returns the value that the bytes represent.
     *
     * @throws IOException if they represent none
     */
    T decode(byte[] bytes) throws IOException;

    /**
     * Returns a codec for JSON. Records, and sealed interfaces of records, need no annotations. The latter are identified
     * by their simple names. Maps and sets are written in sorted order, so use a list where the order matters.
     * The codec refuses to encode what it cannot decode unchanged, such as an {@code Object}, a class of the application
     * that is not a record or an enum, or a map whose keys are records. In a named module, open the records'
     * package to {@code tools.jackson.databind}.
     *
     * <p>An unknown property fails the decoding, so that no release silently drops what another has written. A missing one
     * is {@code null}, empty or 0, and a {@code null} or an empty {@code Optional} is not written. A rolling upgrade can
     * therefore add records and such components, if it uses them only once all nodes run it.
     *
     * @throws IllegalStateException if {@code tools.jackson.core:jackson-databind} is missing
     */
    static <T> Codec<T> json(final Class<T> type) {
        try {
            return new JsonCodec<>(type);
        } catch (final NoClassDefFoundError e) {
            throw new IllegalStateException(
                    "Codec.json needs tools.jackson.core:jackson-databind, which is missing. On the module path, also require tools.jackson.databind",
                    e);
        }
    }

    /** Returns a codec for strings in UTF-8. */
    static Codec<String> utf8() {
        return new Codec<>() {
            @Override
            public byte[] encode(final String value) {
                return value.getBytes(UTF_8);
            }

            @Override
            public String decode(final byte[] bytes) throws IOException {
                return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
            }
        };
    }
}
