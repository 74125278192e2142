package org.gatun.engine.runtime;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.service.ClientSession;
import org.gatun.ipc.server.IpcConnection;

/** Adapts an IPC connection to the services' client session interface. Confined to the service thread. */
final class IpcSession implements ClientSession {
    private final IpcConnection connection;
    private Object attachment;

    IpcSession(final IpcConnection connection) {
        this.connection = connection;
    }

    @Override
    public int pid() {
        return connection.pid();
    }

    @Override
    public int uid() {
        return connection.uid();
    }

    @Override
    public int gid() {
        return connection.gid();
    }

    @Override
    public Object attachment() {
        return attachment;
    }

    @Override
    public void attach(final Object state) {
        attachment = state;
    }

    @Override
    public void respond(final MemorySegment message, final long offset, final int length) {
        connection.respond(message, offset, length);
    }

    @Override
    public void event(
            final MemorySegment head,
            final long headOffset,
            final int headLength,
            final MemorySegment body,
            final long bodyOffset,
            final int bodyLength) {
        connection.event(head, headOffset, headLength, body, bodyOffset, bodyLength);
    }

    @Override
    public void close() {
        connection.close();
    }

    @Override
    public ConfigValue statistic(final String name) {
        final var counters = connection.statistics();
        return switch (name) {
            case "queueing" -> ConfigValue.ofI32(connection.isQueueing() ? 1 : 0);
            case "queued" -> ConfigValue.ofU32(connection.queued());
            case "sent" -> ConfigValue.ofU32(counters.sent);
            case "procname" -> ConfigValue.ofString(connection.procName());
            case "requests" -> ConfigValue.ofU64(counters.requests);
            case "responses" -> ConfigValue.ofU64(counters.responses);
            case "dispatched" -> ConfigValue.ofU64(counters.dispatched);
            case "send_retries" -> ConfigValue.ofU64(counters.sendRetries);
            case "recv_retries" -> ConfigValue.ofU64(counters.recvRetries);
            case "flow_control" -> ConfigValue.ofU32(connection.flowControl());
            case "flow_control_count" -> ConfigValue.ofU64(counters.flowControlCount);
            default -> throw new IllegalStateException("no such counter: name=" + name);
        };
    }

    @Override
    public void clearStatistics() {
        connection.clearStatistics();
    }
}
