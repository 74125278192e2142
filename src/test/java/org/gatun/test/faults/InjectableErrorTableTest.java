package org.gatun.test.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.gatun.test.hosts.CheckoutPaths;
import org.junit.jupiter.api.Test;

/**
 * Checks that the error table lists exactly the functions that the bindings link. Loading the table also rejects
 * unknown error names.
 */
class InjectableErrorTableTest {
    private static final Pattern LINKED = Pattern.compile("(?:function|withErrno)\\(\\s*\"(\\w+)\"");

    @Test
    void shouldListExactlyTheLinkedFunctions() throws IOException {
        final Set<String> linked = new TreeSet<>();
        try (Stream<Path> sources =
                Files.walk(CheckoutPaths.root().resolve("native-bindings/src/main/java/org/gatun/natives"))) {
            sources.filter(file -> file.toString().endsWith(".java")).forEach(file -> {
                final Matcher names = LINKED.matcher(text(file));
                while (names.find()) {
                    linked.add(names.group(1));
                }
            });
        }
        assertEquals(linked, new InjectableErrorTable().functions());
    }

    private static String text(final Path file) {
        try {
            return Files.readString(file);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
