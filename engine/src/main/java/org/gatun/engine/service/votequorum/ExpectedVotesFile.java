package org.gatun.engine.service.votequorum;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.gatun.engine.config.parser.FileErrorFormatter;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.worker.BlockingTaskExecutor;
import org.slf4j.Logger;

/**
 * Persists the highest expected votes ever seen across restarts, in the file {@code ev_tracking} of the state
 * directory: 4 bytes, unsigned, host byte order ({@code exec/votequorum.c}). If there is no state directory or the file
 * is unusable, the value is kept in memory only. Confined to the ring thread.
 */
final class ExpectedVotesFile {
    private static final Logger LOGGER = Loggers.get("VOTEQ");
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");

    private final BlockingTaskExecutor background;
    private final Path file;

    /** The state directory is {@code null} if there is none. */
    ExpectedVotesFile(final Path stateDirectory, final BlockingTaskExecutor background) {
        this.background = background;
        file = stateDirectory == null ? null : stateDirectory.resolve("ev_tracking");
    }

    /**
     * Reads the stored votes. If the file is missing, truncated or unreadable, writes and returns 0. Blocks, so it is
     * only called at startup.
     */
    int load() {
        if (file == null) {
            return 0;
        }
        try {
            final byte[] bytes = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
            if (bytes.length >= Integer.BYTES) {
                return ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder()).getInt();
            }
        } catch (final IOException e) {
            LOGGER.error("Can't read {}, resetting expected votes tracking: {}", file, FileErrorFormatter.reason(e));
        }
        write(0);
        return 0;
    }

    /** Writes the expected votes to the file on a background thread. */
    void store(final int votes) {
        if (file != null) {
            background.execute(() -> {
                write(votes);
                return () -> {};
            });
        }
    }

    private void write(final int votes) {
        final ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES)
                .order(ByteOrder.nativeOrder())
                .putInt(votes)
                .flip();
        try (FileChannel channel = FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(OWNER_ONLY))) {
            channel.write(bytes);
        } catch (final IOException e) {
            LOGGER.error(
                    "Can't write {}: {}. The value of {} expected votes will be lost when the engine restarts. Free up space in the state directory or repair its disk",
                    file,
                    FileErrorFormatter.reason(e),
                    votes);
        }
    }
}
