package org.gatun.ipc;

import org.gatun.ipc.api.CsError;
import org.gatun.natives.abi.LinuxAbi;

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
            case LinuxAbi.EBADF -> CsError.BAD_HANDLE;
            case LinuxAbi.ENOMEM -> CsError.NO_MEMORY;
            case LinuxAbi.ENOMSG, LinuxAbi.ENOBUFS, LinuxAbi.ETIMEDOUT, LinuxAbi.EAGAIN -> CsError.TRY_AGAIN;
            case LinuxAbi.EBADE -> CsError.FAILED_OPERATION;
            case LinuxAbi.ETIME -> CsError.TIMEOUT;
            case LinuxAbi.EINVAL -> CsError.INVALID_PARAM;
            case LinuxAbi.EBUSY -> CsError.BUSY;
            case LinuxAbi.EACCES -> CsError.ACCESS;
            case LinuxAbi.EOVERFLOW -> CsError.NAME_TOO_LONG;
            case LinuxAbi.EEXIST -> CsError.EXIST;
            case LinuxAbi.ENOSPC -> CsError.NO_SPACE;
            case LinuxAbi.EINTR -> CsError.INTERRUPT;
            case LinuxAbi.ENOENT, LinuxAbi.ENODEV -> CsError.NOT_EXIST;
            case LinuxAbi.ENOSYS, LinuxAbi.EOPNOTSUPP -> CsError.NOT_SUPPORTED;
            case LinuxAbi.EBADMSG -> CsError.MESSAGE_ERROR;
            case LinuxAbi.EMSGSIZE, LinuxAbi.E2BIG -> CsError.TOO_BIG;
            default -> CsError.LIBRARY;
        };
    }
}
