package org.gatun.sim;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.gatun.engine.service.ClientRequestDispatcher;
import org.gatun.engine.service.ClientSession;
import org.gatun.engine.service.cfg.CfgService;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CfgMessages;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.ResponseHeader;

/** A client that requests a reload on all nodes, and fails the run if it is refused. Not thread-safe. */
final class ReloadClient implements ClientSession {
    private static final int PID = 98;

    private Object attachment;

    private ReloadClient() {}

    static void request(final ClientRequestDispatcher dispatcher) {
        final ReloadClient client = new ReloadClient();
        final MemorySegment request = Arena.ofAuto().allocate(RequestHeader.LENGTH, 8);
        RequestHeader.put(request, 0, CfgMessages.RELOAD, RequestHeader.LENGTH);
        dispatcher.connected(CfgService.ID, client);
        dispatcher.request(CfgService.ID, client, request, 0, RequestHeader.LENGTH);
    }

    @Override
    public void respond(final MemorySegment message, final long offset, final int length) {
        if (ResponseHeader.error(message, offset) != CsError.OK.code()) {
            throw new AssertionError("the reload failed: error=" + ResponseHeader.error(message, offset));
        }
    }

    @Override
    public void event(
            final MemorySegment head,
            final long headOffset,
            final int headLength,
            final MemorySegment body,
            final long bodyOffset,
            final int bodyLength) {
        throw new AssertionError("an event for a client that tracks nothing");
    }

    @Override
    public int pid() {
        return PID;
    }

    @Override
    public int uid() {
        return 0;
    }

    @Override
    public int gid() {
        return 0;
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
    public void close() {
        // The engine closes connections only when it stops.
    }
}
