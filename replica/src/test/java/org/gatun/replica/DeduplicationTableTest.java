package org.gatun.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;
import org.gatun.replica.DeduplicationTable.Result;
import org.junit.jupiter.api.Test;

final class DeduplicationTableTest {
    private static final long REPLICA = 7;

    private final DeduplicationTable table = new DeduplicationTable();

    /** Applies a command whose result is its number. */
    private void apply(final long number, final long firstPending) {
        final LogEntry entry = new LogEntry(REPLICA, number, firstPending, null);
        assertTrue(table.isNext(entry));
        table.put(entry, new Result(new byte[] {(byte) number}, false));
    }

    private void assertRetained(final Long... numbers) throws IOException {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        table.write(new DataOutputStream(bytes));
        final DeduplicationTable restored =
                DeduplicationTable.read(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
        for (final DeduplicationTable one : List.of(table, restored)) {
            assertEquals(
                    List.of(numbers),
                    LongStream.range(0, 20)
                            .filter(number -> one.get(REPLICA, number) != null)
                            .boxed()
                            .toList());
            for (final long number : numbers) {
                assertEquals(number, one.get(REPLICA, number).value()[0]);
            }
        }
    }

    @Test
    void shouldRetainTheResultsFromTheFirstPendingCommand() throws IOException {
        apply(1, 1);
        apply(2, 1);
        apply(3, 1);
        assertRetained(1L, 2L, 3L);
        apply(4, 3);
        assertRetained(3L, 4L);
        // This command was sent before the previous one was resent.
        apply(5, 2);
        assertRetained(3L, 4L, 5L);
    }

    @Test
    void shouldRetainNothingFromBeforeCommandsThatCompletedInAnotherPartition() throws IOException {
        apply(1, 1);
        apply(2, 1);
        apply(9, 9);
        assertRetained(9L);
    }
}
