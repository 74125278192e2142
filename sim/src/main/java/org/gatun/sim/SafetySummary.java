package org.gatun.sim;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import org.gatun.sim.evs.CheckReport;

/**
 * Executes safety runs and aggregates their results. Prints each failure with the command that reproduces it.
 * Thread-safe.
 */
final class SafetySummary {
    private final SafetyPlan.Engine engine;
    private final PrintStream out;
    private final CheckReport report = new CheckReport();
    private final List<Long> failed = new ArrayList<>();
    private final long[] exercised = new long[Invariant.values().length];
    private final long[] violated = new long[Invariant.values().length];
    private final long[] scheduled = new long[SafetyFaultKind.values().length];
    private final long[] affected = new long[SafetyFaultKind.values().length];
    private final long startNs = System.nanoTime();
    private final LongSummaryStatistics stallsByLoss = new LongSummaryStatistics();
    private long runs;
    private long trafficKeys;
    private long virtualNs;

    /**
     * Creates an empty summary.
     *
     * @param engine the engine for all nodes, or {@code null} to let each seed choose
     */
    SafetySummary(final SafetyPlan.Engine engine, final PrintStream out) {
        this.engine = engine;
        this.out = out;
    }

    void run(final long seed) {
        add(SafetyRun.run(
                engine == null ? SafetyPlan.of(seed) : SafetyPlan.of(seed).with(engine)));
    }

    private synchronized void add(final SafetyRun.Result result) {
        runs++;
        trafficKeys += result.trafficKeys();
        virtualNs += result.virtualNs();
        report.add(result.report());
        result.faults().forEach(fault -> scheduled[fault.kind().ordinal()]++);
        Arrays.setAll(affected, kind -> affected[kind] + result.affected()[kind]);
        for (final SafetyChecker episode : result.episodes()) {
            episode.exercised().forEach(invariant -> exercised[invariant.ordinal()]++);
            episode.violations().keySet().forEach(invariant -> violated[invariant.ordinal()]++);
            if (episode.longestStallByLossMs() > 0) {
                stallsByLoss.accept(episode.longestStallByLossMs());
            }
        }
        if (result.failure() != null) {
            failed.add(result.plan().seed());
            out.println("failed: bin/gatun sim --safety --seed=" + result.plan().seed()
                    + (engine == null ? "" : " --engine=" + engine) + "    # " + result.plan());
            out.println(result.failure());
        }
    }

    /** Returns the seeds whose runs failed. */
    synchronized List<Long> failed() {
        return List.copyOf(failed);
    }

    /** Returns the number of episodes in which an invariant's precondition held. */
    synchronized long exercised(final Invariant invariant) {
        return exercised[invariant.ordinal()];
    }

    synchronized long scheduled(final SafetyFaultKind kind) {
        return scheduled[kind.ordinal()];
    }

    @Override
    public synchronized String toString() {
        final String row = "%-18s %12s %20s%n";
        final StringBuilder text = new StringBuilder(row.formatted("invariant", "episodes", "violated"));
        for (final Invariant invariant : Invariant.values()) {
            text.append(row.formatted(invariant, exercised(invariant), violated[invariant.ordinal()]));
        }
        text.append(row.formatted("fault", "scheduled", "datagrams affected"));
        for (final SafetyFaultKind kind : SafetyFaultKind.values()) {
            text.append(row.formatted(kind, scheduled(kind), affected[kind.ordinal()]));
        }
        final long faults = Arrays.stream(scheduled).sum();
        final long datagrams = Arrays.stream(affected).sum();
        return text.append("extended virtual synchrony: ")
                .append(report.violated().isEmpty() ? "held" : "violated " + report.violated())
                .append(
                        "%n%d episodes exceeded the stall bound with a lossy member (a documented limit), the longest %d ms"
                                .formatted(stallsByLoss.getCount(), Math.max(0, stallsByLoss.getMax())))
                .append("%n%d session traffic keys used".formatted(trafficKeys))
                .append("%n%d scheduled faults, %d datagrams affected by them".formatted(faults, datagrams))
                .append("%n%d safety runs, %d failed%s, %.0f simulated seconds in %.1f s%n"
                        .formatted(
                                runs,
                                failed.size(),
                                failed.isEmpty() ? "" : " " + failed,
                                virtualNs / 1e9,
                                (System.nanoTime() - startNs) / 1e9))
                .toString();
    }
}
