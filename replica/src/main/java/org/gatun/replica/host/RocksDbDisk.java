package org.gatun.replica.host;

import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.gatun.replica.port.Disk;
import org.gatun.spi.DiskGate;
import org.gatun.spi.Snapshot;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Status;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * A RocksDB database, with snapshots as files beside it. This is the only class that needs RocksDB.
 *
 * <p>RocksDB cannot tell a truncated or missing file from a write that a crash has interrupted, and then opens an
 * earlier state. To detect that, the sequence number of each commit is written to a file of its own. That write follows
 * the commit and is not synced, so the number is never ahead of an intact database.
 *
 * <p>A power cut can also leave the last write with its length but not its content. The write-ahead log is then read up to the damage,
 * but only if it ends in such zeros, and neither that number nor a record in a later block shows that the damaged write was completed.
 */
final class RocksDbDisk implements Disk {
    /** RocksDB reserves about this much disk space for each write-ahead log, and twice as much memory. */
    private static final long WRITE_BUFFER_BYTES = 16 * 1024 * 1024;

    private static final long INFO_LOG_BYTES = 1024 * 1024;

    private static final int SECTOR_BYTES = 512;
    private static final String SNAPSHOT_PREFIX = "SNAPSHOT-";

    private enum Mode {
        READ_WRITE,
        READ_ONLY
    }

    /** Keeps the database open during a scan. */
    private final Object scanLock = new Object();

    private final Path directory;
    private final DiskGate gate;
    private final Mode mode;
    private final Options options;
    private final RocksDB database;
    private final RandomAccessFile lastCommit;
    private final WriteOptions synced = new WriteOptions().setSync(true);
    private final WriteBatch batch = new WriteBatch();

    private RocksDbDisk(
            final Path directory,
            final DiskGate gate,
            final Mode mode,
            final Options options,
            final RocksDB database,
            final RandomAccessFile lastCommit) {
        this.directory = directory;
        this.gate = gate;
        this.mode = mode;
        this.lastCommit = lastCommit;
        this.options = options;
        this.database = database;
    }

    /** Opens or creates the database in an existing directory, and locks it. */
    static Disk open(final Path directory, final DiskGate gate) throws IOException {
        loadLibrary(directory);
        // RocksDB syncs the entries of its directory, but not the directory's own.
        Backup.syncDirectory(directory.toRealPath().resolve(".."));
        return open(directory, gate, Mode.READ_WRITE);
    }

    /** Opens an existing database without locking it. No file is created, changed or deleted. */
    static Disk openReadOnly(final Path directory) throws IOException {
        RocksDB.loadLibrary();
        return open(directory, () -> {}, Mode.READ_ONLY);
    }

