package org.gatun.engine.journal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import org.gatun.engine.config.parser.FileErrorFormatter;
import org.gatun.engine.journal.JournalEntry.Saved;

/**
 * The file {@code journal_NODEID}. It has a header and two slots, each with one line: the format, a CRC-32 of the rest,
 * a generation number and a text. A write overwrites the older slot in place, so a torn one leaves the previous journal.
 * The header names the last generation that was synced, which reveals its loss.
 *
 * <p>All methods block on the disk. Not thread-safe, but another process may read the file at any time.
 */
public final class JournalFile {
    /** The file's name without the node id. */
    public static final String PREFIX = "journal_";

    private static final String FORMAT = "gatun-journal-1 ";
    private static final Pattern LINE = Pattern.compile(FORMAT + "(\\w+) ((\\d{1,18}) ([ -~]*))\n");
    private static final int HEADER_BYTES = 4096;
    private static final int SLOT_BYTES = 16 * 1024;
    private static final int FILE_BYTES = HEADER_BYTES + 2 * SLOT_BYTES;

    private final Path path;
    private long generation;

    /**
     * What a file holds.
     *
     * @param journal the newest intact journal, which may be empty
     * @param problem why that is not what was last saved, or an empty string
     */
    public record Content(Journal journal, String problem) {}

    private record Line(long generation, String text) {}

    public JournalFile(final Path stateDirectory, final int nodeId) {
        path = stateDirectory.resolve(PREFIX + Integer.toUnsignedString(nodeId));
    }

    public Path path() {
        return path;
    }

    /** Reads the file. One that does not exist has an empty journal and no problem. */
    public Content read() {
        final String all;
        try (InputStream in = Files.newInputStream(checkedPath(), LinkOption.NOFOLLOW_LINKS)) {
            all = new String(in.readNBytes(FILE_BYTES), StandardCharsets.US_ASCII);
        } catch (final IOException e) {
            return new Content(Journal.parse(""), e instanceof NoSuchFileException ? "" : FileErrorFormatter.reason(e));
        }
        final Line header = line(all, 0);
        final Line first = line(all, HEADER_BYTES);
        final Line second = line(all, HEADER_BYTES + SLOT_BYTES);
        final Line newest = first.generation > second.generation ? first : second;
        generation = newest.generation;
        final Journal journal = Journal.parse(newest.text);
        if (generation == 0) {
            return new Content(journal, "it is truncated, damaged or has an unknown format");
        }
        final List<JournalEntry> entries = new ArrayList<>(journal.entries());
        String problem = journal.problem();
        if (header.generation == 0 || header.generation > generation) {
            problem = "it is truncated or damaged, and its latest entries may be lost";
            // The lost generation may have recorded an exit.
            entries.removeIf(entry -> entry instanceof Saved);
        }
        return new Content(
                new Journal(journal.names(), List.copyOf(entries), journal.conflicts(), journal.unreadable()), problem);
    }

    private static Line line(final String all, final int offset) {
        final Matcher line = LINE.matcher(all).region(Math.min(offset, all.length()), all.length());
        return line.lookingAt() && line.group(1).equals(checksum(line.group(2)))
                ? new Line(Long.parseLong(line.group(3)), line.group(4))
                : new Line(0, "");
    }

    /**
     * Writes and syncs a journal. Call {@link #read} first.
     *
     * @param text at most 16,000 characters
     */
    public void write(final String text) throws IOException {
        try (FileChannel channel = open()) {
            // Content that could not be read must not outrank the new generations later.
            channel.truncate(generation == 0 ? 0 : FILE_BYTES);
            put(channel, HEADER_BYTES + generation % 2 * SLOT_BYTES, (generation + 1) + " " + text);
            channel.force(true);
            generation++;
            put(channel, 0, generation + " ");
        }
    }

    private FileChannel open() throws IOException {
        return FileChannel.open(
                checkedPath(), StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
    }

    /** Opening a pipe would block forever, and writing to a device would damage it. */
    private Path checkedPath() throws IOException {
        if (Files.exists(path) && !Files.isRegularFile(path) && !Files.isDirectory(path)) {
            throw new FileSystemException(path.toString(), null, "Not a regular file");
        }
        return path;
    }

    private static void put(final FileChannel channel, final long offset, final String body) throws IOException {
        final ByteBuffer bytes = StandardCharsets.US_ASCII.encode(FORMAT + checksum(body) + ' ' + body + '\n');
        while (bytes.hasRemaining()) {
            channel.write(bytes, offset + bytes.position());
        }
    }

    private static String checksum(final String text) {
        final CRC32 crc = new CRC32();
        crc.update(text.getBytes(StandardCharsets.US_ASCII));
        return Long.toHexString(crc.getValue());
    }
}
