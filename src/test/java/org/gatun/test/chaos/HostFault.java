package org.gatun.test.chaos;

/**
 * The faults that a {@link FaultRunner} injects. Those that the simulator has too bear its names. Each has an amount, in
 * the unit that is given here.
 */
enum HostFault {
    /** Drops every packet. */
    CUT(""),
    /** The node's firewall rejects packets. By direction, this is the simulator's REJECT_INPUT, REJECT_OUTPUT or both. */
    REJECT(""),
    /** Drops the multicasts of the {@code udp} transport, but not its tokens. */
    MULTICAST_CUT(""),
    /** Drops ICMP errors. */
    ICMP_CUT(""),
    /** Drops this percentage of packets at random. */
    LOSS("%"),
    /** Drops this many consecutive packets, then passes three times as many. */
    BURSTS("packets"),
    /** Delays every packet by this time. */
    DELAY("ms"),
    /** Delays each packet by a random time up to this, and preserves the order. */
    JITTER("ms"),
    /** Delays each packet by a random time up to this, so that later ones overtake it. */
    REORDERING("ms"),
    /** This percentage of packets arrives twice. */
    DUPLICATION("%"),
    /** Flips a bit in this percentage of packets. */
    CORRUPTION("%"),
    /** Limits the line rate between the node and its switch port, with a finite queue. */
    PORT_BYTE_RATE("kbit/s"),
    /** Drops Ethernet frames that are longer than this. */
    MTU_BLACK_HOLE("bytes"),
    /** SIGSTOP, then SIGCONT. */
    PAUSE(""),
    /** SIGKILL, then a restart. */
    KILL(""),
    /** SIGTERM, then a restart. */
    SHUTDOWN(""),
    /** Resets the host: all its processes die without an exit notice, and it is silent until it starts again. */
    CRASH(""),
    /** Lets the engine run for this time in every 100 ms, while tools query it. */
    STARVATION("us"),
    /** Runs this many busy loops on the host. */
    SLOW_CPU("loops"),
    /** Fills the host's /dev/shm. */
    MEMORY_FULL(""),
    /** Fills the file system of the engine's state directory. */
    DISK_FULL(""),
    /** Suspends a client of the node. */
    CLIENT_PAUSE(""),
    /** Kills a client of the node, and starts another at the end. */
    CLIENT_CRASH(""),
    /** Makes a client of the node leave its group, and starts another at the end. */
    CLIENT_LEAVE(""),
    /** Kills the node's replica, and starts an empty one at the end. */
    REPLICA_CRASH(""),
    /** Changes a setting in the files of all nodes, and requests a reload on this one. */
    RELOAD(""),
    /** Replaces the key file of all nodes, and requests a reload on this one. */
    REKEY("");

    private final String unit;

    HostFault(final String unit) {
        this.unit = unit;
    }

    /** Returns the amount with its unit and a leading space, or an empty string if this fault has no amount. */
    String format(final int amount) {
        return unit.isEmpty() ? "" : " " + amount + " " + unit;
    }

    boolean isNetworkFault() {
        return compareTo(MTU_BLACK_HOLE) <= 0;
    }

    boolean stopsEngine() {
        return this == KILL || this == SHUTDOWN || this == CRASH;
    }
}
