package org.gatun.bench.compare;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.ProcessSyscalls;

/**
 * Describes the hardware and software that the benchmark runs on, taking CPU affinity ({@code taskset}) into account.
 * Stateless.
 */
public final class MachineDescription {
    private static final int MASK_BYTES = 1024;

    private MachineDescription() {}

    /** Returns the CPUs in this process's affinity mask, in ascending order. */
    static List<Integer> cpus() {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment mask = arena.allocate(MASK_BYTES, Long.BYTES);
            Errno.check("sched_getaffinity", ProcessSyscalls.schedGetaffinity(0, mask));
            return BitSet.valueOf(mask.toArray(ValueLayout.JAVA_BYTE)).stream()
                    .boxed()
                    .toList();
        }
    }

    /** Returns the usable and total number of CPUs, and the versions of Linux and the JDK. */
    public static String text() {
        final int used = cpus().size();
        try (Stream<String> lines = Files.lines(Path.of("/proc/cpuinfo"))) {
            final long all = lines.filter(line -> line.startsWith("processor")).count();
            return (used == all ? "" : used + " of ") + all + (all == 1 ? " CPU" : " CPUs") + ", Linux "
                    + System.getProperty("os.version") + ", JDK " + Runtime.version();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
