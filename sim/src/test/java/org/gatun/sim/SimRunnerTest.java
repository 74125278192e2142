package org.gatun.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import org.gatun.sim.cluster.SimCluster;
import org.gatun.sim.cluster.SimHost;
import org.gatun.sim.cluster.SimObserver;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.plan.FaultKind;
import org.gatun.sim.run.Scenario;
import org.gatun.sim.run.SimResult;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the time limit of a seed, and that a finished seed takes no memory. */
@ExtendWith(DisableLoggingExtension.class)
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SimRunnerTest {
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final Semaphore signal = new Semaphore(0);

    /** A scenario with four faults, which only its script looks at. */
    private record Script(ClusterPlan plan, BiConsumer<SimCluster, IntPredicate> script) implements Scenario {
        @Override
        public List<Fault> faults() {
            return Collections.nCopies(4, Fault.ofNode(FaultKind.CRASH, 1, 0));
        }

        @Override
        public SimResult run(final IntPredicate injects) {
            return SimResult.of(plan, SimObserver.NONE, cluster -> script.accept(cluster, injects));
        }
    }

    /** Keeps the loading of classes out of the time limit. */
    @BeforeAll
    static void warmUp() {
        new Script(new ClusterPlan(1, 2), (cluster, _) -> cluster.hosts().forEach(SimHost::start)).run();
    }

    private SimSummary run(final int seeds, final BiConsumer<SimCluster, IntPredicate> script) {
        final SimRunner runner = new SimRunner(
                seed -> new Script(new ClusterPlan(seed, 2), script),
                " --safety",
                new PrintStream(output, true, UTF_8));
        runner.timeLimit = Duration.ofSeconds(2);
        return runner.run(7, seeds, System.nanoTime(), 1);
    }

    @Test
    void shouldFailAndStopASeedThatExceedsTheLimitAndRunTheNext() throws InterruptedException {
        final SimSummary summary = run(2, (cluster, _) -> {
            try {
                if (cluster.plan().seed == 7) {
                    cluster.hosts().forEach(SimHost::start);
                    while (true) {
                        cluster.run(1000);
                        cluster.discardHistory();
                    }
                }
            } finally {
                signal.release();
            }
        });

        final String text = output.toString(UTF_8);
        assertEquals(List.of(7L), summary.failed, text);
        assertTrue(text.startsWith("failed: bin/gatun sim --safety --seed=7 --time-limit=2 "), text);
        assertTrue(text.contains("\nexceeded the --time-limit of 2 s\n    at "), text);
        assertTrue(text.contains("2 runs, 1 failed"), text);
        assertFalse(text.contains("shrunk"), text);
        // Both scripts have ended.
        signal.acquire(2);
    }

    @Test
    void shouldNotKeepTheClusterOfAFinishedSeed() throws InterruptedException {
        final ReferenceQueue<SimCluster> collected = new ReferenceQueue<>();
        final List<Reference<SimCluster>> clusters = new ArrayList<>();
        run(1, (cluster, _) -> {
            clusters.add(new WeakReference<>(cluster, collected));
            cluster.hosts().forEach(SimHost::start);
            cluster.run(100);
        });

        // The seed's thread may still be ending.
        for (int i = 0; i < 10 && !clusters.getFirst().refersTo(null); i++) {
            System.gc();
            collected.remove(500);
        }
        assertTrue(clusters.getFirst().refersTo(null));
    }

    /** The runs without fault 1 ignore interrupts, like an engine in an endless loop. */
    @Test
    void shouldStopShrinkingAtTheLimitAndKeepItsProgress() {
        try {
            run(1, (_, injects) -> {
                if (!injects.test(1)) {
                    signal.acquireUninterruptibly();
                }
                throw new AssertionError("a bug");
            });
        } finally {
            signal.release();
        }

        final String text = output.toString(UTF_8);
        assertTrue(
                text.contains("shrunk to 2 of 4 faults when the time limit was reached: "
                        + "bin/gatun sim --safety --seed=7 --time-limit=2 --faults=0,1\n"),
                text);
    }
}
