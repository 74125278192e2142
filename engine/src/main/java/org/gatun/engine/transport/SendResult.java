package org.gatun.engine.transport;

/** The outcome of passing a datagram to the local network stack. */
public enum SendResult {
    SENT,
    /** The socket buffer or the interface queue is full; a later attempt may succeed. */
    BACK_PRESSURED,
    /** The datagram exceeds the interface's MTU ({@code EMSGSIZE}). */
    TOO_LONG,
    /** This host's firewall has dropped or rejected the datagram ({@code EPERM}). No remote host can cause this. */
    BLOCKED,
    /** Any other error, such as a missing route or a closed socket. */
    FAILED
}
