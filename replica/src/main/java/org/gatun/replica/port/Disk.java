package org.gatun.replica.port;

import java.io.IOException;
import org.gatun.spi.Snapshot;

/**
 * A replica's directory: an embedded store whose keys are sorted as unsigned bytes, and files for snapshots. Ranges
 * exclude their end. One thread at a time may change the store. All other methods are thread-safe.
 */
public interface Disk extends AutoCloseable {
    /** Receives the values of a range. */
    interface Visitor {
        /** Returns whether to continue. */
        boolean visit(byte[] value) throws IOException;
    }

    /** Visits the values of a range in order, as they were after one commit. */
    void scan(byte[] from, byte[] to, Visitor visitor) throws IOException;

    /** Adds a write to the next commit. */
    void put(byte[] key, byte[] value) throws IOException;

    /** Adds a deletion to the next commit. */
    void deleteRange(byte[] from, byte[] to) throws IOException;

    /** Applies the added changes in order, and returns when they are on disk. A crash keeps all of them or none. */
    void commit() throws IOException;

    /** Copies a snapshot to a new file, and returns when that is on disk. Commits proceed meanwhile. */
    void writeSnapshot(long id, Snapshot snapshot) throws IOException;

    /** Deletes all snapshots except one, and returns that, or {@code null} for the id 0. The caller must close it. */
    Snapshot loadSnapshot(long id) throws IOException;

    void deleteSnapshot(long id) throws IOException;

    @Override
    void close();
}
