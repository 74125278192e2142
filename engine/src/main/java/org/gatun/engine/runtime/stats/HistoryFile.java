package org.gatun.engine.runtime.stats;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import org.gatun.engine.config.parser.FileErrorFormatter;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.log.RateLimiter;
import org.gatun.engine.service.journal.RingChange;
import org.gatun.engine.worker.WorkerThread;
import org.slf4j.Logger;

/**
 * Persists a node's membership history in {@code history_NODEID}. The file has two slots, each with one line: the
 * format, a CRC-32 of the rest, a generation number and the history. A write overwrites the older slot in place, so a
 * torn one leaves the previous history. Call on the ring thread; only the worker accesses the disk.
 */
public final class HistoryFile {
    private static final Logger LOG = Loggers.get("TOTEM");
    private static final String FORMAT = "gatun-history-1 ";
    private static final Pattern LINE = Pattern.compile(FORMAT + "(\\w+) ((\\d{1,18}) ([ -~]*))\n");
    private static final int SLOT_BYTES = 32 * 1024;
    private static final int SYNCS_PER_S = 3;
    private static final long RETRY_NS = 50_000_000;

    private final Path file;
    private final WorkerThread worker;
    private final AtomicReference<String> unsaved = new AtomicReference<>();
    private final RateLimiter syncs = new RateLimiter(SYNCS_PER_S, TimeUnit.SECONDS.toNanos(1));
    private final RateLimiter warnings = new RateLimiter(TimeUnit.HOURS.toNanos(1));
    private long generation;

    /** Creates the store, which needs {@code worker} for itself. */
    public HistoryFile(final Path stateDirectory, final int nodeId, final WorkerThread worker) {
        this.file = stateDirectory.resolve("history_" + Integer.toUnsignedString(nodeId));
        this.worker = worker;
    }

    /** Passes the saved changes to {@code whenDone} on the ring thread. An unusable file has none. */
    void load(final Consumer<List<RingChange>> whenDone) {
        worker.execute(() -> {
            final List<RingChange> changes = RingChange.parseAll(read());
            return () -> whenDone.accept(changes);
        });
    }

    /** Writes and syncs the ASCII text, unless a newer one replaces it first. Call after {@link #load}. */
    void save(final String text) {
        if (unsaved.getAndSet(text) == null) {
            worker.executeDetached(() -> {
                while (!syncs.permits(System.nanoTime())) {
                    LockSupport.parkNanos(RETRY_NS);
                }
                write(unsaved.getAndSet(null));
            });
        }
    }

    private String read() {
        String text = "";
        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            final String slots = new String(in.readNBytes(2 * SLOT_BYTES), StandardCharsets.US_ASCII);
            final Matcher line = LINE.matcher(slots);
            while (line.find()) {
                if (line.group(1).equals(checksum(line.group(2))) && Long.parseLong(line.group(3)) > generation) {
                    generation = Long.parseLong(line.group(3));
                    text = line.group(4);
                }
            }
            if (generation == 0 && !slots.isEmpty()) {
                warn("read", "it is damaged or has an unknown format");
            }
        } catch (final NoSuchFileException e) {
            LOG.debug("{} does not exist yet", file);
        } catch (final IOException e) {
            warn("read", FileErrorFormatter.reason(e));
        }
        return text;
    }

    private void write(final String text) {
        final String body = (generation + 1) + " " + text;
        final ByteBuffer bytes = StandardCharsets.US_ASCII.encode(FORMAT + checksum(body) + ' ' + body + '\n');
        try (FileChannel channel = FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            // Content that could not be read must not outrank the new generations later.
            channel.truncate(generation == 0 ? 0 : 2 * SLOT_BYTES);
            while (bytes.hasRemaining()) {
                channel.write(bytes, generation % 2 * SLOT_BYTES + bytes.position());
            }
            channel.force(true);
            generation++;
        } catch (final IOException e) {
            warn("write", FileErrorFormatter.reason(e));
        }
    }

    private static String checksum(final String text) {
        final CRC32 crc = new CRC32();
        crc.update(text.getBytes(StandardCharsets.US_ASCII));
        return Long.toHexString(crc.getValue());
    }

    private void warn(final String action, final String reason) {
        if (warnings.permits(System.nanoTime())) {
            LOG.warn("Cannot {} the membership history in {}: {}. The ring is not affected", action, file, reason);
        }
    }
}
