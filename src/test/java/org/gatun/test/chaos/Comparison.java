package org.gatun.test.chaos;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.gatun.test.chaos.RingRun.Outcome;
import org.gatun.test.engines.Mix;

/**
 * Compares a Gatun ring and a mixed ring with a C ring under one plan.
 *
 * <p>Faults race with the token, so two runs of the same engine differ too. An episode in which a ring is worse than C
 * is therefore repeated on new rings of both kinds. The difference is reproducible if the best of {@value #ROUNDS} runs
 * is still worse than the worst of as many runs of C. If both engines behave alike and a run is either good or bad,
 * that happens with a probability of at most 1 in 256. Not thread-safe.
 */
final class Comparison {
    static final int ROUNDS = 4;

    private final ComparePlan plan;
    private final Mix reference;
    private final BiFunction<ComparePlan, Mix, List<Outcome>> runner;
    private final Map<Cell, List<Outcome>> outcomes = new LinkedHashMap<>();

    private record Cell(Mix mix, int episode) {
    }

    /** A metric of an episode, counted from 1, in which the first run of a ring differed from the first run of C. */
    record Difference(Mix mix, int episode, Metric metric) {
    }

    /**
     * What a comparison found.
     *
     * @param reproducible worse than C in every round
     * @param byChance     worse than C in the first round, but not reproducibly
     * @param better       better than C in the first round; not repeated
     */
    record Result(List<Difference> reproducible, List<Difference> byChance, List<Difference> better) {
    }

    /** @param runner runs a plan on a ring; called concurrently for different rings */
    Comparison(final ComparePlan plan, final BiFunction<ComparePlan, Mix, List<Outcome>> runner) {
        this.plan = plan;
        this.runner = runner;
        reference = plan.pure('C');
    }

    /** Compares the given episodes, counted from 1. Call it once. */
    Result run(final List<Integer> episodes) {
        final List<Mix> candidates = List.of(plan.pure('G'), plan.mixed());
        runRound(candidates, episodes);
        final List<Difference> all = candidates.stream().flatMap(mix -> episodes.stream().flatMap(episode ->
            Stream.of(Metric.values()).map(metric -> new Difference(mix, episode, metric)))).toList();
        final List<Difference> better = all.stream().filter(one -> isWorse(one, reference, one.mix())).toList();
        final List<Difference> first = stillWorse(all);
        List<Difference> remaining = first;
        for (int round = 2; round <= ROUNDS && !remaining.isEmpty(); round++) {
            runRound(remaining.stream().map(Difference::mix).distinct().toList(),
                remaining.stream().map(Difference::episode).distinct().sorted().toList());
            remaining = stillWorse(remaining);
        }
        final List<Difference> byChance = new ArrayList<>(first);
        byChance.removeAll(remaining);
        return new Result(remaining, byChance, better);
    }

    private void runRound(final List<Mix> candidates, final List<Integer> episodes) {
        final ComparePlan part = plan.withEpisodes(episodes);
        final Map<Mix, CompletableFuture<List<Outcome>>> runs = new LinkedHashMap<>();
        Stream.concat(Stream.of(reference), candidates.stream()).forEach(mix ->
            runs.put(mix, CompletableFuture.supplyAsync(() -> runner.apply(part, mix), RingRun.NEW_THREAD)));
        CompletableFuture.allOf(runs.values().toArray(CompletableFuture<?>[]::new)).join();
        runs.forEach((mix, run) -> {
            for (int i = 0; i < episodes.size(); i++) {
                outcomes.computeIfAbsent(new Cell(mix, episodes.get(i)), _ -> new ArrayList<>()).add(run.join().get(i));
            }
        });
    }

    private List<Difference> stillWorse(final List<Difference> differences) {
        return differences.stream().filter(one -> isWorse(one, one.mix(), reference)).toList();
    }

    private boolean isWorse(final Difference difference, final Mix ring, final Mix other) {
        return difference.metric().isWorse(plan, faults(difference),
            values(difference, ring).stream().min(Long::compare).orElseThrow(),
            values(difference, other).stream().max(Long::compare).orElseThrow());
    }

    private List<ScheduledFault> faults(final Difference difference) {
        return plan.episodes().get(difference.episode() - 1);
    }

    private List<Long> values(final Difference difference, final Mix mix) {
        return outcomes.get(new Cell(mix, difference.episode())).stream()
            .map(outcome -> difference.metric().measure(plan, faults(difference), outcome.history())).toList();
    }

    /** Returns one line with the values of all runs. */
    private String summary(final Difference difference) {
        return "episode " + difference.episode() + " " + faults(difference) + ": " + difference.metric() + " "
            + difference.mix() + " " + values(difference, difference.mix()) + ", "
            + reference + " " + values(difference, reference);
    }

    /** Returns the views of the first run of both rings, and the command that reproduces the difference. */
    private String details(final Difference difference) {
        final StringBuilder text = new StringBuilder("  healthy nodes: " + plan.healthy(faults(difference)) + "\n");
        for (final Mix mix : List.of(difference.mix(), reference)) {
            final Outcome outcome = outcomes.get(new Cell(mix, difference.episode())).getFirst();
            text.append("  views of ").append(mix).append(", logs in ").append(outcome.origin()).append('\n')
                .append(outcome.history().describe(mix.nodeIds()));
        }
        return text + "  reproduce: bin/chaos compare --seed=" + plan.seed() + " --episodes=" + difference.episode()
            + "\n";
    }

    /** Returns all metrics of the first run of each ring, episode by episode. */
    String measurements() {
        final StringBuilder text = new StringBuilder();
        outcomes.keySet().stream().sorted(Comparator.comparingInt(Cell::episode)).forEach(cell -> {
            if (cell.mix().equals(reference)) {
                text.append("  episode " + cell.episode() + " " + plan.episodes().get(cell.episode() - 1) + "\n");
            }
            text.append("    ").append(cell.mix());
            for (final Metric metric : Metric.values()) {
                text.append(" " + metric + "=" + first(cell, metric));
            }
            text.append('\n');
        });
        return text.toString();
    }

    private long first(final Cell cell, final Metric metric) {
        return values(new Difference(cell.mix(), cell.episode(), metric), cell.mix()).getFirst();
    }

    /** Returns the plan and what {@link #run} found, for people. */
    String report(final Result result) {
        final StringBuilder text = new StringBuilder(plan + (result.reproducible().isEmpty() ? " ok\n" : " FAILED\n"));
        result.byChance().forEach(one -> text.append("  not reproducible: ").append(summary(one)).append('\n'));
        final Map<Cell, List<Difference>> groups = new LinkedHashMap<>();
        result.reproducible().forEach(one ->
            groups.computeIfAbsent(new Cell(one.mix(), one.episode()), _ -> new ArrayList<>()).add(one));
        for (final List<Difference> group : groups.values()) {
            group.forEach(one -> text.append("  WORSE THAN C: ").append(summary(one)).append('\n'));
            text.append(details(group.getFirst()));
        }
        return text.toString();
    }
}
