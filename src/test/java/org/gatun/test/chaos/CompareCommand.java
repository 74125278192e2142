package org.gatun.test.chaos;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.gatun.test.chaos.ChaosComparison.Difference;
import org.gatun.test.chaos.ChaosComparison.Result;
import org.gatun.test.hosts.TestPrerequisite;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/chaos compare}: runs a {@link ChaosComparison} for each of a range of seeds. */
@Command(
        name = "compare",
        mixinStandardHelpOptions = true,
        description = "Runs generated faults on a C, a Gatun and a mixed ring, and fails if one of the latter is"
                + " reproducibly worse than C; needs root.")
final class CompareCommand implements Callable<Integer> {
    /** Engines per job: the three rings of the largest configuration, which use about half a CPU. */
    private static final int ENGINES_PER_JOB = 15;

    @Option(names = "--seed", paramLabel = "N", description = "the first seed; by default derived from the clock")
    private long seed = System.currentTimeMillis() / 1000;

    @Option(names = "--seeds", paramLabel = "K", description = "the number of seeds: ${DEFAULT-VALUE}")
    private int seeds = 1;

    @Option(
            names = "--jobs",
            paramLabel = "J",
            description = "run J times " + ENGINES_PER_JOB
                    + " engines at a time, at most one job for each CPU: ${DEFAULT-VALUE}")
    private int jobs = 1;

    @Option(
            names = "--episodes",
            paramLabel = "E",
            split = ",",
            description = "only these episodes, of 1 to " + ComparePlan.EPISODES)
    private List<Integer> episodes =
            IntStream.rangeClosed(1, ComparePlan.EPISODES).boxed().toList();

    @Option(names = "--verbose", description = "print the measurements of every episode")
    private boolean verbose;

    private final List<Result> results = new ArrayList<>();

    /** Returns the exit status: 1 if a seed failed or could not be judged. */
    @Override
    public Integer call() {
        TestPrerequisite.require(TestPrerequisite.NFTABLES);
        final Semaphore engines = new Semaphore(jobs * ENGINES_PER_JOB, true);
        // Small rings and repetitions leave capacity for further configurations.
        try (ExecutorService pool = Executors.newFixedThreadPool(2 * jobs + 1)) {
            for (final ComparePlan plan : ComparePlan.of(seed, seeds)) {
                pool.execute(() -> compare(plan.only(episode -> episodes.contains(episode.number())), engines));
            }
        }
        final long failed = results.stream()
                .filter(result -> !result.reproducible().isEmpty())
                .count();
        System.out.printf(
                "%nEpisodes of Gatun and mixed rings that differed from C:%n%-16s %8s %8s %13s%n",
                "", "better", "worse", "reproducibly");
        for (final EpisodeMetric metric : EpisodeMetric.values()) {
            final long reproducible = count(Result::reproducible, metric);
            System.out.printf(
                    "%-16s %8d %8d %13d%n",
                    metric,
                    count(Result::better, metric),
                    count(Result::byChance, metric) + reproducible,
                    reproducible);
        }
        System.out.printf(
                "%d schedules: %d ok, %d reproducibly worse than C, %d not judged%n",
                seeds, results.size() - failed, failed, seeds - results.size());
        return results.size() - failed == seeds ? 0 : 1;
    }

    private long count(final Function<Result, List<Difference>> part, final EpisodeMetric metric) {
        return results.stream()
                .map(part)
                .flatMap(List::stream)
                .filter(one -> one.metric() == metric)
                .count();
    }

    private void compare(final ComparePlan plan, final Semaphore engines) {
        try {
            final ChaosComparison comparison = new ChaosComparison(plan, (part, mix, round) -> {
                engines.acquireUninterruptibly(mix.size());
                try {
                    return EpisodeRing.run(part, mix, round);
                } finally {
                    engines.release(mix.size());
                }
            });
            for (final Result result : comparison.run()) {
                synchronized (results) {
                    results.add(result);
                }
                System.out.print(comparison.report(result) + (verbose ? comparison.measurements(result.seed()) : ""));
            }
        } catch (final RuntimeException e) {
            System.out.println("seeds " + plan.episodes().getFirst().seed() + " to "
                    + plan.episodes().getLast().seed() + " (" + plan + ") NOT JUDGED: " + e.getMessage());
        }
    }
}
