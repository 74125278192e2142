package org.gatun.sim;

import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.gatun.sim.evs.CheckReport;

/** The aggregated results of many simulation runs. Not thread-safe. */
public final class SimSummary {
    private final CheckReport report = new CheckReport();
    private final FaultCounts faults = new FaultCounts();
    private final StateCoverage coverage = new StateCoverage();
    private final List<Long> failed = new ArrayList<>();
    /** Times from the end of all faults until the final ring, in milliseconds. */
    private final Histogram convergenceTimes = new Histogram(3);

    private final long startNs = System.nanoTime();
    private long runs;
    private long virtualNs;

    void add(final SimResult result) {
        runs++;
        virtualNs += result.virtualNs();
        convergenceTimes.recordValue(result.convergenceNs() / 1_000_000);
        report.add(result.report());
        faults.add(result.faults());
        coverage.add(result.coverage());
        if (result.failure() != null) {
            failed.add(result.plan().seed());
        }
    }

    /** Returns the seeds whose runs failed. */
    public List<Long> failed() {
        return failed;
    }

    public long runs() {
        return runs;
    }

    public CheckReport report() {
        return report;
    }

    public StateCoverage coverage() {
        return coverage;
    }

    public FaultCounts faults() {
        return faults;
    }

    /**
     * Returns a percentile of the time from the end of all faults until all nodes were in one ring, in milliseconds.
     */
    public long convergenceMs(final double percentile) {
        return convergenceTimes.getValueAtPercentile(percentile);
    }

    /** Returns a one-line progress report. */
    String progress() {
        return String.format(
                "after %.0f s: %d runs, %d failed, %d faults injected", seconds(), runs, failed.size(), faults.total());
    }

    private double seconds() {
        return (System.nanoTime() - startNs) / 1e9;
    }

    @Override
    public String toString() {
        final double seconds = seconds();
        return String.format(
                "%s%s%sone ring after all faults: 50 %% within %d ms, 99 %% within %d, all within %d%n"
                        + "faults injected: %d, %.0f a minute%n%d runs, %d failed%s, %.0f simulated seconds in %.1f s: %.0f a second%n",
                report,
                coverage,
                faults,
                convergenceMs(50),
                convergenceMs(99),
                convergenceMs(100),
                faults.total(),
                faults.total() * 60 / seconds,
                runs,
                failed.size(),
                failed.isEmpty() ? "" : " " + failed,
                virtualNs / 1e9,
                seconds,
                virtualNs / 1e9 / seconds);
    }
}
