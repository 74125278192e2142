package org.gatun.bench.local;

import java.io.PrintStream;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * Measures closed-loop latency by sending messages to itself. The arguments are the {@link LocalTransport}, the message
 * size, the warm-up seconds and the measurement seconds. Prints one line of NAME=VALUE pairs in nanoseconds.
 */
public final class LocalLatencyProgram {
    private static final double NS_PER_S = TimeUnit.SECONDS.toNanos(1);

    private LocalLatencyProgram() {}

    /** Runs the measurement; the class comment describes the arguments. */
    public static void main(final String[] args) {
        final PrintStream out = System.out;
        // The engine also logs to standard output.
        System.setOut(System.err);
        final Histogram samples = new Histogram(3);
        try (LocalTransport.RoundTrip trip = LocalTransport.valueOf(args[0]).open(Integer.parseInt(args[1]))) {
            run(trip, Double.parseDouble(args[2]), new Histogram(3));
            run(trip, Double.parseDouble(args[3]), samples);
        }
        out.println("p50=" + samples.getValueAtPercentile(50) + " p90=" + samples.getValueAtPercentile(90) + " p99="
                + samples.getValueAtPercentile(99));
    }

    private static void run(final LocalTransport.RoundTrip trip, final double seconds, final Histogram samples) {
        final long endNs = System.nanoTime() + (long) (seconds * NS_PER_S);
        long beforeNs = System.nanoTime();
        while (beforeNs - endNs < 0) {
            trip.run();
            final long nowNs = System.nanoTime();
            samples.recordValue(nowNs - beforeNs);
            beforeNs = nowNs;
        }
    }
}
