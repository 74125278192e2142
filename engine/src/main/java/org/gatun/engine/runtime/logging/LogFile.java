package org.gatun.engine.runtime.logging;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.function.Predicate;
import org.gatun.engine.config.model.LoggingSettings;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.config.parser.FileErrorFormatter;

/** A log file, opened on the first write, and again whenever its path leads to another file or to none. Confined to its output's thread. */
public final class LogFile implements LogOutput.Sink {
    private final String name;
    private final String hostName;
    private OutputStream stream;
    /** The device and inode of the open file. */
    private Object fileKey;
    /** Whether the last line lacks its newline, as after a write to a full disk. */
    private boolean isTorn;

    LogFile(final String name, final String hostName) {
        this.name = name;
        this.hostName = hostName;
    }

    /**
     * Checks that each log file has a directory and is not one itself. Creates no file, and ignores the permissions,
     * because the engine may run as another user. Thread-safe.
     *
     * @throws ConfigurationException with the message that the engine would fail with
     */
    public static void checkLocations(final LoggingSettings settings) throws ConfigurationException {
        checkAll(settings, name -> {
            final File file = new File(name).getAbsoluteFile();
            final File written = file.exists() ? file : file.getParentFile();
            return !file.isDirectory() && file.getParentFile().isDirectory() && written.canWrite();
        });
    }

    static void checkAll(final LoggingSettings settings, final Predicate<String> isExempt)
            throws ConfigurationException {
        for (final String name : settings.fileNames()) {
            try {
                if (!isExempt.test(name)) {
                    check(name);
                }
            } catch (final IOException e) {
                throw new ConfigurationException(
                        ConfigurationException.EXIT_LOGGING,
                        "parse error in config: cannot open the log file '" + name + "': "
                                + FileErrorFormatter.reason(e));
            }
        }
    }

    /** Checks that the file is writable, creating it if necessary. */
    private static void check(final String name) throws IOException {
        final Path path = path(name);
        // Skip special files: opening a FIFO that has no reader would block.
        if (!Files.exists(path)
                || !Files.readAttributes(path, BasicFileAttributes.class).isOther()) {
            open(path).close();
        }
    }

    @Override
    public void write(final LogLine line) throws IOException {
        if (stream == null || fileKey == null || !fileKey.equals(fileKey(path(name)))) {
            reopen();
        }
        final String text =
                name.equals(line.settings().jsonLog()) ? new JsonFormat(hostName).format(line) : line.forFile(hostName);
        try {
            stream.write(((isTorn ? "\n" : "") + text + '\n').getBytes(StandardCharsets.UTF_8));
            isTorn = false;
        } catch (final IOException e) {
            isTorn = isTorn(path(name));
            throw e;
        }
    }

    @Override
    public void reopen() throws IOException {
        close();
        final Path path = path(name);
        isTorn = isTorn(path);
        // Before the open, so that a rotation in between causes another one.
        fileKey = fileKey(path);
        stream = open(path);
    }

    /** Returns the identity of a file, or {@code null} if there is none. */
    private static Object fileKey(final Path path) {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
        } catch (final IOException e) {
            return null;
        }
    }

    @Override
    public void close() throws IOException {
        final OutputStream old = stream;
        stream = null;
        if (old != null) {
            old.close();
        }
    }

    private static boolean isTorn(final Path path) {
        if (!Files.isRegularFile(path)) {
            return false;
        }
        try (SeekableByteChannel file = Files.newByteChannel(path)) {
            final ByteBuffer last = ByteBuffer.allocate(1);
            return file.position(Math.max(0, file.size() - 1)).read(last) > 0 && last.get(0) != '\n';
        } catch (final IOException e) {
            // The file may be write-only, in which case this cannot be determined.
            return false;
        }
    }

    private static Path path(final String name) throws IOException {
        if (name.isEmpty()) {
            throw new NoSuchFileException(name);
        }
        try {
            return Path.of(name);
        } catch (final InvalidPathException e) {
            throw new IOException(e.getReason(), e);
        }
    }

    private static OutputStream open(final Path path) throws IOException {
        return Files.newOutputStream(path, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
}
