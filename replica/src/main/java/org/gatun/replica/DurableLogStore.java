package org.gatun.replica;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.gatun.replica.DivergenceCheck.Mark;

/**
 * Keeps a replica's position, snapshot and later entries in a {@link KeyValueStore}.
 *
 * <p>Changes collect in a batch while the previous batch is written (group commit). A batch is taken between two events
 * and committed atomically, so the store always holds a state that the replica has been in. A snapshot is too large for
 * one commit. It is written first, under a new generation that only the batch's header makes current.
 *
 * <pre>
 *  key                       value
 *  'H'                       the snapshot's generation and length, and the {@link Header}
 *  'L', index                a log entry
 *  'S', generation, offset   a chunk of a snapshot
 * </pre>
 */
final class DurableLogStore implements LogStore {
    /**
     * What a replica keeps besides its log.
     *
     * @param committed the entries that are known to be committed
     * @param committedEntries the number of those that are stored, whose indexes may have gaps
     * @param confirmed what a replay must arrive at
     */
    record Header(int nodeId, LogPrefix committed, long committedEntries, Mark confirmed, LogPosition position) {
        private static Header get(final ByteBuffer buffer) {
            final LogPosition position = LogPosition.get(buffer);
            return position == null
                    ? null
                    : new Header(buffer.getInt(), LogPrefix.get(buffer), buffer.getLong(), Mark.get(buffer), position);
        }

        private int length() {
            return position.length() + Integer.BYTES + LogPrefix.LENGTH + Long.BYTES + Mark.LENGTH;
        }

        private ByteBuffer put(final ByteBuffer buffer) {
            return confirmed.put(
                    committed.put(position.put(buffer).putInt(nodeId)).putLong(committedEntries));
        }
    }

    /**
     * The content of a store. The caller must close the snapshots.
     *
     * @param snapshot the state before the first entry, or {@code null} for the initial one
     * @param committedEntries the index, length and content of each committed entry. They may not fit the heap
     */
    record Recovered(Header header, Snapshot snapshot, Snapshot committedEntries, List<LogEntry> uncommitted) {}

    private interface Change {
        void addTo(KeyValueStore store) throws IOException;
    }

    private static final class Batch {
        private final List<Change> changes = new ArrayList<>();
        private final List<Runnable> actions = new ArrayList<>();
        private Snapshot snapshot;
        private long bytes;
    }

    private static final byte HEADER = 'H';
    private static final byte LOG = 'L';
    private static final byte SNAPSHOT = 'S';
    private static final int CHUNK_BYTES = 4 * 1024 * 1024;

    private final KeyValueStore store;
    private final ReplicaHost host;
    private final Supplier<Header> header;
    private final LongSupplier random;
    private final long minLogBytes;

    private Batch pending = new Batch();
    private boolean isWriting;
    private long backlogBytes;
    private long bytesUntilCompaction;
    private long latestSnapshotBytes;

    /** The stored snapshot's generation, or 0 if there is none. Confined to the storage thread, like its length. */
    private long generation;

    private long snapshotBytes;

    /**
     * Creates a store, which must be {@linkplain #load loaded} first.
     *
     * @param header returns the replica's current header; called in events
     * @param minLogBytes the size below which the log is not compacted, even if the snapshot is smaller
     */
    DurableLogStore(
            final KeyValueStore store,
            final ReplicaHost host,
            final Supplier<Header> header,
            final LongSupplier random,
            final long minLogBytes) {
        this.store = store;
        this.host = host;
        this.header = header;
        this.random = random;
        this.minLogBytes = minLogBytes;
    }

    private static byte[] key(final byte kind, final long... parts) {
        final ByteBuffer key =
                ByteBuffer.allocate(1 + parts.length * Long.BYTES).put(kind);
        for (final long part : parts) {
            key.putLong(part);
        }
        return key.array();
    }

    private static byte[] end(final byte kind) {
        return key((byte) (kind + 1));
    }

    /**
     * Reads the store on the calling thread.
     *
     * @return the content, or {@code null} if the store is empty
     * @throws IOException if the store cannot be read, is incomplete, or has an unknown format
     */
    Recovered load(final Path temporaryDirectory) throws IOException {
        final List<ByteBuffer> values = new ArrayList<>();
        store.scan(key(HEADER), end(HEADER), (key, value) -> values.add(ByteBuffer.wrap(value)));
        if (values.isEmpty()) {
            scheduleCompaction();
            return null;
        }
        final ByteBuffer value = values.getFirst();
        generation = value.getLong();
        snapshotBytes = value.getLong();
        final Header stored = Header.get(value);
        if (stored == null) {
            throw new IOException("it was written by an incompatible library version");
        }
        latestSnapshotBytes = snapshotBytes;
        scheduleCompaction();
        final byte[] firstUncommitted = key(LOG, stored.committed.index() + 1);
        final List<LogEntry> uncommitted = new ArrayList<>();
        store.scan(firstUncommitted, end(LOG), (key, bytes) -> uncommitted.add(LogEntry.get(ByteBuffer.wrap(bytes))));
        requireCount("uncommitted entries", uncommitted.size(), stored.position.index() - stored.committed.index());
        try (Snapshot entries = Snapshot.of(
                temporaryDirectory,
                out -> copyEntries(firstUncommitted, stored.committedEntries, new DataOutputStream(out)))) {
            return new Recovered(
                    stored, generation == 0 ? null : read(temporaryDirectory), entries.retain(), uncommitted);
        }
    }

