package org.gatun.engine.runtime.daemon;

import java.io.IOException;
import java.nio.file.Path;
import java.text.ParseException;
import jdk.jfr.Configuration;
import jdk.jfr.Recording;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An in-memory Java Flight Recorder recording of JVM events such as pauses, stack samples and allocations. Thread-safe.
 */
final class JfrRecording {
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");
    private static final String SETTINGS = "default";

    private final Recording recording;

    private JfrRecording(final Recording recording) {
        this.recording = recording;
    }

    /** Starts a recording. On failure, logs an error and returns {@code null}. */
    static JfrRecording start() {
        try {
            final Recording recording = new Recording(Configuration.getConfiguration(SETTINGS));
            recording.setName("gatun");
            recording.setToDisk(false);
            recording.start();
            return new JfrRecording(recording);
        } catch (final IOException | ParseException | IllegalStateException e) {
            LOG.error("gatun.flight_recorder: cannot start the flight recording: {}", e.toString());
            return null;
        }
    }

    /** Writes the recording so far to a file, which takes a few tenths of a second. Errors are logged. */
    void dump(final Path file) {
        try {
            recording.dump(file);
        } catch (final IOException e) {
            LOG.error("Can't store flight recording: {}", e.toString());
        }
    }
}
