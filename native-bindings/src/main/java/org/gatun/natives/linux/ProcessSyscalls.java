package org.gatun.natives.linux;

import static org.gatun.natives.linux.Libc.C_INT;
import static org.gatun.natives.linux.Libc.C_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.link.CFunction;

/**
 * Bindings for process identity, user lookup, limits and scheduling. Calls return a value ≥ 0 or the negated errno.
 * Calls that affect only one thread are documented as such. Thread-safe.
 *
 * <p>There is no {@code fork}, because a JVM cannot run in a single-threaded child. A daemon is instead spawned by a
 * process that does not wait for it.
 */
public final class ProcessSyscalls {
    private static final int BUFFER_SIZE = 65_536;
    /** The same on x86-64 and aarch64. glibc has a wrapper only from 2.36. */
    private static final int SYS_PIDFD_OPEN = 434;

    private static final CFunction GETPID = Libc.function("getpid");
    private static final CFunction GETUID = Libc.function("getuid");
    private static final CFunction GETEUID = Libc.function("geteuid");
    private static final CFunction GETGID = Libc.function("getgid");
    private static final CFunction GETEGID = Libc.function("getegid");
    private static final CFunction KILL = Libc.function("kill");
    private static final CFunction PIDFD_OPEN = Libc.function("syscall");
    private static final CFunction GETPWNAM_R = Libc.function("getpwnam_r");
    private static final CFunction GETGRNAM_R = Libc.function("getgrnam_r");
    private static final CFunction PRCTL = Libc.function("prctl");
    private static final CFunction SCHED_SETSCHEDULER = Libc.function("sched_setscheduler");
    private static final CFunction SCHED_GET_PRIORITY_MAX = Libc.function("sched_get_priority_max");
    private static final CFunction SCHED_GETAFFINITY = Libc.function("sched_getaffinity");
    private static final CFunction SETPRIORITY = Libc.function("setpriority");
    private static final CFunction SETRLIMIT = Libc.function("setrlimit");
    private static final CFunction UMASK = Libc.function("umask");
    private static final CFunction SETNS = Libc.function("setns");

    private ProcessSyscalls() {}

    /** Returns the process id. */
    public static int getpid() {
        return (int) GETPID.call();
    }

    /** Returns the real user id. */
    public static int getuid() {
        return (int) GETUID.call();
    }

    /** Returns the effective user id. */
    public static int geteuid() {
        return (int) GETEUID.call();
    }

    /** Returns the real group id. */
    public static int getgid() {
        return (int) GETGID.call();
    }

    /** Returns the effective group id. */
    public static int getegid() {
        return (int) GETEGID.call();
    }

    /**
     * Calls {@code kill(2)}. Signal 0 only checks that the process exists. Returns 0 or -errno (ESRCH, EINVAL; EPERM,
     * which implies that the process exists).
     */
    public static int kill(final int pid, final int signal) {
        return Libc.result((int) KILL.call(pid, signal));
    }

    /** Calls {@code pidfd_open(2)}. Returns a descriptor that is readable once the process has exited, or -errno (ESRCH, ENOSYS). */
    public static int pidfdOpen(final int pid) {
        return Libc.result((int) PIDFD_OPEN.call(SYS_PIDFD_OPEN, pid, 0));
    }

    /**
     * Looks up a user name with {@code getpwnam_r(3)}, which reads files. Returns the unsigned 32-bit user id, or
     * -ENOENT if there is none.
     */
    public static long userId(final String name) {
        return lookUp(GETPWNAM_R, name, LinuxAbi.SIZEOF_PASSWD, LinuxAbi.PASSWD_PW_UID);
    }

    /**
     * Looks up a group name with {@code getgrnam_r(3)}, which reads files. Returns the unsigned 32-bit group id, or
     * -ENOENT if there is none.
     */
    public static long groupId(final String name) {
        return lookUp(GETGRNAM_R, name, LinuxAbi.SIZEOF_GROUP, LinuxAbi.GROUP_GR_GID);
    }

