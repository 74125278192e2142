package org.gatun.engine.runtime.stats;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.engine.service.journal.DepartureCause;
import org.gatun.engine.service.journal.NodeIdConflictRecord;
import org.gatun.engine.service.journal.RingChange;
import org.gatun.engine.totem.NodeIdConflict;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.srp.membership.ReportExchange;
import org.gatun.engine.totem.srp.state.GatherReason;
import org.gatun.engine.transport.KnetLinkStatusSource;

/**
 * Records the most recent membership changes and their locally observed causes. Confined to the ring thread.
 *
 * <p>A full history drops a change of its older half: a routine one if possible, and a pinned one last.
 */
public final class MembershipHistory {
    private static final int CHANGES_MAX = 64;
    private static final int PINNED_MAX = 12;
    private static final int CONFLICTS_MAX = 8;
    private static final long NANOS_PER_MS = 1_000_000;

    /** A change. It is evidence if it is a fault or the change after one. */
    private record Entry(String text, boolean isFault, boolean isEvidence) {}

    private final KnetLinkStatusSource links;
    private final List<Entry> changes = new ArrayList<>();
    private final ArrayDeque<NodeIdConflictRecord> conflicts = new ArrayDeque<>();
    private final Map<Integer, DepartureCause> failed = new HashMap<>();
    /** The latest evidence of earlier incarnations. */
    private List<Entry> pinned = List.of();

    private HistoryFile file;
    private RingId previousRing = RingId.NONE;
    private List<Integer> previousMembers = List.of();
    private boolean isGathering;
    private long sinceNs;
    private long tokenMs;
    private long pauseMs;
    private long pauseEndNs;
    private boolean failedToReceive;
    private String missingLinks = "";
    private String downLinks = "";
    private String text = "";

    /** Creates a history in memory. {@code links} is {@code null} if the transport has none. */
    public MembershipHistory(final KnetLinkStatusSource links) {
        this.links = links;
    }

    /** Reads the changes of earlier incarnations in the background, and then keeps {@code store} up to date. */
    public void persistIn(final HistoryFile store) {
        store.load(earlier -> {
            final List<Entry> recent = List.copyOf(changes);
            changes.clear();
            earlier.forEach(this::add);
            pinned = changes.reversed().stream()
                    .filter(Entry::isEvidence)
                    .limit(PINNED_MAX)
                    .toList();
            changes.addAll(recent);
            file = store;
            publish();
            save();
        });
    }

    /** Records that this node leaves the ring in an orderly way. Nothing is saved afterwards. */
    public void onLeave() {
        if (file != null) {
            file.save(text);
            file = null;
        }
    }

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
        failedToReceive |= reason == GatherReason.FAILED_TO_RECEIVE;
        if (!isGathering) {
            isGathering = true;
            sinceNs = System.nanoTime();
            // A token that was queued during the pause postpones the gather by one timeout. An older pause is no cause.
            pauseMs = sinceNs - pauseEndNs < 2 * NANOS_PER_MS * tokenTimeoutMs ? pauseMs : 0;
            tokenMs = reason == GatherReason.TOKEN_LOST_IN_OPERATIONAL ? tokenTimeoutMs : 0;
            downLinks = links == null ? "" : KnetStatistics.downLinks(links, previousMembers);
            save();
        }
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
        save();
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
        add(change(ring, list(members), list(joined), departures));
        previousRing = ring;
        previousMembers = list(members);
        isGathering = false;
        tokenMs = 0;
        pauseMs = 0;
        failedToReceive = false;
        downLinks = "";
        failed.clear();
        publish();
        save();
    }

    private RingChange change(
            final RingId ring,
            final List<Integer> members,
            final List<Integer> joined,
            final Map<DepartureCause, List<Integer>> departures) {
        return new RingChange(
                ring,
                previousRing,
                System.currentTimeMillis(),
                isGathering ? (System.nanoTime() - sinceNs) / NANOS_PER_MS : 0,
                members,
                joined,
                departures,
                tokenMs,
                pauseMs,
                failedToReceive,
                missingLinks,
                downLinks);
    }

    private static List<Integer> list(final int[] nodes) {
        return Arrays.stream(nodes).boxed().toList();
    }

    private void add(final RingChange change) {
        final boolean isFault = change.tokenMs() > 0
                || change.pauseMs() > 0
                || change.failedToReceive()
                || change.left().containsKey(DepartureCause.MISSING);
        final boolean followsFault = !changes.isEmpty() && changes.getLast().isFault();
        changes.add(new Entry(change.toString(), isFault, isFault || followsFault));
    }

    private void publish() {
        String all = join();
        while (changes.size() > CHANGES_MAX || all.length() > ReportExchange.MAX_LENGTH) {
            changes.remove(Collections.min(
                    changes.subList(0, (changes.size() + 1) / 2),
                    Comparator.comparing(Entry::isEvidence).thenComparing(pinned::contains)));
            all = join();
        }
        text = all;
    }

    private String join() {
        return Stream.concat(
                        changes.stream().map(Entry::text), conflicts.stream().map(NodeIdConflictRecord::toString))
                .collect(Collectors.joining(RingChange.SEPARATOR));
    }

    /** Saves the history with a last record, which tells the next incarnation what this one knew if it is killed now. */
    private void save() {
        if (file != null && !previousRing.equals(RingId.NONE)) {
            file.save(text + RingChange.SEPARATOR + change(RingId.NONE, List.of(), List.of(), Map.of()));
        }
    }
}
