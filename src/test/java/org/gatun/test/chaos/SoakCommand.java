package org.gatun.test.chaos;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.gatun.test.hosts.CheckoutPaths;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code bin/chaos soak}: runs rounds of faults on one {@link SoakRing}, and checks that its samples are flat.
 *
 * <p>Five engines run with pacemaker, replicas, a store and load, under faults, restarts, reloads and key changes.
 * Meanwhile a rolling deployment replaces the store's clients and one of its servers. After each round, everything must
 * recover. Delivery order, fencing order, and the histories of the replicas, the store and its locks are then checked.
 *
 * <p>One node's engine and replica are never restarted. Their memory, descriptors and threads, and the ring's latency,
 * are plotted in {@code src/test/target/work/soak-PID/}. The medians of the run's last quarter must be close to those
 * of its second. Two parts of the engine's native memory are bounded but fill slowly, and so are subtracted: the
 * buffers for fragments, up to 2 MiB for each peer, and the JVM's metadata of compiled methods. The engines run with
 * native memory tracking to measure the latter.
 */
@Command(
        name = "soak",
        mixinStandardHelpOptions = true,
        description = "Runs five engines with pacemaker, replicas, a store and load under random faults, and fails if a"
                + " guarantee is violated, or if memory, descriptors, threads or latency grow; needs root.")
final class SoakCommand implements Callable<Integer> {
    @Option(names = "--seed", paramLabel = "N", description = "the seed; by default derived from the clock")
    private long seed = System.currentTimeMillis() / 1000;

    @Option(
            names = "--minutes",
            paramLabel = "N",
            description = "start rounds for N minutes, and at least " + SoakSamples.MIN_SAMPLES
                    + " of them: ${DEFAULT-VALUE}")
    private int minutes = 10;

    @Override
    public Integer call() throws IOException {
        final Path output = CheckoutPaths.work("soak-" + ProcessHandle.current().pid());
        final String command = "bin/chaos soak --seed=" + seed + " --minutes=" + minutes;
        System.out.println(command + "\nsamples.png, samples.tsv and rounds.txt: " + output);
        final Random random = new Random(seed);
        final ChaosSummary summary = new ChaosSummary();
        final SoakSamples samples = new SoakSamples();
        try (SoakRing ring = new SoakRing(seed, output, summary)) {
            System.out.println(ring);
            final long startMs = RingProbe.nowMs();
            double elapsed = 0;
            while (elapsed < minutes || samples.size() < SoakSamples.MIN_SAMPLES) {
                final int round = samples.size() + 1;
                System.out.print("round " + round + ": ");
                try {
                    System.out.println(ring.run(round, random));
                    samples.add(elapsed, ring.sample());
                } catch (final AssertionError | Exception e) {
                    System.out.println("FAILED");
                    e.printStackTrace(System.out);
                    System.out.println("soak failed: " + command);
                    return 1;
                }
                samples.write(output, command);
                elapsed = (RingProbe.nowMs() - startMs) / (double) TimeUnit.MINUTES.toMillis(1);
            }
        }
        System.out.print(summary);
        System.out.print(samples);
        final boolean isFlat = samples.growing().isEmpty();
        System.out.println(isFlat ? "soak passed" : "soak failed, " + samples.growing() + " grew: " + command);
        return isFlat ? 0 : 1;
    }
}
