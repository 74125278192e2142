package org.gatun.impl;

import java.time.Duration;
import java.util.Objects;
import org.gatun.Gatun;
import org.gatun.GatunBuilder;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.IpcEndpoint;

/** Builds instances that reach the engine through its IPC services. Not thread-safe. */
public final class DefaultGatunBuilder implements GatunBuilder {
    /** The engine to connect to, or {@code null} for that of this host. */
    private ClientEndpoint endpoint = SimulatedEndpoint.LOCAL.get();

    private Duration timeout = Duration.ofSeconds(10);
    private boolean isPolledByCaller;

    /** Called by {@link java.util.ServiceLoader}. */
    public DefaultGatunBuilder() {}

    @Override
    public GatunBuilder endpoint(final ClientEndpoint target) {
        endpoint = Objects.requireNonNull(target);
        return this;
    }

    @Override
    public GatunBuilder timeout(final Duration maxWait) {
        timeout = Objects.requireNonNull(maxWait);
        return this;
    }

    @Override
    public GatunBuilder pollByCaller() {
        isPolledByCaller = true;
        return this;
    }

    @Override
    public Gatun connect() {
        if (endpoint instanceof final SimulatedEndpoint simulated) {
            return simulated.startInstance(timeout, isPolledByCaller);
        }
        return DefaultGatun.start(
                endpoint == null ? IpcEndpoint.standard() : endpoint, EpollPoller::new, timeout, isPolledByCaller);
    }
}
