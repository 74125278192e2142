package org.gatun.impl;

import java.time.Duration;
import org.gatun.Gatun;
import org.gatun.ipc.api.ClientEndpoint;

/** The endpoint of a node of the test kit, whose connections have no file descriptors. Thread-safe. */
public interface SimulatedEndpoint extends ClientEndpoint {
    /** If set, replaces the engine of this host as the default of {@link Gatun#builder}. */
    ThreadLocal<SimulatedEndpoint> LOCAL = new InheritableThreadLocal<>();

    /** Starts an instance with the endpoint's own {@link EventPoller}; see {@link DefaultGatun#start}. */
    Gatun startInstance(Duration timeout, boolean isPolledByCaller);
}
