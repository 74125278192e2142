package org.gatun.natives.linux;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.link.CFunction;

/**
 * Bindings for mapping and locking memory by raw address. The owner of a mapping unmaps it, after which no segment over
 * it may be used; the JVM cannot detect such use. Calls return a value ≥ 0 or the negated errno. Thread-safe.
 */
public final class MemorySyscalls {
    private static final CFunction MMAP = Libc.function("mmap");
    private static final CFunction MUNMAP = Libc.function("munmap");
    private static final CFunction MLOCK = Libc.function("mlock");
    private static final CFunction MLOCKALL = Libc.function("mlockall");
    private static final CFunction GETPAGESIZE = Libc.function("getpagesize");

    private MemorySyscalls() {}

    /** Returns the page size in bytes, from {@code getpagesize(2)}. */
    public static int pageSize() {
        return (int) GETPAGESIZE.call();
    }

    /**
     * Calls {@code mmap(2)}. May block while memory is reclaimed.
     *
     * @param address 0, or with MAP_FIXED the address whose current mapping is replaced
     * @return the address of the mapping, or -errno (EACCES, EINVAL, ENOMEM)
     */
    public static long mmap(
            final long address,
            final long length,
            final int protection,
            final int flags,
            final int fd,
            final long offset) {
        return Libc.result(MMAP.call(address, length, protection, flags, fd, offset));
    }

    /** Calls {@code munmap(2)}. Returns 0 or -EINVAL. */
    public static int munmap(final long address, final long length) {
        return Libc.result((int) MUNMAP.call(address, length));
    }

    /**
     * Maps private, zeroed memory whose pages are allocated on first use.
     *
     * @param arena unmaps the memory when it is closed
     * @throws LinuxException if the address space or the commit limit is exhausted
     */
    @SuppressWarnings("restricted")
    public static MemorySegment mapAnonymous(final Arena arena, final long length) {
        final long address = mmap(
                0,
                length,
                LinuxAbi.PROT_READ | LinuxAbi.PROT_WRITE,
                LinuxAbi.MAP_PRIVATE | LinuxAbi.MAP_ANONYMOUS,
                -1,
                0);
        Errno.check("mmap", (int) Math.min(0, address));
        return segment(address, length).reinterpret(arena, mapping -> munmap(address, length));
    }

    /** Returns a segment over a mapping made by {@link #mmap}. Any thread may use it until the owner unmaps it. */
    public static MemorySegment segment(final long address, final long length) {
        return Libc.sized(MemorySegment.ofAddress(address), length);
    }

    /**
     * Calls {@code mlock(2)}, which faults the pages in and may block on disk I/O. Returns 0 or -errno (EPERM, EAGAIN;
     * ENOMEM if over the limit or not mapped).
     */
    public static int mlock(final long address, final long length) {
        return Libc.result((int) MLOCK.call(address, length));
    }

    /**
     * Calls {@code mlockall(2)}, which is slow because it faults in every page of the process. Returns 0 or -errno
     * (EPERM, EINVAL; ENOMEM if over the limit).
     */
    public static int mlockall(final int flags) {
        return Libc.result((int) MLOCKALL.call(flags));
    }
}
