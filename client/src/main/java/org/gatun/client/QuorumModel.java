package org.gatun.client;

/** The version of the quorum notification API. */
public enum QuorumModel {
    /** Reports the quorum state with only the ring sequence number. */
    V0,
    /** Reports the quorum state with the full ring id, and the nodes that joined and left. */
    V1
}
