package org.gatun.engine.totem;

/** An observation which suggests that more than one host uses a node id. */
public enum IdConflict {
    /** Pings or probes with the id alternate between two processes. */
    TWO_SENDERS,
    /** Multicasts with the id come from an address that the nodelist does not have. */
    UNLISTED_ADDRESS
}
