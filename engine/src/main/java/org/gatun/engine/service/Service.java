package org.gatun.engine.service;

import org.gatun.ipc.server.ConnectedClient;

/**
 * Base class of an engine service, such as cpg or cmap. A service keeps replicated state, updates it from executive
 * (node-to-node) messages and serves local clients.
 *
 * <p>A subclass registers its handlers with the {@link ServiceContext} when it starts, and overrides the hooks it
 * needs. Confined to the ring thread.
 */
public abstract class Service {
    final int id;
    final String name;
    final String fullName;
    final String socketName;

    /**
     * Creates a service.
     *
     * @param id the service id, 0..63
     * @param name the short name, as in {@code runtime.services.cpg}
     * @param fullName the name used in the log
     * @param socketName the name of the IPC socket, or {@code null} for a service without clients
     */
    protected Service(final int id, final String name, final String fullName, final String socketName) {
        this.id = id;
        this.name = name;
        this.fullName = fullName;
        this.socketName = socketName;
    }

    /** Returns whether client requests to this service are blocked during synchronisation. */
    public boolean isBlockedBySync() {
        return true;
    }

    /** Returns whether the service's messages wait for an earlier reload; see {@link ReloadBarrier}. */
    public boolean dependsOnConfiguration() {
        return false;
    }

    /** Returns the shutdown priority. Services with a higher priority stop first. */
    public int stopPriority() {
        return 1;
    }

    /**
     * Starts the service. Called once when it is loaded, before its socket opens.
     *
     * @throws ServiceStartException if the service cannot start
     */
    public abstract void start(ServiceContext context);

    /** Called on orderly engine shutdown. This is the service's last chance to send messages. */
    public void stop() {}

    /** Called for each transitional and regular configuration. A restarted node leaves in one and joins in the other. */
    public void membershipChanged(final int[] left, final int[] joined) {}

    /** Called when a regular configuration ends, before the messages of the transitional one. */
    public void ringEnded() {}

    /** Called for each datagram that this service has sent on another member. The content is untrusted. */
    public void onDatagram(final MessageReader datagram, final int nodeId) {}

    /** Returns whether clients learn of the quorum from the events of this service. */
    public boolean reportsQuorum() {
        return false;
    }

    /** Returns whether a client has subscribed to those events. */
    public boolean isTrackingQuorum(final ConnectedClient client) {
        return false;
    }

    /** Notifies one process that the last reported ring has lost its quorum. See {@link EventSequencer}. */
    public void reportQuorumLoss(final int pid) {}

    /** Returns whether clients receive their ordered messages as events of this service. */
    public boolean deliversMessages() {
        return false;
    }

    /** Returns whether a client is one of this service, and needs no other connection to judge the quorum of its messages. */
    public boolean carriesQuorum(final ConnectedClient client) {
        return false;
    }

    /** Called if clients must see no further messages of this node until the quorum of the next ring has been reported. */
    public void deferEvents() {}

    /** Called after each synchronisation, which has reported the quorum, and when the unconfirmed messages are contested. */
    public void resumeEvents() {}

    /** Called when a client has connected. */
    public void connected(final ConnectedClient client) {}

    /** Called when a client has disconnected. The client must not be used afterwards. */
    public void disconnected(final ConnectedClient client) {}
}
