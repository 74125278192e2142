package org.gatun.ipc;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicInteger;
import org.gatun.natives.linux.LinuxException;

/** The state shared by the client and server sides of an in-process connection. Each field names its writer. */
final class InProcessLink implements Lifeline {
    /** The request queue, written by the client. */
    final MessageQueue requests;
    /** The response queue, written by the server. */
    final MessageQueue responses;
    /** The event queue, written by the server. */
    final MessageQueue events;
    /** Counts pending responses and wakes the thread that waits for one. */
    final MemorySegment semaphore = Arena.ofAuto().allocate(QueueSemaphore.SIZE, Long.BYTES);
    /** Signalled by the server when it sends an event or disconnects. */
    final Bell news;
    /** Wakes the server's thread. */
    private final Bell server;
    /** The flow control value, written by the server. */
    private volatile int flowControl;
    private volatile boolean hasServerLeft;
    private volatile boolean hasClientLeft;
    /** The number of sides that may still use the queues. */
    private final AtomicInteger ends = new AtomicInteger(2);

    InProcessLink(final int maxMessageSize, final Bell server) throws IpcException {
        requests = MessageQueue.create(maxMessageSize);
        responses = MessageQueue.create(maxMessageSize);
        events = MessageQueue.create(maxMessageSize);
        QueueSemaphore.initialise(semaphore, 0);
        this.server = server;
        try {
            news = new Bell();
        } catch (final LinuxException e) {
            throw new IpcException("eventfd", -e.errno());
        }
    }

    int flowControl() {
        return flowControl;
    }

    void setFlowControl(final int value) {
        flowControl = value;
    }

    /** Notifies the server that the client has sent a request. */
    void callServer() {
        server.ring();
    }

    /** Wakes all client threads that wait for a response or an event. */
    void wakeClient() {
        QueueSemaphore.post(semaphore, 0);
        news.ring();
    }

    /** Marks the server side as closed and wakes the client. */
    void endServer() {
        hasServerLeft = true;
        wakeClient();
    }

    /**
     * Releases one side's reference. The last one frees the queues explicitly, because the garbage collector does not
     * account for their native memory.
     */
    void release() {
        if (ends.decrementAndGet() == 0) {
            requests.giveBack();
            responses.giveBack();
            events.giveBack();
        }
    }

    boolean hasClientLeft() {
        return hasClientLeft;
    }

    @Override
    public boolean isGone() {
        return hasServerLeft;
    }

    @Override
    public boolean isServerDead() {
        return false;
    }

    @Override
    public int serverPid() {
        return (int)ProcessHandle.current().pid();
    }

    @Override
    public void cut() {
        hasClientLeft = true;
        server.ring();
    }

    @Override
    public void close() {
        cut();
        news.close();
        release();
    }
}
