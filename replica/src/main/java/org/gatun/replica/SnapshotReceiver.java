package org.gatun.replica;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.BiConsumer;
import org.gatun.Member;
import org.gatun.ReplicaStatus.Phase;

/**
 * Collects the chunks of one state transfer. The transfers of an epoch are equivalent, so it takes the first whose
 * beginning it sees. Messages are passed from their transfer id onwards. Not thread-safe.
 */
final class SnapshotReceiver {
    private Snapshot received;
    private long transfer;
    private String failure;

    /**
     * Handles an INSTALL_SNAPSHOT message. The chunk is stored after this event, because the disk may block.
     *
     * @param onComplete called in a later event with the whole snapshot, which it must retain to keep it
     */
    void onChunk(
            final ByteBuffer message,
            final ReplicaHost host,
            final Path temporaryDirectory,
            final BiConsumer<Snapshot, LogTail> onComplete) {
        final long id = message.getLong();
        final long offset = message.getLong();
        final long length = message.getLong();
        if (received == null && offset == 0) {
            received = new Snapshot(temporaryDirectory);
            transfer = id;
            failure = null;
        }
        if (received == null || id != transfer || offset != received.length()) {
            return;
        }
        final Snapshot target = received.retain();
        host.runAfterMessage(() -> {
            try (target) {
                target.append(message.array(), message.arrayOffset() + message.position(), message.remaining());
                if (target.length() == length) {
                    final LogTail tail = LogTail.read(target.open());
                    host.update(() -> end(target, () -> onComplete.accept(target, tail)));
                }
            } catch (final IOException e) {
                host.update(() -> end(target, () -> failure = "cannot store the snapshot in a temporary file: " + e));
            }
        });
    }

    /** Ends the transfer with an action, unless it has been discarded. */
    private void end(final Snapshot target, final Runnable action) {
        if (target == received) {
            discard();
            action.run();
        }
    }

    /** Handles a TRANSFER_FAILED message. */
    void onFailure(final ByteBuffer message) {
        if (message.getLong() == transfer || received == null) {
            discard();
            failure = "the sender cannot take a snapshot: " + UTF_8.decode(message);
        }
    }

    Phase phase() {
        return failure == null ? Phase.CATCHING_UP : Phase.TRANSFER_FAILED;
    }

    /** Describes the progress of the transfer, or why the last one failed. */
    String describe(final Member sender) {
        if (failure != null) {
            return "no state from " + sender + ": " + failure;
        }
        return (received == null ? "waiting for a snapshot from " : "receiving the state from ") + sender;
    }

    /** Releases an incomplete snapshot. */
    void discard() {
        if (received != null) {
            received.close();
            received = null;
        }
    }
}
