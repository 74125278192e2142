package org.gatun.natives.linux;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.SymbolLookup;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the files of shared libraries. Stateless. */
public final class LibraryFiles {
    private LibraryFiles() {}

    /** Returns the file that the dynamic linker finds for a name, with one character for each byte, or empty if it finds none. */
    @SuppressWarnings("restricted")
    public static Optional<String> content(final String fileName) {
        try (Arena whileLoaded = Arena.ofConfined()) {
            SymbolLookup.libraryLookup(fileName, whileLoaded);
            final Matcher path = Pattern.compile("/.*/" + Pattern.quote(fileName) + ".*")
                    .matcher(Files.readString(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1));
            return path.find()
                    ? Optional.of(Files.readString(Path.of(path.group()), StandardCharsets.ISO_8859_1))
                    : Optional.empty();
        } catch (final IllegalArgumentException | IOException e) {
            return Optional.empty();
        }
    }
}
