package org.gatun.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * The frames of release 1.0 in one file of {@code src/test/resources/frozen}. Each line has a frame's name, its meaning
 * and its bytes. With {@code -Dgatun.record=true}, the file is first replaced by what the current code has sent.
 */
public final class FrozenFrames {
    private static final String SEPARATOR = " | ";
    private static final HexFormat HEX = HexFormat.of();

    private final Map<String, byte[]> frames = new TreeMap<>();
    private final Map<String, String> meanings = new TreeMap<>();
    private final Map<String, byte[]> sent;

    /**
     * Reads a file. Asserts that it has the names of the sent frames, and that each of its frames has kept its meaning.
     *
     * @param sent the frames that the current code has sent, by name
     * @param decoder describes a frame, given its name and bytes
     */
    public FrozenFrames(
            final String fileName, final Map<String, byte[]> sent, final BiFunction<String, byte[], String> decoder)
            throws IOException {
        this.sent = sent;
        final Path file = Path.of("src/test/resources/frozen", fileName);
        if (Boolean.getBoolean("gatun.record")) {
            final List<String> lines = new ArrayList<>();
            sent.forEach((name, bytes) ->
                    lines.add(String.join(SEPARATOR, name, decoder.apply(name, bytes), HEX.formatHex(bytes))));
            Files.createDirectories(file.getParent());
            Files.write(file, lines.stream().sorted().toList());
        }
        for (final String line : Files.readAllLines(file)) {
            final String[] fields = line.split(" \\| ", -1);
            frames.put(fields[0], HEX.parseHex(fields[2]));
            meanings.put(fields[0], fields[1]);
            assertEquals(fields[1], decoder.apply(fields[0], frames.get(fields[0])), fields[0]);
        }
        assertEquals(frames.keySet(), new TreeMap<>(sent).keySet(), "the frames in " + file);
    }

    /** Asserts that the current code has sent the same bytes, except in the named frames. */
    public void assertSentExcept(final Set<String> names) {
        frames.forEach((name, bytes) -> {
            if (!names.contains(name)) {
                assertEquals(HEX.formatHex(bytes), HEX.formatHex(sent.get(name)), name);
            }
        });
    }

    /** Asserts that the meaning of some frame has a word. */
    public void assertCovers(final String word) {
        assertTrue(
                meanings.values().stream()
                        .anyMatch(meaning -> List.of(meaning.split("\\W+")).contains(word)),
                "no frozen frame has " + word);
    }

    public byte[] bytes(final String name) {
        return frames.get(name).clone();
    }

    /** Returns the values of a class's constants of one integer type, by name. */
    public static Map<String, Integer> constants(final Class<?> owner, final Class<?> type) {
        final Map<String, Integer> values = new TreeMap<>();
        for (final Field field : owner.getDeclaredFields()) {
            if (Modifier.isStatic(field.getModifiers()) && field.getType() == type) {
                field.setAccessible(true);
                try {
                    values.put(field.getName(), field.getInt(null));
                } catch (final IllegalAccessException e) {
                    throw new AssertionError(e);
                }
            }
        }
        return values;
    }

    /** Returns the name of the constant with a value, which must exist. */
    public static String nameOf(final Map<String, Integer> constants, final int value) {
        return constants.entrySet().stream()
                .filter(constant -> constant.getValue() == value)
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseThrow(() -> new AssertionError(value + " is not among " + constants));
    }
}
