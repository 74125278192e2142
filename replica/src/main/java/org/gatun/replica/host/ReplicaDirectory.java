package org.gatun.replica.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.gatun.replica.port.Disk;
import org.gatun.spi.DiskGate;

/** Opens the directory of a durable replica. */
final class ReplicaDirectory {
    /** The key of the replica's name, which is outside the ranges of {@code DurableLogStore}. */
    private static final byte[] NAME = {'N'};

    private static final byte[] AFTER_NAME = {'N', 0};

    private ReplicaDirectory() {}

    /**
     * Opens the store in a directory, and creates both if they do not exist. The parent must exist, because its absence
     * usually means that a volume is not mounted.
     *
     * @throws IOException if the directory is not writable, in use, damaged or that of another replica
     * @throws IllegalStateException if RocksDB is missing
     */
    static Disk open(final Path directory, final String name, final DiskGate gate) throws IOException {
        if (!Files.isDirectory(directory.toAbsolutePath().resolve("..").normalize())) {
            throw new IOException("its parent does not exist. Mount the volume, or create the parent");
        }
        final Disk store;
        try {
            store = RocksDbDisk.open(Files.createDirectories(directory), gate);
        } catch (final NoClassDefFoundError e) {
            throw new IllegalStateException(
                    "a replica with a directory needs org.rocksdb:rocksdbjni, which is missing. On the module path, also require rocksdbjni",
                    e);
        }
        try {
            checkOwner(store, name);
            store.put(NAME, name.getBytes(UTF_8));
            store.commit();
            return store;
        } catch (final IOException e) {
            store.close();
            throw e;
        }
    }

    static void checkOwner(final Disk store, final String name) throws IOException {
        final List<String> owners = new ArrayList<>();
        store.scan(NAME, AFTER_NAME, value -> owners.add(new String(value, UTF_8)));
        if (!owners.isEmpty() && !owners.contains(name)) {
            throw new IOException("it belongs to " + owners.getFirst());
        }
    }
}
