package org.gatun.replica.log;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.gatun.replica.wire.LogEntry;
import org.gatun.replica.wire.LogPrefix;
import org.gatun.spi.Snapshot;

/**
 * Receives the changes to a {@link ReplicatedLog}. The default methods are those of a replica in memory, which keeps
 * nothing. Except for {@link #read}, no method blocks, and all are confined to events.
 */
public interface LogStore {
    LogStore NONE = new LogStore() {};

    default void append(final LogEntry entry) {}

    /** Deletes the entries after this index. */
    default void truncateAfter(final long index) {}

    /**
     * Replaces the snapshot, and deletes all entries.
     *
     * @param snapshot the state after the given entries, of which this method takes over one reference
     */
    default void replace(final LogPrefix included, final Snapshot snapshot) {
        snapshot.close();
    }

    /** Records a change of the replica's position that the next {@link #sync} must make stable. */
    default void onPositionChange() {}

    /** Records a change of the position that no vote depends on. It is stored with the next write, or after a tick. */
    default void onHint() {}

    default void onTick() {}

    /** Runs an action, now or as a later event, when all changes so far are stable. */
    default void sync(final Runnable action) {
        action.run();
    }

    /**
     * Replaces the committed entries with a snapshot in the background, if the log has grown enough.
     *
     * @param source queues a snapshot of the committed entries, and passes it on, or {@code null} after a failure
     */
    default void compactIfDue(final Consumer<Consumer<Snapshot>> source) {}

    /**
     * Reads the entries after an index, up to the end of a committed prefix. Blocks. Thread-safe.
     *
     * @return the entries, or {@code null} if some are not stored or they exceed the limit
     */
    default List<LogEntry> read(final long after, final LogPrefix upTo, final long maxBytes) throws IOException {
        return null;
    }

    /** Returns the approximate heap usage of the changes that have not been written, in bytes. */
    default long backlogBytes() {
        return 0;
    }

    /** Returns whether a write is in progress. */
    default boolean isWriting() {
        return false;
    }

    /** Queues a last write. */
    default void close() {}
}
