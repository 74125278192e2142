package org.gatun.session;

import org.gatun.ShutdownWatcher;
import org.gatun.client.Cfg;
import org.gatun.client.CfgShutdown;
import org.gatun.client.CsException;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.CsError;

/** A watch for shutdown requests that survives engine restarts. */
final class ShutdownWatch extends Subscription<Cfg> {
    private final ShutdownWatcher watcher;

    ShutdownWatch(final EventLoop loop, final ShutdownWatcher watcher) {
        super(loop);
        this.watcher = watcher;
    }

    @Override
    Cfg open(final ClientEndpoint endpoint) throws CsException {
        return Cfg.open(endpoint, this::onShutdownRequest);
    }

    private void onShutdownRequest(final CfgShutdown kind, final CsError error) {
        final Cfg control = connection();
        // Events with an error code only report that the time to reply has expired.
        if (control != null && error == CsError.OK) {
            boolean isAgreed = false;
            try {
                isAgreed = watcher.onShutdown(kind);
            } finally {
                control.replyToShutdown(isAgreed);
            }
        }
    }

    /** Keeps the watch open, because the engine would treat closing it as approval of the shutdown. */
    @Override
    void onListenerFailure(final Throwable failure) {}

    @Override
    void subscribe(final Cfg opened) throws CsException {
        final CsError error = opened.trackStart();
        if (error != CsError.OK) {
            throw new CsException("track shutdowns", error);
        }
        deliverState(() -> {});
    }
}
