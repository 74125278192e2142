package org.gatun.natives.linux;

/** Sets the scheduling priority of the calling thread. Stateless and thread-safe. */
public final class ThreadPriority {
    private static final int LOWEST_REAL_TIME = 1;

    private ThreadPriority() {}

    /**
     * Lowers the calling thread to the lowest real-time priority. With the priority inherited from the engine thread,
     * the two would alternate in 100 ms time slices. It stays above ordinary processes, because a safepoint makes the
     * engine wait for every thread that runs Java code.
     */
    public static void lowerToBackground() {
        if (ProcessSyscalls.schedGetscheduler(0) == ProcessSyscalls.SCHED_RR) {
            ProcessSyscalls.schedSetscheduler(0, ProcessSyscalls.SCHED_RR, LOWEST_REAL_TIME);
        }
    }
}
