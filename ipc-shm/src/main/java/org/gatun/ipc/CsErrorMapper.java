package org.gatun.ipc;

import org.gatun.ipc.api.CsError;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Errno;

/**
 * Maps the results of IPC operations to corosync's {@code cs_error_t} codes. Source: corosync
 * {@code common_lib/error_conversion.c}.
 */
public final class CsErrorMapper {
    private CsErrorMapper() {}

    /** Returns the error code for a result, which is non-negative on success or a negative errno. */
    public static CsError ofResult(final int result) {
        if (result >= 0) {
            return CsError.OK;
        }
        return switch (-result) {
            case Errno.EBADF -> CsError.BAD_HANDLE;
            case Errno.ENOMEM -> CsError.NO_MEMORY;
            case Errno.ENOMSG, Errno.ENOBUFS, Errno.ETIMEDOUT, Errno.EAGAIN -> CsError.TRY_AGAIN;
            case LinuxAbi.EBADE -> CsError.FAILED_OPERATION;
            case LinuxAbi.ETIME -> CsError.TIMEOUT;
            case Errno.EINVAL -> CsError.INVALID_PARAM;
            case Errno.EBUSY -> CsError.BUSY;
            case Errno.EACCES -> CsError.ACCESS;
            case Errno.EOVERFLOW -> CsError.NAME_TOO_LONG;
            case Errno.EEXIST -> CsError.EXIST;
            case Errno.ENOSPC -> CsError.NO_SPACE;
            case Errno.EINTR -> CsError.INTERRUPT;
            case Errno.ENOENT, Errno.ENODEV -> CsError.NOT_EXIST;
            case Errno.ENOSYS, Errno.EOPNOTSUPP -> CsError.NOT_SUPPORTED;
            case Errno.EBADMSG -> CsError.MESSAGE_ERROR;
            case Errno.EMSGSIZE, Errno.E2BIG -> CsError.TOO_BIG;
            default -> CsError.LIBRARY;
        };
    }
}
