package org.gatun.ipc.client;

import org.gatun.ipc.IpcException;
import org.gatun.ipc.api.ClientEndpoint;

/** An endpoint that creates connections itself, instead of naming sockets. Thread-safe. */
public interface Connector extends ClientEndpoint {
    /** Connects to a service; see {@link IpcClient#connect}. */
    IpcClient connect(String service) throws IpcException;
}
