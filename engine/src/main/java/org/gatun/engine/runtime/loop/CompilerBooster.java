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
 * <p>The ring may also spin: it repeats a call for as long as a compiler has published the callee's code without marking it as
 * usable. If both share a CPU, only a turn at the ring's own priority ends that. A compiler is <i>starved</i> if it is runnable,
 * and has had no CPU time since the last check.
 *
 * <pre>
 *  from     at a check                           to
 *  any      starved by other processes           boosted: real-time, just below the ring
 *  any      starved by the engine's own threads  equal: the ring's priority, so that they take turns
 *  equal    has run                              boosted
 *  any      not runnable                         normal: the highest nice priority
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

    private enum Level {
        NORMAL,
        BOOSTED,
        EQUAL
    }

    private final int tid;
    private final int priority;
    /** Stays open, because descriptors may run out later. */
    private final RandomAccessFile stat;

    private final byte[] statPrefix = new byte[STAT_PREFIX_BYTES];
    private final SegmentView timespec = newTimespec();
    /** The thread's CPU time at the last check, or {@link #NOT_RUNNABLE}. */
    private long lastCpuNs = NOT_RUNNABLE;

    private Level level = Level.NORMAL;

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
     * @param priority the ring's real-time priority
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
            final SegmentView timespec = newTimespec();
            long lastOthersNs = Clock.processCpuNs(timespec);
            while (true) {
                LockSupport.parkNanos(INTERVAL_NS);
                long othersNs = Clock.processCpuNs(timespec);
                for (int i = 0; i < compilers.size(); i++) {
                    othersNs -= Clock.threadCpuNs(compilers.get(i), timespec);
                }
                for (int i = 0; i < boosters.size(); i++) {
                    boosters.get(i).check(othersNs - lastOthersNs);
                }
                lastOthersNs = othersNs;
            }
        } catch (final IOException e) {
            LOG.warn("Could not raise the priority of the JVM's threads: {}", e.getMessage());
        }
    }

    private static SegmentView newTimespec() {
        return new SegmentView(Arena.ofAuto().allocate(LinuxAbi.SIZEOF_TIMESPEC, Long.BYTES));
    }

    /** Takes the CPU time that the engine has used since the last check, without its compilers. */
    private void check(final long othersNs) throws IOException {
        final long cpuNs = isRunnable() ? Clock.threadCpuNs(tid, timespec) : NOT_RUNNABLE;
        final boolean isStarved = cpuNs == lastCpuNs;
        final boolean maySpin = othersNs > INTERVAL_NS / 2;
        final Level next;
        if (cpuNs < 0 || (level == Level.NORMAL && !isStarved)) {
            next = Level.NORMAL;
        } else {
            next = isStarved && maySpin ? Level.EQUAL : Level.BOOSTED;
        }
        if (next != level) {
            // The kernel keeps the nice value.
            switch (next) {
                case NORMAL -> ProcessSyscalls.schedSetscheduler(tid, LinuxAbi.SCHED_OTHER, 0);
                case BOOSTED -> ProcessSyscalls.schedSetscheduler(tid, LinuxAbi.SCHED_RR, priority - 1);
                case EQUAL -> ProcessSyscalls.schedSetscheduler(tid, LinuxAbi.SCHED_RR, priority);
            }
            level = next;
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
