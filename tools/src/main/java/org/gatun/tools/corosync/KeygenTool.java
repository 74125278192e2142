package org.gatun.tools.corosync;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.Tool;
import org.gatun.tools.cli.ToolFailure;
import picocli.CommandLine.Command;

/** The {@code corosync-keygen} command, which generates the cluster's shared key. */
@Command(name = "keygen", aliases = "corosync-keygen", description = "Generates an authentication key.")
public final class KeygenTool extends Tool {
    private static final int SIZE_MIN = 128;
    private static final int SIZE_MAX = 4096;
    private static final int SIZE_DEFAULT = 256;
    private static final String KEY_FILE_DEFAULT = "/etc/corosync/authkey";
    private static final String RANDOM_FILE_DEFAULT = "/dev/urandom";
    private int size = SIZE_DEFAULT;
    private String keyFile = KEY_FILE_DEFAULT;
    private String randomFile = RANDOM_FILE_DEFAULT;

    @Override
    protected void declare(final OptionTable options) {
        options.flag("-h --help", "Show this help.", this::help);
        options.value(
                "-k --key-file", "<file>", "File to write, default " + KEY_FILE_DEFAULT + '.', file -> keyFile = file);
        options.value(
                "-r --random-file",
                "<file>",
                "Source of random bytes, default " + RANDOM_FILE_DEFAULT + '.',
                file -> randomFile = file);
        options.flag("-l --less-secure", "Ignored.", () -> {});
        options.value("-s --size", "<bytes>", "Key length in bytes, 128 to 4096, default 256.", this::size);
    }

    private void size(final String bytes) {
        final String message = name() + ": Unsupported key size (supported <" + SIZE_MIN + "," + SIZE_MAX + ">)\n";
        size = (int) number(bytes, SIZE_MIN, SIZE_MAX, message);
    }

    @Override
    protected void reportUsageError(final String message) {
        super.reportUsageError(message);
        output().line("Error parsing command line options.");
    }

    @Override
    protected int run() {
        final byte[] key = new byte[size];
        output().line("Corosync Cluster Engine Authentication key generator.");
        output().line("Gathering " + 8 * key.length + " bits for key from " + randomFile + ".");
        read(key);
        write(key);
        return 0;
    }

    private void read(final byte[] key) {
        try (InputStream in = Files.newInputStream(Path.of(randomFile))) {
            // The C tool loops forever if the source ends before the key is complete.
            if (in.readNBytes(key, 0, key.length) < key.length) {
                throw new ToolFailure(name() + ": Failed to read random source: end of file");
            }
        } catch (final IOException e) {
            throw new ToolFailure(name() + ": Failed to open random source: " + ToolFailure.reason(e));
        }
    }

    private void write(final byte[] key) {
        final Path file = Path.of(keyFile);
        final FileChannel channel;
        try {
            if (Files.isDirectory(file)) {
                throw new FileSystemException(keyFile, null, "Is a directory");
            }
            channel = FileChannel.open(
                    file,
                    Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        } catch (final IOException e) {
            throw new ToolFailure(2, name() + ": Could not create " + keyFile + ": " + ToolFailure.reason(e));
        }
        try (channel) {
            try {
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--------"));
            } catch (final IOException e) {
                throw new ToolFailure(3, name() + ": cannot make the key file read-only: " + ToolFailure.reason(e));
            }
            output().line("Writing corosync key to " + keyFile + ".");
            Channels.newOutputStream(channel).write(key);
        } catch (final IOException e) {
            throw new ToolFailure(
                    4, name() + ": Could not write key to file " + keyFile + ": " + ToolFailure.reason(e));
        }
    }
}
