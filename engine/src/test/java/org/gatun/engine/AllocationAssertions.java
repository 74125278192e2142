package org.gatun.engine;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.LongSupplier;

/**
 * Assertions about what the calling thread allocates on the heap. They require {@link DaemonJvmExtension}, because the
 * escape analysis of C2 would hide allocations that the daemon makes.
 */
public final class AllocationAssertions {
    /** The size of the object that the FFM linker allocates for each call that captures errno. */
    private static final int BYTES_PER_SYSTEM_CALL = 32;

    private static final long WARM_UP_NS = 10_000_000_000L;

    private AllocationAssertions() {}

    /** Asserts that the work allocates nothing after warm-up. */
    public static void assertNone(final Runnable work) {
        assertOnlyForSystemCalls(() -> {
            work.run();
            return 0;
        });
    }

    /**
     * Asserts that after warm-up the work allocates only the linker's object for each system call.
     *
     * @param work returns the number of system calls that it has made
     */
    public static void assertOnlyForSystemCalls(final LongSupplier work) {
        assertTrue(
                ManagementFactory.getRuntimeMXBean().getInputArguments().containsAll(DaemonJvmExtension.OPTIONS),
                "the test needs DaemonJvmExtension");
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        final long endNs = System.nanoTime() + WARM_UP_NS;
        long calls;
        long allocated;
        do {
            final long before = threads.getCurrentThreadAllocatedBytes();
            calls = work.getAsLong();
            allocated = threads.getCurrentThreadAllocatedBytes() - before;
        } while (allocated > calls * BYTES_PER_SYSTEM_CALL && System.nanoTime() - endNs < 0);
        assertTrue(allocated <= calls * BYTES_PER_SYSTEM_CALL, allocated + " bytes for " + calls + " system calls");
    }
}
