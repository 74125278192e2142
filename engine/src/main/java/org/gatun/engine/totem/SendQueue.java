package org.gatun.engine.totem;

/** The ring's commands, and the state of the queue in which its messages wait for the token. Not thread-safe. */
public interface SendQueue extends RingCommands {
    /** Returns the payload bytes per unit of the queue. */
    int bytesPerUnit();

    /** Returns the size, in bytes, at and above which a message can never fit. */
    long maximumBytes();

    /** Returns the capacity in units. */
    int capacity();

    /** Returns the number of free units, less the one that C corosync always keeps reserved. */
    int freeUnits();

    /**
     * Returns whether the ring has reported a new configuration and is waiting for {@link #synchronisationComplete}.
     * Messages that are queued meanwhile belong to the synchronisation.
     */
    boolean isSynchronising();
}
