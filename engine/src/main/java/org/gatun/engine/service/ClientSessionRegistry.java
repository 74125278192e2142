package org.gatun.engine.service;

/** The IPC server, as seen by the services. */
public interface ClientSessionRegistry {
    /** The request rates of libqb's flow control; see the IPC protocol documentation. */
    enum Rate {
        FAST,
        NORMAL,
        SLOW,
        OFF,
        OFF_2
    }

    /** Sets the request rate of all connections to a service. */
    void setRate(int serviceId, Rate rate);

    /** Opens the listening socket of a service. */
    void open(int serviceId, String socketName);

    /** Closes a service's listening socket and all its connections. */
    void close(int serviceId);
}
