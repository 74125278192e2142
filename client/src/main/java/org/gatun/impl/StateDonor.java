package org.gatun.impl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.gatun.impl.TransferMessages.CHUNK;
import static org.gatun.impl.TransferMessages.FAILURE;
import static org.gatun.impl.TransferMessages.MAX_CHUNK_BYTES;
import static org.gatun.impl.TransferMessages.MIN_CHUNK_BYTES;
import static org.gatun.impl.TransferMessages.send;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.gatun.StateMachine.SnapshotWriter;
import org.gatun.StatefulListener;
import org.gatun.spi.Snapshot;

/** Takes snapshots for the members that fetch this one's state, and sends their chunks. Confined to the loop thread. */
final class StateDonor {
    private final JoinedGroup group;
    private final StatefulListener listener;

    /** By receiver. */
    private final Map<Long, Snapshot> snapshots = new ConcurrentHashMap<>();

    StateDonor(final JoinedGroup group, final StatefulListener listener) {
        this.group = group;
        this.listener = listener;
    }

    static Snapshot newSnapshot() {
        return new Snapshot(Path.of(System.getProperty("java.io.tmpdir"))).withoutSyncs();
    }

    /** Takes a snapshot that begins with {@code history}, and sends its first chunk. */
    void begin(final long to, final long id, final byte[] history) {
        final Optional<SnapshotWriter> detached = listener.captureSnapshot();
        final Snapshot snapshot = newSnapshot();
        final Runnable donation = () -> {
            try {
                snapshot.fill(out -> {
                    out.write(history);
                    detached.orElse(listener::snapshot).writeTo(out);
                });
                sendChunks(snapshot, id, 0, MIN_CHUNK_BYTES);
            } catch (final IOException | RuntimeException e) {
                sendFailure(id, e);
            }
        };
        snapshots.put(to, snapshot);
        if (detached.isPresent()) {
            Thread.ofPlatform().name("gatun-snapshot").daemon().start(donation);
        } else {
            donation.run();
        }
    }

    boolean hasSnapshotFor(final long to) {
        return snapshots.containsKey(to);
    }

    void resume(final long to, final long id, final long offset, final int length) {
        try {
            final Snapshot snapshot = snapshots.get(to);
            sendChunks(snapshot, id, offset, length);
            if (offset + length >= snapshot.length()) {
                release(to);
            }
        } catch (final IOException e) {
            sendFailure(id, e);
        }
    }

    private void sendChunks(final Snapshot snapshot, final long id, final long offset, final int length)
            throws IOException {
        final long end = Math.min(offset + length, snapshot.length());
        for (long at = offset; at < end; at += MAX_CHUNK_BYTES) {
            final byte[] chunk = snapshot.read(at, (int) Math.min(end - at, MAX_CHUNK_BYTES));
            send(
                    group,
                    CHUNK,
                    id,
                    ByteBuffer.allocate(Long.BYTES + chunk.length)
                            .putLong(snapshot.length())
                            .put(chunk)
                            .flip());
        }
    }

    private void sendFailure(final long id, final Exception failure) {
        send(group, FAILURE, id, UTF_8.encode(String.format("%.500s", failure)));
    }

    void release(final long receiver) {
        final Snapshot snapshot = snapshots.remove(receiver);
        if (snapshot != null) {
            snapshot.close();
        }
    }

    /** Thread-safe. */
    void releaseAll() {
        snapshots.keySet().forEach(this::release);
    }
}
