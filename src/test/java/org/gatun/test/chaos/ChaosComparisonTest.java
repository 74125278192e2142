package org.gatun.test.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.gatun.test.chaos.ComparePlan.Episode;
import org.gatun.test.chaos.EpisodeHistory.View;
import org.gatun.test.chaos.EpisodeRing.Outcome;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ChaosComparisonTest {
    private static final ComparePlan PLAN = EpisodeMetricTest.plan(List.of(1, 1, 1));

    /** The arguments have a letter for each round of a ring: X if it installs a needless view in seed 7. */
    private static ChaosComparison compare(final String gatun, final String mixed, final String corosync) {
        final Map<String, String> scripts = Map.of("GGG", gatun, "GCG", mixed, "CCC", corosync);
        final ChaosComparison.Runner runner = (plan, mix, round) -> plan.episodes().stream()
                .collect(Collectors.toMap(
                        episode -> episode,
                        episode -> outcome(episode.seed() == 7
                                && scripts.get(mix.letters()).charAt(round - 1) == 'X')));
        return IntStream.rangeClosed(1, corosync.length())
                .mapToObj(round -> ChaosComparison.run(PLAN, round, runner))
                .reduce(ChaosComparison::plus)
                .orElseThrow();
    }

    private static Outcome outcome(final boolean extraView) {
        final List<View> views =
                extraView ? List.of(new View(1, 40, 8, /* quorate= */ true, List.of(1, 2, 3))) : List.of();
        return new Outcome(new EpisodeHistory(views, List.of(), 100, /* recovered= */ true), "logs", 0);
    }

    @ParameterizedTest
    @CsvSource({
        "X,      X,      X,      false",
        "X-,     --,     -X,     false",
        "XX-,    ---,    --X,    true",
        "----,   XXXX,   ----,   false",
        "-----,  XXXXX,  -----,  true",
        "------, XXXXX-, -----X, false"
    })
    void shouldJudgeTotalOfEachRing(
            final String gatun, final String mixed, final String corosync, final boolean isWorse) {
        assertEquals(isWorse, compare(gatun, mixed, corosync).isWorseInTotal());
    }

    @Test
    void shouldReportWorseEpisodeWithViewsAndCommand() {
        final String report = compare("X", "-", "-").episodes(/* isVerbose= */ false);
        assertTrue(report.contains("GGG was worse: VIEWS 1 (C 0)"), report);
        assertTrue(report.contains("node 1: 40 ms [1, 2, 3] quorate"), report);
        assertTrue(report.contains("bin/chaos compare --seed=7 --episodes=2"), report);
        assertEquals("", compare("-", "-", "X").episodes(/* isVerbose= */ false));
    }

    @Test
    void shouldPrintCountsAndSums() {
        final String totals = compare("XX-X", "----", "--XX").totals().replaceAll(" +", " ");
        assertTrue(totals.contains("GATUN VIEWS 1 2 3 2 WORSE THAN C\n"), totals);
        assertTrue(totals.contains("MIXED VIEWS 2 0 0 2\n"), totals);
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
