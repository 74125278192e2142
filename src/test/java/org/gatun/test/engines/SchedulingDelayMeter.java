package org.gatun.test.engines;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures the host's scheduling delay: by how much a process that sleeps for 2 ms at a time wakes up late. That is a
 * separate process whose loop allocates nothing, so no garbage collection counts as a delay. Thread-safe.
 */
public final class SchedulingDelayMeter implements AutoCloseable {
    private static final long SLEEP_NS = 2_000_000;

    private final Process process;
    private final BufferedReader samples;
    /** The longest delay between each sample and the previous one. */
    private final List<Long> delaysUs = new ArrayList<>();

    /** Starts the process, with the priority of the calling thread. It exits with this JVM at the latest. */
    public SchedulingDelayMeter() {
        try {
            process = new ProcessBuilder(JavaPrograms.command(SchedulingDelayMeter.class))
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        samples = process.inputReader();
    }

    /** Begins a period, and returns its mark. Periods may overlap. */
    public synchronized int mark() {
        sample();
        return delaysUs.size();
    }

    /** Returns the longest delay since a {@link #mark}, in microseconds. */
    public synchronized long longestUsSince(final int mark) {
        sample();
        return delaysUs.stream().skip(mark).max(Long::compare).orElseThrow();
    }

    public Process process() {
        return process;
    }

    private void sample() {
        try {
            process.getOutputStream().write('\n');
            process.getOutputStream().flush();
            // The JVM prints its own warnings to the same stream.
            delaysUs.add(samples.lines()
                    .filter(line -> line.matches("\\d+"))
                    .findFirst()
                    .map(Long::valueOf)
                    .orElseThrow(() -> new IOException("end of output")));
        } catch (final IOException e) {
            throw new UncheckedIOException("the scheduling delay meter has exited", e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }

    /** For each byte of input, prints the longest delay since the previous one. Exits at the end of the input. */
    public static void main(final String[] arguments) throws IOException {
        final Semaphore requests = new Semaphore(0);
        Thread.ofPlatform().daemon().start(() -> measure(requests));
        while (System.in.read() >= 0) {
            requests.release();
        }
    }

    private static void measure(final Semaphore requests) {
        long longestNs = 0;
        long beforeNs = System.nanoTime();
        while (true) {
            LockSupport.parkNanos(SLEEP_NS);
            // In this order, a sample includes any delay that has ended before its request.
            final boolean isRequested = requests.tryAcquire();
            final long nowNs = System.nanoTime();
            longestNs = Math.max(longestNs, nowNs - beforeNs - SLEEP_NS);
            beforeNs = nowNs;
            if (isRequested) {
                System.out.println(longestNs / 1000);
                longestNs = 0;
                // Printing takes time, at first also to load classes.
                beforeNs = System.nanoTime();
            }
        }
    }
}
