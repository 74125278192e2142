package org.gatun.engine.transport.udp;

import org.gatun.engine.transport.datagram.SendCounters;

/** Counters of the {@code udp} and {@code udpu} transports. Confined to the ring thread. */
public final class TransportCounters {
    final SendCounters sending = new SendCounters();
    long received;
    long receiveErrors;
    long truncated;
    long unlisted;
    long own;
    long discarded;
    long unsent;
    long socketsOpened;

    TransportCounters() {}

    /** Returns the number of datagrams passed to the ring. */
    public long received() {
        return received;
    }

    /** Returns the number of receive calls that failed for a reason other than no pending data. */
    public long receiveErrors() {
        return receiveErrors;
    }

    /** Returns the number of datagrams dropped because they exceeded the maximum frame length. */
    public long truncated() {
        return truncated;
    }

    /** Returns the number of datagrams dropped because of {@code block_unlisted_ips}. */
    public long unlisted() {
        return unlisted;
    }

    /** Returns the number of this node's own broadcasts that were looped back and dropped. */
    public long own() {
        return own;
    }

    /** Returns the number of datagrams discarded after a process pause. */
    public long discarded() {
        return discarded;
    }

    /** Returns the number of datagrams that the kernel accepted. */
    public long sent() {
        return sending.sent();
    }

    /** Returns the number of datagrams that the kernel rejected. Totem retransmits them. */
    public long sendFailures() {
        return sending.failures();
    }

    /** Returns the number of frames not sent because the interface was down. */
    public long unsent() {
        return unsent;
    }

    /** Returns how often the sockets were opened, including the first time. */
    public long socketsOpened() {
        return socketsOpened;
    }

    /**
     * Returns the number of failed multicast sends since the last successful one
     * ({@code stats.srp.continuous_sendmsg_failures}). Applies to {@code udp} only.
     */
    public int continuousSendmsgFailures() {
        return sending.continuousFailures();
    }
}
