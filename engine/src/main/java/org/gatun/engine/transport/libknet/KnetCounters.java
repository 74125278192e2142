package org.gatun.engine.transport.libknet;

/** Counters of the libknet transport. Confined to the ring thread. */
final class KnetCounters {

    /** The number of frames passed to the ring. */
    long received;

    /** The number of frames discarded after a process pause. */
    long discarded;

    /** The number of frames dropped because libknet's queue was full. Totem retransmits them. */
    long sendFailures;
}
