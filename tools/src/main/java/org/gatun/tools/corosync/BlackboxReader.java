package org.gatun.tools.corosync;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.gatun.ipc.queue.BlackboxFormat;

/**
 * Reads the log records of a blackbox file, oldest first. {@link BlackboxFormat} defines the format. Not thread-safe.
 */
final class BlackboxReader {
    private static final int WORD = 4;
    private static final List<String> PRIORITIES =
            List.of("emerg", "alert", "crit", "error", "warning", "notice", "info", "debug", "trace");

    /** A log record, with the name of its priority and its formatted message. */
    record Line(String priority, String function, long line, long tags, Instant time, String message) {}

    private final ByteBuffer data;
    private final int end;
    private int next;

    private BlackboxReader(final ByteBuffer data, final int start, final int end) {
        this.data = data;
        this.next = start;
        this.end = end;
    }

    /**
     * Opens a blackbox file.
     *
     * @throws IOException if the file cannot be read or its header is invalid
     */
    static BlackboxReader read(final Path file) throws IOException {
        final ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.nativeOrder());
        if (bytes.limit() < BlackboxFormat.DATA
                || bytes.getInt(0) != BlackboxFormat.START
                || bytes.getInt(4) != BlackboxFormat.MAGIC_READ
                || bytes.getInt(8) != BlackboxFormat.MAGIC_WRITE
                || bytes.getInt(12) != BlackboxFormat.VERSION) {
            throw new IOException("not a black box file");
        }
        final int words = bytes.getInt(BlackboxFormat.RING);
        final int end = bytes.getInt(BlackboxFormat.RING + 4);
        final int start = bytes.getInt(BlackboxFormat.RING + 8);
        final int version = bytes.getInt(BlackboxFormat.RING + 12);
        if (version != BlackboxFormat.RING_VERSION
                || bytes.getInt(BlackboxFormat.RING + 16) != words + end + start + version
                || words <= 0
                || words > (bytes.limit() - BlackboxFormat.DATA) / WORD
                || end < 0
                || end >= words
                || start < 0
                || start >= words) {
            throw new IOException("corrupt file: invalid header");
        }
        return new BlackboxReader(
                bytes.slice(BlackboxFormat.DATA, words * WORD).order(ByteOrder.nativeOrder()), start, end);
    }

    /**
     * Returns the next record, or {@code null} after the last one.
     *
     * @throws IOException if the record is corrupt
     */
    Line next() throws IOException {
        if (next == end) {
            return null;
        }
        final int length = data.getInt(next * WORD);
        if (data.getInt((next + 1) % (data.limit() / WORD) * WORD) != BlackboxFormat.CHUNK_MAGIC
                || length < BlackboxFormat.RECORD_FIXED
                || length > BlackboxFormat.RECORD_MAX) {
            throw new IOException("corrupt file: invalid chunk at word " + next);
        }
        final byte[] record = new byte[length];
        for (int i = 0; i < length; i++) {
            record[i] = data.get((next * WORD + BlackboxFormat.CHUNK_HEADER + i) % data.limit());
        }
        next = (next + (BlackboxFormat.CHUNK_HEADER + length + WORD - 1) / WORD) % (data.limit() / WORD);
        try {
            return line(ByteBuffer.wrap(record).order(ByteOrder.nativeOrder()));
        } catch (final BufferUnderflowException
                | IllegalArgumentException
                | DateTimeException
                | ArithmeticException e) {
            throw new IOException("corrupt file: invalid record before word " + next, e);
        }
    }

    private static Line line(final ByteBuffer record) {
        final long line = Integer.toUnsignedLong(record.getInt());
        final long tags = Integer.toUnsignedLong(record.getInt());
        final int priority = record.get();
        final byte[] function = new byte[record.getInt(record.position()) & 0x3ff];
        record.getInt();
        record.get(function);
        final Instant time = Instant.ofEpochSecond(record.getLong(), record.getLong());
        record.getInt();
        return new Line(
                priority >= 0 && priority < PRIORITIES.size() ? PRIORITIES.get(priority) : "unknown",
                new String(function, 0, Math.max(0, function.length - 1), StandardCharsets.UTF_8),
                line,
                tags,
                time,
                BlackboxPrintfFormatter.text(record).replaceFirst("\\n+\\z", ""));
    }

    /** Passes the remaining records to an action; see {@link #next}. */
    void forEach(final Consumer<Line> action) throws IOException {
        for (Line line = next(); line != null; line = next()) {
            action.accept(line);
        }
    }
}
