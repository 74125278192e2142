package org.gatun.test.chaos;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.gatun.test.chaos.EpisodeHistory.Delivery;
import org.gatun.test.chaos.EpisodeHistory.View;
import org.gatun.test.engines.CPrograms;
import org.gatun.test.engines.EngineUnderTest;

/** Runs {@code cpgrecorder.c} as a probe on one node and collects its reports across restarts of the engine. Thread-safe. */
public final class RingProbe {
    /** The time between two messages. */
    static final int INTERVAL_MS = 250;

    private final EngineUnderTest engine;
    private final int messageBytes;
    private final List<View> views = new ArrayList<>();
    private final List<Delivery> deliveries = new ArrayList<>();
    private final List<Long> latenciesUs = new ArrayList<>();
    private Process process;
    private long latenessMs;

    public RingProbe(final EngineUnderTest engine, final int messageBytes) {
        this.engine = engine;
        this.messageBytes = messageBytes;
    }

    /** Returns the time on the probes' clock, which is the one that {@link System#nanoTime} reads on Linux. */
    public static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** Starts the client, which exits with its engine. */
    public synchronized void start() {
        final List<String> command = RealtimePriority.command(
                CPrograms.cpgRecorder().toString(),
                "latency",
                "probe",
                Integer.toString(INTERVAL_MS),
                Integer.toString(messageBytes));
        try {
            final Process started = new ProcessBuilder(engine.onHost(command))
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            process = started;
            Thread.ofPlatform()
                    .daemon()
                    .name("probe-" + engine.host().namespace())
                    .start(() -> read(started));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Records that the engine is about to be stopped or killed, and ignores further reports from the current client.
     */
    synchronized void markDown() {
        process = null;
        views.add(View.down(engine.nodeId(), nowMs()));
    }

    private void read(final Process source) {
        try (BufferedReader reader = source.inputReader()) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                record(source, line.split("[ ,]"));
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private synchronized void record(final Process source, final String[] words) {
        if (source != process || words[0].equals("ready") || words[0].equals("gone")) {
            return;
        }
        final long atMs = Long.parseLong(words[1]);
        final long value = Long.parseLong(words[2]);
        switch (words[0]) {
            case "view" ->
                views.add(new View(
                        engine.nodeId(),
                        atMs,
                        value,
                        words[3].equals("1"),
                        Arrays.stream(words, 4, words.length)
                                .map(Integer::valueOf)
                                .sorted()
                                .toList()));
            case "delivered" -> {
                deliveries.add(new Delivery(engine.nodeId(), value, atMs));
                latenciesUs.add(Long.valueOf(words[3]));
            }
            case "late" -> latenessMs = Math.max(latenessMs, value);
            default -> throw new IllegalStateException("unknown report: " + String.join(" ", words));
        }
    }

    synchronized ProcessHandle process() {
        return process.toHandle();
    }

    synchronized Optional<View> lastView() {
        return views.isEmpty() ? Optional.empty() : Optional.of(views.getLast());
    }

    /** Returns whether a message that was due at or after this time has been delivered. */
    public synchronized boolean hasDeliveredSince(final long dueMs) {
        return !deliveries.isEmpty() && deliveries.getLast().dueMs() >= dueMs;
    }

    /** Returns the views since {@code startMs}, with times relative to it. */
    public synchronized List<View> viewsSince(final long startMs) {
        return views.stream()
                .filter(view -> view.atMs() >= startMs)
                .map(view -> new View(view.node(), view.atMs() - startMs, view.ring(), view.quorate(), view.members()))
                .toList();
    }

    /** Returns the deliveries of messages that were due since {@code startMs}, with times relative to it. */
    synchronized List<Delivery> deliveriesSince(final long startMs) {
        return deliveries.stream()
                .filter(delivery -> delivery.dueMs() >= startMs)
                .map(delivery -> new Delivery(delivery.node(), delivery.dueMs() - startMs, delivery.atMs() - startMs))
                .toList();
    }

    /** Returns the latency of each message that was delivered since the last call, in microseconds. */
    synchronized List<Long> takeLatenciesUs() {
        final List<Long> taken = List.copyOf(latenciesUs);
        latenciesUs.clear();
        return taken;
    }

    /** Returns the client's longest scheduling delay since the last call, in milliseconds. */
    synchronized long takeLatenessMs() {
        final long longest = latenessMs;
        latenessMs = 0;
        return longest;
    }
}
