package org.gatun.sim.run;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.gatun.sim.cluster.SimCluster;
import org.gatun.sim.cluster.SimObserver;
import org.gatun.sim.evs.CheckReport;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.safety.Invariant;
import org.gatun.sim.safety.SafetyChecker;

/**
 * The outcome of a simulation run.
 *
 * @param cluster the cluster, whose engines have been released
 * @param error the exception that ended the run early, with a shortened stack trace, or {@code null}
 * @param report the verdicts on extended virtual synchrony
 * @param episodes the verdicts on the completed episodes of a safety run
 * @param convergenceNs the time from the end of all random faults until the last node installed the final ring; 0 if
 *     that ring already existed or never formed
 */
public record SimResult(
        SimCluster cluster, String error, CheckReport report, List<SafetyChecker> episodes, long convergenceNs) {
    private static final int STACK_FRAMES = 8;

    /** Plays a script on a new cluster. An exception from it becomes the run's error. */
    public static SimResult of(final ClusterPlan plan, final SimObserver observer, final Consumer<SimCluster> script) {
        final SimCluster cluster = new SimCluster(plan, ClusterPlan.Revision.FIRST, observer);
        final String error = errorOf(() -> script.accept(cluster));
        return new SimResult(cluster, error, cluster.finish(), List.of(), 0);
    }

    /** Runs a script, and returns a description of its exception or {@code null}. */
    static String errorOf(final Runnable script) {
        try {
            script.run();
            return null;
        } catch (final RuntimeException | AssertionError e) {
            return (e instanceof AssertionError && e.getMessage() != null ? e.getMessage() : e.toString())
                    + Arrays.stream(e.getStackTrace())
                            .limit(STACK_FRAMES)
                            .map(frame -> "\n    at " + frame)
                            .collect(Collectors.joining());
        }
    }

    /** Returns the kind of the first failure, without times and node ids, or {@code null} if the run passed. */
    public String cause() {
        for (final SafetyChecker episode : episodes) {
            if (!episode.violations().isEmpty()) {
                return episode.violations().keySet().iterator().next().toString();
            }
        }
        if (!report.violated().isEmpty()) {
            return report.violated().iterator().next().toString();
        }
        return error == null ? null : error.lines().findFirst().orElse("").replaceAll("\\d+", "N");
    }

    /** Returns a description of all failures with their evidence, or {@code null} if the run passed. */
    public String failure() {
        final StringBuilder text = new StringBuilder();
        for (int i = 0; i < episodes.size(); i++) {
            final SafetyChecker episode = episodes.get(i);
            for (final Map.Entry<Invariant, String> violation :
                    episode.violations().entrySet()) {
                text.append(
                        "episode %d violates \"%s\": %s%n".formatted(i + 1, violation.getKey(), violation.getValue()));
            }
            text.append(episode.violations().isEmpty() ? "" : episode.history());
        }
        if (error != null) {
            text.append(error).append('\n');
        }
        if (!report.violated().isEmpty()) {
            text.append(report.violated()).append('\n').append(report.broken());
        }
        return text.isEmpty() ? null : text.toString().stripTrailing();
    }
}
