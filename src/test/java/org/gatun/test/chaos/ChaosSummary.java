package org.gatun.test.chaos;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.gatun.sim.evs.CheckReport;
import org.gatun.sim.evs.KnownBugExemptions;

/** Accumulates the results of chaos runs. Not thread-safe. */
final class ChaosSummary {
    private final CheckReport report = new CheckReport();
    private final Map<HostFault, Integer> faults = new EnumMap<>(HostFault.class);
    private final Map<String, Integer> exits = new TreeMap<>();
    private final List<ChaosPlan> failed = new ArrayList<>();
    private int runs;
    private int unreported;
    private int incomplete;

    void recordStart(final List<ScheduledFault> schedule) {
        runs++;
        schedule.forEach(fault -> faults.merge(fault.kind(), 1, Integer::sum));
    }

    /** Counts an engine that exited on its own for a known, accepted reason. */
    void recordExit(final String reason) {
        exits.merge(reason, 1, Integer::sum);
    }

    /** Counts the known bugs of C engines that affected their clients. These do not fail a run. */
    void recordKnownBugs(final KnownBugExemptions engines) {
        unreported += count(engines.unreported());
        incomplete += count(engines.incomplete());
    }

    private static int count(final Map<Integer, Set<String>> rings) {
        return rings.values().stream().mapToInt(Set::size).sum();
    }

    void held(final CheckReport held) {
        report.add(held);
    }

    void failed(final ChaosPlan plan) {
        failed.add(plan);
    }

    boolean allPassed() {
        return failed.isEmpty();
    }

    /** Returns the kinds of faults that have been injected. */
    Set<HostFault> injectedFaults() {
        return faults.keySet();
    }

    @Override
    public String toString() {
        return ("%sfaults: %s%nengines that exited unexpectedly: %s%nrings with departures that a C corosync did not report to its clients: %d%n"
                        + "rings that a C corosync installed before it had all messages: %d%n%d runs, %d failed%s%n")
                .formatted(
                        report,
                        list(faults),
                        list(exits),
                        unreported,
                        incomplete,
                        runs,
                        failed.size(),
                        failed.stream().map(plan -> "\n  " + plan.command()).collect(Collectors.joining()));
    }

    private static String list(final Map<?, Integer> counts) {
        return counts.isEmpty()
                ? "none"
                : counts.entrySet().stream()
                        .map(e -> e.getKey() + " " + e.getValue())
                        .collect(Collectors.joining(", "));
    }
}
