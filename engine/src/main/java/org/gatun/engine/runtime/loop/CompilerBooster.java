package org.gatun.engine.runtime.loop;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.gatun.engine.log.Loggers;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Clock;
import org.gatun.natives.linux.ProcessSyscalls;
import org.gatun.natives.memory.SegmentView;
import org.slf4j.Logger;

/**
 * Ends the priority inversion between the ring thread and a JIT compiler thread. The ring waits for a compiler that holds
 * one of the JVM's locks, or has not reached a safepoint. If real-time processes occupy all CPUs of the engine, that wait
 * would last for seconds.
 *
 * <pre>
 *  from     at a check                                              to
 *  normal   runnable, and no CPU time since the last such check     boosted: real-time, just below the ring
 *  boosted  not runnable                                            normal: the highest nice priority
 * </pre>
 *
 * A boost begins only if ordinary processes had no CPU either, and lasts until the compiler's queue is empty. One instance watches one compiler
 * thread. Confined to the booster's own thread; does not allocate while the state stays the same.
 */
final class CompilerBooster {
    private static final Logger LOG = Loggers.get("MAIN");
    /** An inversion lasts up to twice this time. Load without real-time priority starves no compiler for that long. */
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** The start of {@code /proc/PID/stat} is the id, the name in parentheses and the state; see proc_pid_stat(5). */
    private static final int STAT_PREFIX_BYTES = 32;

    private static final long NOT_RUNNABLE = -1;

    private final int tid;
    private final int priority;
    /** Stays open, because descriptors may run out later. */
    private final RandomAccessFile stat;

    private final byte[] statPrefix = new byte[STAT_PREFIX_BYTES];
    private final SegmentView timespec = new SegmentView(Arena.ofAuto().allocate(LinuxAbi.SIZEOF_TIMESPEC, Long.BYTES));
    /** The thread's CPU time at the last check, or {@link #NOT_RUNNABLE}. */
    private long lastCpuNs = NOT_RUNNABLE;

    private boolean isBoosted;

    private CompilerBooster(final int tid, final int priority) throws IOException {
        this.tid = tid;
        this.priority = priority;
        stat = new RandomAccessFile(
                RealtimeScheduling.THREADS.resolve(tid + "/stat").toFile(), "r");
    }

    /**
     * Starts the booster's thread, which inherits the caller's priority.
     *
     * @param compilers the kernel ids of the compiler threads, which must not exit
     * @param priority their real-time priority during a boost
     */
    static void start(final List<Integer> compilers, final int priority) {
        Thread.ofPlatform().name("compiler-boost").daemon().start(() -> run(compilers, priority));
    }

    private static void run(final List<Integer> compilers, final int priority) {
        try {
            final List<CompilerBooster> boosters = new ArrayList<>();
            for (final int tid : compilers) {
                boosters.add(new CompilerBooster(tid, priority));
            }
            while (true) {
                LockSupport.parkNanos(INTERVAL_NS);
                for (int i = 0; i < boosters.size(); i++) {
                    boosters.get(i).check();
                }
            }
        } catch (final IOException e) {
            LOG.warn("Could not raise the priority of the JVM's threads: {}", e.getMessage());
        }
    }

    private void check() throws IOException {
        final long cpuNs = isRunnable() ? Clock.threadCpuNs(tid, timespec) : NOT_RUNNABLE;
        final boolean needsBoost = cpuNs >= 0 && (isBoosted || cpuNs == lastCpuNs);
        if (needsBoost != isBoosted) {
            // The kernel keeps the nice value.
            ProcessSyscalls.schedSetscheduler(
                    tid, needsBoost ? LinuxAbi.SCHED_RR : LinuxAbi.SCHED_OTHER, needsBoost ? priority : 0);
            isBoosted = needsBoost;
        }
        lastCpuNs = cpuNs;
    }

    private boolean isRunnable() throws IOException {
        stat.seek(0);
        stat.readFully(statPrefix);
        int nameEnd = 0;
        while (statPrefix[nameEnd] != ')') {
            nameEnd++;
        }
        return statPrefix[nameEnd + 2] == 'R';
    }
}
