package org.gatun.replica;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Collects the chunks of one state transfer. The transfers of an epoch are equivalent, so it takes the first whose
 * beginning it sees. Messages are passed from their transfer id onwards. Not thread-safe.
 */
final class SnapshotReceiver {
    private Snapshot received;
    private long transfer;
    private String failure;

    /**
     * Handles an INSTALL_SNAPSHOT message.
     *
     * @return the snapshot if it is now complete, which the caller must close, and otherwise {@code null}
     */
    Snapshot onChunk(final ByteBuffer message, final Path temporaryDirectory) {
        final long id = message.getLong();
        final long offset = message.getLong();
        final long length = message.getLong();
        if (received == null && offset == 0) {
            received = new Snapshot(temporaryDirectory);
            transfer = id;
            failure = null;
        }
        if (received == null || id != transfer || offset != received.length()) {
            return null;
        }
        try {
            received.append(message.array(), message.arrayOffset() + message.position(), message.remaining());
        } catch (final IOException e) {
            discard();
            failure = "cannot store the snapshot in a temporary file: " + e;
            return null;
        }
        if (received.length() < length) {
            return null;
        }
        final Snapshot complete = received;
        received = null;
        return complete;
    }

    /** Handles a TRANSFER_FAILED message. */
    void onFailure(final ByteBuffer message) {
        if (message.getLong() == transfer || received == null) {
            discard();
            failure = "the sender cannot take a snapshot: " + UTF_8.decode(message);
        }
    }

    /** Returns why the last transfer failed, or {@code null}. */
    String failure() {
        return failure;
    }

    /** Releases an incomplete snapshot. */
    void discard() {
        if (received != null) {
            received.close();
            received = null;
        }
    }
}
