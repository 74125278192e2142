package org.gatun.bench.compare;

import java.util.Locale;

/** The quantities that the comparisons measure. Their names, in lower case, are the CSV columns. */
enum Metric {
    OWN_P50_MS(Kind.LATENCY),
    OWN_P99_MS(Kind.LATENCY),
    TRIP_P50_MS(Kind.LATENCY),
    TRIP_P99_MS(Kind.LATENCY),
    P50_US(Kind.LATENCY),
    P99_US(Kind.LATENCY),
    /** From the client's send call until the engine's wait returns. */
    CLIENT_TO_ENGINE_US(Kind.OTHER),
    /** From there until the engine calls {@code sendmmsg}. */
    ENGINE_TO_SOCKET_US(Kind.OTHER),
    /** From {@code sendmmsg} until the other engine's {@code recvmmsg} returns, for all one-way delays together. */
    SOCKET_TO_SOCKET_US(Kind.OTHER),
    /** From the receipt of a message until the other engine sends its acknowledgement or skip. */
    PEER_REPLY_US(Kind.OTHER),
    /** From the receipt of the last datagram until the engine signals its client. */
    SOCKET_TO_SIGNAL_US(Kind.OTHER),
    /** From there until the client's callback runs. */
    SIGNAL_TO_CLIENT_US(Kind.OTHER),
    TOTAL_US(Kind.OTHER),
    /** The part of the total from each wake-up of a thread until its wait returns. */
    WAKE_UPS_US(Kind.OTHER),
    /** The total without {@link #SOCKET_TO_SOCKET_US}: what to add to the one-way delays of another network. */
    WITHOUT_NETWORK_US(Kind.OTHER),
    /** The share of the messages whose trace shows the expected stages. Only those are in the medians. */
    MATCHED_PERCENT(Kind.OTHER),
    MB_PER_S(Kind.THROUGHPUT),
    /** The sum of all writers, each of which waits for the delivery of its message. */
    WRITES_PER_S(Kind.THROUGHPUT),
    COMMITS_PER_S(Kind.THROUGHPUT),
    /** The CPU time of all engines together. */
    CPU_US_PER_MESSAGE(Kind.OTHER),
    /** This and the next three are totals of all engines, divided by the datagrams that they sent. */
    CPU_US_PER_DATAGRAM(Kind.OTHER),
    INSTRUCTIONS_PER_DATAGRAM(Kind.OTHER),
    SYSCALLS_PER_DATAGRAM(Kind.OTHER),
    HEAP_BYTES_PER_DATAGRAM(Kind.OTHER),
    DATAGRAMS_PER_MESSAGE(Kind.OTHER),
    /** The time from the start of the engines until all report the full ring. */
    STARTUP_S(Kind.LATENCY),
    /** The resident memory of the largest engine at the end of a run. */
    FINAL_MIB(Kind.OTHER),
    /** The time from a failure until the last survivor sees a new ring. */
    NEW_RING_MS(Kind.LATENCY),
    /** The longest time without a commit after a failure. */
    OUTAGE_MS(Kind.LATENCY),
    /** The time from an unlock or a failure until a waiter has the lock. */
    HANDOVER_MS(Kind.LATENCY),
    /** The lease or session timeout of a lock's holder. */
    LEASE_MS(Kind.OTHER),
    MEMBERSHIP_CHANGES(Kind.COUNT),
    /** 1 if another node leads after a load than before it. */
    LEADER_CHANGES(Kind.COUNT),
    SAMPLES(Kind.OTHER),
    /** The number of samples that are lower bounds, because the reply never arrived. */
    TIMEOUTS(Kind.COUNT),
    /** 1 if the ring failed, in which case other values of the run may be absent. */
    FAILURES(Kind.COUNT);

    /** Decides whether {@code --fail-if-slower} checks a metric, and whether the table shows its median or its total. */
    enum Kind {
        LATENCY,
        THROUGHPUT,
        COUNT,
        OTHER
    }

    final Kind kind;

    Metric(final Kind kind) {
        this.kind = kind;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
