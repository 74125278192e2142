package org.gatun.engine.transport.libknet;

/** Counters of the libknet transport. Confined to the ring thread. */
public final class KnetCounters {
    long received;
    long receiveErrors;
    long discarded;
    long sent;
    long sendFailures;

    KnetCounters() {}

    /** Returns the number of frames passed to the ring. */
    public long received() {
        return received;
    }

    /** Returns the number of receive calls that failed for a reason other than no pending data. */
    public long receiveErrors() {
        return receiveErrors;
    }

    /** Returns the number of frames discarded after a process pause. */
    public long discarded() {
        return discarded;
    }

    /** Returns the number of frames that libknet accepted. */
    public long sent() {
        return sent;
    }

    /** Returns the number of frames dropped because libknet's queue was full. Totem retransmits them. */
    public long sendFailures() {
        return sendFailures;
    }
}
