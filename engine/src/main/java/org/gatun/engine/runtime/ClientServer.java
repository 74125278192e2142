package org.gatun.engine.runtime;

import org.gatun.engine.service.ClientRegistry;
import org.gatun.engine.service.ClientRequestDispatcher;
import org.gatun.engine.worker.Agent;

/** The IPC server, as the engine drives it. As an agent, it sends the pending events. Confined to the ring thread. */
public interface ClientServer extends ClientRegistry, Agent {
    /** Sets the recipient of connections and requests. Call once, before the first service opens. */
    void setDispatcher(ClientRequestDispatcher dispatcher);

    /** Wakes the clients that have new events, without waiting for the next duty cycle. */
    void wakeClients();

    /** Names a client that was recently dropped because it did not read its events, or returns an empty string. */
    default String slowClient() {
        return "";
    }
}
