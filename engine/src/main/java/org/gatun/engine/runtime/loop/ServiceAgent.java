package org.gatun.engine.runtime.loop;

import org.gatun.engine.service.ServiceManager;
import org.gatun.ipc.server.IpcServer;

/** The agent that runs the services and the IPC server, receiving requests and sending responses and events. */
public final class ServiceAgent implements Agent, Poller.Source, SharedMemorySource {
    private final IpcServer server;
    private final ServiceManager services;

    public ServiceAgent(final IpcServer server, final ServiceManager services) {
        this.server = server;
        this.services = services;
    }

    @Override
    public void onReady(final long data, final int events, final long nowNs) {
        server.onReady(data, events, nowNs);
    }

    @Override
    public int poll(final long nowNs) {
        return server.pollRequests(nowNs);
    }

    @Override
    public boolean requestWakeUps() {
        return server.requestWakeUps();
    }

    @Override
    public int doWork(final long nowNs) {
        return services.doWork(nowNs) + server.doWork(nowNs);
    }

    @Override
    public long nextDeadlineNs(final long nowNs) {
        final long serverNs = server.nextDeadlineNs(nowNs);
        final long servicesNs = services.nextDeadlineNs();
        if (serverNs == Long.MAX_VALUE && servicesNs == Long.MAX_VALUE) {
            return nowNs + AgentLoop.MAX_SLEEP_NS;
        }
        if (serverNs == Long.MAX_VALUE || servicesNs == Long.MAX_VALUE) {
            return Math.min(serverNs, servicesNs);
        }
        return servicesNs - serverNs < 0 ? servicesNs : serverNs;
    }
}
