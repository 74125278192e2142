package org.gatun.test.chaos;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.gatun.test.engines.Compilers;
import org.gatun.test.engines.EngineKind;
import org.gatun.test.hosts.CheckoutPaths;

/** Runs {@link WriteTrial}s on several rings at a time, and counts the lost writes. Thread-safe. */
final class WriteCampaign {
    private final EngineKind engine;
    private final int tokenMs;
    private final List<String> totemLines;
    private final NetDevice device;
    private final LongFunction<Compilers> compilersOfSeed;
    private final Consumer<String> progress;
    private final List<Outcome> outcomes = new ArrayList<>();
    /** Held while a ring starts, because many JVMs that start together would starve the running rings. */
    private final Object starting = new Object();

    /**
     * The result of one trial.
     *
     * @param isJudged false if the ring did not recover, so that it is unknown which writes are lost
     * @param hasExclusion whether the faults removed a node from the ring
     */
    record Outcome(WriteTrial trial, boolean isJudged, boolean hasExclusion, int completed, int lost) {}

    /**
     * Creates a campaign that passes a line with the running totals to {@code progress} after each trial.
     *
     * @param totemLines additional lines for the totem section
     * @param device the quorum device of each ring, or {@code null}
     */
    WriteCampaign(
            final EngineKind engine,
            final int tokenMs,
            final List<String> totemLines,
            final NetDevice device,
            final LongFunction<Compilers> compilersOfSeed,
            final Consumer<String> progress) {
        this.compilersOfSeed = compilersOfSeed;
        this.device = device;
        this.engine = engine;
        this.tokenMs = tokenMs;
        this.totemLines = totemLines;
        this.progress = progress;
    }

    /**
     * Runs the trials of consecutive seeds, which take the ring sizes in turn.
     *
     * @param jobs the number of rings of each size
     */
    void run(final long firstSeed, final int trials, final List<Integer> sizes, final int jobs) {
        for (final Compilers compilers : Compilers.values()) {
            run(firstSeed, trials, sizes, jobs, compilers);
        }
    }

    private void run(
            final long firstSeed,
            final int trials,
            final List<Integer> sizes,
            final int jobs,
            final Compilers compilers) {
        final Map<Integer, Queue<WriteTrial>> queues = new TreeMap<>();
        for (int i = 0; i < trials; i++) {
            final int nodes = sizes.get(i % sizes.size());
            if (compilersOfSeed.apply(firstSeed + i) == compilers) {
                queues.computeIfAbsent(nodes, _ -> new ConcurrentLinkedQueue<>())
                        .add(WriteTrial.of(firstSeed + i, nodes, tokenMs));
            }
        }
        final List<CompletableFuture<Void>> rings = new ArrayList<>();
        for (int job = 0; job < jobs; job++) {
            queues.forEach((nodes, queue) -> rings.add(
                    CompletableFuture.runAsync(() -> drain(nodes, queue, compilers), FaultRunner.NEW_THREAD)));
        }
        CompletableFuture.allOf(rings.toArray(CompletableFuture<?>[]::new)).join();
    }

    /** Runs trials until none is left. A ring that does not recover is replaced. */
    private void drain(final int nodes, final Queue<WriteTrial> queue, final Compilers compilers) {
        while (!queue.isEmpty()) {
            try (WriteRing ring = new WriteRing(engine, nodes, tokenMs, totemLines, device, compilers)) {
                synchronized (starting) {
                    ring.start();
                }
                compilers.awaitRingAge();
                WriteTrial trial = queue.poll();
                while (trial != null && run(ring, trial)) {
                    trial = queue.poll();
                }
            }
        }
    }

