package org.gatun.replica.log;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.gatun.replica.apply.Applier;
import org.gatun.replica.apply.ApplierQueue;
import org.gatun.replica.port.Disk;
import org.gatun.replica.port.ReplicaHost;
import org.gatun.replica.port.ReplicaHost.Worker;
import org.gatun.replica.wire.LogEntry;
import org.gatun.replica.wire.LogPosition;
import org.gatun.replica.wire.LogPrefix;
import org.gatun.replica.wire.LogTail;
import org.gatun.spi.Snapshot;

/**
 * Keeps a replica's position, snapshot and later entries on a {@link Disk}.
 *
 * <p>Changes collect while the previous ones are written (group commit). They are taken between two events and
 * committed atomically with the header, so the disk always holds a state that the replica has been in. A snapshot is a
 * file, which is complete before a header names it.
 *
 * <pre>
 *  key          value
 *  'H'          the {@link Header}, and the {@link SnapshotFile}
 *  'L', index   the log entry that ends at this index
 * </pre>
 */
public final class DurableLogStore implements LogStore {
    /** What a replica keeps besides its log. */
    record Header(int nodeId, long committedIndex, LogPosition position) {}

    /**
     * The current snapshot.
     *
     * @param id the file's random id, or 0 for the initial state
     * @param included the entries that the snapshot includes
     */
    private record SnapshotFile(long id, long length, long checksum, LogPrefix included) {
        private static final int LENGTH = 3 * Long.BYTES + LogPrefix.LENGTH;

        void check(final Snapshot snapshot) throws IOException {
            require(snapshot.length() == length && snapshot.checksum() == checksum, "its snapshot differs");
        }
    }

    private record HeaderValue(Header header, SnapshotFile file) {}

    private interface Task {
        void run() throws IOException;
    }

    private static final class Write {
        private final List<Task> changes = new ArrayList<>();
        private final List<Runnable> actions = new ArrayList<>();
        private long bytes;
        private boolean isNeeded;
    }

    private static final byte[] HEADER = {'H'};
    private static final byte[] AFTER_HEADER = {'I'};
    private static final byte[] AFTER_LOG = {'M'};

    private final Disk disk;
    private final ReplicaHost host;
    private final Supplier<Header> header;
    private final LongSupplier newId;
    private final long minLogBytes;

    private SnapshotFile file = new SnapshotFile(0, 0, 0, LogPrefix.EMPTY);
    private Write pending = new Write();
    /** The write in progress, or {@code null}. */
    private Write current;

    private boolean hasHint;
    private boolean hasWrittenSinceTick;
    private boolean isCompacting;
    private long backlogBytes;
    private long bytesUntilCompaction;

    /**
     * Creates a store, which must be {@linkplain #load loaded} first.
     *
     * @param header returns the replica's current header; called in events
     * @param newId returns a random positive value
     * @param minLogBytes the size below which the log is not compacted, even if the snapshot is smaller
     */
    DurableLogStore(
            final Disk disk,
            final ReplicaHost host,
            final Supplier<Header> header,
            final LongSupplier newId,
            final long minLogBytes) {
        this.disk = disk;
        this.host = host;
        this.header = header;
        this.newId = newId;
        this.minLogBytes = minLogBytes;
        scheduleCompaction();
    }

    private static byte[] key(final long index) {
        return ByteBuffer.allocate(1 + Long.BYTES)
                .put((byte) 'L')
                .putLong(index)
                .array();
    }

    /**
     * Reads the disk into an empty log, on the calling thread, and queues the replay of the committed state.
     *
     * @return the header, or {@code null} if the disk is empty
     * @throws IOException if the disk cannot be read, is incomplete, or has an unknown format
     */
    Header load(final ReplicatedLog log, final ApplierQueue applier, final Path temporaryDirectory) throws IOException {
        final HeaderValue value = readHeader(disk);
        if (value == null) {
            return null;
        }
        final Header stored = value.header;
        file = value.file;
        scheduleCompaction();
        try (Snapshot snapshot = disk.loadSnapshot(file.id)) {
            if (snapshot != null) {
                file.check(snapshot);
                log.startAt(new LogTail(
                        /* hasState= */ true,
                        file.included,
                        LogTail.read(snapshot.open()).epochs(),
                        List.of()));
            }
            // The committed entries may not fit the heap.
            try (Snapshot entries =
                    Snapshot.of(temporaryDirectory, out -> loadEntries(log, stored, new DataOutputStream(out)))) {
                applier.restore(snapshot == null ? null : snapshot.retain(), entries.retain());
            }
        }
        return stored;
    }

