package org.gatun.engine.totem;

/** An observation which suggests that more than one host uses a node id. */
public enum NodeIdConflict {
    /** Pings or probes with one node id come alternately from two processes. */
    TWO_SENDERS,
    /** Multicasts with a configured node's id come from an address that is not in the nodelist. */
    UNLISTED_ADDRESS
}
