package org.gatun.natives.linux;

import static org.gatun.natives.linux.Libc.C_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.link.CFunction;
import org.gatun.natives.memory.SegmentView;

/** Reads CPU clocks, and converts times to the formats of libc. Thread-safe. */
public final class Clock {
    private static final long NANOS = 1_000_000_000L;

    /** The low bits of a thread's CPU clock id: CPUCLOCK_PERTHREAD_MASK and CPUCLOCK_SCHED of Linux's posix-timers_types.h. */
    private static final int THREAD_CPU_CLOCK = 6;

    private static final int CLOCK_PROCESS_CPUTIME_ID = 2;

    private static final CFunction CLOCK_GETTIME = Libc.function("clock_gettime");
    private static final CFunction CTIME_R = Libc.function("ctime_r");
    private static final CFunction LOCALTIME_R = Libc.function("localtime_r");
    private static final CFunction TIMEGM = Libc.function("timegm");
    /** More than the bytes of a {@code struct tm}, whose fields only libc reads. */
    private static final int TM_CAPACITY = 128;
    /** The buffer size that POSIX requires for {@code ctime_r}, in bytes. */
    private static final int CTIME_SIZE = 26;

    private Clock() {}

    /** Writes a time of {@code nanos} ≥ 0 nanoseconds as a timespec. */
    public static void setTimespec(final SegmentView timespec, final long nanos) {
        timespec.putLong(LinuxAbi.TIMESPEC_TV_SEC, nanos / NANOS);
        timespec.putLong(LinuxAbi.TIMESPEC_TV_NSEC, nanos % NANOS);
    }

    /**
     * Returns the CPU time of a thread of this process in nanoseconds, or -errno (EINVAL if there is no such thread).
     *
     * @param tid a kernel thread id
     * @param timespec a 16-byte scratch buffer
     */
    public static long threadCpuNs(final int tid, final SegmentView timespec) {
        return cpuNs(~tid << 3 | THREAD_CPU_CLOCK, timespec);
    }

    /** Returns the CPU time of all threads of this process in nanoseconds, given a 16-byte scratch buffer. */
    public static long processCpuNs(final SegmentView timespec) {
        return cpuNs(CLOCK_PROCESS_CPUTIME_ID, timespec);
    }

    private static long cpuNs(final int clock, final SegmentView timespec) {
        final long address = timespec.address(0, LinuxAbi.SIZEOF_TIMESPEC);
        final int result = Libc.result((int) CLOCK_GETTIME.callRepeatable(clock, address, 0, 0), timespec);
        return result < 0
                ? result
                : timespec.getLong(LinuxAbi.TIMESPEC_TV_SEC) * NANOS + timespec.getLong(LinuxAbi.TIMESPEC_TV_NSEC);
    }

    /**
     * Returns the local time according to libc, as other programs log it. The JDK takes the zone's name from a link, which need not
     * match the file's content. May read the time zone file.
     */
    public static LocalDateTime localTime(final Instant at) {
        try (Arena arena = Arena.ofConfined()) {
            final long tm = LOCALTIME_R.call(
                    arena.allocateFrom(C_LONG, at.getEpochSecond()).address(),
                    arena.allocate(TM_CAPACITY, Long.BYTES).address());
            return LocalDateTime.ofEpochSecond(
                    tm == 0 ? at.getEpochSecond() : TIMEGM.call(tm), at.getNano(), ZoneOffset.UTC);
        }
    }

    /**
     * Formats seconds since the epoch as local time with {@code ctime(3)}, without the newline. May read the time zone
     * file, but does not load the JDK's time zone and locale data.
     *
     * @throws IllegalArgumentException if the year has more than four digits
     */
    public static String ctime(final long seconds) {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment text = arena.allocate(CTIME_SIZE);
            if (CTIME_R.call(arena.allocateFrom(C_LONG, seconds).address(), text.address()) == 0) {
                throw new IllegalArgumentException("the time is out of range: seconds=" + seconds);
            }
            return text.getString(0).stripTrailing();
        }
    }
}
