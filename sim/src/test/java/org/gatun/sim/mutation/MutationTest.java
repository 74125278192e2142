package org.gatun.sim.mutation;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.gatun.sim.DisableLoggingExtension;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the simulator detects each mutation within a limited number of seeds, and finds nothing in the unmodified
 * engine. A mutation that only costs time breaks no invariant, so it names the test that must detect it.
 * {@code -Dgatun.mutations=ID,…} selects mutations, and {@code -Dgatun.mutation.seeds=N} sets the number of
 * seeds. Uses all CPUs.
 */
@Tag("full")
@Tag("mutants")
@ExtendWith(DisableLoggingExtension.class)
class MutationTest {
    private static final int SEEDS = Integer.getInteger("gatun.mutation.seeds", 1500);
    /** Number of seeds for the unmodified engine. {@code SimulationTest} runs the full set. */
    private static final int CONTROL_SEEDS = Math.min(SEEDS, 100);

    private static final String CHOSEN = System.getProperty("gatun.mutations", "");
    /** Mutations whose id has this prefix are tested with safety runs. */
    private static final String SAFETY = "safety-";

    private static final int SAFETY_SEEDS = Math.min(SEEDS, 20);
    private static final String NONE = "(none)";
    private static final Queue<String> TABLE = new ConcurrentLinkedQueue<>();
    private static final Map<String, Future<String>> FINDINGS = new HashMap<>();
    private static ExecutorService pool;

    static Stream<Mutation> mutations() {
        final Set<String> chosen = Set.of(CHOSEN.split(","));
        return Mutation.all().stream().filter(mutation -> CHOSEN.isEmpty() || chosen.contains(mutation.id()));
    }

    @BeforeAll
    static void start() {
        pool = Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
        submitSearch(NONE, () -> firstFinding(NONE, Map.of(), CONTROL_SEEDS));
        submitSearch(SAFETY + NONE, () -> firstFinding(SAFETY + NONE, Map.of(), SAFETY_SEEDS));
        mutations().forEach(mutation -> submitSearch(mutation.id(), () -> search(mutation)));
    }

    private static String search(final Mutation mutation) throws ReflectiveOperationException {
        final Map<String, byte[]> classes = InMemoryCompiler.classes(mutation.className(), mutation.source());
        if (mutation.test() == null) {
            return firstFinding(mutation.id(), classes, seedsFor(mutation));
        }
        final long startNs = System.nanoTime();
        final String found = new MutatedEngine(classes).failureOf(mutation.test());
        addRow(mutation.id(), 0, startNs, found);
        return found;
    }

    private static int seedsFor(final Mutation mutation) {
        return mutation.id().startsWith(SAFETY) ? SAFETY_SEEDS : SEEDS;
    }

    private static void submitSearch(final String what, final Callable<String> search) {
        FINDINGS.put(what, pool.submit(search));
    }

    private static String finding(final String what) throws InterruptedException {
        try {
            return FINDINGS.get(what).get();
        } catch (final ExecutionException e) {
            throw new AssertionError(what, e.getCause());
        }
    }

    @ParameterizedTest
    @MethodSource("mutations")
    void shouldDetectMutation(final Mutation mutation) throws InterruptedException {
        assertNotNull(finding(mutation.id()), () -> "not detected: " + mutation.breaks());
    }

    @Test
    void shouldFindNothingInUnmodifiedEngine() throws InterruptedException {
        assertNull(finding(NONE));
        assertNull(finding(SAFETY + NONE));
    }

    static Stream<String> namedTests() {
        return Mutation.all().stream()
                .map(Mutation::test)
                .filter(Objects::nonNull)
                .distinct();
    }

    @ParameterizedTest
    @MethodSource("namedTests")
    void shouldPassNamedTestWithUnmodifiedEngine(final String test) throws ClassNotFoundException {
        assertNull(new MutatedEngine(Map.of()).failureOf(test));
    }

    private static String firstFinding(final String what, final Map<String, byte[]> classes, final int seeds)
            throws ReflectiveOperationException {
        final LongFunction<String> simulator = new MutatedEngine(classes)
                .simulator(what.startsWith(SAFETY) ? SafetySeedRun.class : SeededSimulation.class);
        final long startNs = System.nanoTime();
        String found = null;
        long seed = 0;
        while (found == null && seed < seeds) {
            found = simulator.apply(++seed);
        }
        addRow(what, seed, startNs, found);
        return found;
    }

    private static void addRow(final String what, final long seed, final long startNs, final String found) {
        TABLE.add(String.format(
                "%-34s %5d %8.1f  %s", what, seed, (System.nanoTime() - startNs) / 1e9, found == null ? "-" : found));
    }

    @AfterAll
    static void print() {
        pool.shutdownNow();
        System.out.printf("%-34s %5s %8s  %s%n", "fault", "seed", "seconds", "found by");
        TABLE.forEach(System.out::println);
    }
}
