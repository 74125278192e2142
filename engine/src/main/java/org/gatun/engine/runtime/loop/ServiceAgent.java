package org.gatun.engine.runtime.loop;

import org.gatun.engine.service.ServiceManager;

/** The agent that runs the timers of the services. */
public record ServiceAgent(ServiceManager services) implements Agent {
    @Override
    public int doWork(final long nowNs) {
        return services.doWork(nowNs);
    }

    @Override
    public long nextDeadlineNs(final long nowNs) {
        final long deadlineNs = services.nextDeadlineNs();
        return deadlineNs == Long.MAX_VALUE ? nowNs + AgentLoop.MAX_SLEEP_NS : deadlineNs;
    }
}
