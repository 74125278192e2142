package org.gatun.sim;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
 * command that replays it, shrinks the schedule of the first one, and prints progress once a minute. A seed that exceeds
 * the time limit is a failure too.
 */
final class SimRunner {
    static final int DEFAULT_TIME_LIMIT_S = 300;
    private static final int STACK_FRAMES = 12;
    private static final long PROGRESS_INTERVAL_NS = 60_000_000_000L;

    /** Where to write the traces of failed runs, one directory per seed, or {@code null}. */
    Path traces;

    /** The indices of the only faults to inject, or {@code null} for all. */
    List<Integer> faults;
    /** The wall-clock time that the run of one seed may take. Shrinking a failure may take as long again. */
    Duration timeLimit = Duration.ofSeconds(DEFAULT_TIME_LIMIT_S);

    private final LongFunction<Scenario> scenarios;
    private final String options;
    private final PrintStream out;
    private final SimSummary summary = new SimSummary();

    private long lastProgressNs = System.nanoTime();
    private boolean hasShrunk;

    SimRunner(final LongFunction<Scenario> scenarios, final String options, final PrintStream out) {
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
                try {
                    add(scenario, runWithin(timeLimit.toNanos(), scenario, this::injects));
                } catch (final TimeoutException e) {
                    addTimeout(scenario, e);
                }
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

    /**
     * Runs a scenario on a thread of its own, so that the limit also holds if an engine or a checker never returns.
     *
     * @throws TimeoutException with the stack of that thread as its message. The thread is interrupted, which stops it at
     *     the next simulated event
     */
    private static SimResult runWithin(final long limitNs, final Scenario scenario, final IntPredicate injects)
            throws TimeoutException {
        final FutureTask<SimResult> run = new FutureTask<>(() -> scenario.run(injects));
        final Thread thread = Thread.ofPlatform()
                .daemon()
                .name("seed-" + scenario.plan().seed)
                .start(run);
        try {
            return run.get(limitNs, TimeUnit.NANOSECONDS);
        } catch (final TimeoutException e) {
            throw new TimeoutException(Arrays.stream(thread.getStackTrace())
                    .limit(STACK_FRAMES)
                    .map(frame -> "\n    at " + frame)
                    .collect(Collectors.joining()));
        } catch (final ExecutionException | InterruptedException e) {
            throw new IllegalStateException("the run of seed " + scenario.plan().seed + " has no result", e);
        } finally {
            run.cancel(true);
        }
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
        printFailure(scenario, result.failure());
        try {
            if (traces != null) {
                result.cluster().trace().appendTo(traces.resolve(Long.toString(seed)));
            }

        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        if (faults == null && !hasShrunk) {
            hasShrunk = true;
            shrink(scenario, result.cause());
        }
    }

    private synchronized void addTimeout(final Scenario scenario, final TimeoutException timeout) {

        summary.addTimeout(scenario.plan().seed);
        printFailure(scenario, "exceeded the --time-limit of " + timeLimit.toSeconds() + " s" + timeout.getMessage());
    }

    private void printFailure(final Scenario scenario, final String failure) {
        out.println("failed: " + command(scenario) + (faults == null ? "" : faultsOption(faults)) + "    # "
                + scenario.plan());
        out.println(failure);
    }

    private void shrink(final Scenario scenario, final String cause) {
        final long endNs = System.nanoTime() + timeLimit.toNanos();
        final List<Integer> kept = scenario.shrink(fewer -> {
            final long leftNs = endNs - System.nanoTime();
            try {
                return leftNs > 0
                        && cause.equals(
                                runWithin(leftNs, scenario, fewer::contains).cause());
            } catch (final TimeoutException e) {
                return false;
            }
        });
        final List<Fault> all = scenario.faults();
        out.println("shrunk to " + kept.size() + " of " + all.size() + " faults"
                + (System.nanoTime() - endNs < 0 ? "" : " when the time limit was reached") + ": " + command(scenario)
                + faultsOption(kept));
        kept.forEach(i -> out.printf("%4d: at %d ms, %s%n", i, all.get(i).startMs(), all.get(i)));
    }

    private String command(final Scenario scenario) {
        return "bin/gatun sim" + options + " --seed=" + scenario.plan().seed
                + (timeLimit.toSeconds() == DEFAULT_TIME_LIMIT_S ? "" : " --time-limit=" + timeLimit.toSeconds());
    }

    private static String faultsOption(final List<Integer> indices) {
        return " --faults="
                + (indices.isEmpty()
                        ? "-1"
                        : indices.stream().map(String::valueOf).collect(Collectors.joining(",")));
    }
}
