package org.gatun.tools.why;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.gatun.client.Cmap;
import org.gatun.client.CmapMap;
import org.gatun.client.CsException;
import org.gatun.engine.service.MemberReport;
import org.gatun.engine.service.journal.NodeIdConflictRecord;
import org.gatun.engine.service.journal.RingChange;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.tools.observe.MemberReports;

/**
 * The membership histories collected from the members of a ring.
 *
 * @param changes the changes that each node recorded, oldest first
 * @param conflicts the node id conflicts that each node observed
 * @param unresponsive the members that did not respond
 */
public record MemberHistories(
        SortedMap<Integer, List<RingChange>> changes,
        SortedMap<Integer, List<NodeIdConflictRecord>> conflicts,
        List<Integer> unresponsive) {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /**
     * Makes the local engine request the history of all members. Takes one second if some do not respond.
     *
     * @return the histories, or empty if the engine keeps none, as with C corosync
     * @throws CsException if no engine is running or it denies access
     */
    public static Optional<MemberHistories> collect(final IpcEndpoint endpoint, final Set<Integer> members)
            throws CsException {
        try (Cmap config = Cmap.open(endpoint, CmapMap.ICMAP);
                Cmap statistics = Cmap.open(endpoint, CmapMap.STATS)) {
            if (statistics.keys(MemberReport.JOURNAL.prefix()).isEmpty()) {
                return Optional.empty();
            }
            final SortedMap<Integer, List<RingChange>> changes = new TreeMap<>(Integer::compareUnsigned);
            final SortedMap<Integer, List<NodeIdConflictRecord>> conflicts = new TreeMap<>(Integer::compareUnsigned);
            MemberReports.collect(config, statistics, MemberReport.JOURNAL, members, TIMEOUT)
                    .forEach((member, text) -> {
                        changes.put(member, RingChange.parseAll(text.toString()));
                        conflicts.put(member, NodeIdConflictRecord.parseAll(text.toString()));
                    });
            final List<Integer> unresponsive =
                    members.stream().filter(id -> !changes.containsKey(id)).toList();
            return Optional.of(new MemberHistories(changes, conflicts, unresponsive));
        }
    }
}
