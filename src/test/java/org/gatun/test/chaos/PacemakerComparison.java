package org.gatun.test.chaos;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.test.engines.EngineMix;

/**
 * Runs plans with pacemaker on their own engines and on C corosync, and compares the totals. Runs once.
 *
 * <p>Each node runs pacemaker with one resource, an attribute changes every second, and the fence agent only logs. The
 * comparison counts the healthy nodes that suffer each {@link Harm}, and fails if any total is above that of C
 * corosync.
 *
 * <p>A seed's {@link PacemakerPlan} has two to five nodes, of which some may be down for maintenance, and a majority,
 * {@code two_node}, {@code auto_tie_breaker} or a real corosync-qnetd. Its two episodes have host resets, engine
 * crashes, cuts, pauses, late clients and reloads. None gives pacemaker a reason to act against a healthy node. A
 * {@link PacemakerScenario} is a fixed plan.
 *
 * <p>A fenced node keeps running here, and can rejoin and plan to fence a healthy peer. That counts too, so the report
 * names the node that made each plan. {@link PacemakerLog#scheduled} explains the one plan that does not count.
 * {@code --verbose} prints every view, and where the logs are.
 */
final class PacemakerComparison {
    /** What an administrator sees. Each counts healthy nodes, at most once in a run. */
    enum Harm {
        /** A scheduler planned to fence the node, whether or not that was carried out: {@link PacemakerLog#scheduled}. */
        FENCING_SCHEDULED,
        /** The node's resource was stopped. */
        RESOURCE_STOPPED,
        /** A healthy peer saw the node leave a process group. */
        LOST_FROM_GROUP,
        /** The ring or pacemaker did not recover. Without this count, a cluster that hangs would look harmless. */
        NOT_RECOVERED
    }

    /**
     * The result of a plan on one ring.
     *
     * @param harmed       the healthy nodes that suffered each harm
     * @param measurements one line of values that are not judged
     * @param details      the nodes' views, and where their logs are
     */
    record Outcome(Map<Harm, List<Integer>> harmed, String measurements, String details) {
        int count(final Harm harm) {
            return harmed.getOrDefault(harm, List.of()).size();
        }

        private String report(final EngineMix mix, final boolean isVerbose) {
            final String harms = Stream.of(Harm.values())
                    .filter(harm -> count(harm) > 0)
                    .map(harm -> harm + " " + harmed.get(harm))
                    .collect(Collectors.joining(", "));
            return "  " + mix + ": " + (harms.isEmpty() ? "no harm" : harms) + "; " + measurements + "\n"
                    + (isVerbose || !harms.isEmpty() ? details : "");
        }
    }

    private final BiFunction<PacemakerPlan, EngineMix, Outcome> runner;
    private final Consumer<String> out;
    private final boolean isVerbose;
    private final List<Outcome> outcomes = new ArrayList<>();
    private final List<Outcome> references = new ArrayList<>();

    /** Creates a comparison. The runner and the consumer of the report are called concurrently. */
    PacemakerComparison(
            final BiFunction<PacemakerPlan, EngineMix, Outcome> runner,
            final Consumer<String> out,
            final boolean isVerbose) {
        this.runner = runner;
        this.out = out;
        this.isVerbose = isVerbose;
    }

    /**
     * Runs each plan several times, and reports each result and the totals.
     *
     * @param nodes how many nodes may run at a time
     * @return true if all runs were judged, and no total is above that of C corosync
     */
    boolean run(final List<PacemakerPlan> plans, final int rounds, final int nodes) {
        final Semaphore capacity = new Semaphore(nodes);
        final List<CompletableFuture<Void>> runs = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            for (final PacemakerPlan plan : plans) {
                runs.add(compare(plan, capacity));
            }
        }
        runs.forEach(CompletableFuture::join);
        boolean hasPassed = outcomes.size() == runs.size();
        final String row = "%-18s %6s %6s%s%n";
        out.accept("\n" + row.formatted("healthy nodes", "Gatun", "C", ""));
        for (final Harm harm : Harm.values()) {
            final int total =
                    outcomes.stream().mapToInt(each -> each.count(harm)).sum();
            final int reference =
                    references.stream().mapToInt(each -> each.count(harm)).sum();
            hasPassed &= total <= reference;
            out.accept(row.formatted(harm, total, reference, total > reference ? "  WORSE THAN C" : ""));
        }
        out.accept("%d schedules, %d of them not judged: %s%n"
                .formatted(runs.size(), runs.size() - outcomes.size(), hasPassed ? "ok" : "FAILED"));
        return hasPassed;
    }

    private CompletableFuture<Void> compare(final PacemakerPlan plan, final Semaphore capacity) {
        final EngineMix corosync = new EngineMix("C".repeat(plan.mix().size()));
        return start(plan, plan.mix(), capacity)
                .thenAcceptBoth(start(plan, corosync, capacity), (outcome, reference) -> {
                    synchronized (this) {
                        outcomes.add(outcome);
                        references.add(reference);
                    }
                    out.accept(plan + "\n" + outcome.report(plan.mix(), isVerbose)
                            + reference.report(corosync, isVerbose));
                })
                .exceptionally(e -> {
                    out.accept(plan + "\n  NOT JUDGED: " + e.getMessage() + "\n");
                    return null;
                });
    }

    private CompletableFuture<Outcome> start(final PacemakerPlan plan, final EngineMix mix, final Semaphore capacity) {
        capacity.acquireUninterruptibly(plan.running().size());
        return CompletableFuture.supplyAsync(() -> runner.apply(plan, mix), FaultRunner.NEW_THREAD)
                .whenComplete((_, _) -> capacity.release(plan.running().size()));
    }
}
