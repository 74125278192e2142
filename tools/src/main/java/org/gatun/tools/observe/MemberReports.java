package org.gatun.tools.observe;

import java.time.Duration;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import org.gatun.client.Cmap;
import org.gatun.client.CmapValue;
import org.gatun.client.CsException;
import org.gatun.engine.service.MemberReport;
import org.gatun.ipc.api.CsError;

/** Collects a report from the members of a ring, through the local Gatun engine. Stateless. */
public final class MemberReports {
    /** Requests and replies may be lost, and a member ignores a request that follows another within 100 ms. */
    private static final long ATTEMPT_NS = 125_000_000;

    private static final long POLL_NS = 10_000_000;

    private MemberReports() {}

    /**
     * Returns the reports by node id, as soon as all members have replied. C corosync never replies.
     *
     * @param timeout how long to wait for the replies
     */
    public static SortedMap<Integer, CmapValue> collect(
            final Cmap config,
            final Cmap statistics,
            final MemberReport kind,
            final Set<Integer> members,
            final Duration timeout)
            throws CsException {
        // Keep each report as it arrives, because another client's query makes the engine discard it.
        final SortedMap<Integer, CmapValue> reports = new TreeMap<>(Integer::compareUnsigned);
        for (int attempt = 1; attempt <= timeout.toNanos() / ATTEMPT_NS && reports.size() < members.size(); attempt++) {
            final CsError error = config.set(kind.requestKey(), CmapValue.ofU8(Math.min(attempt, 2)));
            if (error != CsError.OK) {
                throw new CsException(kind.requestKey(), error);
            }
            final long startNs = System.nanoTime();
            while (reports.size() < members.size() && System.nanoTime() - startNs < ATTEMPT_NS) {
                LockSupport.parkNanos(POLL_NS);
                for (final int member : members) {
                    if (!reports.containsKey(member)) {
                        statistics.find(kind.key(member)).ifPresent(report -> reports.put(member, report));
                    }
                }
            }
        }
        return reports;
    }
}
