package org.gatun.engine.transport.datagram;

/** Counters of successful and failed datagram sends. Written by the ring thread. */
public final class SendCounters {
    long sent;
    long failures;
    int continuousFailures;

    /** Returns the number of datagrams that the kernel accepted. */
    public long sent() {
        return sent;
    }

    /** Returns the number of datagrams that the kernel rejected. Totem retransmits them. */
    public long failures() {
        return failures;
    }

    /** Returns the number of failed multicast sends since the last successful one. */
    public int continuousFailures() {
        return continuousFailures;
    }
}
