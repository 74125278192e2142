package org.gatun.engine.runtime.daemon;

import org.gatun.engine.runtime.loop.Agent;
import org.gatun.engine.runtime.loop.AgentLoop;

/** Sends keep-alive notifications to the systemd watchdog, if it is enabled. systemd kills the engine if they stop. */
final class SystemdWatchdogNotifier implements Agent {
    private final Runnable systemd;
    private final long periodNs;
    private long nextNs;

    /**
     * Creates a notifier that runs twice per watchdog timeout.
     *
     * @param watchdogNs the watchdog timeout, or 0 if it is disabled
     */
    SystemdWatchdogNotifier(final Runnable systemd, final long watchdogNs, final long nowNs) {
        this.systemd = systemd;
        periodNs = watchdogNs / 2;
        nextNs = nowNs;
    }

    @Override
    public int doWork(final long nowNs) {
        if (periodNs == 0 || nextNs - nowNs > 0) {
            return 0;
        }
        systemd.run();
        nextNs = nowNs + periodNs;
        return 1;
    }

    @Override
    public long nextDeadlineNs(final long nowNs) {
        return periodNs == 0 ? nowNs + AgentLoop.MAX_SLEEP_NS : nextNs;
    }
}
