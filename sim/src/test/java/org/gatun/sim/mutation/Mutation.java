package org.gatun.sim.mutation;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A deliberate bug for mutation testing. Each entry of {@code mutations.txt} has the form
 * <pre>
 *  == id, optionally followed by a space and class#method of the test that must detect it
 *  what it breaks, in one sentence
 *  file, below the package org.gatun.engine
 *  --- original snippet, which must occur exactly once in the file
 *  +++ faulty snippet
 * </pre>
 * A snippet starts after its marker and may span several lines. The faulty snippet may be empty.
 *
 * @param test the test that must detect the bug, or {@code null} if a seeded simulation must. The list may omit the
 *     package org.gatun.engine
 */
record Mutation(String id, String test, String breaks, String file, String original, String faulty) {
    private static final String LIST = "mutations.txt";
    private static final String PACKAGE = "org.gatun.engine";

    /** Returns all mutations in file order. */
    static List<Mutation> all() {
        final List<Mutation> all = new ArrayList<>();
        final String[] entries = list().split("(?m)^== ");
        for (int i = 1; i < entries.length; i++) {
            all.add(parse(entries[i]));
        }
        return all;
    }

    private static String list() {
        try (InputStream in = Mutation.class.getResourceAsStream(LIST)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Mutation parse(final String entry) {
        final String[] head = entry.split("\n", 4);
        final String[] snippets = head.length == 4 ? head[3].stripTrailing().split("\n\\+\\+\\+", 2) : head;
        if (snippets.length != 2 || !snippets[0].startsWith("--- ")) {
            throw new IllegalStateException(LIST + ": not an entry: " + entry);
        }
        final String[] title = head[0].split(" ");
        return new Mutation(
                title[0],
                title.length == 1 ? null : title[1].startsWith("org.") ? title[1] : PACKAGE + '.' + title[1],
                head[1],
                head[2],
                snippets[0].substring(4),
                snippets[1].stripLeading());
    }

    /** Returns the binary name of the mutated class. */
    String className() {
        return PACKAGE
                + '.'
                + file.substring(0, file.length() - ".java".length()).replace('/', '.');
    }

    /**
     * Returns the file's source with the mutation applied.
     *
     * @throws AssertionError unless the original snippet occurs exactly once
     */
    String source() {
        final Path path = Path.of(System.getProperty("gatun.root", ".."), "engine/src/main/java")
                .resolve(PACKAGE.replace('.', '/'))
                .resolve(file);
        final String source;
        try {
            source = Files.readString(path);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        final int at = source.indexOf(original);
        if (at < 0 || source.indexOf(original, at + 1) >= 0) {
            throw new AssertionError(id + ": the snippet occurs " + (at < 0 ? "not" : "more than once") + " in " + file
                    + ": " + original);
        }
        return source.substring(0, at) + faulty + source.substring(at + original.length());
    }

    @Override
    public String toString() {
        return id;
    }
}
