package org.gatun.test.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.gatun.test.chaos.Comparison.Difference;
import org.gatun.test.chaos.Comparison.Result;
import org.gatun.test.chaos.EpisodeHistory.View;
import org.gatun.test.chaos.RingRun.Outcome;
import org.gatun.test.engines.Mix;
import org.junit.jupiter.api.Test;

final class ComparisonTest {
    private static final List<Difference> EXTRA_VIEW = List.of(new Difference(new Mix("GGG"), 2, Metric.VIEWS));

    private final Map<String, Integer> runs = new ConcurrentHashMap<>();

    /** Has a letter for each run of a ring: X if it installs a needless view in the last episode of that run. */
    private Comparison comparison(final String gatun, final String corosync) {
        final Map<String, String> scripts = Map.of("GGG", gatun, "CCC", corosync, "GCG", "-");
        return new Comparison(MetricTest.plan(List.of(1, 1, 1)), (plan, mix) -> {
            final int run = runs.merge(mix.letters(), 1, Integer::sum);
            final Outcome last = outcome(scripts.get(mix.letters()).charAt(run - 1) == 'X');
            return plan.episodes().size() == 1 ? List.of(last) : List.of(outcome(false), last);
        });
    }

    private static Outcome outcome(final boolean extraView) {
        final List<View> views = extraView ? List.of(new View(1, 40, 8, true, List.of(1, 2, 3))) : List.of();
        return new Outcome(new EpisodeHistory(views, List.of(), 100, true), "logs");
    }

    @Test
    void shouldRunEachRingOnceIfNoneIsWorse() {
        assertEquals(List.of(), comparison("X", "X").run(List.of(1, 2)).reproducible());
        assertEquals(Map.of("GGG", 1, "CCC", 1, "GCG", 1), runs);
    }

    @Test
    void shouldReportDifferenceOfAllRoundsWithViewsAndCommand() {
        final Comparison comparison = comparison("XXXX", "----");
        final Result result = comparison.run(List.of(1, 2));
        assertEquals(new Result(EXTRA_VIEW, List.of(), List.of()), result);
        assertEquals(Map.of("GGG", 4, "CCC", 4, "GCG", 1), runs);
        final String report = comparison.report(result);
        assertTrue(report.contains("VIEWS GGG [1, 1, 1, 1], CCC [0, 0, 0, 0]"), report);
        assertTrue(report.contains("node 1: 40 ms [1, 2, 3] quorate"), report);
        assertTrue(report.contains("bin/chaos compare --seed=7 --episodes=2"), report);
    }

    @Test
    void shouldDismissDifferenceThatCorosyncShowsToo() {
        assertEquals(new Result(List.of(), EXTRA_VIEW, List.of()), comparison("XXX", "--X").run(List.of(1, 2)));
    }

    @Test
    void shouldDismissDifferenceThatDoesNotRecur() {
        assertEquals(new Result(List.of(), EXTRA_VIEW, List.of()), comparison("X-", "--").run(List.of(1, 2)));
    }

    @Test
    void shouldGenerateEveryKindOfFaultAndTheSamePlanForASeed() {
        assertEquals(ComparePlan.of(5), ComparePlan.of(5));
        assertEquals(Set.of(ScheduledFault.Kind.values()), LongStream.range(0, 50).mapToObj(ComparePlan::of)
            .flatMap(plan -> plan.episodes().stream()).flatMap(List::stream).map(ScheduledFault::kind)
            .collect(Collectors.toSet()));
    }
}
