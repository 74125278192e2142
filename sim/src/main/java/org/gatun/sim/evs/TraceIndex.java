package org.gatun.sim.evs;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * An index of a trace's ring processes, configurations and messages by number. It also holds the results of the
 * per-process passes for the checks that span processes.
 */
final class TraceIndex {
    static final int NEVER = -1;

    final Trace trace;
    final ProcessTrace[] processes;
    final MessageTable messages = new MessageTable();
    final RingOrders rings;
    /** The message sent or delivered, by process and event. */
    final int[][] messageOf;
    /** The delivery event by process and message, or {@link #NEVER}. */
    final int[][] deliveredAt;
    /** The installation event by process and configuration, or {@link #NEVER}. */
    final int[][] installedAt;
    /**
     * By process and delivery event, the length of the gap-free prefix of the ring's order that had been delivered
     * before.
     */
    final int[][] prefixBefore;
    /** By process, the regular configurations in or immediately after which it failed. */
    final BitSet[] failedIn;
    /** By process, its final configuration, or {@link Trace#NONE} if it has failed. */
    final int[] last;
    /**
     * By configuration, the members according to the first process that installed it. The next field has that
     * installation.
     */
    final long[][] members;

    final EventRef[] installation;
    /** Whether every process that has not failed has settled. */
    final boolean settled;
    /** Whether the trace contains any token events. */
    final boolean hasTokens;

    private final long[] ids;

    TraceIndex(final Trace trace) {
        this.trace = trace;
        processes = trace.ringProcesses();
        ids = Arrays.stream(processes).mapToLong(ProcessTrace::id).toArray();
        final int configurations = trace.configurationCount();
        rings = new RingOrders(configurations);
        messageOf = new int[processes.length][];
        deliveredAt = new int[processes.length][];
        installedAt = new int[processes.length][configurations];
        prefixBefore = new int[processes.length][];
        failedIn = new BitSet[processes.length];
        last = new int[processes.length];
        Arrays.fill(last, Trace.NONE);
        members = new long[configurations][];
        installation = new EventRef[configurations];
        for (int p = 0; p < processes.length; p++) {
            messageOf[p] = new int[processes[p].size()];
            prefixBefore[p] = new int[processes[p].size()];
            failedIn[p] = new BitSet();
            Arrays.fill(installedAt[p], NEVER);
        }
        settled = List.of(processes).stream().allMatch(TraceIndex::hasEnded);
        hasTokens = List.of(processes).stream().anyMatch(TraceIndex::hasTokens);
    }

    private static boolean hasTokens(final ProcessTrace process) {
        for (int event = 0; event < process.size(); event++) {
            if (process.kind(event) == EventKind.TOKEN) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasEnded(final ProcessTrace process) {
        for (int event = process.size() - 1; event >= 0 && process.kind(event) != EventKind.CONF; event--) {
            if (process.kind(event) == EventKind.SETTLED || process.kind(event) == EventKind.FAIL) {
                return true;
            }
        }
        return process.size() == 0;
    }

    /** Allocates the delivery index. Call it once all messages are known. */
    void prepareDeliveries() {
        for (int p = 0; p < processes.length; p++) {
            deliveredAt[p] = new int[messages.count()];
            Arrays.fill(deliveredAt[p], NEVER);
        }
    }

    /** Returns the index of a process, or a negative value if it has no trace. */
    int process(final long id) {
        return Arrays.binarySearch(ids, id);
    }

    EventRef event(final int process, final int event) {
        return new EventRef(processes[process], event);
    }

    /** Returns the send event of a message, which must have one. */
    EventRef send(final int message) {
        return event(messages.sender[message], messages.sendEvent[message]);
    }

    boolean isMember(final int configuration, final long id) {
        return members[configuration] != null && contains(members[configuration], id);
    }

    static boolean contains(final long[] ids, final long id) {
        for (final long each : ids) {
            if (each == id) {
                return true;
            }
        }
        return false;
    }
}
