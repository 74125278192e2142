package org.gatun.sim;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import org.HdrHistogram.Histogram;
import org.gatun.sim.cluster.SimCluster;
import org.gatun.sim.evs.CheckReport;
import org.gatun.sim.evs.EvsProperty;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.FaultKind;
import org.gatun.sim.ring.StateCoverage;
import org.gatun.sim.run.SimResult;
import org.gatun.sim.safety.Invariant;
import org.gatun.sim.safety.SafetyChecker;

/** The aggregated results of many simulation runs. Not thread-safe. */
final class SimSummary {
    private static final String ROW = "%-20s %12s %20s%n";

    final CheckReport report = new CheckReport();
    final StateCoverage coverage = new StateCoverage();
    /** The seeds whose runs failed. */
    final List<Long> failed = new ArrayList<>();
    /** The times from the end of all random faults until the final ring, in milliseconds. */
    final Histogram convergenceMs = new Histogram(3);
    /** The same for the runs in which all nodes are Gatun, and no corrupted join can switch them to C corosync's rules. */
    final Histogram gatunConvergenceMs = new Histogram(3);

    /** The number of messages that a quorum has delivered, and another member of their ring has not. */
    long partialDeliveries;

    private final long[] injected = new long[FaultKind.values().length];
    private final long[] affected = new long[FaultKind.values().length];
    private final long[] exercised = new long[Invariant.values().length];
    private final long[] violated = new long[Invariant.values().length];
    private final LongSummaryStatistics stallsByLoss = new LongSummaryStatistics();
    private final long startNs = System.nanoTime();
    private long runs;
    private long episodes;
    private long trafficKeys;
    private long virtualNs;

    void add(final SimResult result) {
        final SimCluster cluster = result.cluster();
        runs++;
        virtualNs += cluster.nowNs();
        partialDeliveries += cluster.partialDeliveries();
        trafficKeys += cluster.trafficKeys();
        convergenceMs.recordValue(result.convergenceNs() / 1_000_000);
        if (cluster.plan().engines.stream().allMatch(ClusterPlan.Engine.GATUN::equals)
                && !cluster.hasInjected(FaultKind.CORRUPTION)) {
            gatunConvergenceMs.recordValue(result.convergenceNs() / 1_000_000);
        }
        report.add(result.report());
        coverage.add(cluster.coverage());
        for (final FaultKind kind : FaultKind.values()) {
            injected[kind.ordinal()] += cluster.injected(kind);
            affected[kind.ordinal()] += cluster.affected(kind);
        }
        for (final SafetyChecker episode : result.episodes()) {
            episodes++;
            episode.exercised().forEach(invariant -> exercised[invariant.ordinal()]++);
            episode.violations().keySet().forEach(invariant -> violated[invariant.ordinal()]++);
            if (episode.longestStallByLossMs() > 0) {
                stallsByLoss.accept(episode.longestStallByLossMs());
            }
        }
        if (result.cause() != null) {
            failed.add(cluster.plan().seed);
        }
    }

    /** Counts a run that exceeded its time limit, and therefore has no result, as failed. */
    void addTimeout(final long seed) {
        runs++;
        failed.add(seed);
    }

    /** Returns the number of episodes in which an invariant's precondition held. */
    long exercised(final Invariant invariant) {
        return exercised[invariant.ordinal()];
    }

    /** Returns how many messages were sent with a number whose reservation had been announced. */
    long reservedFrames() {
        return report.exercisedCount(EvsProperty.RESERVED);
    }

    long injected(final FaultKind kind) {
        return injected[kind.ordinal()];
    }

    /** Returns a one-line report of the totals so far. */
    String progress() {
        return "%d runs, %d failed%s, %d faults, %.0f simulated seconds in %.1f s"
                .formatted(
                        runs,
                        failed.size(),
                        failed.isEmpty() ? "" : " " + failed,
                        Arrays.stream(injected).sum(),
                        virtualNs / 1e9,
                        (System.nanoTime() - startNs) / 1e9);
    }

    @Override
    public String toString() {
        final StringBuilder text = new StringBuilder(report.toString());
        if (episodes == 0) {
            text.append(coverage)
                    .append("one ring after all faults: 50 %% within %d ms, 99 %% within %d, all within %d%n"
                            .formatted(
                                    convergenceMs.getValueAtPercentile(50),
                                    convergenceMs.getValueAtPercentile(99),
                                    convergenceMs.getMaxValue()));
        } else {
            text.append(ROW.formatted("invariant", "episodes", "violated"));
            for (final Invariant invariant : Invariant.values()) {
                text.append(ROW.formatted(invariant, exercised(invariant), violated[invariant.ordinal()]));
            }
            text.append(
                    "%d episodes exceeded the stall bound with a lossy member (a documented limit), the longest %d ms%n"
                            .formatted(stallsByLoss.getCount(), Math.max(0, stallsByLoss.getMax())));
        }
        text.append(ROW.formatted("fault", "injected", "datagrams affected"));
        for (final FaultKind kind : FaultKind.values()) {
            text.append(injected(kind) == 0 ? "" : ROW.formatted(kind, injected(kind), affected[kind.ordinal()]));
        }
        return text
                + "%d reserved frames, %d session traffic keys, %d messages that only a quorum delivered%n%s%n"
                        .formatted(reservedFrames(), trafficKeys, partialDeliveries, progress());
    }
}
