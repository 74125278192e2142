package org.gatun.replica.port;

import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;

/**
 * The network and the threads of a {@code ReplicaCore}. Only {@link #update} blocks.
 *
 * <p>The core handles one event at a time. Whatever can take long runs as a task of a {@link Worker}, and passes its
 * result back as an event.
 */
public interface ReplicaHost {
    /** Maximum size in bytes of a message that is sent on the calling thread. Longer ones take too long to send. */
    int MAX_INLINE_BYTES = 64 * 1024;

    /** A thread that runs its tasks in order. Votes depend only on STORAGE. */
    enum Worker {
        /** Calls the state machine. */
        APPLIER,
        /** Writes the log. */
        STORAGE,
        /** Writes snapshots. */
        SNAPSHOT,
        /** Reads and writes the files of transfers. */
        TRANSFER
    }

    /** Multicasts a message to all members, including this one. Other kinds may overtake a command. Called in events. */
    void send(ByteBuffer message);

    /** Sends a message to the replica on a node. It may be lost, duplicated or reordered. Called in events. */
    void sendDatagram(int nodeId, ByteBuffer message);

    /** Queues a task. If the task throws, the replica stops. Thread-safe. */
    void run(Worker worker, Runnable task);

    /** Runs an event of the core between two others, on the calling thread. Called only from tasks. */
    void update(Runnable event);

    /** Logs a line, with a cause or {@code null}. Thread-safe. */
    void log(Level level, String message, Throwable cause);
}
