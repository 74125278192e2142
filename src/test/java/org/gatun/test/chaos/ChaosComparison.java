package org.gatun.test.chaos;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.test.chaos.ComparePlan.Episode;
import org.gatun.test.chaos.EpisodeRing.Outcome;
import org.gatun.test.engines.EngineMix;

/**
 * Compares Gatun rings and mixed rings with C rings under the same faults.
 *
 * <p>Faults race with the token, so a single episode proves nothing. A metric is worse in total if a ring exceeded C's
 * value, by more than the tolerance, in more episodes than C exceeded the ring's. Immutable.
 *
 * @param samples one for each run of an episode on a Gatun or mixed ring
 */
record ChaosComparison(List<Sample> samples) {
    /** Runs a plan on a ring; called concurrently for different rings. Rounds count from 1. */
    interface Runner {
        Map<Episode, Outcome> run(ComparePlan plan, EngineMix mix, int round);
    }

    /** The rings that are compared with C. */
    enum Candidate {
        GATUN,
        MIXED;

        EngineMix mix(final ComparePlan plan) {
            return this == GATUN ? plan.pure('G') : plan.mixed();
        }

        /**
         * Returns by how many episodes the worse ones may outnumber the better ones. A mixed ring follows C corosync's
         * rules, so it loses half of all races, and is allowed two standard deviations of that count.
         */
        double margin(final long differing) {
            return this == GATUN ? 0 : 2 * Math.sqrt(differing);
        }
    }

    /** The outcome of an episode on a candidate, and on the C ring of the same round. */
    record Sample(ComparePlan plan, Episode episode, Candidate candidate, Outcome outcome, Outcome reference) {
        long value(final EpisodeMetric metric, final Outcome of) {
            return metric.measure(plan, episode.faults(), of.history());
        }

        boolean isWorse(final EpisodeMetric metric) {
            return metric.isWorse(plan, episode.faults(), value(metric, outcome), value(metric, reference));
        }

        boolean isBetter(final EpisodeMetric metric) {
            return metric.isWorse(plan, episode.faults(), value(metric, reference), value(metric, outcome));
        }

        private String report(final boolean isVerbose) {
            final boolean isWorse = Stream.of(EpisodeMetric.values()).anyMatch(this::isWorse);
            if (!isWorse && !isVerbose) {
                return "";
            }
            final String line = Stream.of(EpisodeMetric.values())
                    .filter(metric -> isVerbose || isWorse(metric))
                    .map(metric -> metric + " " + value(metric, outcome) + " (C " + value(metric, reference) + ")")
                    .collect(Collectors.joining(
                            ", ",
                            "  seed " + episode.seed() + " " + episode + ", " + candidate.mix(plan)
                                    + (isWorse ? " was worse: " : ": "),
                            "\n"));
            return !isWorse
                    ? line
                    : line + "  healthy nodes: " + plan.healthy(episode.faults()) + "\n"
                            + views(candidate.mix(plan), outcome) + views(plan.pure('C'), reference)
                            + "  repeat: bin/chaos compare --seed=" + episode.seed() + " --episodes=" + episode.number()
                            + " --rounds=10\n";
        }

        private static String views(final EngineMix mix, final Outcome of) {
            return "  views of " + mix + ", logs in " + of.origin() + "\n"
                    + of.history().describe(mix.nodeIds());
        }
    }

    /** Runs the episodes of a plan once on each of the three rings, concurrently. */
    static ChaosComparison run(final ComparePlan plan, final int round, final Runner runner) {
        final Map<EngineMix, CompletableFuture<Map<Episode, Outcome>>> runs = Stream.of(
                        plan.pure('C'), plan.pure('G'), plan.mixed())
                .collect(Collectors.toMap(
                        mix -> mix,
                        mix -> CompletableFuture.supplyAsync(
                                () -> runner.run(plan, mix, round), FaultRunner.NEW_THREAD)));
        CompletableFuture.allOf(runs.values().toArray(CompletableFuture<?>[]::new))
                .join();
        return new ChaosComparison(plan.episodes().stream()
                .flatMap(episode -> Stream.of(Candidate.values())
                        .map(candidate -> new Sample(
                                plan,
                                episode,
                                candidate,
                                runs.get(candidate.mix(plan)).join().get(episode),
                                runs.get(plan.pure('C')).join().get(episode))))
                .toList());
    }

    ChaosComparison plus(final ChaosComparison other) {
        return new ChaosComparison(
                Stream.concat(samples.stream(), other.samples.stream()).toList());
    }

    boolean isWorseInTotal() {
        return Stream.of(Candidate.values())
                .anyMatch(candidate ->
                        Stream.of(EpisodeMetric.values()).anyMatch(metric -> isWorseInTotal(candidate, metric)));
    }

    private boolean isWorseInTotal(final Candidate candidate, final EpisodeMetric metric) {
        final long worse = count(candidate, sample -> sample.isWorse(metric));
        final long better = count(candidate, sample -> sample.isBetter(metric));
        return worse - better > candidate.margin(worse + better);
    }

    private long count(final Candidate candidate, final Predicate<Sample> condition) {
        return of(candidate).filter(condition).count();
    }

    private Stream<Sample> of(final Candidate candidate) {
        return samples.stream().filter(sample -> sample.candidate() == candidate);
    }

    /** Returns the views of each episode that was worse than C and, if verbose, the values of all. */
    String episodes(final boolean isVerbose) {
        return samples.stream().map(sample -> sample.report(isVerbose)).collect(Collectors.joining());
    }

    /** Returns a table of how often each metric was better and worse than C, and of its sums. */
    String totals() {
        final String row = "%-6s %-16s %7s %7s %10s %10s%s%n";
        final StringBuilder text =
                new StringBuilder(row.formatted("ring", "metric", "better", "worse", "sum", "sum of C", ""));
        for (final Candidate candidate : Candidate.values()) {
            for (final EpisodeMetric metric : EpisodeMetric.values()) {
                text.append(row.formatted(
                        candidate,
                        metric,
                        count(candidate, sample -> sample.isBetter(metric)),
                        count(candidate, sample -> sample.isWorse(metric)),
                        of(candidate)
                                .mapToLong(sample -> sample.value(metric, sample.outcome()))
                                .sum(),
                        of(candidate)
                                .mapToLong(sample -> sample.value(metric, sample.reference()))
                                .sum(),
                        isWorseInTotal(candidate, metric) ? "  WORSE THAN C" : ""));
            }
        }
        return text.toString();
    }
}
