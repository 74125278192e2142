package org.gatun.sim;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.sim.diagram.SpaceTimeDiagram;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.plan.SimWorkload;
import org.gatun.sim.run.RandomScenario;
import org.gatun.sim.run.ReloadScenario;
import org.gatun.sim.run.SafetyScenario;
import org.gatun.sim.run.Scenario;
import org.gatun.sim.run.SimResult;

/**
 * Plays the scenarios of consecutive seeds on a thread pool and aggregates the results. It prints each failure with the
 * command that replays it, shrinks the schedule of the first one, and prints progress once a minute.
 */
final class SimRunner {
    private static final long PROGRESS_INTERVAL_NS = 60_000_000_000L;

    /** Where to write the traces of failed runs, one directory per seed, or {@code null}. */
    Path traces;
    /** Where to write the diagrams of failed random runs, or {@code null}. */
    Path diagrams;
    /** The indices of the only faults to inject, or {@code null} for all. */
    List<Integer> faults;

    private final LongFunction<Scenario> scenarios;
    private final String options;
    private final PrintStream out;
    private final SimSummary summary = new SimSummary();
    private long lastProgressNs = System.nanoTime();

    private SimRunner(final LongFunction<Scenario> scenarios, final String options, final PrintStream out) {
        this.scenarios = scenarios;
        this.options = options;
        this.out = out;
    }

    /** Returns a runner of {@link RandomScenario}s with a workload, or with each seed's if it is {@code null}. */
    static SimRunner random(final SimWorkload load, final PrintStream out) {
        return new SimRunner(
                seed -> {
                    final RandomScenario scenario = RandomScenario.of(seed);
                    scenario.plan().load = load == null ? scenario.plan().load : load;
                    return scenario;
                },
                load == null ? "" : " --load=" + load,
                out);
    }

    /** Returns a runner of {@link SafetyScenario}s with one engine on all nodes, or with each seed's if it is {@code null}. */
    static SimRunner safety(final ClusterPlan.Engine engine, final PrintStream out) {
        return new SimRunner(
                seed -> SafetyScenario.of(
                        engine == null
                                ? SafetyScenario.planOf(seed)
                                : SafetyScenario.planOf(seed).with(engine)),
                " --safety" + (engine == null ? "" : " --engine=" + engine),
                out);
    }

    /** Returns a runner of {@link SafetyScenario#ofRacks}. */
    static SimRunner racks(final PrintStream out) {
        return new SimRunner(SafetyScenario::ofRacks, " --safety --racks", out);
    }

    /** Returns a runner of {@link ReloadScenario}s. */
    static SimRunner reloads(final PrintStream out) {
        return new SimRunner(ReloadScenario::of, " --safety --reloads", out);
    }

    /**
     * Runs at least {@code seeds} seeds, and continues until {@link System#nanoTime} reaches {@code endNs}.
     *
     * @return the summary, which has been printed
     */
    SimSummary run(final long firstSeed, final long seeds, final long endNs, final int threads) {
        final AtomicLong next = new AtomicLong();
        final Runnable worker = () -> {
            for (long n = next.getAndIncrement();
                    n < seeds || System.nanoTime() - endNs < 0;
                    n = next.getAndIncrement()) {
                final Scenario scenario = scenarios.apply(firstSeed + n);
                add(scenario, scenario.run(this::injects));
            }
        };
        try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
            Stream.generate(() -> CompletableFuture.runAsync(worker, pool))
                    .limit(threads)
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        out.print(summary);
        return summary;
    }

    /** Writes the diagram of a seed's random run, and returns its absolute path. */
    Path draw(final long seed, final Path file) throws IOException {
        return SpaceTimeDiagram.write((RandomScenario) scenarios.apply(seed), this::injects, file);
    }

    private boolean injects(final int index) {
        return faults == null || faults.contains(index);
    }

    private synchronized void add(final Scenario scenario, final SimResult result) {
        summary.add(result);
        if (System.nanoTime() - lastProgressNs > PROGRESS_INTERVAL_NS) {
            lastProgressNs = System.nanoTime();
            out.println(summary.progress());
        }
        if (result.cause() == null) {
            return;
        }
        final long seed = scenario.plan().seed;
        final String command = "bin/gatun sim" + options + " --seed=" + seed;
        out.println("failed: " + command + (faults == null ? "" : faultsOption(faults)) + "    # " + scenario.plan());
        out.println(result.failure());
        try {
            if (traces != null) {
                result.cluster().trace().appendTo(traces.resolve(Long.toString(seed)));
            }
            if (diagrams != null) {
                out.println("diagram: " + draw(seed, diagrams.resolve(seed + ".svg")));
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        if (faults == null && summary.failed.size() == 1) {
            final List<Integer> minimal = scenario.shrink(result.cause());
            final List<Fault> all = scenario.faults();
            out.println("shrunk to " + minimal.size() + " of " + all.size() + " faults: " + command
                    + faultsOption(minimal));
            minimal.forEach(i -> out.printf("%4d: at %d ms, %s%n", i, all.get(i).startMs(), all.get(i)));
        }
    }

    private static String faultsOption(final List<Integer> indices) {
        return " --faults="
                + (indices.isEmpty()
                        ? "-1"
                        : indices.stream().map(String::valueOf).collect(Collectors.joining(",")));
    }
}
