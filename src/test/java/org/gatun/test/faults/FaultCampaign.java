package org.gatun.test.faults;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Runs all faults on one {@link FaultRing} and counts the outcomes. An engine that tolerates faults at many call sites
 * at once tolerates each of them, so faults are batched, and a failing batch is bisected to find the cause. Not
 * thread-safe.
 */
final class FaultCampaign {
    private static final int SLOW_MS = 5000;
    /** One run in this many is a slow run of a single fault. */
    private static final int SOLO_RUN_INTERVAL = 4;
    /** Number of log lines printed for an engine that did not tolerate a fault. */
    private static final int LINES = 15;

    /** Faults at different call sites in the same stage. */
    private record Batch(EngineLifecycleStage stage, List<NativeCallFault> faults) {}

    private final InjectableErrorTable errors = new InjectableErrorTable();
    private final Map<FaultOutcome, Integer> outcomes = new EnumMap<>(FaultOutcome.class);
    private final List<String> findings = new ArrayList<>();
    private final Deque<Batch> waiting = new ArrayDeque<>();
    /** Faults that run alone: delays, and errors that may prevent the engine from starting. */
    private final List<Batch> soloBatches = new ArrayList<>();

    private final Deque<FileFault> files = new ArrayDeque<>();
    private int callSiteCount;
    private int functions;
    private int runs;

    /**
     * Injects faults until all have run or the time is up.
     *
     * @param filter selects faults by name
     * @param seconds the time limit, which does not include the search for call sites
     */
    void run(final FaultRing ring, final Predicate<String> filter, final long seconds) {
        ring.explore();
        final long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        callSiteCount = ring.callSites().size();
        functions = (int) ring.callSites().keySet().stream()
                .map(NativeCallSite::function)
                .distinct()
                .count();
        plan(ring.callSites(), filter);
        FileFault.all().stream().filter(fault -> filter.test(fault.toString())).forEach(files::add);
        while (!(waiting.isEmpty() && soloBatches.isEmpty()) && System.nanoTime() - endNs < 0) {
            final boolean isSolo =
                    !soloBatches.isEmpty() && (waiting.isEmpty() || runs % SOLO_RUN_INTERVAL == SOLO_RUN_INTERVAL - 1);
            run(ring, isSolo ? soloBatches.removeLast() : waiting.remove());
        }
        while (!files.isEmpty() && System.nanoTime() - endNs < 0) {
            runs++;
            final FileFault fault = files.remove();
            count(List.of(fault), ring.run(fault), ring);
        }
    }

    /** Plans each error once at each call site, then each error persistently, then a delay of each call. */
    private void plan(final Map<NativeCallSite, EngineLifecycleStage> all, final Predicate<String> filter) {
        final List<BiFunction<NativeCallSite, String, NativeCallFault>> kinds =
                List.of(NativeCallFault::once, NativeCallFault::persistent);
        final int most = all.keySet().stream()
                .mapToInt(callSite -> errors.of(callSite.function()).size())
                .max()
                .orElse(0);
        for (final BiFunction<NativeCallSite, String, NativeCallFault> kind : kinds) {
            for (int i = 0; i < most; i++) {
                for (final EngineLifecycleStage stage : EngineLifecycleStage.values()) {
                    final List<NativeCallFault> faults = new ArrayList<>();
                    for (final NativeCallSite callSite : new TreeSet<>(all.keySet())) {
                        if (all.get(callSite) == stage
                                && i < errors.of(callSite.function()).size()) {
                            faults.add(kind.apply(
                                    callSite, errors.of(callSite.function()).get(i)));
                        }
                    }
                    faults.removeIf(fault -> !filter.test(fault.toString()));
                    // An engine that exits at one call site never reaches the others.
                    final Predicate<NativeCallFault> isVital =
                            fault -> stage == EngineLifecycleStage.START && errors.isVital(fault.callSite());
                    faults.stream().filter(isVital).forEach(fault -> soloBatches.add(new Batch(stage, List.of(fault))));
                    add(stage, faults.stream().filter(isVital.negate()).toList());
                }
            }
        }
        for (final NativeCallSite callSite : new TreeSet<>(all.keySet())) {
            final NativeCallFault fault = NativeCallFault.slow(callSite, SLOW_MS);
            if (filter.test(fault.toString())) {
                soloBatches.add(new Batch(all.get(callSite), List.of(fault)));
            }
        }
        // Shuffle reproducibly, so that some faults of each kind run early.
        Collections.shuffle(soloBatches, new Random(1));
    }

    private void add(final EngineLifecycleStage stage, final List<NativeCallFault> faults) {
        if (!faults.isEmpty()) {
            waiting.add(new Batch(stage, faults));
        }
    }

    private void run(final FaultRing ring, final Batch batch) {
        final List<NativeCallFault> left = new ArrayList<>(batch.faults());
        final FaultOutcome outcome = ring.run(batch.stage(), left);
        runs++;
        final List<NativeCallFault> triggered = new ArrayList<>();
        for (final NativeCallSite callSite : ring.triggered()) {
            left.stream().filter(fault -> fault.callSite().equals(callSite)).forEach(triggered::add);
        }
        left.removeAll(triggered);
        if (triggered.isEmpty()) {
            count(
                    left,
                    outcome == FaultOutcome.REFUSED_TO_START
                            ? FaultOutcome.EXITED
                            : outcome.isGood() ? FaultOutcome.NOT_TRIGGERED : outcome,
                    ring);
            return;
        }
        final boolean mayRefuse = triggered.stream().allMatch(fault -> errors.isVital(fault.callSite()));
        if (outcome.isGood() && (outcome != FaultOutcome.REFUSED_TO_START || mayRefuse)) {
            count(triggered, outcome, ring);
        } else if (triggered.size() == 1) {
            count(triggered, outcome.isGood() ? FaultOutcome.EXITED : outcome, ring);
        } else {
            waiting.addFirst(new Batch(batch.stage(), triggered.subList(0, triggered.size() / 2)));
            waiting.addFirst(new Batch(batch.stage(), triggered.subList(triggered.size() / 2, triggered.size())));
        }
        add(batch.stage(), left);
    }

    private void count(final List<?> faults, final FaultOutcome outcome, final FaultRing ring) {
        outcomes.merge(outcome, faults.size(), Integer::sum);
        if (!outcome.isGood()) {
            findings.add(faults + ": " + outcome);
        }
        if (!outcome.isGood() || outcome == FaultOutcome.REFUSED_TO_START) {
            System.out.println(faults + ": " + outcome + "\n" + ring.lastLogLines(outcome.isGood() ? 2 : LINES));
        }
    }

    /** Returns the number of faults that were injected and reached the engine. */
    int triggered() {
        return outcomes.entrySet().stream()
                .filter(entry -> entry.getKey() != FaultOutcome.NOT_TRIGGERED)
                .mapToInt(Map.Entry::getValue)
                .sum();
    }

    /** Returns the faults that the engine did not tolerate. */
    List<String> findings() {
        return findings;
    }

    @Override
    public String toString() {
        final StringBuilder text = new StringBuilder(String.format(
                "%d functions called from %d places, %d faults in %d runs%n",
                functions,
                callSiteCount,
                outcomes.values().stream().mapToInt(Integer::intValue).sum(),
                runs));
        outcomes.forEach((outcome, count) -> text.append(String.format("%7d %s%n", count, outcome)));
        final int left = files.size()
                + Stream.concat(waiting.stream(), soloBatches.stream())
                        .mapToInt(batch -> batch.faults().size())
                        .sum();
        return text.append(String.format("%7d left%n", left)).toString();
    }
}
