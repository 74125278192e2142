package org.gatun.sim.evs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.IntStream;

/** Writes traces as text files, with one file per process and one event per line. */
public final class TraceFiles {
    private TraceFiles() {}

    /** Appends all events of all processes to the files in a directory, creating it if necessary. */
    public static void append(final Trace trace, final Path directory) throws IOException {
        Files.createDirectories(directory);
        for (final ProcessTrace process : trace.processes()) {
            Files.write(
                    directory.resolve(EventText.process(process.id()) + ".trace"),
                    IntStream.range(0, process.size()).mapToObj(process::line).toList(),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        }
    }
}
