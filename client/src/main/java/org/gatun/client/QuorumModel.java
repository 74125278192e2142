package org.gatun.client;

/** The version of the quorum notification API. */
public enum QuorumModel {
    /** Version 0 reports the quorum state with only the ring sequence number. */
    V0,
    /** Version 1 reports the quorum state with the full ring id, and the nodes that joined and left. */
    V1
}
