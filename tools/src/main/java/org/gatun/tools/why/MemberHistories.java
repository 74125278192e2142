package org.gatun.tools.why;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import org.gatun.client.Cmap;
import org.gatun.client.CmapMap;
import org.gatun.client.CmapValue;
import org.gatun.client.CsException;
import org.gatun.engine.service.history.HistoryKeys;
import org.gatun.engine.service.history.NodeIdConflictRecord;
import org.gatun.engine.service.history.RingChange;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;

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
    private static final int ATTEMPTS = 4;
    private static final long ATTEMPT_NS = 250_000_000;
    private static final long POLL_NS = 10_000_000;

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
            if (statistics.keys(HistoryKeys.KEYS).isEmpty()) {
                return Optional.empty();
            }

            boolean complete = false;
            // Repeat the history request a few times, because requests and replies may be lost.
            for (int attempt = 1; attempt <= ATTEMPTS && !complete; attempt++) {
                final CsError error = config.set(HistoryKeys.REQUEST_KEY, CmapValue.ofU8(attempt));
                if (error != CsError.OK) {
                    throw new CsException(HistoryKeys.REQUEST_KEY, error);
                }
                final long startNs = System.nanoTime();
                while (!complete && System.nanoTime() - startNs < ATTEMPT_NS) {
                    LockSupport.parkNanos(POLL_NS);
                    complete = statistics.keys(HistoryKeys.KEYS).size() >= members.size();
                }
            }
            return Optional.of(read(statistics, members));
        }
    }

    private static MemberHistories read(final Cmap statistics, final Set<Integer> members) throws CsException {
        final SortedMap<Integer, List<RingChange>> changes = new TreeMap<>(Integer::compareUnsigned);
        final SortedMap<Integer, List<NodeIdConflictRecord>> conflicts = new TreeMap<>(Integer::compareUnsigned);
        final List<Integer> unresponsive = new ArrayList<>();
        for (final int member : members) {
            final Optional<CmapValue> text = statistics.find(HistoryKeys.KEYS + Integer.toUnsignedString(member));
            if (text.isPresent()) {
                changes.put(member, RingChange.parseAll(text.get().toString()));
                conflicts.put(member, NodeIdConflictRecord.parseAll(text.get().toString()));
            } else {
                unresponsive.add(member);
            }
        }
        return new MemberHistories(changes, conflicts, unresponsive);
    }
}
