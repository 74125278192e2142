package org.gatun.ipc;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicBoolean;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.EventFds;
import org.gatun.natives.linux.Files;
import org.gatun.natives.linux.LinuxException;

/**
 * An eventfd that wakes a thread polling file descriptors. Signals are coalesced: until the consumer reacts, any number
 * of them costs each side one system call. Any thread may signal, even after {@link #close}; only one thread may
 * consume.
 */
public final class EventFdSignal {
    private final int fd;
    private final AtomicBoolean signalled = new AtomicBoolean();
    private final RefCount writers = new RefCount();
    private final MemorySegment counter = Arena.ofAuto().allocate(Long.BYTES, Long.BYTES);

    /** @throws LinuxException if no file descriptor is available */
    public EventFdSignal() {
        fd = Errno.check("eventfd", EventFds.eventfd(0, EventFds.EFD_CLOEXEC | EventFds.EFD_NONBLOCK));
    }

    /** Returns the eventfd, which is readable while a signal is pending. */
    public int fd() {
        return fd;
    }

    /** Wakes the consumer. Call this after publishing the state that the consumer should see. */
    public void signal() {
        if (!signalled.get() && !signalled.getAndSet(true) && writers.tryRetain()) {
            if (EventFds.eventfdWrite(fd, 1) < 0) {
                // The next signal retries the write.
                signalled.set(false);
            }
            if (writers.release()) {
                Files.close(fd);
            }
        }
    }

    /**
     * Consumes a pending signal. The caller must check for new state afterwards.
     *
     * @return true if a signal was pending
     */
    public boolean consume() {
        if (!signalled.get()) {
            return false;
        }
        // If the producer has not written yet, stay signalled: the descriptor is about to become readable.
        if (EventFds.eventfdRead(fd, counter) == 0) {
            signalled.set(false);
        }
        return true;
    }

    /**
     * Clears the signal without reading the eventfd. Replaces {@link #consume} for a consumer that polls
     * edge-triggered. The caller must check for new state afterwards.
     */
    void reset() {
        signalled.set(false);
    }

    /** Closes the eventfd once no thread is signalling it. Must be called only once. */
    public void close() {
        if (writers.close()) {
            Files.close(fd);
        }
    }
}