    /** Calls {@code prctl(2)}. Most options apply to the calling thread. Returns a value ≥ 0 or -errno (EINVAL). */
    public static int prctl(final int option, final long arg2, final long arg3, final long arg4, final long arg5) {
        return Libc.result((int) PRCTL.call(option, arg2, arg3, arg4, arg5));
    }

    /**
     * Sets the scheduling policy of one thread with {@code sched_setscheduler(2)}. Returns 0 or -errno (EPERM, EINVAL,
     * ESRCH).
     *
     * @param tid a kernel thread id, or 0 for the calling thread; never the whole process
     */
    public static int schedSetscheduler(final int tid, final int policy, final int priority) {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment param = arena.allocate(LinuxAbi.SIZEOF_SCHED_PARAM, Integer.BYTES);
            param.set(C_INT, LinuxAbi.SCHED_PARAM_SCHED_PRIORITY, priority);
            return Libc.result((int) SCHED_SETSCHEDULER.call(tid, policy, Libc.address(param)));
        }
    }

    /** Calls {@code sched_get_priority_max(2)}. Returns the highest priority (99 for SCHED_RR) or -EINVAL. */
    public static int schedGetPriorityMax(final int policy) {
        return Libc.result((int) SCHED_GET_PRIORITY_MAX.call(policy));
    }

    /**
     * Fills in a thread's CPU mask with {@code sched_getaffinity(2)}. Returns 0 or -errno (EINVAL if the mask is too
     * small).
     */
    public static int schedGetaffinity(final int tid, final MemorySegment mask) {
        return Libc.result((int) SCHED_GETAFFINITY.call(tid, mask.byteSize(), Libc.address(mask)), mask);
    }

    /**
     * Calls {@code setpriority(2)}. On Linux, PRIO_PROCESS refers to one thread. Returns 0 or -errno (EACCES, EPERM,
     * ESRCH).
     */
    public static int setpriority(final int which, final int who, final int priority) {
        return Libc.result((int) SETPRIORITY.call(which, who, priority));
    }

    /**
     * Calls {@code setrlimit(2)} for the whole process. Returns 0 or -errno (EINVAL; EPERM, as only root may raise the
     * hard limit).
     *
     * @param limit both the soft and the hard limit
     */
    public static int setrlimit(final int resource, final long limit) {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment limits = arena.allocate(LinuxAbi.SIZEOF_RLIMIT, Long.BYTES);
            limits.set(C_LONG, LinuxAbi.RLIMIT_RLIM_CUR, limit);
            limits.set(C_LONG, LinuxAbi.RLIMIT_RLIM_MAX, limit);
            return Libc.result((int) SETRLIMIT.call(resource, Libc.address(limits)));
        }
    }

    /** Sets the umask of the whole process and returns the previous one. */
    public static int umask(final int mask) {
        return (int) UMASK.call(mask);
    }

    /**
     * Moves only the calling platform thread to another namespace with {@code setns(2)}. Returns 0 or -errno (EINVAL,
     * EPERM, EBADF).
     */
    public static int setns(final int fd, final int type) {
        return Libc.result((int) SETNS.call(fd, type));
    }

    private static long lookUp(final CFunction function, final String name, final int entrySize, final int idOffset) {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment found = arena.allocate(8, 8);
            final MemorySegment entry = arena.allocate(entrySize, 8);
            final int errno = (int) function.call(
                    Libc.address(arena.allocateFrom(name)),
                    Libc.address(entry),
                    Libc.address(arena.allocate(BUFFER_SIZE)),
                    BUFFER_SIZE,
                    Libc.address(found));
            if (errno != 0) {
                return -errno;
            }
            return found.get(C_LONG, 0) == 0
                    ? -LinuxAbi.ENOENT
                    : Integer.toUnsignedLong(entry.get(ValueLayout.JAVA_INT, idOffset));
        }
    }
}