    /** Returns {@code null} if the disk is empty. */
    private static HeaderValue readHeader(final Disk disk) throws IOException {
        final List<ByteBuffer> values = new ArrayList<>();
        disk.scan(HEADER, AFTER_HEADER, value -> values.add(ByteBuffer.wrap(value)));
        if (values.isEmpty()) {
            return null;
        }
        final ByteBuffer value = values.getFirst();
        final LogPosition position = LogPosition.get(value);
        if (position == null) {
            throw new IOException("it was written by an incompatible library version");
        }
        return new HeaderValue(
                new Header(value.getInt(), value.getLong(), position),
                new SnapshotFile(value.getLong(), value.getLong(), value.getLong(), LogPrefix.get(value)));
    }

    /**
     * Applies the snapshot and all entries of a disk. Those after its commit index may have been acknowledged too.
     *
     * @throws IOException if the disk is empty, or see {@link #load}
     */
    public static void replay(final Disk disk, final Applier applier) throws IOException {
        final HeaderValue value = readHeader(disk);
        if (value == null || value.header.position.index() == 0) {
            throw new IOException("it has no data");
        }
        try (Snapshot snapshot = disk.loadSnapshot(value.file.id)) {
            if (snapshot != null) {
                value.file.check(snapshot);
                final InputStream in = snapshot.open();
                LogTail.read(in);
                applier.restore(in);
            }
        }
        final long[] length = {value.file.included.index()};
        disk.scan(key(0), AFTER_LOG, bytes -> {
            final LogEntry entry = LogEntry.of(bytes);
            require(entry.previousIndex() == length[0], "its log has a hole after index " + length[0]);
            applier.apply(entry);
            length[0] = entry.end().index();
            return true;
        });
        require(length[0] == value.header.position.index(), "its log ends early, at index " + length[0]);
    }

    private void loadEntries(final ReplicatedLog log, final Header stored, final DataOutputStream committed)
            throws IOException {
        disk.scan(key(0), AFTER_LOG, value -> {
            final LogEntry entry = LogEntry.of(value);
            require(entry.previousIndex() == log.length(), "its log has a hole after index " + log.length());
            final boolean isCommitted = entry.end().index() <= stored.committedIndex;
            log.loadEntry(entry, isCommitted);
            if (isCommitted) {
                committed.writeBoolean(true);
                entry.write(committed);
            }
            bytesUntilCompaction -= entry.footprint();
            return true;
        });
        committed.writeBoolean(false);
        require(log.length() == stored.position.index(), "its log ends early, at index " + log.length());
    }

    private static void require(final boolean isIntact, final String damage) throws IOException {
        if (!isIntact) {
            throw new IOException("it is damaged: " + damage);
        }
    }

    @Override
    public List<LogEntry> read(final long after, final LogPrefix upTo, final long maxBytes) throws IOException {
        final List<LogEntry> entries = new ArrayList<>();
        final long[] bytes = {0};
        disk.scan(key(after + 1), key(upTo.index() + 1), value -> {
            entries.add(LogEntry.of(value));
            bytes[0] += entries.getLast().footprint();
            return bytes[0] <= maxBytes && entries.getFirst().previousIndex() == after;
        });
        // The disk may still hold entries that have since been replaced. The last one identifies all of them.
        return !entries.isEmpty()
                        && entries.getFirst().previousIndex() == after
                        && entries.getLast().end().equals(upTo)
                ? entries
                : null;
    }

    @Override
    public void append(final LogEntry entry) {
        change(() -> disk.put(key(entry.end().index()), entry.toBytes()));
        pending.bytes += entry.footprint();
        backlogBytes += entry.footprint();
        bytesUntilCompaction -= entry.footprint();
    }

    @Override
    public void truncateAfter(final long index) {
        change(() -> disk.deleteRange(key(index + 1), AFTER_LOG));
    }

    @Override
    public void replace(final LogPrefix included, final Snapshot snapshot) {
        final long id = newId.getAsLong();
        change(() -> {
            try (snapshot) {
                disk.writeSnapshot(id, snapshot);
            }
        });
        truncateAfter(-1);
        switchTo(new SnapshotFile(id, snapshot.length(), snapshot.checksum(), included));
    }

