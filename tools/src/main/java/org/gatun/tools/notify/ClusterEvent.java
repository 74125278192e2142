package org.gatun.tools.notify;

/** A cluster event that {@code corosync-notifyd} reports. Node ids are unsigned. */
public sealed interface ClusterEvent {
    /** Returns the event as a log line. */
    String text();

    /**
     * A node joined or left the ring.
     *
     * @param name the host name of its address, or the address itself
     * @param state {@code joined} or {@code left}
     */
    record Node(String name, int nodeId, String address, String state) implements ClusterEvent {
        @Override
        public String text() {
            return at(name, nodeId) + " ip:" + address + " " + state;
        }
    }

    /** The local partition gained or lost quorum. */
    record QuorumChange(String host, int localNodeId, boolean isQuorate) implements ClusterEvent {
        @Override
        public String text() {
            return at(host, localNodeId) + (isQuorate ? " is now quorate" : " has lost quorum");
        }
    }

    /**
     * A client connected to or disconnected from the local engine.
     *
     * @param client the connection id, process id and process name, separated by dots
     */
    record Connection(String host, int localNodeId, String client, boolean isConnected) implements ClusterEvent {
        @Override
        public String text() {
            return at(host, localNodeId) + " " + client + " is now "
                    + (isConnected ? "connected to" : "disconnected from")
                    + " corosync";
        }
    }

    /** A link from this node to another went up or down. */
    record Link(String host, int localNodeId, int nodeId, int link, boolean isOperational) implements ClusterEvent {
        @Override
        public String text() {
            return at(host, localNodeId) + " link " + link + " to node " + Integer.toUnsignedString(nodeId) + " is now "
                    + state();
        }

        /** Returns "operational" or "disconnected". */
        String state() {
            return isOperational ? "operational" : "disconnected";
        }
    }

    private static String at(final String name, final int nodeId) {
        return name + "[" + Integer.toUnsignedString(nodeId) + "]";
    }
}
