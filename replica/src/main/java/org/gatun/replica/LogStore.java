package org.gatun.replica;

/**
 * Receives the changes to a {@link ReplicatedLog}. The default methods are those of a replica in memory, which keeps
 * nothing. No method blocks. Confined to the core's events.
 */
interface LogStore {
    LogStore NONE = new LogStore() {};

    /** Returns whether a change takes time to become stable. */
    default boolean isDurable() {
        return false;
    }

    default void append(final long index, final LogEntry entry) {}

    /** Deletes the entries after this index. */
    default void truncateAfter(final long index) {}

    /**
     * Replaces the snapshot, and deletes the entries up to and including this index.
     *
     * @param snapshot the new snapshot, of which this method takes over one reference
     */
    default void replaceUpTo(final long index, final Snapshot snapshot) {
        snapshot.close();
    }

    /** Runs an action, now or as a later event, when the log and the replica's position are stable as they are now. */
    default void sync(final Runnable action) {
        action.run();
    }

    /** Returns whether the log has grown enough to be replaced by a snapshot. If so, it starts counting again. */
    default boolean takeCompactionRequest() {
        return false;
    }

    /** Returns the approximate heap usage of the changes that have not been written, in bytes. */
    default long backlogBytes() {
        return 0;
    }

    /** Returns whether a write is in progress. */
    default boolean isWriting() {
        return false;
    }
}
