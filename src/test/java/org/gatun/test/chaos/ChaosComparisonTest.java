package org.gatun.test.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.gatun.test.chaos.ChaosComparison.Difference;
import org.gatun.test.chaos.ChaosComparison.Result;
import org.gatun.test.chaos.ComparePlan.Episode;
import org.gatun.test.chaos.EpisodeHistory.View;
import org.gatun.test.chaos.EpisodeRing.Outcome;
import org.gatun.test.engines.EngineMix;
import org.junit.jupiter.api.Test;

final class ChaosComparisonTest {
    private static final ComparePlan PLAN = EpisodeMetricTest.plan(List.of(1, 1, 1));
    private static final List<Difference> NONE = List.of();
    private static final List<Difference> EXTRA_VIEW =
            List.of(new Difference(new EngineMix("GGG"), PLAN.episodes().getLast(), EpisodeMetric.VIEWS));

    private final Map<String, Integer> runs = new ConcurrentHashMap<>();

    /** The arguments have a letter for each run of a ring: X if it installs a needless view in seed 7. */
    private ChaosComparison comparison(final String gatun, final String corosync) {
        final Map<String, String> scripts = Map.of("GGG", gatun, "CCC", corosync, "GCG", "-");
        return new ChaosComparison(PLAN, (plan, mix, _) -> {
            final int run = runs.merge(mix.letters(), 1, Integer::sum);
            return plan.episodes().stream()
                    .collect(Collectors.toMap(
                            episode -> episode,
                            episode -> outcome(episode.seed() == 7
                                    && scripts.get(mix.letters()).charAt(run - 1) == 'X')));
        });
    }

    private static Outcome outcome(final boolean extraView) {
        final List<View> views = extraView ? List.of(new View(1, 40, 8, true, List.of(1, 2, 3))) : List.of();
        return new Outcome(new EpisodeHistory(views, List.of(), 100, true), "logs", 0);
    }

    @Test
    void shouldRunEachRingOnceIfNoneIsWorse() {
        assertEquals(List.of(), comparison("X", "X").run().getLast().reproducible());
        assertEquals(Map.of("GGG", 1, "CCC", 1, "GCG", 1), runs);
    }

    @Test
    void shouldReportDifferenceOfAllRoundsWithViewsAndCommand() {
        final ChaosComparison comparison = comparison("XXXX", "----");
        final List<Result> results = comparison.run();
        assertEquals(List.of(new Result(6, NONE, NONE, NONE), new Result(7, EXTRA_VIEW, NONE, NONE)), results);
        assertEquals(Map.of("GGG", 4, "CCC", 4, "GCG", 1), runs);
        final String report = comparison.report(results.getLast());
        assertTrue(report.contains("VIEWS GGG [1, 1, 1, 1], CCC [0, 0, 0, 0]"), report);
        assertTrue(report.contains("node 1: 40 ms [1, 2, 3] quorate"), report);
        assertTrue(report.contains("bin/chaos compare --seed=7 --episodes=2"), report);
    }

    @Test
    void shouldDismissDifferenceThatCorosyncShowsToo() {
        assertEquals(
                new Result(7, NONE, EXTRA_VIEW, NONE),
                comparison("XXX", "--X").run().getLast());
    }

    @Test
    void shouldDismissDifferenceThatDoesNotRecur() {
        assertEquals(
                new Result(7, NONE, EXTRA_VIEW, NONE),
                comparison("X-", "--").run().getLast());
    }

    @Test
    void shouldGenerateSamePlanForSeedAloneAndInRange() {
        assertEquals(
                ComparePlan.of(7, 1), List.of(ComparePlan.of(1, 8).getLast().only(one -> one.seed() == 7)));
    }

    @Test
    void shouldGenerateEveryKindOfFault() {
        assertEquals(
                Set.copyOf(ComparePlan.KINDS),
                ComparePlan.of(1, 50).stream()
                        .flatMap(plan -> plan.episodes().stream())
                        .map(Episode::faults)
                        .flatMap(List::stream)
                        .map(ScheduledFault::kind)
                        .collect(Collectors.toSet()));
    }
}
