package org.gatun.natives.linux;

import static org.gatun.natives.linux.Libc.C_LONG;

import java.lang.foreign.MemorySegment;
import org.gatun.natives.link.CFunction;

/**
 * Reads the kernel's clocks, for timestamps that are compared across processes. The engine itself uses
 * {@code System.nanoTime()}. Thread-safe.
 *
 * <p>{@code struct timespec} on 64-bit Linux: i64 seconds at offset 0, i64 nanoseconds at offset 8.
 */
public final class Clock {
    public static final int CLOCK_REALTIME = 0;
    public static final int CLOCK_MONOTONIC = 1;
    /** Size of {@code struct timespec}. */
    public static final int TIMESPEC_SIZE = 16;

    private static final long NANOS = 1_000_000_000L;
    private static final CFunction CLOCK_GETTIME = Libc.function("clock_gettime");

    private Clock() {}

    /** Writes a time of {@code nanos} ≥ 0 nanoseconds as a timespec. */
    public static void setTimespec(final MemorySegment timespec, final long offset, final long nanos) {
        timespec.set(C_LONG, offset, nanos / NANOS);
        timespec.set(C_LONG, offset + 8, nanos % NANOS);
    }

    /** Returns the value of a timespec in nanoseconds. */
    public static long nanos(final MemorySegment timespec, final long offset) {
        return timespec.get(C_LONG, offset) * NANOS + timespec.get(C_LONG, offset + 8);
    }

    /**
     * Calls {@code clock_gettime(2)}. Never blocks.
     *
     * @param timespec 16 bytes that receive the time
     * @return 0, or -EINVAL if there is no such clock
     */
    public static int clockGettime(final int clock, final MemorySegment timespec) {
        return Libc.result((int) CLOCK_GETTIME.call(clock, Libc.address(timespec)), timespec);
    }
}
