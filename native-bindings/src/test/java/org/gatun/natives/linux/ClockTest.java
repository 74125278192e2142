package org.gatun.natives.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.memory.SegmentView;
import org.junit.jupiter.api.Test;

class ClockTest {
    @Test
    void shouldWriteTimespec() {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment time = arena.allocate(LinuxAbi.SIZEOF_TIMESPEC, 8);

            Clock.setTimespec(new SegmentView(time), 3_000_000_004L);
            assertEquals(3, time.get(Libc.C_LONG, LinuxAbi.TIMESPEC_TV_SEC));
            assertEquals(4, time.get(Libc.C_LONG, LinuxAbi.TIMESPEC_TV_NSEC));
        }
    }

    @Test
    void shouldFormatLocalTime() {
        final Instant time = Instant.parse("2026-07-04T12:00:09Z");
        assertEquals(
                DateTimeFormatter.ofPattern("EEE MMM ppd HH:mm:ss yyyy", Locale.ROOT)
                        .format(time.atZone(ZoneId.systemDefault())),
                Clock.ctime(time.getEpochSecond()));
        assertEquals(time.atZone(ZoneId.systemDefault()).toLocalDateTime(), Clock.localTime(time));
        assertThrows(IllegalArgumentException.class, () -> Clock.ctime(Long.MAX_VALUE));
    }

    @Test
    void shouldReadTheCpuTimeOfAThread() throws IOException {
        final int tid = Integer.parseInt(Files.readSymbolicLink(Path.of("/proc/thread-self"))
                .getFileName()
                .toString());
        final SegmentView timespec = new SegmentView(Arena.ofAuto().allocate(LinuxAbi.SIZEOF_TIMESPEC, Long.BYTES));
        final long startNs = System.nanoTime();
        final long firstNs = Clock.threadCpuNs(tid, timespec);
        final long usedNs = Clock.threadCpuNs(tid, timespec) - firstNs;
        assertTrue(firstNs > 0 && usedNs > 0 && usedNs <= System.nanoTime() - startNs, firstNs + " " + usedNs);
        assertTrue(Clock.processCpuNs(timespec) > firstNs + usedNs);
        // Process 1 is not a thread of this one.
        assertEquals(-LinuxAbi.EINVAL, Clock.threadCpuNs(1, timespec));
    }
}
