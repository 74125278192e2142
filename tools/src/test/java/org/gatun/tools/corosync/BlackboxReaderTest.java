package org.gatun.tools.corosync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Random;
import org.gatun.ipc.queue.BlackboxFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BlackboxReaderTest {
    private static final int WORDS = BlackboxFormat.PAGE / 4;

    @TempDir
    private Path directory;

    /** Returns a file with one record that starts at the given word of the ring buffer and may wrap around. */
    private byte[] file(final int start) {
        final ByteBuffer record = ByteBuffer.allocate(100).order(ByteOrder.nativeOrder());
        record.putInt(12)
                .putInt(3)
                .put((byte) 4)
                .putInt(3)
                .put("fn\0".getBytes(StandardCharsets.UTF_8))
                .putLong(1)
                .putLong(5_000_000)
                .putInt(9)
                .put("%d mice\0".getBytes(StandardCharsets.UTF_8))
                .putInt(3)
                .flip();
        final int length = record.limit();
        final int end = (start + (BlackboxFormat.CHUNK_HEADER + length + 3) / 4) % WORDS;
        final ByteBuffer file =
                ByteBuffer.allocate(BlackboxFormat.DATA + BlackboxFormat.PAGE).order(ByteOrder.nativeOrder());
        file.putInt(BlackboxFormat.START)
                .putInt(BlackboxFormat.MAGIC_READ)
                .putInt(BlackboxFormat.MAGIC_WRITE)
                .putInt(BlackboxFormat.VERSION)
                .putInt(0)
                .putInt(WORDS)
                .putInt(end)
                .putInt(start)
                .putInt(BlackboxFormat.RING_VERSION)
                .putInt(WORDS + end + start + BlackboxFormat.RING_VERSION);
        file.putInt(BlackboxFormat.DATA + start * 4, length)
                .putInt(BlackboxFormat.DATA + (start + 1) % WORDS * 4, BlackboxFormat.CHUNK_MAGIC);
        for (int i = 0; i < length; i++) {
            file.put(
                    BlackboxFormat.DATA + (start * 4 + BlackboxFormat.CHUNK_HEADER + i) % BlackboxFormat.PAGE,
                    record.get(i));
        }
        return file.array();
    }

    private BlackboxReader read(final byte[] bytes) throws IOException {
        return BlackboxReader.read(Files.write(directory.resolve("fdata"), bytes));
    }

    @Test
    void shouldReadRecordsThatWrap() throws IOException {
        for (int start = 0; start < WORDS; start++) {
            final BlackboxReader records = read(file(start));
            assertEquals(
                    new BlackboxReader.Line("warning", "fn", 12, 3, Instant.ofEpochSecond(1, 5_000_000), "3 mice"),
                    records.next());
            assertNull(records.next());
        }
    }

    @Test
    void shouldRejectInvalidOrTruncatedFile() {
        assertThrows(IOException.class, () -> read(new byte[0]));
        assertThrows(IOException.class, () -> read(new byte[100]));
        final byte[] cut = new byte[200];
        System.arraycopy(file(0), 0, cut, 0, cut.length);
        assertThrows(IOException.class, () -> read(cut));
    }

    @Test
    void shouldDetectCorruption() throws IOException {
        final Random random = new Random(1);
        int damaged = 0;
        for (int i = 0; i < 2000; i++) {
            final byte[] bytes = file(random.nextInt(WORDS));
            final int at = i < 1000 ? random.nextInt(BlackboxFormat.DATA) : random.nextInt(bytes.length);
            bytes[at] ^= (byte) (1 + random.nextInt(255));
            try {
                final BlackboxReader records = read(bytes);
                for (int n = 0; records.next() != null; n++) {
                    assertEquals(0, n);
                }
            } catch (final IOException e) {
                damaged++;
            }
        }
        assertEquals(true, damaged > 900, "damaged=" + damaged);
    }
}
