package org.gatun.ipc.transport;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicInteger;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.queue.EventFdSignal;
import org.gatun.ipc.queue.MessageQueue;
import org.gatun.ipc.queue.QueueSemaphore;
import org.gatun.natives.linux.LinuxException;

/** The state shared by the client and server sides of an in-process connection. Each field names its writer. */
public final class InProcessConnectionState implements ControlChannel {
    /** The request queue, written by the client. */
    public final MessageQueue requests;
    /** The response queue, written by the server. */
    public final MessageQueue responses;
    /** The event queue, written by the server. */
    public final MessageQueue events;
    /** Counts pending responses and wakes the thread that waits for one. */
    public final MemorySegment semaphore = Arena.ofAuto().allocate(QueueSemaphore.SIZE, Long.BYTES);
    /** Signalled by the server when it sends an event or disconnects. */
    public final EventFdSignal eventSignal;
    /** Wakes the server's thread. */
    private final EventFdSignal server;
    /** The flow control value, written by the server. */
    private volatile int flowControl;

    private volatile boolean hasServerLeft;
    private volatile boolean hasClientLeft;
    /** The number of sides that may still use the queues. */
    private final AtomicInteger references = new AtomicInteger(2);

    public InProcessConnectionState(final int maxMessageSize, final EventFdSignal server) throws IpcException {
        requests = MessageQueue.create(maxMessageSize);
        responses = MessageQueue.create(maxMessageSize);
        events = MessageQueue.create(maxMessageSize);
        QueueSemaphore.initialise(semaphore, 0);
        this.server = server;
        try {
            eventSignal = new EventFdSignal();
        } catch (final LinuxException e) {
            throw new IpcException("eventfd", -e.errno());
        }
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

    /**
     * Releases one side's reference. The last one frees the queues explicitly, because the garbage collector does not
     * account for their native memory.
     */
    public void release() {
        if (references.decrementAndGet() == 0) {
            requests.freeMemory();
            responses.freeMemory();
            events.freeMemory();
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
        release();
    }
}
