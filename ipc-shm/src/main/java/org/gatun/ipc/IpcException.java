package org.gatun.ipc;

import org.gatun.ipc.api.CsError;
import org.gatun.natives.abi.Platform;
import org.gatun.natives.linux.Errno;

/** Thrown when a connection, a listening socket or one of their files cannot be created. */
public final class IpcException extends Exception {
    private static final long serialVersionUID = 1L;

    private final int errno;

    /**
     * Creates an exception for a failed IPC operation.
     *
     * @param what the operation that failed and its operand
     * @param result the negative errno of the operation
     */
    public IpcException(final String what, final int result) {
        super(Platform.hasNativeAccess() ? Errno.describe(what, result) : what + " (errno=" + -result + ")");
        this.errno = -result;
    }

    /**
     * Returns the result of an operation unless it is a negative errno.
     *
     * @param what the operation and its operand
     */
    public static long check(final String what, final long result) throws IpcException {
        if (result < 0) {
            throw new IpcException(what, (int) result);
        }
        return result;
    }

    /**
     * Returns the positive errno. EAGAIN means that the engine is not ready, EACCES that access is denied, and
     * ECONNREFUSED that no engine is listening.
     */
    public int errno() {
        return errno;
    }

    /** Returns the error code that the C libraries return for this failure. */
    public CsError error() {
        return CsErrorMapper.ofResult(-errno);
    }
}
