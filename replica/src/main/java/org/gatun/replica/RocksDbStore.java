package org.gatun.replica;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** A store in a RocksDB database. This is the only class that needs RocksDB. */
final class RocksDbStore implements KeyValueStore {
    /** RocksDB reserves about this much disk space for each write-ahead log, and twice as much memory. */
    private static final long WRITE_BUFFER_BYTES = 16 * 1024 * 1024;

    private static final long INFO_LOG_BYTES = 1024 * 1024;

    private final Options options;
    private final RocksDB database;
    private final WriteOptions synced = new WriteOptions().setSync(true);
    private final WriteBatch batch = new WriteBatch();

    private RocksDbStore(final Options options, final RocksDB database) {
        this.options = options;
        this.database = database;
    }

    /** Opens or creates the database in an existing directory, and locks it. */
    static KeyValueStore open(final Path directory) throws IOException {
        loadLibrary(directory);
        requireWriteAheadLog(directory);
        // The default recovery mode drops everything after a damaged record, although it may have been voted for.
        final Options options = new Options()
                .setCreateIfMissing(true)
                .setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords)
                .setWriteBufferSize(WRITE_BUFFER_BYTES)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(INFO_LOG_BYTES)
                .setKeepLogFileNum(2);
        try (FileChannel parent = FileChannel.open(directory.toRealPath().resolve(".."))) {
            // RocksDB syncs the entries of its directory, but not the directory's own.
            parent.force(true);
            return new RocksDbStore(options, RocksDB.open(options, directory.toString()));
        } catch (final IOException | RocksDBException e) {
            options.close();
            throw new IOException(e.getMessage(), e);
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

    /** A database always has a write-ahead log, but RocksDB would open one without it, in an earlier state. */
    private static void requireWriteAheadLog(final Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            final List<String> names = files.map(Path::toString).toList();
            if (names.stream().anyMatch(name -> name.endsWith(".sst"))
                    && names.stream().noneMatch(name -> name.endsWith(".log"))) {
                throw new IOException("the write-ahead log (*.log) is missing");
            }
        }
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
    }
}
