package org.gatun.sim;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.gatun.sim.evs.TraceFiles;

/**
 * Runs simulations for consecutive seeds on a thread pool and aggregates the results. Prints each failure immediately,
 * with the command that replays it, and prints progress once a minute.
 */
public final class SimRunner {
    /** One in this many seeds is also run with a different initial sequence number, and the results are compared. */
    private static final int COMPARE_INTERVAL = 8;

    private static final long PROGRESS_INTERVAL_NS = 60_000_000_000L;

    private final SimSummary summary;
    private final SimWorkload load;
    private final PrintStream out;
    private final Path traces;
    private final Path diagrams;
    private long lastProgressNs = System.nanoTime();

    /**
     * Creates a runner.
     *
     * @param load the workload, or {@code null} to let each seed choose
     * @param traces where to write the traces of failed runs, one directory per seed, or {@code null} for none
     * @param diagrams where to write the diagrams of failed runs, or {@code null} for none
     */
    public SimRunner(
            final SimSummary summary,
            final SimWorkload load,
            final PrintStream out,
            final Path traces,
            final Path diagrams) {
        this.summary = summary;
        this.load = load;
        this.out = out;
        this.traces = traces;
        this.diagrams = diagrams;
    }

    /** Runs at least {@code seeds} seeds, and continues until {@link System#nanoTime} reaches {@code endNs}. */
    public void run(final long firstSeed, final long seeds, final long endNs, final int threads) {
        forEachSeed(firstSeed, seeds, endNs, threads, seed -> add(run(seed)));
    }

    /** Like {@link #run(long, long, long, int)}, but for any kind of run. */
    static void forEachSeed(
            final long firstSeed, final long seeds, final long endNs, final int threads, final LongConsumer run) {
        final AtomicLong next = new AtomicLong();
        final List<Future<?>> workers = new ArrayList<>();
        try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
            for (int i = 0; i < threads; i++) {
                workers.add(pool.submit(() -> {
                    for (long n = next.getAndIncrement();
                            n < seeds || System.nanoTime() - endNs < 0;
                            n = next.getAndIncrement()) {
                        run.accept(firstSeed + n);
                    }
                }));
            }
        }
        workers.forEach(SimRunner::require);
    }

    private static void require(final Future<?> worker) {
        try {
            worker.get();
        } catch (final ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Runs one seed with all checks. */
    private SimResult run(final long seed) {
        final SimPlan generated = SimPlan.of(seed);
        final SimPlan plan = load == null ? generated : generated.withLoad(load);
        final SimResult result = Simulation.run(plan);
        if (seed % COMPARE_INTERVAL != 0 || result.failure() != null || plan.corrupting() || plan.losesRingIds()) {
            return result;
        }
        result.report()
                .compareStart(Simulation.run(plan.startingAt(plan.firstSeq() == 0 ? 0x7ffff000 : 0))
                        .report());
        return result.withViolations();
    }

    private synchronized void add(final SimResult result) {
        summary.add(result);
        if (System.nanoTime() - lastProgressNs > PROGRESS_INTERVAL_NS) {
            lastProgressNs = System.nanoTime();
            out.println(summary.progress());
        }
        if (result.failure() == null) {
            return;
        }
        final long seed = result.plan().seed();
        out.println("failed: bin/gatun sim --seed=" + seed + (load == null ? "" : " --load=" + load) + "    # "
                + result.plan());
        out.println(result.failure());
        try {
            if (traces != null) {
                TraceFiles.append(result.trace(), traces.resolve(Long.toString(seed)));
            }
            if (diagrams != null) {
                out.println("diagram: " + SpaceTimeDiagram.write(result.plan(), diagrams.resolve(seed + ".svg")));
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
