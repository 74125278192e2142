package org.gatun.replica.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import org.gatun.replica.apply.DeduplicationTable.Result;
import org.gatun.replica.apply.DeduplicationTable.Results;
import org.gatun.replica.wire.Batch;
import org.junit.jupiter.api.Test;

final class DeduplicationTableTest {
    private static final long REPLICA = 7;

    private final DeduplicationTable table = new DeduplicationTable();

    /** Applies a command whose result is its number. */
    private void apply(final long number, final long firstPending) {
        final Results results = table.begin(new Batch(REPLICA, number, firstPending, 1, new byte[0]));
        assertEquals(number, results.next());
        results.add(new Result(new byte[] {(byte) number}, /* isFailure= */ false, null));
    }

    private void assertRetained(final Long... numbers) throws IOException {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        table.write(new DataOutputStream(bytes));
        final DeduplicationTable restored =
                DeduplicationTable.read(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
        for (final DeduplicationTable one : List.of(table, restored)) {
            assertEquals(
                    List.of(numbers),
                    one.of(REPLICA).from(0).stream()
                            .map(result -> (long) result.value()[0])
                            .toList());
            assertEquals(numbers[numbers.length - 1] + 1, one.of(REPLICA).next());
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
    void shouldRetainNothingFromBeforeCommandsThatFailedWithALostState() throws IOException {
        apply(1, 1);
        apply(2, 1);
        apply(9, 9);
        assertRetained(9L);
    }
}
