package org.gatun.sim.plan;

import java.util.Locale;

/** The faults and operator actions that can be injected into a simulated cluster. */
public enum FaultKind {
    /** Every datagram is dropped silently. */
    CUT,
    /** The receiver's firewall rejects every datagram. */
    REJECT_INPUT,
    /** The sender's firewall rejects every datagram: the send fails with {@code EPERM}. */
    REJECT_OUTPUT,
    /** Each datagram is dropped with the same probability. */
    LOSS,
    /** The path alternates between dropping everything and dropping nothing. */
    BURSTS,
    /** A constant delay. */
    DELAY,
    /** A varying delay that preserves the order, if the network does. */
    JITTER,
    /** Datagrams above a size are delayed, and shorter ones overtake them. */
    LONG_PACKET_DELAY,
    /** Datagrams up to a size are delayed, and longer ones overtake them. */
    SHORT_PACKET_DELAY,
    /** Some datagrams are held back, so that later ones overtake them. */
    REORDERING,
    /** Some datagrams arrive twice. */
    DUPLICATION,
    /** Some datagrams are truncated, overwritten or have bits flipped. */
    CORRUPTION,
    /** Totem mcast frames are dropped while tokens pass, as when a switch loses its IGMP state. Only with udpu. */
    MULTICAST_CUT,
    /** A slow line behind a finite queue. */
    LINE_RATE,
    /** Like {@link #LINE_RATE}, but all paths through a node's port share one line and queue per direction. */
    PORT_BYTE_RATE,
    /** Like {@link #PORT_BYTE_RATE}, but the limit is on packets per second, whatever their size. */
    PORT_PACKET_RATE,
    /** A slow interface of the sender: when its queue is full, the send fails with {@code ENOBUFS}. */
    SLOW_INTERFACE,
    /** The sender's interface has a smaller MTU: the send of a longer datagram fails with {@code EMSGSIZE}. */
    SMALL_MTU,
    /** The frames of the session handshake are dropped silently, and all others pass. */
    HANDSHAKE_LOSS,
    /** Datagrams above a size are dropped silently. */
    MTU_BLACK_HOLE,
    /** The engine is not scheduled. Its sockets queue datagrams until their buffers are full. */
    PAUSE,
    /** The ring thread runs, but the threads for handshakes and blocking work are scheduled only at intervals. */
    SLOW_THREADS,
    /** The engine needs CPU time for each datagram. */
    SLOW_CPU,
    /** The host's clock jumps forward. */
    CLOCK_JUMP,
    /** The ring sequence number cannot be stored. */
    DISK_FULL,
    /** The transport reports its interface as up again. */
    INTERFACE_CHANGE,
    /** A client leaves its group, and a new one replaces it. */
    CLIENT_LEAVE,
    /** A client crashes, and a new one replaces it. */
    CLIENT_CRASH,
    /** The clients read no events. They then read their quorum events first or, with level 1, last. */
    LATE_CLIENT,
    /** The host crashes without an exit notice, and is restarted when the fault ends. */
    CRASH,
    /** Like {@link #CRASH}, but the stored ring sequence number is lost too. */
    DISK_LOSS,
    /** The engine is killed, its host sends the exit notice, and it is restarted when the fault ends. */
    KILL,
    /** Like {@link #KILL}, but the exit notice reaches only some nodes, or none. */
    KILL_NOTICE_LOST,
    /** The engine leaves the ring gracefully, and is restarted when the fault ends. */
    SHUTDOWN,
    /** Like {@link #SHUTDOWN}, but Gatun is replaced by the stand-in for C corosync, or the reverse. */
    ENGINE_CHANGE,
    /** A host without the key sends datagrams with the source address of a node. */
    FORGERY,
    /** A host without the key resends recorded datagrams between the nodes that support sessions. */
    REPLAY,
    /** Like {@link #REPLAY}, but it repeats a few datagrams at a steady rate. Without encryption, only exit notices. */
    REPLAY_LOOP,
    /** All nodes reload a configuration with other links, link priorities and compression. */
    RELOAD,
    /** All nodes reload a configuration with another key, cipher and hash. */
    KEY_CHANGE;

    /** Returns true if the fault impairs network paths. */
    public boolean isNetworkFault() {
        return ordinal() <= MTU_BLACK_HOLE.ordinal();
    }

    /** Returns true if the fault blocks all traffic on the affected paths. */
    public boolean isTotal() {
        return this == CUT || this == REJECT_INPUT || this == REJECT_OUTPUT || this == PAUSE || stopsEngine();
    }

    public boolean isReplay() {
        return this == REPLAY || this == REPLAY_LOOP;
    }

    public boolean isReload() {
        return this == RELOAD || this == KEY_CHANGE;
    }

    public boolean stopsEngine() {
        return crashesHost() || this == KILL || this == KILL_NOTICE_LOST || leavesRing();
    }

    public boolean crashesHost() {
        return this == CRASH || this == DISK_LOSS;
    }

    /** Returns true if the engine sends a leave message before it stops. */
    public boolean leavesRing() {
        return this == SHUTDOWN || this == ENGINE_CHANGE;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
