package org.gatun.engine.config.parser;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

/** Formats file I/O errors for messages. */
public final class FileErrorFormatter {
    private FileErrorFormatter() {}

    /** Returns the reason for the error in the wording of {@code strerror(3)}. */
    public static String reason(final IOException e) {
        if (e instanceof NoSuchFileException) {
            return "No such file or directory";
        }
        if (e instanceof AccessDeniedException) {
            return "Permission denied";
        }
        return e instanceof final FileSystemException f && f.getReason() != null ? f.getReason() : e.getMessage();
    }
}
