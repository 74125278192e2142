package org.gatun.engine.runtime.stats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StallAnalyzerTest {
    @TempDir
    private Path proc;

    private StallAnalyzer causes;

    private void write(final long waitedMs, final long stolenTicks, final int faults) throws IOException {
        Files.writeString(
                proc.resolve("stat"), "cpu  1 2 3 4 5 6 7 " + stolenTicks + " 0 0\ncpu0 1 2 3 4 5 6 7 8 0 0\n");
        final Path thread = Files.createDirectories(proc.resolve("thread"));
        Files.writeString(thread.resolve("schedstat"), "7000000 " + waitedMs * 1_000_000 + " 12\n");
        Files.writeString(
                thread.resolve("stat"),
                "17 (coro (x) sync) S 1 17 17 0 -1 4194560 2511 0 " + faults + " 0 8 6 0 0 20 0 1 0\n");
    }

    @BeforeEach
    void takeBaseline() throws IOException {
        write(5000, 700, 3);
        causes = new StallAnalyzer(proc, proc.resolve("thread"));
        causes.sample();
    }

    @Test
    void shouldReportRunQueueWaitAndStealTime() throws IOException {
        write(6900, 710, 3);
        assertEquals("Other processes occupied the CPUs for 1900 ms.", causes.explain(2000));
        write(8900, 900, 3);
        assertEquals(
                "The hypervisor withheld the CPU from this virtual machine (steal time) for 1900 ms.",
                causes.explain(2000));
    }

    @Test
    void shouldReportMajorPageFaults() throws IOException {
        write(5100, 700, 45);
        assertEquals("The process waited for 42 major page faults.", causes.explain(2000));
    }

    @Test
    void shouldReportPauseWhenNoCounterExplainsStall() throws IOException {
        assertEquals("The process was stopped, or the whole machine was paused.", causes.explain(2000));
        Files.delete(proc.resolve("thread/schedstat"));
        assertEquals("The process was stopped, or the whole machine was paused.", causes.explain(2000));
    }
}
