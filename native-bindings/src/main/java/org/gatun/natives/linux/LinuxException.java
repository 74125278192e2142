package org.gatun.natives.linux;

/** Thrown when a system call or libc function fails unexpectedly. */
public final class LinuxException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int errno;

    public LinuxException(final String call, final int errno) {
        super(Errno.describe(call, -errno));
        this.errno = errno;
    }

    /** Returns the error number, which is positive. */
    public int errno() {
        return errno;
    }
}
