package org.gatun.sim.safety;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.plan.FaultKind;

/**
 * What the nodes reported during one episode of a safety run: from a stable ring of all nodes, through some
 * faults, to the next stable ring of all nodes. Times are milliseconds of the cluster's virtual clock. Not thread-safe.
 */
public final class SafetyHistory {
    /** A node installed a regular configuration. */
    public record View(long timeMs, int node, long ringSeq, List<Integer> members) {}

    /** A node's quorum service notified its clients. A node that stops reports no members and no quorum. */
    public record Quorum(long timeMs, int node, long ringSeq, List<Integer> members, boolean quorate) {}

    /** The interval during which a client waited for the delivery of its own message. */
    public record Stall(long startMs, long endMs, int node) {}

    /**
     * A Gatun node reported that two processes use a peer's node id.
     *
     * @param excludes false if it only warned
     */
    public record Duplicate(long timeMs, int node, int peer, boolean excludes) {}

    private record Line(long timeMs, String text) {}

    public final List<Fault> faults;
    /** The last notification of each node before the episode. */
    public final List<Quorum> initial = new ArrayList<>();

    /** The nodes that have run as stand-ins for C corosync during the episode. */
    public final List<Integer> standIns = new ArrayList<>();

    public final List<View> views = new ArrayList<>();
    public final List<Quorum> quorums = new ArrayList<>();
    public final List<Stall> stalls = new ArrayList<>();
    /** By node, when its group members were first notified of a loss of quorum. */
    public final Map<Integer, Long> applicationLosses = new TreeMap<>();

    public final List<Duplicate> duplicates = new ArrayList<>();

    public SafetyHistory(final List<Fault> faults) {
        this.faults = faults;
    }

    public long startMs() {
        return faults.stream().mapToLong(Fault::startMs).min().orElse(0);
    }

    public long endMs() {
        return faults.stream().mapToLong(Fault::endMs).max().orElse(0);
    }

    /** Returns when the last stopped engine starts again, or 0 if none is stopped. */
    public long lastRestartMs() {
        return faults.stream()
                .filter(fault -> fault.kind().stopsEngine())
                .mapToLong(Fault::endMs)
                .max()
                .orElse(0);
    }

    /**
     * Returns the time from the last restart until each node has reported a ring of the nodes that no cut separates it
     * from, or {@link Long#MAX_VALUE} if that never happens.
     */
    long joinMs() {
        final long restartMs = lastRestartMs();
        return quorums.stream()
                .mapToLong(Quorum::timeMs)
                .filter(timeMs ->
                        timeMs >= restartMs && initial.stream().allMatch(first -> hasJoined(first.node(), timeMs)))
                .map(timeMs -> timeMs - restartMs)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    private boolean hasJoined(final int node, final long timeMs) {
        final Quorum own = quorumAt(node, timeMs);
        return initial.stream()
                .map(Quorum::node)
                .allMatch(peer -> faults.stream()
                                .anyMatch(fault -> fault.kind() == FaultKind.CUT && fault.separates(node, peer))
                        ? !own.members().contains(peer)
                        : own.members().contains(peer) && quorumAt(peer, timeMs).ringSeq() == own.ringSeq());
    }

    public long longestStallMs() {
        return stalls.stream()
                .mapToLong(stall -> stall.endMs() - stall.startMs())
                .max()
                .orElse(0);
    }

    /** Returns a node's latest quorum notification at or before a time. */
    public Quorum quorumAt(final int node, final long timeMs) {
        Quorum latest = initial.get(node - 1);
        for (final Quorum quorum : quorums) {
            if (quorum.node() == node && quorum.timeMs() <= timeMs) {
                latest = quorum;
            }
        }
        return latest;
    }

    /** Returns the timeline, in milliseconds after the first fault. */
    @Override
    public String toString() {
        final List<Line> lines = new ArrayList<>();
        for (final Fault fault : faults) {
            lines.add(new Line(fault.startMs(), "FAULT " + fault));
            lines.add(new Line(fault.endMs(), "END of " + fault.kind()));
        }
        for (final View view : views) {
            final String quorum = quorums.stream()
                    .filter(q -> q.node() == view.node()
                            && q.ringSeq() == view.ringSeq()
                            && !q.members().isEmpty())
                    .reduce((first, second) -> second)
                    .map(q -> (q.quorate() ? "quorate" : "not quorate") + " at " + (q.timeMs() - startMs()))
                    .orElse("never synchronised");
            lines.add(new Line(
                    view.timeMs(),
                    "node " + view.node() + " installs ring " + view.ringSeq() + ' ' + view.members() + ", " + quorum));
        }
        lines.sort(Comparator.comparingLong(Line::timeMs));
        final StringBuilder text = new StringBuilder();
        lines.forEach(line -> text.append("%8d  %s%n".formatted(line.timeMs() - startMs(), line.text())));
        return text.toString();
    }
}
