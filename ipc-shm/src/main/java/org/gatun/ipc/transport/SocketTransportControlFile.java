package org.gatun.ipc.transport;

import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.queue.MappedFile;
import org.gatun.ipc.queue.MappedFile.Mapping;

/**
 * The shared control file of the socket transport.
 * <pre>
 *  offset  size  field
 *       0     4  requests sent and not yet received
 *       4     4  flow-control value
 *       8     4  responses sent and not yet received
 *      12     4
 *      16     4  events sent and not yet received
 *      20     4
 * </pre>
 * Both processes update the counters, but Gatun bases no decision on them. Source: libqb 2.0.6,
 * {@code lib/ipc_socket.c}.
 */
public record SocketTransportControlFile(MappedFile file) {
    public static final int REQUESTS = 0;
    public static final int RESPONSES = 8;
    public static final int EVENTS = 16;
    private static final int SIZE = 24;
    private static final int FLOW_CONTROL = 4;
    private static final VarHandle INT = ValueLayout.JAVA_INT.varHandle().withInvokeExactBehavior();

    public static SocketTransportControlFile create(final String path, final int uid, final int gid)
            throws IpcException {
        return new SocketTransportControlFile(MappedFile.create(path, SIZE, Mapping.SINGLE, uid, gid));
    }

    public static SocketTransportControlFile open(final String path) throws IpcException {
        return new SocketTransportControlFile(MappedFile.open(path, SIZE, Mapping.SINGLE));
    }

    public void sent(final int channel) {
        final int ignored = (int) INT.getAndAdd(file.segment(), (long) channel, 1);
    }

    public void received(final int channel) {
        final int ignored = (int) INT.getAndAdd(file.segment(), (long) channel, -1);
    }

    /** Returns the number of messages that were sent on a channel and not yet received. */
    public int pending(final int channel) {
        return (int) INT.getVolatile(file.segment(), (long) channel);
    }

    public int flowControl() {
        return (int) INT.getVolatile(file.segment(), (long) FLOW_CONTROL);
    }

    public void setFlowControl(final int value) {
        INT.setVolatile(file.segment(), (long) FLOW_CONTROL, value);
    }

    /** Unmaps the file and removes it, unless the other side already has. */
    public void closeAndRemove() {
        file.unlink();
        file.unmap();
    }
}
