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
