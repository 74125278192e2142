package org.gatun.engine.runtime.stats;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.engine.service.history.DepartureCause;
import org.gatun.engine.service.history.NodeIdConflictRecord;
import org.gatun.engine.service.history.RingChange;
import org.gatun.engine.totem.NodeIdConflict;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.srp.membership.ReportExchange;
import org.gatun.engine.totem.srp.state.GatherReason;

/**
 * Records the most recent membership changes and their locally observed causes. Confined to the ring thread.
 */
public final class MembershipHistory {
    private static final int CHANGES_MAX = 32;
    private static final int CONFLICTS_MAX = 8;
    private static final long NANOS_PER_MS = 1_000_000;

    private final ArrayDeque<String> changes = new ArrayDeque<>();
    private final ArrayDeque<NodeIdConflictRecord> conflicts = new ArrayDeque<>();
    private final Map<Integer, DepartureCause> failed = new HashMap<>();
    private RingId previousRing = RingId.NONE;
    private boolean isGathering;
    private long sinceNs;
    private long tokenMs;
    private long pauseMs;
    private long pauseEndNs;
    private boolean failedToReceive;
    private String missingLinks = "";
    private String text = "";

    /** Returns the recorded history, oldest first. */
    public String text() {
        return text;
    }

    /**
     * Records that the ring entered the gather state.
     *
     * @param tokenTimeoutMs the effective token timeout
     */
    void onGather(final GatherReason reason, final int tokenTimeoutMs) {
        if (!isGathering) {
            isGathering = true;
            sinceNs = System.nanoTime();
            // A token that was queued during the pause postpones the gather by one timeout. An older pause is no cause.
            pauseMs = sinceNs - pauseEndNs < 2 * NANOS_PER_MS * tokenTimeoutMs ? pauseMs : 0;
            tokenMs = reason == GatherReason.TOKEN_LOST_IN_OPERATIONAL ? tokenTimeoutMs : 0;
        }
        failedToReceive |= reason == GatherReason.FAILED_TO_RECEIVE;
    }

    void onMemberExited(final int nodeId) {
        failed.put(nodeId, DepartureCause.EXITED);
    }

    void idConflict(final NodeIdConflict kind, final int nodeId) {
        conflicts.removeIf(earlier -> earlier.kind() == kind && earlier.nodeId() == nodeId);
        conflicts.add(new NodeIdConflictRecord(kind, nodeId, System.currentTimeMillis()));
        if (conflicts.size() > CONFLICTS_MAX) {
            conflicts.remove();
        }
        publish();
    }

    void onPause(final long ms) {
        pauseMs = isGathering ? Math.max(pauseMs, ms) : ms;
        pauseEndNs = System.nanoTime();
    }

    /** Records the pairs of running nodes that cannot reach each other, replacing the previous ones. */
    void linksMissing(final String pairs) {
        missingLinks = pairs;
    }

    /**
     * Records a new ring.
     *
     * @param failedToAnnounce the nodes that left without a leave message
     */
    void onRingFormed(
            final RingId ring,
            final int[] members,
            final int[] joined,
            final int[] left,
            final int[] failedToAnnounce) {
        final List<Integer> unannounced = list(failedToAnnounce);
        final Map<DepartureCause, List<Integer>> departures = new EnumMap<>(DepartureCause.class);
        for (final int nodeId : left) {
            final DepartureCause departure = unannounced.contains(nodeId)
                    ? failed.getOrDefault(nodeId, DepartureCause.MISSING)
                    : DepartureCause.ANNOUNCED;
            departures.computeIfAbsent(departure, kind -> new ArrayList<>()).add(nodeId);
        }
        final RingChange change = new RingChange(
                ring,
                previousRing,
                System.currentTimeMillis(),
                (System.nanoTime() - sinceNs) / NANOS_PER_MS,
                list(members),
                list(joined),
                departures,
                tokenMs,
                pauseMs,
                failedToReceive,
                missingLinks);
        changes.add(change.toString());
        publish();
        previousRing = ring;
        isGathering = false;
        pauseMs = 0;
        failedToReceive = false;
        failed.clear();
    }

    private static List<Integer> list(final int[] nodes) {
        return Arrays.stream(nodes).boxed().toList();
    }

    private void publish() {
        String all = join();
        while (changes.size() > CHANGES_MAX || all.length() > ReportExchange.MAX_LENGTH) {
            changes.remove();
            all = join();
        }
        text = all;
    }

    private String join() {
        return Stream.concat(changes.stream(), conflicts.stream().map(NodeIdConflictRecord::toString))
                .collect(Collectors.joining(RingChange.SEPARATOR));
    }
}