    /** Returns whether the ring has recovered. */
    private boolean run(final WriteRing ring, final WriteTrial trial) {
        final String origin = ring.directory() + " from " + LocalTime.now();
        final WriteHistory history;
        try {
            history = ring.run(trial);
        } catch (final IllegalStateException e) {
            final Path evidence = save(trial, origin, ring.unsettled(), e.getMessage());
            add(
                    new Outcome(trial, /* isJudged= */ false, /* hasExclusion= */ false, 0, 0),
                    "NOT JUDGED: " + e.getMessage() + ", see " + evidence);
            return false;
        }
        final Map<String, List<Integer>> lost = device == null ? history.lost() : history.lostBySuccessors();
        add(
                new Outcome(
                        trial,
                        /* isJudged= */ true,
                        history.hasExclusion(),
                        history.completed().size(),
                        lost.size()),
                lost.isEmpty()
                        ? "ok"
                        : "LOST " + lost.size() + ", see "
                                + save(trial, origin, history, "lost writes, and the nodes that have them: " + lost));
        return true;
    }

    /** Writes the evidence of a failed trial, and returns its directory. */
    private Path save(final WriteTrial trial, final String origin, final WriteHistory history, final String failure) {
        final Path directory =
                CheckoutPaths.work("writes-" + ProcessHandle.current().pid() + "/" + trial.seed());
        try {
            Files.write(
                    directory.resolve("trial.txt"),
                    List.of(
                            trial + " " + trial.faults(),
                            failure,
                            "logs: " + origin,
                            "reproduce: bin/chaos writes --engine=%s --nodes=%d --token=%d --seed=%d --compilers=%s --trials=1%s%s"
                                    .formatted(
                                            engine == EngineKind.GATUN ? "gatun" : "c",
                                            trial.nodes(),
                                            tokenMs,
                                            trial.seed(),
                                            compilersOfSeed.apply(trial.seed()),
                                            device == null ? "" : " --device=" + device,
                                            totemLines.isEmpty()
                                                    ? ""
                                                    : " --totem='" + String.join(",", totemLines) + "'")));
            for (int node = 1; node <= trial.nodes(); node++) {
                Files.write(
                        directory.resolve("writer" + node + ".txt"),
                        history.reports().get(node - 1));
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        return directory;
    }

    private synchronized void add(final Outcome outcome, final String result) {
        outcomes.add(outcome);
        progress.accept(outcome.trial() + ": " + result + "; so far " + totals(_ -> true));
    }

    synchronized List<Outcome> outcomes() {
        return List.copyOf(outcomes);
    }

    /** Returns whether every trial was judged and lost no write. */
    boolean hasPassed() {
        return outcomes().stream().allMatch(outcome -> outcome.isJudged() && outcome.lost() == 0);
    }

    private String totals(final Predicate<WriteTrial> selected) {
        final List<Outcome> all = outcomes().stream()
                .filter(outcome -> selected.test(outcome.trial()))
                .toList();
        final long judged = all.stream().filter(Outcome::isJudged).count();
        return "%d of %d trials lost %d of %d writes, %d excluded a node, %d more not judged"
                .formatted(
                        all.stream().filter(outcome -> outcome.lost() > 0).count(),
                        judged,
                        all.stream().mapToInt(Outcome::lost).sum(),
                        all.stream().mapToInt(Outcome::completed).sum(),
                        all.stream().filter(Outcome::hasExclusion).count(),
                        all.size() - judged);
    }

    /** Returns the totals of each scenario, of each ring size and of all trials. */
    @Override
    public String toString() {
        final StringBuilder text = new StringBuilder();
        final String row = "%-21s %s%n";
        for (final WriteTrial.Scenario scenario : WriteTrial.Scenario.values()) {
            text.append(row.formatted(scenario, totals(trial -> trial.scenario() == scenario)));
        }
        outcomes().stream()
                .map(outcome -> outcome.trial().nodes())
                .distinct()
                .sorted()
                .forEach(nodes ->
                        text.append(row.formatted(nodes + " nodes", totals(trial -> trial.nodes() == nodes))));
        text.append(row.formatted(
                "shipped flags", totals(trial -> compilersOfSeed.apply(trial.seed()) == Compilers.SHIPPED)));
        return text.append(row.formatted(engine, totals(_ -> true))).toString();
    }
}
