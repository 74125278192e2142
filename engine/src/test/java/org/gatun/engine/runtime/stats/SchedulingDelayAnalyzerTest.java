package org.gatun.engine.runtime.stats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** In every test the thread runs at 60 s, is due at 61 s, and runs again at 64 s. */
final class SchedulingDelayAnalyzerTest {
    private static final long MS = 1_000_000;
    private static final long START_MS = 60_000;
    private static final long END_MS = 64_000;
    private static final String UNKNOWN = "The cause is unknown.";

    private enum Cause {
        STEAL("The hypervisor withheld the engine's CPU (steal time) for 3000 ms."),
        COLLECTION("JVM garbage collection took 3000 ms."),
        RUN_QUEUE("The engine was runnable, but waited for a CPU for 3000 ms.");

        private final String text;

        Cause(final String text) {
            this.text = text;
        }
    }

    @TempDir
    private Path proc;

    private final long[] stolenMs = new long[16];
    private long waitedMs = 50_000;
    private long collectedMs = 40_000;
    private int faults = 3;
    private int cpu = 1;
    private long nowMs;
    private SchedulingDelayAnalyzer causes;

    @BeforeEach
    void create() {
        Arrays.fill(stolenMs, 70_000);
        causes = new SchedulingDelayAnalyzer(proc, proc.resolve("thread"), () -> nowMs * MS, () -> collectedMs);
    }

    @ParameterizedTest
    @EnumSource
    void shouldNameCauseThatCoversTheDelay(final Cause cause) throws IOException {
        sampleAt(START_MS);
        add(cause, 3000);
        assertEquals(cause.text, explainAt(END_MS));
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotNameCauseOfOnlyPartOfTheDelay(final Cause cause) throws IOException {
        sampleAt(START_MS);
        add(cause, 2400);
        assertEquals(UNKNOWN, explainAt(END_MS));
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotCountTimeBeforeThePause(final Cause cause) throws IOException {
        sampleAt(START_MS - 5000);
        add(cause, 5000);
        assertEquals(UNKNOWN, explainAt(END_MS));
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotCountTimeAfterThePause(final Cause cause) throws IOException {
        sampleAt(START_MS);
        add(cause, 5000);
        assertEquals(UNKNOWN, explainAt(END_MS + 5000));
    }

    @Test
    void shouldNotCountStealTimeOfOtherCpus() throws IOException {
        sampleAt(START_MS);
        Arrays.setAll(stolenMs, i -> stolenMs[i] + (i == cpu ? 80 : 4000));
        assertEquals(UNKNOWN, explainAt(END_MS));
    }

    @Test
    void shouldNotCountStealTimeOfOneCpuIfTheThreadHasMoved() throws IOException {
        sampleAt(START_MS);
        add(Cause.STEAL, 3000);
        cpu = 10;
        assertEquals(UNKNOWN, explainAt(END_MS));
    }

    @Test
    void shouldNotBlamePageFaults() throws IOException {
        sampleAt(START_MS);
        faults++;
        assertEquals(UNKNOWN, explainAt(END_MS));
    }

    @Test
    void shouldNotTreatUnreadableCountersAsZero() throws IOException {
        nowMs = START_MS;
        causes.sample();
        assertEquals(UNKNOWN, explainAt(END_MS));
    }

    private void add(final Cause cause, final long ms) {
        switch (cause) {
            case STEAL -> stolenMs[cpu] += ms;
            case COLLECTION -> collectedMs += ms;
            case RUN_QUEUE -> waitedMs += ms;
        }
    }

    private void sampleAt(final long ms) throws IOException {
        write(ms);
        causes.sample();
    }

    private String explainAt(final long ms) throws IOException {
        write(ms);
        return causes.explain(START_MS * MS, (START_MS + 1000) * MS, END_MS * MS);
    }

    private void write(final long ms) throws IOException {
        nowMs = ms;
        final StringBuilder stat = new StringBuilder(
                "cpu  1 2 3 4 5 6 7 " + Arrays.stream(stolenMs).sum() / 10 + " 0 0\n");
        for (int i = 0; i < stolenMs.length; i++) {
            stat.append("cpu" + i + " 1 2 3 4 5 6 7 " + stolenMs[i] / 10 + " 0 0\n");
        }
        Files.writeString(proc.resolve("stat"), stat);
        final Path thread = Files.createDirectories(proc.resolve("thread"));
        Files.writeString(thread.resolve("schedstat"), "7000000 " + waitedMs * MS + " 12\n");
        // In proc_pid_stat(5), majflt is field 12 and processor is field 39.
        Files.writeString(
                thread.resolve("stat"),
                "17 (coro (x) sync) S 1 17 17 0 -1 4194560 2511 0 " + faults + " 0".repeat(26) + " " + cpu + " 0 0\n");
    }
}
