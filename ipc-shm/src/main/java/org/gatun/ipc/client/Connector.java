package org.gatun.ipc.client;

import org.gatun.ipc.IpcException;
import org.gatun.ipc.api.ClientEndpoint;

/** An endpoint that creates connections itself, instead of naming sockets. Thread-safe. */
public interface Connector extends ClientEndpoint {
    /**
     * Connects to a service; see {@link IpcClient#connect}.
     *
     * @param maxMessageSize the maximum size of a message in either direction, in bytes; the engine may grant more
     */
    IpcClient connect(String service, int maxMessageSize) throws IpcException;
}
