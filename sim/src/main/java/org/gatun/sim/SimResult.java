package org.gatun.sim;

import org.gatun.sim.evs.CheckReport;
import org.gatun.sim.evs.Trace;

/**
 * The outcome of a simulation run.
 *
 * @param failure a description of the failure, or {@code null} if the run passed
 * @param convergenceNs the time from the end of all faults until the last node installed the final ring; 0 if that ring
 *     already existed or never formed
 * @param virtualNs the duration of the run on the cluster's clock
 * @param digest a hash of the content, time and receiver of every frame that arrived
 */
public record SimResult(
        SimPlan plan,
        String failure,
        CheckReport report,
        FaultCounts faults,
        StateCoverage coverage,
        Trace trace,
        long convergenceNs,
        long virtualNs,
        long digest) {

    /** Returns a copy whose failure includes the violations in the report. */
    SimResult withViolations() {
        final StringBuilder text = new StringBuilder(failure == null ? "" : failure + '\n');
        if (!report.violated().isEmpty()) {
            text.append(report.violated()).append('\n').append(report.broken());
        }
        return new SimResult(
                plan,
                text.isEmpty() ? null : text.toString().stripTrailing(),
                report,
                faults,
                coverage,
                trace,
                convergenceNs,
                virtualNs,
                digest);
    }
}
