package org.gatun.coordination.server;

import java.io.IOException;
import java.nio.file.Path;
import org.gatun.coordination.wire.Message;
import org.gatun.spi.ReplicaProvider;

/** Writes a backup from the directory of a stopped server, for a store whose other servers are gone. Not thread-safe. */
public final class DirectoryBackup {
    private final StoreMachine machine = new StoreMachine();

    /**
     * Reads a directory into the heap, without modifying it. It needs no engine.
     *
     * @throws IOException if the directory is unreadable, damaged, in use or that of another store
     */
    public DirectoryBackup(final Path directory, final String store) throws IOException {
        ReplicaProvider.find().load(directory, Message.groupOf(store), machine);
    }

    /** Replaces a file with the backup, and returns its revision. */
    public long writeTo(final Path file) throws IOException {
        return machine.backup(file);
    }
}
