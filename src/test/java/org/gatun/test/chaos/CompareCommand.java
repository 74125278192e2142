package org.gatun.test.chaos;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.gatun.test.hosts.TestPrerequisite;
import org.gatun.test.votequorum.VoteComparison;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code bin/chaos compare}: runs a {@link ChaosComparison} or a {@link PacemakerComparison} over a range of seeds.
 *
 * <p>C corosync is the oracle. A seed generates a configuration and three episodes of faults. Faults race with the
 * token, so only totals are judged: run many seeds, or repeat one episode with {@code --rounds=10}. An episode is not
 * judged if the machine delays the clients by more than {@link EpisodeMetric#SCHEDULING_MS}. If that keeps happening,
 * the run fails.
 */
@Command(
        name = "compare",
        mixinStandardHelpOptions = true,
        description = "Runs generated faults on a C, a Gatun and a mixed ring, and fails if one of the latter is"
                + " worse than C in total; needs root.")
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

    @Option(
            names = "--rounds",
            paramLabel = "R",
            description = "run each episode R times, on new rings: ${DEFAULT-VALUE}")
    private int rounds = 1;

    @Option(names = "--verbose", description = "print the measurements of every episode")
    private boolean verbose;

    @Option(
            names = "--pacemaker",
            description = "run pacemaker on a C and a Gatun ring, and count what it does to healthy nodes")
    private boolean pacemaker;

    @Option(
            names = "--scenarios",
            paramLabel = "NAME",
            split = ",",
            description = "like --pacemaker, with these schedules instead of seeds: ${COMPLETION-CANDIDATES}")
    private List<PacemakerScenario> scenarios = List.of();

    @Option(
            names = "--votes",
            description =
                    "compare each node's settled votes and quorum on a C and a Gatun ring; twelve consecutive seeds cover all options of votequorum")
    private boolean votes;

    private ChaosComparison total = new ChaosComparison(List.of());
    private int unjudged;

    /** Returns the exit status: 1 if a metric is worse than C's in total, or a schedule could not be judged. */
    @Override
    public Integer call() {
        TestPrerequisite.require(TestPrerequisite.NFTABLES);
        if (votes) {
            return VoteComparison.run(seed, seeds, 2 * jobs, System.out::println) ? 0 : 1;
        }
        if (pacemaker || !scenarios.isEmpty()) {
            final List<PacemakerPlan> plans = scenarios.isEmpty()
                    ? LongStream.range(seed, seed + seeds)
                            .mapToObj(PacemakerPlan::of)
                            .toList()
                    : scenarios.stream().map(PacemakerScenario::plan).toList();
            return new PacemakerComparison(PacemakerRing::run, System.out::print, verbose)
                            .run(plans, rounds, jobs * ENGINES_PER_JOB)
                    ? 0
                    : 1;
        }
        final Semaphore engines = new Semaphore(jobs * ENGINES_PER_JOB, true);
        // Small rings leave capacity for further configurations.
        try (ExecutorService pool = Executors.newFixedThreadPool(2 * jobs + 1)) {
            for (final ComparePlan plan : ComparePlan.of(seed, seeds)) {
                final ComparePlan part = plan.only(episode -> episodes.contains(episode.number()));
                IntStream.rangeClosed(1, rounds).forEach(round -> pool.execute(() -> compare(part, round, engines)));
            }
        }
        final boolean hasPassed = unjudged == 0 && !total.isWorseInTotal();
        System.out.printf(
                "%n%s%d episodes, %d of them not judged: %s%n",
                total.totals(), seeds * episodes.size() * rounds, unjudged, hasPassed ? "ok" : "FAILED");
        return hasPassed ? 0 : 1;
    }

    private void compare(final ComparePlan plan, final int round, final Semaphore engines) {
        final String title = "seeds " + plan.episodes().getFirst().seed() + " to "
                + plan.episodes().getLast().seed() + " (" + plan + ")";
        try {
            final ChaosComparison comparison = ChaosComparison.run(plan, round, (_, mix, _) -> {
                engines.acquireUninterruptibly(mix.size());
                try {
                    return EpisodeRing.run(plan, mix, round);
                } finally {
                    engines.release(mix.size());
                }
            });
            synchronized (this) {
                total = total.plus(comparison);
            }
            System.out.print(title + "\n" + comparison.episodes(verbose));
        } catch (final RuntimeException e) {
            synchronized (this) {
                unjudged += plan.episodes().size();
            }
            System.out.println(title + " NOT JUDGED: " + e.getMessage());
        }
    }
}
