package org.gatun.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/** Assertions about what the calling thread allocates on the heap. */
public final class AllocationAssertions {
    private static final long COMPILED_NS = 30_000_000_000L;

    private AllocationAssertions() {}

    /** Repeats the work until one run allocates nothing. Allows 30 s, because C2 may have to compile it first. */
    public static void assertNoneOnceCompiled(final Runnable work) {
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        final long endNs = System.nanoTime() + COMPILED_NS;
        long allocated;
        do {
            final long before = threads.getCurrentThreadAllocatedBytes();
            work.run();
            allocated = threads.getCurrentThreadAllocatedBytes() - before;
        } while (allocated != 0 && System.nanoTime() - endNs < 0);
        assertEquals(0, allocated);
    }
}
