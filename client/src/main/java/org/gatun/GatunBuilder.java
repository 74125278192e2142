package org.gatun;

import java.time.Duration;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.IpcEndpoint;

/** Options for connecting to an engine. Not thread-safe. */
public interface GatunBuilder {
    /**
     * Sets the engine to connect to, instead of the local default: an {@link IpcEndpoint} or the endpoint of a
     * {@code GatunEngine}.
     */
    GatunBuilder endpoint(ClientEndpoint target);

    /** Sets how long calls wait for an engine, or for its ring, before they fail. The default is ten seconds. */
    GatunBuilder timeout(Duration maxWait);

    /**
     * Disables the library's event thread. Listeners are then called inside {@link Gatun#poll}, and events are queued
     * between polls. Only a new listener's first view or state comes inside the call that registers it, unless another thread polls:
     * then it comes in that thread's next poll.
     */
    GatunBuilder pollByCaller();

    /** Connects to the engine. Throws the same exceptions as {@link Gatun#connect()}. */
    Gatun connect();
}
