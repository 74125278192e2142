package org.gatun.replica;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * A store in a RocksDB database. This is the only class that needs RocksDB.
 *
 * <p>RocksDB cannot tell a truncated or missing file from a write that a crash has interrupted, and then opens an
 * earlier state. To detect that, the sequence number of each commit is written to a file of its own. That write follows
 * the commit and is not synced, so the number is never ahead of an intact database.
 */
final class RocksDbStore implements KeyValueStore {
    /** RocksDB reserves about this much disk space for each write-ahead log, and twice as much memory. */
    private static final long WRITE_BUFFER_BYTES = 16 * 1024 * 1024;

    private static final long INFO_LOG_BYTES = 1024 * 1024;

    private final Options options;
    private final RocksDB database;
    private final RandomAccessFile lastCommit;
    private final WriteOptions synced = new WriteOptions().setSync(true);
    private final WriteBatch batch = new WriteBatch();

    private RocksDbStore(final Options options, final RocksDB database, final RandomAccessFile lastCommit) {
        this.lastCommit = lastCommit;
        this.options = options;
        this.database = database;
    }

    /** Opens or creates the database in an existing directory, and locks it. */
    static KeyValueStore open(final Path directory) throws IOException {
        loadLibrary(directory);

        // The default recovery mode drops everything after a damaged record, although it may have been voted for.
        final Options options = new Options()
                .setCreateIfMissing(true)
                .setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords)
                .setWriteBufferSize(WRITE_BUFFER_BYTES)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(INFO_LOG_BYTES)
                .setKeepLogFileNum(2);
        final RandomAccessFile lastCommit =
                new RandomAccessFile(directory.resolve("LAST_COMMIT").toFile(), "rw");
        final RocksDbStore store;
        try (FileChannel parent = FileChannel.open(directory.toRealPath().resolve(".."))) {
            // RocksDB syncs the entries of its directory, but not the directory's own.
            parent.force(true);
            store = new RocksDbStore(options, RocksDB.open(options, directory.toString()), lastCommit);
        } catch (final IOException | RocksDBException e) {
            options.close();
            lastCommit.close();
            throw new IOException(e.getMessage(), e);
        }
        if (lastCommit.length() == Long.BYTES && lastCommit.readLong() > store.database.getLatestSequenceNumber()) {
            store.close();
            throw new IOException("it is damaged: its last writes are missing");
        }
        return store;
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
        try (RocksIterator entries = database.newIterator()) {
            for (entries.seek(from);
                    entries.isValid() && Arrays.compareUnsigned(entries.key(), to) < 0;
                    entries.next()) {
                visitor.visit(entries.key(), entries.value());
            }
            entries.status();
        } catch (final RocksDBException e) {
            throw new IOException(e.getMessage(), e);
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

    @Override
    public void close() {
        batch.close();
        synced.close();
        database.close();
        options.close();
        try {
            lastCommit.close();
        } catch (final IOException e) {
            // The descriptor is released anyway, and the file is only a lower bound.
        }
    }
}
