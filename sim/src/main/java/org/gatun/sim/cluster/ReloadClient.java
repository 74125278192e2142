package org.gatun.sim.cluster;

import org.gatun.engine.service.cfg.CfgService;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CfgMessages;
import org.gatun.ipc.message.RequestHeader;

/** A client that requests a reload on all nodes, and fails the run if it is refused. Not thread-safe. */
final class ReloadClient extends SimSession {
    private static final int PID = 98;

    ReloadClient(final SimHost host) {
        super(host, CfgService.ID, PID);
    }

    void requestReload() {
        if (!connect()) {
            throw new AssertionError("the engine refuses the connection for a reload");
        }
        send(request(CfgMessages.RELOAD, RequestHeader.LENGTH));
    }

    @Override
    void onResponse(final int error) {
        if (error != CsError.OK.code()) {
            throw new AssertionError("the reload failed: error=" + error);
        }
    }
}
