package org.gatun.natives.linux;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.link.CFunction;

/**
 * Linux error numbers and their messages.
 *
 * <p>Calls in this package return a value ≥ 0 or the negated error number, such as {@code -Errno.EAGAIN}. Thread-safe.
 */
public final class Errno {
    public static final int EPERM = LinuxAbi.EPERM;
    public static final int ENOENT = LinuxAbi.ENOENT;
    public static final int ESRCH = LinuxAbi.ESRCH;
    public static final int EINTR = LinuxAbi.EINTR;
    public static final int EIO = LinuxAbi.EIO;
    public static final int E2BIG = LinuxAbi.E2BIG;
    public static final int EBADF = LinuxAbi.EBADF;
    public static final int EAGAIN = LinuxAbi.EAGAIN;
    public static final int ENOMEM = LinuxAbi.ENOMEM;
    public static final int EACCES = LinuxAbi.EACCES;
    public static final int EFAULT = LinuxAbi.EFAULT;
    public static final int EBUSY = LinuxAbi.EBUSY;
    public static final int EEXIST = LinuxAbi.EEXIST;
    public static final int ENODEV = LinuxAbi.ENODEV;
    public static final int EINVAL = LinuxAbi.EINVAL;
    public static final int ENFILE = LinuxAbi.ENFILE;
    public static final int EMFILE = LinuxAbi.EMFILE;
    public static final int ENOSPC = LinuxAbi.ENOSPC;
    public static final int EPIPE = LinuxAbi.EPIPE;
    public static final int ENAMETOOLONG = LinuxAbi.ENAMETOOLONG;
    public static final int ENOSYS = LinuxAbi.ENOSYS;
    public static final int ENOMSG = LinuxAbi.ENOMSG;
    public static final int EBADMSG = LinuxAbi.EBADMSG;
    public static final int EOVERFLOW = LinuxAbi.EOVERFLOW;
    public static final int EMSGSIZE = LinuxAbi.EMSGSIZE;
    public static final int EOPNOTSUPP = LinuxAbi.EOPNOTSUPP;
    public static final int EADDRINUSE = LinuxAbi.EADDRINUSE;
    public static final int ECONNABORTED = LinuxAbi.ECONNABORTED;
    public static final int ECONNRESET = LinuxAbi.ECONNRESET;
    public static final int ENOBUFS = LinuxAbi.ENOBUFS;
    public static final int ENOTCONN = LinuxAbi.ENOTCONN;
    public static final int ETIMEDOUT = LinuxAbi.ETIMEDOUT;
    public static final int ECONNREFUSED = LinuxAbi.ECONNREFUSED;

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
