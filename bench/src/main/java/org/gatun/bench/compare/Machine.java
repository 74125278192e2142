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
import org.gatun.natives.linux.Processes;

/**
 * What this program, and so all that it starts, runs on: it may use fewer processors than there are, after {@code
 * taskset}. Stateless.
 */
final class Machine {
    private static final int MASK_BYTES = 1024;

    private Machine() {
    }

    /** The numbers of the processors that may be used, ascending. */
    static List<Integer> processors() {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment mask = arena.allocate(MASK_BYTES, Long.BYTES);
            Errno.check("sched_getaffinity", Processes.schedGetaffinity(0, mask));
            return BitSet.valueOf(mask.toArray(ValueLayout.JAVA_BYTE)).stream().boxed().toList();
        }
    }

    /** As "1 of 4 processors". */
    static String hardware() {
        final int used = processors().size();
        try (Stream<String> lines = Files.lines(Path.of("/proc/cpuinfo"))) {
            final long all = lines.filter(line -> line.startsWith("processor")).count();
            return (used == all ? "" : used + " of ") + all + (all == 1 ? " CPU" : " CPUs");
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String software() {
        return "Linux " + System.getProperty("os.version") + ", JDK " + Runtime.version();
    }
}
