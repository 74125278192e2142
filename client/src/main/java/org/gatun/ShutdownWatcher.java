package org.gatun;

import org.gatun.client.CfgShutdown;

/**
 * A callback that can veto the shutdown of the local engine. Threading is as for {@link GroupListener}. An exception
 * counts as a veto and leaves the watch open. It is passed to the thread's uncaught exception handler or thrown by
 * {@link Gatun#poll}.
 */
@FunctionalInterface
public interface ShutdownWatcher {
    /**
     * Called when a shutdown is requested. The engine waits {@code cfg.shutdown_timeout}, five seconds by default, and
     * treats no reply as a veto.
     *
     * @param kind the kind of request, which determines whether a veto is honoured
     * @return {@code true} to allow the shutdown
     */
    boolean onShutdown(CfgShutdown kind);
}
