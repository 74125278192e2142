package org.gatun.test.chaos;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.gatun.test.chaos.ComparePlan.Episode;
import org.gatun.test.chaos.EpisodeRing.Outcome;
import org.gatun.test.engines.EngineMix;

/**
 * Compares a Gatun ring and a mixed ring with a C ring under one plan.
 *
 * <p>Faults race with the token, so two runs of the same engine differ too. An episode in which a ring is worse than C
 * is therefore repeated on new rings of both kinds. The difference is reproducible if the best of {@value #ROUNDS} runs
 * is still worse than the worst of as many runs of C. If both engines behave alike and a run is either good or bad,
 * that happens with a probability of at most 1 in 256. Not thread-safe.
 */
final class ChaosComparison {
    static final int ROUNDS = 4;

    private final ComparePlan plan;
    private final EngineMix reference;
    private final Runner runner;
    private final Map<Cell, List<Outcome>> outcomes = new LinkedHashMap<>();

    /** Runs a plan on a ring; called concurrently for different rings. Rounds count from 1. */
    interface Runner {
        Map<Episode, Outcome> run(ComparePlan plan, EngineMix mix, int round);
    }

    private record Cell(EngineMix mix, Episode episode) {}

    /** A metric of an episode in which the first run of a ring differed from the first run of C. */
    record Difference(EngineMix mix, Episode episode, EpisodeMetric metric) {}

    /**
     * What the comparison found for one seed.
     *
     * @param reproducible worse than C in every round
     * @param byChance     worse than C in the first round, but not reproducibly
     * @param better       better than C in the first round; not repeated
     */
    record Result(long seed, List<Difference> reproducible, List<Difference> byChance, List<Difference> better) {}

    ChaosComparison(final ComparePlan plan, final Runner runner) {
        this.plan = plan;
        this.runner = runner;
        reference = plan.pure('C');
    }

    /** Runs the rings and returns the result of each seed. Call it once. */
    List<Result> run() {
        final List<EngineMix> candidates = List.of(plan.pure('G'), plan.mixed());
        final List<Difference> all = candidates.stream()
                .flatMap(mix -> plan.episodes().stream()
                        .flatMap(episode ->
                                Stream.of(EpisodeMetric.values()).map(metric -> new Difference(mix, episode, metric))))
                .toList();
        runRound(all, 1);
        final List<Difference> better =
                all.stream().filter(one -> isWorse(one, reference, one.mix())).toList();
        final List<Difference> byChance = new ArrayList<>(stillWorse(all));
        final List<Difference> remaining = new ArrayList<>(byChance);
        for (int round = 2; round <= ROUNDS && !remaining.isEmpty(); round++) {
            runRound(remaining, round);
            remaining.retainAll(stillWorse(remaining));
        }
        byChance.removeAll(remaining);
        return plan.episodes().stream()
                .map(Episode::seed)
                .distinct()
                .map(seed -> new Result(seed, ofSeed(seed, remaining), ofSeed(seed, byChance), ofSeed(seed, better)))
                .toList();
    }

    private static List<Difference> ofSeed(final long seed, final List<Difference> differences) {
        return differences.stream().filter(one -> one.episode().seed() == seed).toList();
    }

    /** Runs the episodes of the differences once more, on their rings and on the C ring. */
    private void runRound(final List<Difference> differences, final int round) {
        final Map<EngineMix, CompletableFuture<Map<Episode, Outcome>>> runs = new LinkedHashMap<>();
        Stream.concat(Stream.of(reference), differences.stream().map(Difference::mix))
                .distinct()
                .forEach(mix -> {
                    final ComparePlan part = plan.only(episode -> differences.stream()
                            .anyMatch(one ->
                                    one.episode().equals(episode) && (mix.equals(reference) || mix.equals(one.mix()))));
                    runs.put(
                            mix,
                            CompletableFuture.supplyAsync(() -> runner.run(part, mix, round), FaultRunner.NEW_THREAD));
                });
        CompletableFuture.allOf(runs.values().toArray(CompletableFuture<?>[]::new))
                .join();
        runs.forEach((mix, run) -> run.join()
                .forEach((episode, outcome) -> outcomes.computeIfAbsent(new Cell(mix, episode), _ -> new ArrayList<>())
                        .add(outcome)));
    }

    private List<Difference> stillWorse(final List<Difference> differences) {
        return differences.stream()
                .filter(one -> isWorse(one, one.mix(), reference))
                .toList();
    }

    private boolean isWorse(final Difference difference, final EngineMix ring, final EngineMix other) {
        return difference
                .metric()
                .isWorse(
                        plan,
                        difference.episode().faults(),
                        values(difference, ring).stream().min(Long::compare).orElseThrow(),
                        values(difference, other).stream().max(Long::compare).orElseThrow());
    }

    private List<Long> values(final Difference difference, final EngineMix mix) {
        final Episode episode = difference.episode();
        return outcomes.get(new Cell(mix, episode)).stream()
                .map(outcome -> difference.metric().measure(plan, episode.faults(), outcome.history()))
                .toList();
    }

    /** Returns one line with the values of all runs. */
    private String summary(final Difference difference) {
        return difference.episode() + ": " + difference.metric() + " " + difference.mix() + " "
                + values(difference, difference.mix()) + ", " + reference + " " + values(difference, reference);
    }

    /** Returns the views of the first run of both rings, and the command that reproduces the difference. */
    private String details(final Difference difference) {
        final Episode episode = difference.episode();
        final StringBuilder text = new StringBuilder("  healthy nodes: " + plan.healthy(episode.faults()) + "\n");
        for (final EngineMix mix : List.of(difference.mix(), reference)) {
            final Outcome outcome = outcomes.get(new Cell(mix, episode)).getFirst();
            text.append("  views of ")
                    .append(mix)
                    .append(", logs in ")
                    .append(outcome.origin())
                    .append('\n')
                    .append(outcome.history().describe(mix.nodeIds()));
        }
        return text + "  reproduce: bin/chaos compare --seed=" + episode.seed() + " --episodes=" + episode.number()
                + "\n";
    }

    /** Returns all metrics of the first run of each ring, for each episode of the seed. */
    String measurements(final long seed) {
        final StringBuilder text = new StringBuilder();
        for (final Episode episode : plan.only(one -> one.seed() == seed).episodes()) {
            text.append("  ").append(episode).append('\n');
            for (final EngineMix mix : List.of(reference, plan.pure('G'), plan.mixed())) {
                text.append("    ").append(mix);
                for (final EpisodeMetric metric : EpisodeMetric.values()) {
                    text.append(" " + metric + "="
                            + values(new Difference(mix, episode, metric), mix).getFirst());
                }
                text.append('\n');
            }
        }
        return text.toString();
    }

    /** Returns a human-readable report of the plan and a result of {@link #run}. */
    String report(final Result result) {
        final StringBuilder text = new StringBuilder("seed " + result.seed() + " (" + plan + ") "
                + (result.reproducible().isEmpty() ? "ok\n" : "FAILED\n"));
        result.byChance()
                .forEach(one ->
                        text.append("  not reproducible: ").append(summary(one)).append('\n'));
        final Map<Cell, List<Difference>> groups = new LinkedHashMap<>();
        result.reproducible()
                .forEach(one -> groups.computeIfAbsent(new Cell(one.mix(), one.episode()), _ -> new ArrayList<>())
                        .add(one));
        for (final List<Difference> group : groups.values()) {
            group.forEach(
                    one -> text.append("  WORSE THAN C: ").append(summary(one)).append('\n'));
            text.append(details(group.getFirst()));
        }
        return text.toString();
    }
}
