package org.gatun.sim.evs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that the checker detects each mutation of a correct trace as a violation of the expected properties. */
@Tag("full")
final class FalsifiedTraceTest {
    private static final int SEEDS = 300;
    private static final int MIN_APPLICATIONS = 10;
    /** Correct traces by seed, shared by all mutations. */
    private static final Map<Long, TraceEditor> CLUSTERS = new HashMap<>();

    private static final Map<Long, TraceEditor> GROUPS = new HashMap<>();

    @ParameterizedTest
    @EnumSource
    void shouldDetectFalsifiedDeliveries(final DeliveryMutation falsification) {
        assertDetected(falsification);
    }

    @ParameterizedTest
    @EnumSource
    void shouldDetectFalsifiedConfigurationChanges(final ConfigurationMutation falsification) {
        assertDetected(falsification);
    }

    @ParameterizedTest
    @EnumSource
    void shouldDetectFalsifiedTokens(final TokenMutation falsification) {
        assertDetected(falsification);
    }

    @ParameterizedTest
    @EnumSource
    void shouldDetectFalsifiedGroupEvents(final GroupViewMutation falsification) {
        assertDetected(falsification, GROUPS, seed -> ModelGroup.settled(seed, 5, 30));
    }

    /** Four properties are falsified only in {@link HandwrittenTraceTest} and {@link ReservationTraceTest}. */
    @Test
    void shouldFalsifyEveryProperty() {
        final Set<EvsProperty> falsified = EnumSet.of(
                EvsProperty.PRIMARY_CONTINUOUS,
                EvsProperty.ANY_START,
                EvsProperty.RESERVED,
                EvsProperty.NUMBERED_AFTER_DELIVERY);
        Stream.<TraceMutation[]>of(
                        DeliveryMutation.values(),
                        ConfigurationMutation.values(),
                        TokenMutation.values(),
                        GroupViewMutation.values())
                .flatMap(Stream::of)
                .forEach(falsification -> falsified.addAll(falsification.fault().violates()));
        assertEquals(EnumSet.allOf(EvsProperty.class), falsified);
    }

    private static void assertDetected(final TraceMutation falsification) {
        assertDetected(falsification, CLUSTERS, seed -> ModelCluster.settled(seed, 5, 12));
    }

    private static void assertDetected(
            final TraceMutation falsification, final Map<Long, TraceEditor> known, final LongFunction<Trace> correct) {
        int applied = 0;
        int exactMatches = 0;
        for (long seed = 1; seed <= SEEDS && (applied < MIN_APPLICATIONS || exactMatches == 0); seed++) {
            final TraceEditor editor =
                    new TraceEditor(known.computeIfAbsent(seed, missing -> new TraceEditor(correct.apply(missing))));
            if (falsification.apply(editor, new Random(seed))) {
                applied++;
                final CheckReport report = EvsChecker.check(editor.trace());
                final Set<EvsProperty> violated = report.violated();
                final Set<EvsProperty> allowed =
                        EnumSet.copyOf(falsification.fault().violates());
                allowed.addAll(falsification.fault().mayViolate());
                assertTrue(
                        violated.containsAll(falsification.fault().violates()) && allowed.containsAll(violated),
                        () -> falsification + " breaks " + falsification.fault().violates() + ", found " + violated
                                + '\n' + report);
                exactMatches += violated.equals(falsification.fault().violates()) ? 1 : 0;
            }
        }
        assertTrue(applied >= 5, "the mutation applied to too few traces: " + applied);
        assertTrue(exactMatches > 0, "the mutation always violated additional properties");
    }
}
