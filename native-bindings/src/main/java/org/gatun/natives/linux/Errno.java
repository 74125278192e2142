package org.gatun.natives.linux;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.gatun.natives.link.CFunction;

/**
 * Linux error numbers (generic architecture table: x86-64, aarch64, riscv64) and their messages.
 *
 * <p>Calls in this package return a value ≥ 0 or the negated error number, such as {@code -Errno.EAGAIN}. Thread-safe.
 */
public final class Errno {
    public static final int EPERM = 1;
    public static final int ENOENT = 2;
    public static final int ESRCH = 3;
    public static final int EINTR = 4;
    public static final int EIO = 5;
    public static final int ENXIO = 6;
    public static final int E2BIG = 7;
    public static final int EBADF = 9;
    public static final int EAGAIN = 11;
    public static final int ENOMEM = 12;
    public static final int EACCES = 13;
    public static final int EFAULT = 14;
    public static final int EBUSY = 16;
    public static final int EEXIST = 17;
    public static final int ENODEV = 19;
    public static final int EISDIR = 21;
    public static final int EINVAL = 22;
    public static final int ENFILE = 23;
    public static final int EMFILE = 24;
    public static final int ENOSPC = 28;
    public static final int EPIPE = 32;
    public static final int ENAMETOOLONG = 36;
    public static final int ENOSYS = 38;
    public static final int ENOTEMPTY = 39;
    public static final int ENOMSG = 42;
    public static final int EBADMSG = 74;
    public static final int EOVERFLOW = 75;
    public static final int EMSGSIZE = 90;
    public static final int ENOPROTOOPT = 92;
    public static final int EOPNOTSUPP = 95;
    public static final int EAFNOSUPPORT = 97;
    public static final int EADDRINUSE = 98;
    public static final int EADDRNOTAVAIL = 99;
    public static final int ECONNABORTED = 103;
    public static final int ECONNRESET = 104;
    public static final int ENOBUFS = 105;
    public static final int ENOTCONN = 107;
    public static final int ETIMEDOUT = 110;
    public static final int ECONNREFUSED = 111;
    public static final int EHOSTDOWN = 112;
    public static final int ECANCELED = 125;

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
