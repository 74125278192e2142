package org.gatun.engine.service;

import org.gatun.ipc.server.RequestRateLimit;

/** The IPC server, as seen by the services. */
public interface ClientRegistry {
    /** Sets the request rate of all connections to a service. */
    void setRate(int serviceId, RequestRateLimit rate);

    /** Opens the listening socket of a service. */
    void open(int serviceId, String socketName);

    /** Closes a service's listening socket and all its connections. */
    void close(int serviceId);
}
