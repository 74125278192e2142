package org.gatun.ipc.transport;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.queue.EventFdSignal;
import org.gatun.ipc.queue.QueueSemaphore;
import org.gatun.ipc.queue.RefCount;
import org.gatun.ipc.queue.SharedMemoryQueue;
import org.gatun.natives.linux.LinuxException;
import org.gatun.natives.linux.MemorySyscalls;

/** The state shared by the client and server sides of an in-process connection. Each field names its writer. */
public final class InProcessConnectionState implements ControlChannel {
    private static final int PRIVATE_MEMORY = MemorySyscalls.MAP_PRIVATE | MemorySyscalls.MAP_ANONYMOUS;

    /** The request queue, written by the client. */
    public final SharedMemoryQueue requests;
    /** The response queue, written by the server. */
    public final SharedMemoryQueue responses;
    /** The event queue, written by the server. */
    public final SharedMemoryQueue events;
    /**
     * Wakes the thread that waits for a response. Unlike the queue's own semaphore, it is also posted when the
     * connection closes, and outlives the queues' memory.
     */
    public final MemorySegment semaphore = Arena.ofAuto().allocate(QueueSemaphore.SIZE, Long.BYTES);
    /** Signalled by the server when it sends an event or disconnects. */
    public final EventFdSignal eventSignal;
    /** The memory of the three queues. */
    private final MemorySegment memory;
    /** Wakes the server's thread. */
    private final EventFdSignal server;
    /** The flow control value, written by the server. */
    private volatile int flowControl;

    private volatile boolean hasServerLeft;
    private volatile boolean hasClientLeft;
    /**
     * Guards the queues' memory, which the garbage collector does not account for. The server holds the one reference
     * and the client closes the count. Whichever is last frees the memory.
     */
    private final RefCount references = new RefCount(1);

    public InProcessConnectionState(final int maxMessageSize, final EventFdSignal server) throws IpcException {
        final long size = SharedMemoryQueue.inProcessSize(maxMessageSize);
        memory = map(3 * size);
        requests = SharedMemoryQueue.inProcess(memory.asSlice(0, size));
        responses = SharedMemoryQueue.inProcess(memory.asSlice(size, size));
        events = SharedMemoryQueue.inProcess(memory.asSlice(2 * size, size));
        QueueSemaphore.initialise(semaphore, 0);
        this.server = server;
        try {
            eventSignal = new EventFdSignal();
        } catch (final LinuxException e) {
            throw new IpcException("eventfd", -e.errno());
        }
    }

    /** Maps memory whose pages are allocated on first use. The garbage collector unmaps it. */
    private static MemorySegment map(final long size) throws IpcException {
        try {
            return MemorySyscalls.mapAnonymous(Arena.ofAuto(), size);
        } catch (final LinuxException e) {
            throw new IpcException("mmap", -e.errno());
        }
    }

    /**
     * Frees the queues' pages. The address range stays mapped and reads as zeros, because the application may still
     * hold the segment of an event, but no longer counts as committed memory.
     */
    private void freeMemory() {
        MemorySyscalls.mmap(
                memory.address(),
                memory.byteSize(),
                MemorySyscalls.PROT_READ,
                PRIVATE_MEMORY | MemorySyscalls.MAP_FIXED,
                -1,
                0);
        // Otherwise the cleaner could unmap the queues first, and the fixed mapping could overwrite unrelated memory.
        Reference.reachabilityFence(memory);
    }

    public int flowControl() {
        return flowControl;
    }

    public void setFlowControl(final int value) {
        flowControl = value;
    }

    /** Notifies the server that the client has sent a request. */
    public void wakeServer() {
        server.signal();
    }

    /** Wakes all client threads that wait for a response or an event. */
    public void wakeClient() {
        QueueSemaphore.post(semaphore, 0);
        eventSignal.signal();
    }

    /** Marks the server side as closed and wakes the client. */
    public void closeServerSide() {
        hasServerLeft = true;
        wakeClient();
    }

    /** Releases the server's reference to the queues. Must be called only once. */
    public void release() {
        if (references.release()) {
            freeMemory();
        }
    }

    public boolean hasClientLeft() {
        return hasClientLeft;
    }

    @Override
    public boolean isPeerClosed() {
        return hasServerLeft;
    }

    @Override
    public boolean isServerDead() {
        return false;
    }

    @Override
    public int serverPid() {
        return (int) ProcessHandle.current().pid();
    }

    @Override
    public void shutdown() {
        hasClientLeft = true;
        server.signal();
    }

    @Override
    public void close() {
        shutdown();
        eventSignal.close();
        if (references.close()) {
            freeMemory();
        }
    }
}
