package org.gatun.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/**
 * Assertions about what the calling thread allocates on the heap. They require {@link DaemonJvmExtension}, because the
 * escape analysis of C2 would hide allocations that the daemon makes under C1.
 */
public final class AllocationAssertions {
    private static final long WARM_UP_NS = 10_000_000_000L;

    private AllocationAssertions() {}

    /** Asserts that the work allocates nothing after warm-up. */
    public static void assertNone(final Runnable work) {
        assertTrue(
                ManagementFactory.getRuntimeMXBean().getInputArguments().containsAll(DaemonJvmExtension.OPTIONS),
                "the test needs DaemonJvmExtension");
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        final long endNs = System.nanoTime() + WARM_UP_NS;
        long allocated;
        do {
            final long before = threads.getCurrentThreadAllocatedBytes();
            work.run();
            allocated = threads.getCurrentThreadAllocatedBytes() - before;
        } while (allocated > 0 && System.nanoTime() - endNs < 0);
        assertEquals(0, allocated, "allocated bytes");
    }
}