    private static Disk open(final Path directory, final DiskGate gate, final Mode mode) throws IOException {
        try {
            return open(directory, gate, mode, WALRecoveryMode.TolerateCorruptedTailRecords);
        } catch (final RocksDBException e) {
            try {
                final boolean isCorrupt = e.getStatus() != null && e.getStatus().getCode() == Status.Code.Corruption;
                if (isCorrupt && endsInZeros(directory) && hasOnlyATornWrite(directory)) {
                    return open(directory, gate, mode, WALRecoveryMode.PointInTimeRecovery);
                }
            } catch (final RocksDBException again) {
                e.addSuppressed(again);
            }
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Returns whether the last sector of the newest write-ahead log was never written. */
    private static boolean endsInZeros(final Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            final Optional<Path> log = files.filter(file ->
                            file.toString().endsWith(".log") && file.toFile().length() > 0)
                    .max(Comparator.comparingInt((Path file) -> file.toString().length())
                            .thenComparing(Comparator.naturalOrder()));
            final byte[] bytes = log.isPresent() ? Files.readAllBytes(log.get()) : new byte[] {1};
            return IntStream.range((bytes.length - 1) / SECTOR_BYTES * SECTOR_BYTES, bytes.length)
                    .allMatch(i -> bytes[i] == 0);
        }
    }

    /** Changes no file, because a recovery would delete whatever follows the damage. */
    private static boolean hasOnlyATornWrite(final Path directory) throws IOException, RocksDBException {
        try (RocksDbDisk before = open(directory, () -> {}, Mode.READ_ONLY, WALRecoveryMode.PointInTimeRecovery);
                RocksDbDisk beyond =
                        open(directory, () -> {}, Mode.READ_ONLY, WALRecoveryMode.SkipAnyCorruptedRecords)) {
            return before.lastCommit.length() == Long.BYTES
                    && before.database.getLatestSequenceNumber() == beyond.database.getLatestSequenceNumber();
        }
    }

    private static RocksDbDisk open(
            final Path directory, final DiskGate gate, final Mode mode, final WALRecoveryMode recovery)
            throws IOException, RocksDBException {
        final RandomAccessFile lastCommit =
                new RandomAccessFile(directory.resolve("LAST_COMMIT").toFile(), mode == Mode.READ_WRITE ? "rw" : "r");
        final Options options = new Options()
                .setCreateIfMissing(mode == Mode.READ_WRITE)
                .setWalRecoveryMode(recovery)
                .setWriteBufferSize(WRITE_BUFFER_BYTES)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(INFO_LOG_BYTES)
                .setKeepLogFileNum(2);
        final RocksDbDisk store;
        try {
            final RocksDB database = mode == Mode.READ_WRITE
                    ? RocksDB.open(options, directory.toString())
                    : RocksDB.openReadOnly(options, directory.toString());
            store = new RocksDbDisk(directory, gate, mode, options, database, lastCommit);
        } catch (final RocksDBException e) {
            options.close();
            lastCommit.close();
            throw e;
        }
        try {
            store.checkLastCommit();
            return store;
        } catch (final IOException e) {
            store.close();
            throw e;
        }
    }

    private void checkLastCommit() throws IOException {
        if (lastCommit.length() == Long.BYTES && lastCommit.readLong() > database.getLatestSequenceNumber()) {
            throw new IOException("it is damaged: its last writes are missing");
        }
        if (lastCommit.length() == 0 && mode == Mode.READ_WRITE) {
            // The file must survive the first power cut.
            lastCommit.write(new byte[Long.BYTES]);
            lastCommit.getFD().sync();
        }
    }

    /** By default, RocksDB unpacks its library under a new name in {@code java.io.tmpdir}, where a crash leaves it. */
    private static void loadLibrary(final Path directory) throws IOException {
        try {
            NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
        } catch (final UnsatisfiedLinkError e) {
            // The directory may be mounted with noexec, so use the default.
        }
        RocksDB.loadLibrary();
    }

    @Override
    public void scan(final byte[] from, final byte[] to, final Visitor visitor) throws IOException {
        synchronized (scanLock) {
            if (!database.isOwningHandle()) {
                throw new IOException("the directory is closed");
            }
            try (RocksIterator entries = database.newIterator()) {
                entries.seek(from);
                while (entries.isValid()
                        && Arrays.compareUnsigned(entries.key(), to) < 0
                        && visitor.visit(entries.value())) {
                    entries.next();
                }
                entries.status();
            } catch (final RocksDBException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
    }

    @Override
    public void put(final byte[] key, final byte[] value) throws IOException {
        try {
            batch.put(key, value);
        } catch (final RocksDBException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public void deleteRange(final byte[] from, final byte[] to) throws IOException {
        try {
            batch.deleteRange(from, to);
        } catch (final RocksDBException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public void commit() throws IOException {
        gate.beforeWrite();
        try {
            database.write(synced, batch);
            batch.clear();
            lastCommit.seek(0);
            lastCommit.write(ByteBuffer.allocate(Long.BYTES)
                    .putLong(database.getLatestSequenceNumber())
                    .array());
        } catch (final RocksDBException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private Path snapshotFile(final long id) {
        return directory.resolve(SNAPSHOT_PREFIX + Long.toHexString(id));
    }

    @Override
    public void writeSnapshot(final long id, final Snapshot snapshot) throws IOException {
        gate.beforeWrite();
        try (OutputStream out = new PacedFileStream(snapshotFile(id))) {
            snapshot.open().transferTo(out);
        }
        Backup.syncDirectory(directory);
    }

    @Override
    public Snapshot loadSnapshot(final long id) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, SNAPSHOT_PREFIX + "*")) {
            for (final Path file : files) {
                if (mode == Mode.READ_WRITE && !file.equals(snapshotFile(id))) {
                    Files.deleteIfExists(file);
                }
            }
        }
        return id == 0 ? null : Snapshot.ofFile(snapshotFile(id));
    }

    @Override
    public void deleteSnapshot(final long id) throws IOException {
        Files.deleteIfExists(snapshotFile(id));
    }

    @Override
    public void close() {
        batch.close();
        synced.close();
        synchronized (scanLock) {
            database.close();
        }
        options.close();
        try {
            lastCommit.close();
        } catch (final IOException e) {
            // The descriptor is released anyway, and the file is only a lower bound.
        }
    }
}
