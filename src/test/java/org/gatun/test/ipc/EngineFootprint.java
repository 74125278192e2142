package org.gatun.test.ipc;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.regex.Pattern;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.CorosyncTools;
import org.gatun.test.engines.EngineKind;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.engines.ProcessUsage;

/**
 * A snapshot of the resources that an engine uses for its clients, for leak checks.
 *
 * @param connections the engine's connection count, including the querying tool
 * @param descriptors the number of open file descriptors
 * @param threads see {@link ProcessUsage#threads}
 * @param mappings the number of memory-mapped connection files
 * @param directories the number of connection directories in /dev/shm
 */
record EngineFootprint(long connections, int descriptors, long threads, long mappings, int directories) {
    /** Three ring buffers, each with a header and with data that is mapped twice. */
    private static final int MAPPINGS_PER_CONNECTION = 9;

    private static final Pattern ADDRESS = Pattern.compile("0x(\\p{XDigit}+)");
    /** The start address and resident size of one entry of {@code /proc/PID/smaps}. */
    private static final Pattern MAPPING = Pattern.compile("(?ms)^(\\p{XDigit}+)-\\p{XDigit}+ .*?^Rss: +(\\d+) kB");

    static EngineFootprint of(final EngineUnderTest engine) {
        // Queried first, so that at most the tool's own connection is left when the rest is measured.
        final long connections = new CorosyncTools(engine).counter("stats.ipcs.global.active");
        return new EngineFootprint(
                connections,
                ProcessUsage.descriptors(engine.pid()),
                ProcessUsage.threads(engine.pid()),
                ProcessUsage.queueMappings(engine.pid()),
                new File("/dev/shm").list((directory, name) -> name.startsWith("qb-" + engine.pid() + "-")).length);
    }

    /** Returns the engine's resident memory in KiB, excluding the Java heap if it has one. */
    static long nativeResidentKib(final EngineUnderTest engine) {
        if (engine.kind() != EngineKind.GATUN) {
            return engine.residentKib();
        }
        final LongSummaryStatistics heap = ADDRESS.matcher(ProcessUsage.jcmd(engine.pid(), "GC.heap_info"))
                .results()
                .mapToLong(address -> Long.parseLong(address.group(1), 16))
                .summaryStatistics();
        assertTrue(heap.getCount() >= 2, "GC.heap_info printed no address range");
        return MAPPING.matcher(ProcessUsage.text(engine.pid(), "smaps"))
                .results()
                .filter(mapping -> {
                    final long start = Long.parseUnsignedLong(mapping.group(1), 16);
                    return start < heap.getMin() || start >= heap.getMax();
                })
                .mapToLong(mapping -> Long.parseLong(mapping.group(2)))
                .sum();
    }

    /**
     * Returns the footprint after the connections of recently exited tools have closed. Two consecutive samples must be
     * equal, with one directory and its mappings for each connection except the querying one.
     */
    static EngineFootprint settled(final EngineUnderTest engine) {
        final EngineFootprint[] last = {of(engine)};
        Await.until(
                "a settled footprint",
                () -> {
                    final EngineFootprint now = of(engine);
                    final boolean same = now.equals(last[0])
                            && now.directories == now.connections - 1
                            && now.mappings == MAPPINGS_PER_CONNECTION * now.directories;
                    last[0] = now;
                    return same ? Optional.empty() : Optional.of("" + now);
                },
                () -> engine.lastLogLines(20));
        return last[0];
    }
}
