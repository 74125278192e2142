package org.gatun.engine.totem.pg;

/** The group layer's counters of queued and dropped messages. Confined to the engine's thread. */
public final class GroupCounters {
    /** Packets and messages dropped because of inconsistent lengths. */
    public long packetsDropped;
    /** Messages dropped because they exceeded the maximum size during reassembly. */
    public long messagesTooLong;
}
