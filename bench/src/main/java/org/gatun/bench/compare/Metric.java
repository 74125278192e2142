package org.gatun.bench.compare;

import java.util.Locale;

/** The quantities that the comparisons measure. Their names, in lower case, are the CSV columns. */
enum Metric {
    OWN_P50_MS,
    OWN_P99_MS,
    TRIP_P50_MS,
    TRIP_P99_MS,
    P50_US,
    P99_US,
    MB_PER_S,
    /** The sum of all writers, each of which waits for the delivery of its message. */
    WRITES_PER_S,
    COMMITS_PER_S,
    /** The CPU time of all engines together. */
    CPU_US_PER_MESSAGE,
    /** This and the next three are totals of all engines, divided by the datagrams that they sent. */
    CPU_US_PER_DATAGRAM,
    INSTRUCTIONS_PER_DATAGRAM,
    SYSCALLS_PER_DATAGRAM,
    HEAP_BYTES_PER_DATAGRAM,
    DATAGRAMS_PER_MESSAGE,
    /** The time from the start of the engines until all report the full ring. */
    STARTUP_S,
    /** The resident memory of the largest engine at the end of a run. */
    FINAL_MIB,
    /** The time from a failure until the last survivor sees a new ring. */
    NEW_RING_MS,
    /** The longest time without a commit after a failure. */
    OUTAGE_MS,
    /** The time from an unlock or a failure until a waiter has the lock. */
    HANDOVER_MS,
    /** The lease or session timeout of a lock's holder. */
    LEASE_MS,
    MEMBERSHIP_CHANGES,
    /** 1 if another node leads after a load than before it. */
    LEADER_CHANGES,
    SAMPLES,
    /** The number of samples that are lower bounds, because the reply never arrived. */
    TIMEOUTS,
    /** 1 if the ring failed, in which case other values of the run may be absent. */
    FAILURES;

    /** Returns whether the table shows the total of all rounds instead of their median. */
    boolean isCount() {
        return this == MEMBERSHIP_CHANGES || this == LEADER_CHANGES || this == TIMEOUTS || this == FAILURES;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
