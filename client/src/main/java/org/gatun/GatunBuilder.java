package org.gatun;

import java.time.Duration;
import java.util.Objects;
import org.gatun.ipc.ClientEndpoint;
import org.gatun.ipc.IpcEndpoint;
import org.gatun.session.Session;
import org.gatun.session.library.LibraryPort;

/** Options for connecting to an engine. Not thread-safe. */
public final class GatunBuilder {
    private ClientEndpoint endpoint = IpcEndpoint.standard();
    private Duration timeout = Duration.ofSeconds(10);
    private boolean isPolledByCaller;

    GatunBuilder() {}

    /**
     * Sets the engine to connect to, instead of the local default: an {@link IpcEndpoint} or the endpoint of a
     * {@code GatunEngine}.
     */
    public GatunBuilder endpoint(final ClientEndpoint target) {
        endpoint = Objects.requireNonNull(target);
        return this;
    }

    /** Sets how long calls wait for an engine, or for its ring, before they fail. The default is ten seconds. */
    public GatunBuilder timeout(final Duration maxWait) {
        timeout = Objects.requireNonNull(maxWait);
        return this;
    }

    /**
     * Disables the library's event thread. Listeners are then called inside {@link Gatun#poll}, and events are queued
     * between polls.
     */
    public GatunBuilder pollByCaller() {
        isPolledByCaller = true;
        return this;
    }

    /** Connects to the engine. Throws the same exceptions as {@link Gatun#connect()}. */
    public Gatun connect() {
        return Session.start(() -> LibraryPort.open(endpoint), timeout, isPolledByCaller);
    }
}
