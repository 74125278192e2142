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
     * by their simple names, and enum constants by their names. In a named module, open the records' package to {@code
     * tools.jackson.databind}.
     *
     * <p>A value may also contain primitives, strings, arrays, optionals, {@code BigInteger}, {@code BigDecimal}, {@code
     * UUID}, {@code URI}, {@code Currency}, the classes of {@code java.time}, and the JDK's lists, deques, sets and maps.
     * The keys of a map must be comparable, and neither records nor {@code BigDecimal}. The codec refuses to encode
     * anything else, and whatever it could not decode, such as a component that is declared as {@code Object}, {@code
     * Number} or {@code Collection}. Maps and sets are written in sorted order and without a comparator, so use a list
     * where the order matters.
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
