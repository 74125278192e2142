package org.gatun.engine.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.gatun.engine.config.model.KnetLink;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JournalFileTest {
    @TempDir
    private Path directory;

    private JournalFile file;

    @BeforeEach
    void writeFirstGeneration() throws IOException {
        file = new JournalFile(directory, 1);
        assertEquals("", file.read().problem());
        file.write("start; at 1");
    }

    private String read() {
        final JournalFile.Content content = new JournalFile(directory, 1).read();
        return content.journal().entries().stream().map(JournalCodec::format).toList() + content.problem();
    }

    @Test
    void shouldKeepPreviousJournalIfWriteIsTornAtAnyOffset() throws IOException {
        for (int next = 2; next <= 4; next++) {
            final byte[] before = Files.readAllBytes(file.path());
            file.write("start; at " + next);
            final byte[] after = Files.readAllBytes(file.path());
            final int slot = 4096 + (next % 2 == 0 ? 16 * 1024 : 0);
            final int end = new String(after, StandardCharsets.US_ASCII).indexOf('\n', slot) + 1;
            for (int cut = slot; cut < end; cut++) {
                for (final int[] part : new int[][] {{slot, cut}, {cut, end}}) {
                    final byte[] torn = Arrays.copyOf(before, after.length);
                    System.arraycopy(after, part[0], torn, part[0], part[1] - part[0]);
                    Files.write(file.path(), torn);
                    final boolean isWhole = Arrays.equals(torn, slot, end, after, slot, end);
                    assertEquals("[start; at " + (isWhole ? next : next - 1) + "]", read());
                }
            }
            Files.write(file.path(), after);
        }
    }

    @Test
    void shouldReportLostGenerationAndNotTakeItForCrash() throws IOException {
        file.write("start; at 1 | saved; at 2");
        file.write("start; at 1 | exit; at 3");
        Files.writeString(file.path(), Files.readString(file.path()).replace("exit", "edit"));
        assertEquals("[start; at 1]it is truncated or damaged, and its latest entries may be lost", read());
    }

    @Test
    void shouldReportAndReplaceUnusableFile() throws IOException {
        final String valid = Files.readString(file.path());
        for (final String content :
                List.of("", valid.substring(0, 4120), valid.replace("journal-1", "journal-2"), "\u001b\u00ff\0")) {
            Files.writeString(file.path(), content);
            assertEquals(
                    "it is truncated, damaged or has an unknown format",
                    file.read().problem());
            file.write("start; at 2");
            assertEquals("[start; at 2]", read());
        }
    }

    @Test
    void shouldReadAndKeepOnlyTheStartOfAHugeFile() throws IOException {
        try (RandomAccessFile huge = new RandomAccessFile(file.path().toFile(), "rw")) {
            huge.setLength(1L << 32);
        }
        assertEquals("[start; at 1]", read());
        file.write("start; at 2");
        assertEquals(36 * 1024, Files.size(file.path()));
    }

    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldNotOpenAPipe() throws IOException, InterruptedException {
        Files.delete(file.path());
        final Process mkfifo = new ProcessBuilder("mkfifo", file.path().toString()).start();
        assertEquals(0, mkfifo.waitFor());
        assertEquals("[]Not a regular file", read());
        assertThrows(IOException.class, () -> file.write("start; at 2"));
    }

    @Test
    void shouldSkipInvalidEntriesAndUnknownFields() throws IOException {
        file.write(" | later; at 1 | start; at x | formed; members one | formed; members 4294967295; later 1");
        assertEquals(
                "[formed; members 4294967295]3 of its entries cannot be read, and may be from a later release", read());
    }

    /** Each release has recorded the loss of node 3, whose two links were down, in its own syntax. */
    @ParameterizedTest
    @CsvSource({"2f5ad667, 6", "779faa0e, 8"})
    void shouldReadEveryEntryThatAReleaseHasStored(final String release, final int entries) {
        final JournalFile.Content content = new JournalFile(Path.of("src/test/resources/frozen", release), 1).read();
        assertEquals("", content.problem());
        assertEquals(entries, content.journal().entries().size());
        assertEquals(
                List.of(List.of(new KnetLink(3, 0), new KnetLink(3, 1))),
                content.journal().entries().stream()
                        .filter(entry -> entry.membership().hasMissing())
                        .map(JournalEntry::downLinks)
                        .toList());
    }

    @Test
    void shouldIgnoreAFieldOfAnotherKindButRejectAnInvalidRingId() throws IOException {
        file.write("start; at 1; members 1 | start; ring one");
        assertEquals("[start; at 1]1 of its entries cannot be read, and may be from a later release", read());
    }

    @Test
    void shouldConvertEachLinkOfTheOlderSyntax() throws IOException {
        file.write("stall; down-links link 0 to nodes 2 -1 and link 1 to node 3");
        assertEquals("[stall; down-links 0:2 0:4294967295 1:3]", read());
    }
}
