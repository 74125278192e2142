package org.gatun.replica;

import java.nio.ByteBuffer;

/**
 * The network and the threads of a {@link ReplicaCore}. Only {@link #update} blocks. Thread-safe.
 *
 * <p>The core handles one event at a time. Whatever can take long runs as a task on the applier thread or the storage
 * thread, and passes its result back as an event.
 */
interface ReplicaHost {
    /** Multicasts a message to all members, including this one. A command may be overtaken by other kinds. */
    void send(ByteBuffer message);

    /** Calls {@link SnapshotSender#send}, possibly on another thread. Other messages may overtake the chunks. */
    void sendSnapshot(SnapshotSender transfer, Snapshot snapshot);

    /** Queues a task for the thread that calls the state machine. If the task throws, the replica stops. */
    void runOnApplier(Runnable task);

    /** Queues a task for the thread that writes to disk. If the task throws, the replica stops. */
    void runOnStorage(Runnable task);

    /** Runs a task after the current message has been handled, and before the next one. At most one per message. */
    void runAfterMessage(Runnable task);

    /** Runs an event of the core between two others, on the calling thread. Called only from tasks. */
    void update(Runnable event);

    /** Reports to the local application that no snapshot could be taken. */
    void onSnapshotFailure(Throwable cause);
}
