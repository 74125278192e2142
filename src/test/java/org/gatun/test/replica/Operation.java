package org.gatun.test.replica;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One call on a replicated register. Times are from {@link System#nanoTime}, which all processes of a Linux machine
 * share. Immutable.
 *
 * @param id a unique name, which is also the value that a write stores
 * @param returnedNs when the result arrived, or {@link Long#MAX_VALUE} if the call failed or its process was killed
 * @param version the number of writes that the register had seen, including this one
 * @param observed the value that a read returned, or that a write replaced
 * @param token the log index of a write
 * @param error the name of the error with which the call failed, or an empty string
 */
record Operation(
        String id,
        boolean isWrite,
        long invokedNs,
        long returnedNs,
        long version,
        String observed,
        long token,
        String error) {
    /** Returns a call whose outcome is unknown. */
    static Operation invoked(final String id, final boolean isWrite, final long invokedNs) {
        return new Operation(id, isWrite, invokedNs, Long.MAX_VALUE, 0, "", 0, "");
    }

    Operation returned(final long nowNs, final long newVersion, final String value, final long index) {
        return new Operation(id, isWrite, invokedNs, nowNs, newVersion, value, index, "");
    }

    Operation failed(final String name) {
        return new Operation(id, isWrite, invokedNs, returnedNs, version, observed, token, name);
    }

    boolean hasResult() {
        return returnedNs != Long.MAX_VALUE;
    }

    /** Reads the history file of a {@link RegisterProgram}, except for an incomplete last line. */
    static List<Operation> readAll(final Path history) {
        final String text;
        try {
            text = Files.readString(history);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        final Map<String, Operation> operations = new LinkedHashMap<>();
        text.substring(0, text.lastIndexOf('\n') + 1).lines().forEach(line -> {
            final String[] fields = line.split(" ");
            final long timeNs = Long.parseLong(fields[0]);
            operations.compute(fields[1], (id, call) -> switch (fields[2]) {
                case "write", "read" -> invoked(id, fields[2].equals("write"), timeNs);
                case "return" -> call.returned(timeNs, Long.parseLong(fields[3]), fields[4], Long.parseLong(fields[5]));
                default -> call.failed(fields[3]);
            });
        });
        return List.copyOf(operations.values());
    }
}
