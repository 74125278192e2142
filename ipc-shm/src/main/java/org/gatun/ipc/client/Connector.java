package org.gatun.ipc.client;

import org.gatun.ipc.IpcException;
import org.gatun.ipc.api.ClientEndpoint;

/** An endpoint that creates connections itself, instead of naming sockets. Thread-safe. */
public interface Connector extends ClientEndpoint {
    /** Connects to a service; see {@link IpcClient#connect}. */
    IpcClient connect(String service) throws IpcException;

    /** Returns the process id of this endpoint's clients. Only a simulation has another one than the JVM's. */
    default int pid() {
        return (int) ProcessHandle.current().pid();
    }

    /** Returns the process id with which the clients of any endpoint join groups. */
    static int pidAt(final ClientEndpoint endpoint) {
        return endpoint instanceof final Connector connector
                ? connector.pid()
                : (int) ProcessHandle.current().pid();
    }
}
