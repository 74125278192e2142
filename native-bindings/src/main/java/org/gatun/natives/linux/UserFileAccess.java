package org.gatun.natives.linux;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.link.CFunction;

/**
 * System calls that let a privileged process safely access a file named by a less privileged user: temporarily assuming
 * that user's file system ids, and confining path resolution to one directory. Calls return a value ≥ 0 or the negated
 * errno. May be called from any platform thread.
 */
public final class UserFileAccess {
    private static final int INVALID_ID = -1;

    private static final CFunction OPENAT2 = Libc.function("syscall");
    private static final CFunction UNLINKAT = Libc.function("unlinkat");
    private static final CFunction SETFSUID = Libc.function("setfsuid");
    private static final CFunction SETFSGID = Libc.function("setfsgid");

    private UserFileAccess() {}

    /**
     * Calls {@code openat2(2)}, for which glibc has no wrapper.
     *
     * @param resolve RESOLVE_* bits
     * @return a file descriptor, or -errno (EXDEV or ELOOP if the path violates a restriction, ENOSYS before Linux 5.6,
     *     or any error of {@code open(2)})
     */
    public static int openat2(final int directory, final String path, final int flags, final int resolve) {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment how = arena.allocate(LinuxAbi.SIZEOF_OPEN_HOW, 8);
            how.set(ValueLayout.JAVA_LONG, LinuxAbi.OPEN_HOW_FLAGS, flags);
            how.set(ValueLayout.JAVA_LONG, LinuxAbi.OPEN_HOW_RESOLVE, resolve);
            final long name = Libc.address(arena.allocateFrom(path));
            return (int)
                    Libc.result(OPENAT2.call(LinuxAbi.SYS_OPENAT2, directory, name, Libc.address(how), how.byteSize()));
        }
    }

    /**
     * Calls {@code unlinkat(2)}. Returns 0 or -errno (ENOENT, EACCES; EPERM for another user's file in a sticky
     * directory).
     */
    public static int unlinkat(final int directory, final String path) {
        try (Arena arena = Arena.ofConfined()) {
            return Libc.result((int) UNLINKAT.call(directory, Libc.address(arena.allocateFrom(path)), 0));
        }
    }

    /**
     * Sets the calling thread's file system user id with {@code setfsuid(2)}. Without CAP_SETUID, only the process's
     * own user is allowed. Disables core dumps until PR_SET_DUMPABLE is set again.
     *
     * @return true if the thread now has this id
     */
    public static boolean setfsuid(final int uid) {
        return set(SETFSUID, uid);
    }

    /** Same as {@link #setfsuid}, for the group id. The process's supplementary groups are unchanged. */
    public static boolean setfsgid(final int gid) {
        return set(SETFSGID, gid);
    }

    private static boolean set(final CFunction function, final int id) {
        final int before = (int) function.call(id);
        // The call returns the previous id whether or not it succeeded. Calling it with an invalid id reads the current
        // one.
        return before == id || (int) function.call(INVALID_ID) == id;
    }
}