    private void switchTo(final SnapshotFile next) {
        final long obsolete = file.id;
        file = next;
        scheduleCompaction();
        pending.actions.add(() -> run(Worker.SNAPSHOT, () -> disk.deleteSnapshot(obsolete)));
    }

    /**
     * Lets the log grow to the size of the snapshot, so that at most half of all writes are snapshots. A random share
     * is added, or all replicas would pause for their snapshots together.
     */
    private void scheduleCompaction() {
        final long bytes = Math.max(minLogBytes, file.length);
        bytesUntilCompaction = bytes + newId.getAsLong() % bytes;
    }

    @Override
    public void compactIfDue(final Consumer<Consumer<Snapshot>> source) {
        if (bytesUntilCompaction > 0 || isCompacting) {
            return;
        }
        isCompacting = true;
        final SnapshotFile before = file;
        final long id = newId.getAsLong();
        source.accept(snapshot -> {
            if (snapshot == null) {
                // The log keeps growing until the next attempt.
                isCompacting = false;
                scheduleCompaction();
                return;
            }
            run(Worker.SNAPSHOT, () -> {
                try (snapshot) {
                    disk.writeSnapshot(id, snapshot);
                    final LogPrefix included = LogTail.read(snapshot.open()).committed();
                    final SnapshotFile next = new SnapshotFile(id, snapshot.length(), snapshot.checksum(), included);
                    host.update(() -> endCompaction(before, next));
                }
            });
        });
    }

    private void endCompaction(final SnapshotFile before, final SnapshotFile next) {
        isCompacting = false;
        if (file.equals(before)) {
            change(() -> disk.deleteRange(key(0), key(next.included.index() + 1)));
            switchTo(next);
            sync(() -> {});
        } else {
            // A received snapshot has replaced the log meanwhile.
            run(Worker.SNAPSHOT, () -> disk.deleteSnapshot(next.id));
        }
    }

    private void change(final Task change) {
        pending.changes.add(change);
        pending.isNeeded = true;
    }

    @Override
    public void onPositionChange() {
        pending.isNeeded = true;
    }

    @Override
    public void onHint() {
        hasHint = true;
    }

    @Override
    public void onTick() {
        // While commands arrive, their writes carry the hints, and a further one would delay a vote.
        if (hasHint && !hasWrittenSinceTick) {
            onPositionChange();
            sync(() -> {});
        }
        hasWrittenSinceTick = false;
    }

    @Override
    public void sync(final Runnable action) {
        if (pending.isNeeded) {
            pending.actions.add(action);
            if (current == null) {
                startWrite();
            }
        } else if (current != null) {
            current.actions.add(action);
        } else {
            action.run();
        }
    }

    /** Takes the changes. The log and the position are consistent whenever {@link #sync} is called. */
    private void startWrite() {
        final Write write = pending;
        final Header now = header.get();
        final ByteBuffer value =
                ByteBuffer.allocate(now.position.length() + Integer.BYTES + Long.BYTES + SnapshotFile.LENGTH);
        now.position.put(value).putInt(now.nodeId).putLong(now.committedIndex);
        file.included.put(value.putLong(file.id).putLong(file.length).putLong(file.checksum));
        current = write;
        pending = new Write();
        hasHint = false;
        hasWrittenSinceTick = true;
        run(Worker.STORAGE, () -> {
            for (final Task change : write.changes) {
                change.run();
            }
            disk.put(HEADER, value.array());
            disk.commit();
            host.update(() -> endWrite(write));
        });
    }

    private void endWrite(final Write write) {
        backlogBytes -= write.bytes;
        current = null;
        // Even if nothing waits for the changes, because they count as backlog until they are written.
        if (pending.isNeeded) {
            startWrite();
        }
        write.actions.forEach(Runnable::run);
    }

    private void run(final Worker worker, final Task task) {
        host.run(worker, () -> {
            try {
                task.run();
            } catch (final CancellationException e) {
                // The test kit has crashed the host, so the write never ends; see DiskGate.
            } catch (final IOException e) {
                throw new UncheckedIOException("cannot write to the directory: " + e.getMessage(), e);
            }
        });
    }

    @Override
    public long backlogBytes() {
        return backlogBytes;
    }

    @Override
    public boolean isWriting() {
        return current != null;
    }

    @Override
    public void close() {
        if (hasHint && current == null && !pending.isNeeded) {
            startWrite();
        }
    }
}
