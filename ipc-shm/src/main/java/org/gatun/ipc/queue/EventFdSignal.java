package org.gatun.ipc.queue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicInteger;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.EventFds;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.natives.linux.LinuxException;

/**
 * An eventfd that wakes a thread polling file descriptors. Only the first signal after the consumer has armed it makes
 * a system call. Any thread may signal, even after {@link #close}; only one thread may consume.
 *
 * <p>A new instance is armed, and {@link #consume} arms it again. An event loop can instead {@link
 * #arm} it only while it sleeps, so that signals cost no system call while it is awake.
 *
 * <p>A producer publishes and then reads the state; the consumer writes the state and then reads what was published. At
 * least one must see the other's write. Release and acquire ordering does not guarantee that, because a CPU may reorder
 * a load before an earlier store. {@link #signal} and {@link #disarm} therefore use a full fence.
 */
public final class EventFdSignal {
    private static final int ARMED = 0;
    private static final int DISARMED = 1;
    private static final int SIGNALLED = 2;

    private final int fd;
    private final AtomicInteger state = new AtomicInteger(ARMED);
    private final RefCount writers = new RefCount();
    private final MemorySegment counter = Arena.ofAuto().allocate(Long.BYTES, Long.BYTES);

    /** @throws LinuxException if no file descriptor is available */
    public EventFdSignal() {
        fd = Errno.check("eventfd", EventFds.eventfd(0, LinuxAbi.EFD_CLOEXEC | LinuxAbi.EFD_NONBLOCK));
    }

    /** Returns the eventfd, which a signal makes readable if this instance is armed. */
    public int fd() {
        return fd;
    }

    /** Wakes the consumer. Call this after publishing the state that the consumer should see. */
    public void signal() {
        VarHandle.fullFence();
        if (state.get() != SIGNALLED && state.getAndSet(SIGNALLED) == ARMED && writers.tryRetain()) {
            if (EventFds.eventfdWrite(fd, 1) < 0) {
                // The next signal retries the write.
                state.compareAndSet(SIGNALLED, ARMED);
            }
            if (writers.release()) {
                FileSyscalls.close(fd);
            }
        }
    }

    /**
     * Consumes a pending signal. The caller must check for new state afterwards.
     *
     * @return true if a signal was pending
     */
    public boolean consume() {
        if (state.get() != SIGNALLED) {
            return false;
        }
        // If the producer has not written yet, stay signalled: the descriptor is about to become readable.
        if (drain()) {
            state.set(ARMED);
        }
        return true;
    }

    /** Returns whether a signal is pending, without a system call. */
    public boolean isSignalled() {
        return state.get() == SIGNALLED;
    }

    /**
     * Lets the next signal write to the eventfd. Call before sleeping, and call {@link #disarm} afterwards whatever the
     * result.
     *
     * @return false if a signal has arrived since {@link #disarm}, in which case the caller must not sleep
     */
    public boolean arm() {
        return state.compareAndSet(DISARMED, ARMED);
    }

    /**
     * Clears the signal and stops further ones from writing to the eventfd. The caller must check for new state
     * afterwards, and must {@link #drain} the eventfd whenever it is readable, unless it polls edge-triggered.
     */
    public void disarm() {
        state.set(DISARMED);
        VarHandle.fullFence();
    }

    /** Reads the eventfd, and returns whether it was readable. */
    public boolean drain() {
        return EventFds.eventfdRead(fd, counter) == 0;
    }

    /** Closes the eventfd once no thread is signalling it. Must be called only once. */
    public void close() {
        if (writers.close()) {
            FileSyscalls.close(fd);
        }
    }
}
