package org.gatun.sim.cluster;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.service.cfg.CfgService;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CfgMessages;
import org.gatun.ipc.message.RequestHeader;

/**
 * A client that requests a reload on all nodes. It retries while the services synchronise, and fails the run on any
 * other refusal. Not thread-safe.
 */
final class ReloadClient extends SimSession {
    private static final long RETRY_NS = 100_000_000L;

    private final Runnable whenDone;

    ReloadClient(final SimHost host, final Runnable whenDone) {
        super(host, CfgService.ID, TOOLS_PID);
        this.whenDone = whenDone;
    }

    void requestReload() {
        if (!connect()) {
            throw new AssertionError("the engine refuses the connection for a reload");
        }
        send(request(CfgMessages.RELOAD, RequestHeader.LENGTH));
    }

    @Override
    void onResponse(final int error, final MemorySegment response) {
        if (error == CsError.TRY_AGAIN.code() && !host.engine.synchronised) {
            host.cluster.later(RETRY_NS, () -> host.clients.requestReload(whenDone));
        } else if (error != CsError.OK.code()) {
            throw new AssertionError("the reload failed: error=" + error);
        } else {
            whenDone.run();
        }
    }
}