    private void copyEntries(final byte[] end, final long expected, final DataOutputStream out) throws IOException {
        final long[] count = {0};
        store.scan(key(LOG), end, (key, bytes) -> {
            out.write(key, 1, Long.BYTES);
            out.writeInt(bytes.length);
            out.write(bytes);
            count[0]++;
            bytesUntilCompaction -= LogEntry.OVERHEAD_BYTES + (long) bytes.length;
        });
        requireCount("committed entries", count[0], expected);
    }

    private static void requireCount(final String what, final long count, final long expected) throws IOException {
        if (count != expected) {
            throw new IOException("it is damaged: it has " + count + " " + what + " instead of " + expected);
        }
    }

    private Snapshot read(final Path temporaryDirectory) throws IOException {
        try (Snapshot snapshot = Snapshot.of(
                temporaryDirectory,
                out -> store.scan(
                        key(SNAPSHOT, generation), key(SNAPSHOT, generation + 1), (key, chunk) -> out.write(chunk)))) {
            requireCount("bytes of the snapshot", snapshot.length(), snapshotBytes);
            return snapshot.retain();
        }
    }

    /**
     * Lets the log grow to the size of the snapshot, so that at most half of all writes are snapshots. A random share
     * is added, or all replicas would pause for their snapshots together.
     */
    private void scheduleCompaction() {
        final long bytes = Math.max(minLogBytes, latestSnapshotBytes);
        bytesUntilCompaction = bytes + Math.floorMod(random.getAsLong(), bytes);
    }

    @Override
    public boolean takeCompactionRequest() {
        if (bytesUntilCompaction > 0) {
            return false;
        }
        scheduleCompaction();
        return true;
    }

    @Override
    public boolean isDurable() {
        return true;
    }

    @Override
    public void append(final long index, final LogEntry entry) {
        // Encoded now, because the state machine may modify the command.
        final byte[] value = entry.toBytes();
        pending.changes.add(target -> target.put(key(LOG, index), value));
        pending.bytes += entry.footprint();
        backlogBytes += entry.footprint();
        bytesUntilCompaction -= entry.footprint();
    }

    @Override
    public void truncateAfter(final long index) {
        pending.changes.add(target -> target.deleteRange(key(LOG, index + 1), end(LOG)));
    }

    @Override
    public void replaceUpTo(final long index, final Snapshot snapshot) {
        if (pending.snapshot != null) {
            pending.snapshot.close();
        }
        pending.snapshot = snapshot;
        pending.changes.add(target -> target.deleteRange(key(LOG), key(LOG, index + 1)));
        latestSnapshotBytes = snapshot.length();
        scheduleCompaction();
    }

    @Override
    public void sync(final Runnable action) {
        pending.actions.add(action);
        if (!isWriting) {
            isWriting = true;
            // The current event may make more changes, so the batch is taken in an event of its own.
            host.runOnStorage(() -> host.update(this::startWrite));
        }
    }

    private void startWrite() {
        final Batch batch = pending;
        final Header current = header.get();
        pending = new Batch();
        host.runOnStorage(() -> {
            try {
                write(batch, current);
            } catch (final IOException e) {
                throw new UncheckedIOException("cannot write to the directory: " + e.getMessage(), e);
            }
            host.update(() -> {
                backlogBytes -= batch.bytes;
                batch.actions.forEach(Runnable::run);
                isWriting = !pending.actions.isEmpty();
                if (isWriting) {
                    startWrite();
                }
            });
        });
    }

    private void write(final Batch batch, final Header current) throws IOException {
        if (batch.snapshot != null) {
            writeSnapshot(batch.snapshot);
        }
        for (final Change change : batch.changes) {
            change.addTo(store);
        }
        final ByteBuffer value = ByteBuffer.allocate(2 * Long.BYTES + current.length())
                .putLong(generation)
                .putLong(snapshotBytes);
        store.put(key(HEADER), current.put(value).array());
        store.commit();
    }

    private void writeSnapshot(final Snapshot snapshot) throws IOException {
        try (snapshot) {
            generation++;
            snapshotBytes = snapshot.length();
            // A crash may have left a part of this generation.
            store.deleteRange(key(SNAPSHOT, generation), end(SNAPSHOT));
            final InputStream in = snapshot.open();
            for (long offset = 0; offset < snapshotBytes; offset += CHUNK_BYTES) {
                store.put(key(SNAPSHOT, generation, offset), in.readNBytes(CHUNK_BYTES));
                store.commit();
            }
            store.deleteRange(key(SNAPSHOT), key(SNAPSHOT, generation));
        }
    }

    @Override
    public long backlogBytes() {
        return backlogBytes;
    }

    @Override
    public boolean isWriting() {
        return isWriting;
    }
}
