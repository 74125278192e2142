package org.gatun.sim.cluster;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.service.cfg.CfgService;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CfgMessages;
import org.gatun.ipc.message.RequestHeader;

/**
 * A client that requests a reload on all nodes. It retries while the services synchronise. Under a network fault, the engine may
 * refuse to remove the only link that is up. Any other refusal fails the run. Not thread-safe.
 */
final class ReloadClient extends SimConnection {
    private static final long RETRY_NS = 100_000_000L;

    private final Runnable whenDone;
    private final boolean isNetworkImpaired;

    ReloadClient(final SimHost host, final Runnable whenDone) {
        super(host, CfgService.ID, TOOLS_PID);
        this.whenDone = whenDone;
        isNetworkImpaired = host.cluster.network.isImpaired();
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
        } else if (error == CsError.OK.code()) {
            whenDone.run();
        } else if (!(isNetworkImpaired && host.hasRefusedToRemoveLastLink())) {
            throw new AssertionError("the reload failed: error=" + error + ": "
                    + host.engine.keys.getString("config.reload_error_message"));
        }
    }
}
