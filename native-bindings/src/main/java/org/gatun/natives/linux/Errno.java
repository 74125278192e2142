package org.gatun.natives.linux;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.gatun.natives.link.CFunction;

/**
 * The messages for Linux error numbers.
 *
 * <p>Calls in this package return a value ≥ 0 or a negated error number such as {@code -LinuxAbi.EAGAIN}. Thread-safe.
 */
public final class Errno {
    private static final int TEXT_MAX = 256;
    /** The XSI variant of {@code strerror_r}, which always fills the buffer. The default GNU variant may not. */
    private static final CFunction STRERROR_R = Libc.function("__xpg_strerror_r");

    private Errno() {}

    /** Returns the message for an error number in the process's locale, from {@code strerror_r(3)}. */
    public static String strerror(final int errno) {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment text = arena.allocate(TEXT_MAX);
            STRERROR_R.call(errno, Libc.address(text), TEXT_MAX);
            return text.getString(0);
        }
    }

    /** Formats a failed call: a result of {@code -98} gives {@code "bind: Address already in use (errno=98)"}. */
    public static String describe(final String call, final long result) {
        final int errno = (int) -result;
        return call + ": " + strerror(errno) + " (errno=" + errno + ")";
    }

    /**
     * Checks the result of a call that is not expected to fail.
     *
     * @return the result, if it is ≥ 0
     * @throws LinuxException if the result is a negated errno
     */
    public static int check(final String call, final int result) {
        if (result < 0) {
            throw new LinuxException(call, -result);
        }
        return result;
    }
}
