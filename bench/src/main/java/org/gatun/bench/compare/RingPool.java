package org.gatun.bench.compare;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** The option {@code --age}, and the rings of a comparison: new for each run, or kept for all. Not thread-safe. */
final class RingPool<R extends RingPool.Ring> {
    /** The processes of one contender on one network. */
    interface Ring extends AutoCloseable {
        /** Starts all nodes and waits until they form one ring. */
        void start();

        /** Stops the load generators of a run, unless they are part of the nodes. */
        default void stopLoads() {}

        @Override
        void close();
    }

    private record Key(NetworkScenario scenario, Contender contender) {}

    @Option(
            names = "--age",
            paramLabel = "SECONDS",
            description = "If positive, start all rings first, leave them idle for this time, and keep them for all "
                    + "rounds. Java programs then warm up only in the first round, and failures are injected only in "
                    + "the last. With 0, each run starts a new ring.")
    private double ageS;

    private final BiFunction<NetworkScenario, Contender, R> factory;
    private final Map<Key, R> kept = new HashMap<>();

    RingPool(final BiFunction<NetworkScenario, Contender, R> factory) {
        this.factory = factory;
    }

    boolean keepsRings() {
        return ageS > 0;
    }

    /** Returns whether the rings of this round have had no load yet. */
    boolean isFirstUse(final int round) {
        return round == 1 || !keepsRings();
    }

    /** Returns what the option adds to the description of a benchmark. */
    String description() {
        return keepsRings() ? "; rings idle for " + ageS + " s and then kept for all rounds" : "";
    }

    /** Runs all rounds. If rings are kept, first starts them one after another, and lets them age together. */
    void run(final List<NetworkScenario> scenarios, final List<Contender> contenders, final Runnable rounds) {
        try {
            if (keepsRings()) {
                scenarios.stream()
                        .distinct()
                        .forEach(scenario -> contenders.forEach(contender -> keep(scenario, contender)));
                Comparison.sleep(ageS);
            }
            rounds.run();
        } finally {
            kept.values().forEach(Ring::close);
            kept.clear();
        }
    }

    private void keep(final NetworkScenario scenario, final Contender contender) {
        final Future<?> watchdog = Comparison.watchdog("start of " + scenario + ", " + contender.text(), 0);
        try {
            kept.computeIfAbsent(new Key(scenario, contender), _ -> factory.apply(scenario, contender))
                    .start();
        } finally {
            watchdog.cancel(false);
        }
    }

    /** Passes a running ring to one run, which may load it for about the given time. */
    void use(final NetworkScenario scenario, final Contender contender, final double loadS, final Consumer<R> run) {
        final R ring = keepsRings() ? kept.get(new Key(scenario, contender)) : factory.apply(scenario, contender);
        final Future<?> watchdog = Comparison.watchdog(scenario + ", " + contender.text(), loadS);
        try (Ring _ = keepsRings() ? null : ring) {
            if (!keepsRings()) {
                ring.start();
            }
            run.accept(ring);
        } finally {
            watchdog.cancel(false);
            ring.stopLoads();
        }
    }
}
