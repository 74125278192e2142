package org.gatun.natives.linux;

import java.lang.foreign.MemorySegment;
import org.gatun.natives.link.CFunction;

/**
 * Bindings for unnamed POSIX semaphores ({@code sem_overview(7)}), identified by the address of a {@code sem_t} (32
 * bytes on 64-bit Linux, 8-byte aligned). An invalid address crashes the JVM. Calls return 0 or the negated errno. Safe
 * for use by any thread of any process that maps the memory.
 */
public final class Semaphores {
    /** Size of {@code sem_t} with glibc on 64-bit machines. */
    public static final int SEM_SIZE = 32;

    private static final CFunction SEM_INIT = Libc.function("sem_init");
    private static final CFunction SEM_DESTROY = Libc.function("sem_destroy");
    private static final CFunction SEM_POST = Libc.function("sem_post");
    private static final CFunction SEM_WAIT = Libc.function("sem_wait");
    private static final CFunction SEM_TRYWAIT = Libc.function("sem_trywait");
    private static final CFunction SEM_TIMEDWAIT = Libc.function("sem_timedwait");
    private static final CFunction SEM_GETVALUE = Libc.function("sem_getvalue");

    private Semaphores() {}

    /** Calls {@code sem_init(3)}. Returns 0, or -EINVAL if the value exceeds 2,147,483,647. */
    public static int semInit(final long address, final boolean processShared, final int value) {
        return Libc.result((int) SEM_INIT.call(address, processShared ? 1 : 0, value));
    }

    /** Calls {@code sem_destroy(3)}. No thread may be waiting on the semaphore. Returns 0 on success. */
    public static int semDestroy(final long address) {
        return Libc.result((int) SEM_DESTROY.call(address));
    }

    /** Calls {@code sem_post(3)}. Never blocks. Returns 0 or -EOVERFLOW. */
    public static int semPost(final long address) {
        return Libc.result((int) SEM_POST.call(address));
    }

    /** Calls {@code sem_wait(3)}, which blocks indefinitely. Returns 0 or -EINTR. */
    public static int semWait(final long address) {
        return Libc.result((int) SEM_WAIT.call(address));
    }

    /** Calls {@code sem_trywait(3)}. Never blocks. Returns 0, or -EAGAIN if the count is 0. */
    public static int semTrywait(final long address) {
        return Libc.result((int) SEM_TRYWAIT.call(address));
    }

    /**
     * Calls {@code sem_timedwait(3)}, which blocks. Returns 0 or -errno (ETIMEDOUT, EINTR, EINVAL).
     *
     * @param deadline a timespec on CLOCK_REALTIME
     */
    public static int semTimedwait(final long address, final MemorySegment deadline) {
        return Libc.result((int) SEM_TIMEDWAIT.call(address, Libc.address(deadline)), deadline);
    }

    /**
     * Calls {@code sem_getvalue(3)}. Returns 0 on success.
     *
     * @param value 4 bytes that receive the count
     */
    public static int semGetvalue(final long address, final MemorySegment value) {
        return Libc.result((int) SEM_GETVALUE.call(address, Libc.address(value)), value);
    }
}
