package org.gatun.replica;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * The leader's side of one state transfer. After its creation, one other thread may use it.
 *
 * @param transfer a random id that distinguishes the transfers of one epoch
 */
record SnapshotSender(EpochState epochState, long transfer) {
    private static final int CHUNK_BYTES = 256 * 1024;
    private static final int MAX_REASON_CHARS = 500;

    /** Sends the chunks of a snapshot in order, or the reason why it cannot be read. Stops when the epoch ends. */
    void send(final Snapshot snapshot, final Consumer<ByteBuffer> group) {
        try (snapshot) {
            final InputStream in = snapshot.open();
            for (long offset = 0; offset < snapshot.length() && !epochState.isOver(); offset += CHUNK_BYTES) {
                final byte[] bytes = in.readNBytes(CHUNK_BYTES);
                group.accept(message(ReplicaMessages.INSTALL_SNAPSHOT, 2 * Long.BYTES + bytes.length)
                        .putLong(offset)
                        .putLong(snapshot.length())
                        .put(bytes)
                        .flip());
            }
        } catch (final IOException | OutOfMemoryError e) {
            group.accept(failure(e));
        }
    }

    /** Returns the message that reports a failure of this transfer to the receivers. */
    ByteBuffer failure(final Throwable cause) {
        final String text = cause.toString();
        final byte[] reason =
                text.substring(0, Math.min(text.length(), MAX_REASON_CHARS)).getBytes(UTF_8);
        return message(ReplicaMessages.TRANSFER_FAILED, reason.length)
                .put(reason)
                .flip();
    }

    private ByteBuffer message(final byte kind, final int length) {
        return ReplicaMessages.allocate(kind, epochState.epoch, 2 * Long.BYTES + length)
                .putLong(epochState.start.stateId())
                .putLong(transfer);
    }
}
