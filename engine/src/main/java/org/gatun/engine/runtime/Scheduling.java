package org.gatun.engine.runtime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.gatun.engine.config.SystemSettings;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.Memory;
import org.gatun.natives.linux.Processes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the engine's thread ahead of others and its memory in RAM, as far as the process may. */
final class Scheduling {
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");
    private static final Path CGROUPS = Path.of("/sys/fs/cgroup");
    /** Addresses and name of a file in {@code /proc/self/maps} that the process has to itself and can read. */
    private static final Pattern MAPPED_FILE =
        Pattern.compile("(\\p{XDigit}+)-(\\p{XDigit}+) r..p \\S+ \\S+ \\S+ +(/.*)");
    private static final int LOWEST_REAL_TIME = 1;
    private static final int NICE_MIN = 19;
    private static final int NICE_MAX = -20;

    private Scheduling() {
    }

    /**
     * Locks the process's memory, present and future, where it may lock all: once a limit is reached nothing more could
     * be mapped.
     */
    static void lockMemory() {
        final int limit = Processes.setrlimit(Processes.RLIMIT_MEMLOCK, Processes.RLIM_INFINITY);
        if (limit < 0) {
            LOG.warn("Could not increase RLIMIT_MEMLOCK, not locking memory: {}", Errno.describe("setrlimit", limit));
            return;
        }
        // Pages are locked as they are first used: a Java VM reserves far more than it uses.
        final int result = Memory.mlockall(Memory.MCL_CURRENT | Memory.MCL_FUTURE | Memory.MCL_ONFAULT);
        if (result < 0) {
            LOG.warn("Could not lock memory of process from being swapped: {}", Errno.describe("mlockall", result));
        }
    }

    /**
     * Locks the code of the process and the classes that are ready, those that it has not used yet, too: the disk that
     * they come from may hang when they are needed. Waits for that disk. The archive of all classes of the runtime is
     * left out, of which an engine uses little.
     */
    static void lockCode() {
        try (Stream<String> mappings = Files.lines(Path.of("/proc/self/maps"))) {
            mappings.map(MAPPED_FILE::matcher).filter(Matcher::matches)
                .filter(file -> !file.group(3).endsWith("/lib/modules")).forEach(file -> {
                final long address = Long.parseUnsignedLong(file.group(1), 16);
                final int result = Memory.mlock(address, Long.parseUnsignedLong(file.group(2), 16) - address);
                if (result < 0) {
                    LOG.debug("Could not lock {}: {}", file.group(3), Errno.describe("mlock", result));
                }
            });
        } catch (final IOException | UncheckedIOException e) {
            LOG.warn("Could not lock the process's code in memory: {}", e.getMessage());
        }
    }

    /**
     * Gives the calling thread the scheduling that the configuration asks for. Where real-time scheduling is refused,
     * it gets what comes next to it.
     */
    static void apply(final SystemSettings settings) {
        if (settings.moveToRootCgroup().equals("yes")) {
            moveToRootCgroup(CGROUPS);
        }
        if (settings.roundRobin()) {
            final int priority = Processes.schedGetPriorityMax(Processes.SCHED_RR);
            int result = Processes.schedSetscheduler(0, Processes.SCHED_RR, priority);
            // Kernels with CONFIG_RT_GROUP_SCHED refuse it in the groups that systemd makes.
            if (result < 0 && settings.moveToRootCgroup().equals("auto") && moveToRootCgroup(CGROUPS)) {
                result = Processes.schedSetscheduler(0, Processes.SCHED_RR, priority);
            }
            if (result < 0) {
                LOG.warn("Could not set SCHED_RR at priority {}: {}", priority,
                    Errno.describe("sched_setscheduler", result));
                setNice(NICE_MAX);
            } else {
                raiseMachineThreads(priority);
            }
        } else if (settings.priority() != null) {
            setNice(switch (settings.priority()) {
                case "max" -> NICE_MAX;
                case "min" -> NICE_MIN;
                default -> Integer.parseInt(settings.priority());
            });
        }
    }

    /**
     * Puts the calling thread behind the engine's, whose real-time priority it has from the thread that made it: both
     * would take turns of 100 ms. It stays ahead of ordinary processes, since the engine waits at a safepoint for every
     * thread that runs Java code.
     */
    static void stepBehindEngine() {
        if (Processes.schedGetscheduler(0) == Processes.SCHED_RR) {
            Processes.schedSetscheduler(0, Processes.SCHED_RR, LOWEST_REAL_TIME);
        }
    }

    private static void setNice(final int nice) {
        final int result = Processes.setpriority(Processes.PRIO_PROCESS, 0, nice);
        if (result < 0) {
            LOG.warn("Could not set priority {}: {}", nice, Errno.describe("setpriority", result));
        }
    }

    /**
     * Moves the process to the root of the processors' control groups, of version 1 or 2; whether it was moved.
     *
     * @param cgroups where systemd mounts them
     */
    static boolean moveToRootCgroup(final Path cgroups) {
        final Path version1 = cgroups.resolve("cpu");
        final Path root = Files.exists(version1.resolve("cpu.rt_runtime_us")) ? version1 : cgroups;
        try {
            // 0 is who writes.
            Files.writeString(root.resolve("cgroup.procs"), "0", StandardOpenOption.WRITE);
            return true;
        } catch (final NoSuchFileException e) {
            return false;
        } catch (final IOException e) {
            LOG.warn("Could not move to the root cgroup: {}", e.getMessage());
            return false;
        }
    }

    /**
     * Gives the threads of the Java VM that the engine waits for its own priority: on a busy host they would wait
     * behind every ordinary process, and the engine for them at a safepoint. The compilers are not among them: they
     * would keep clients off the processor.
     */
    private static void raiseMachineThreads(final int enginePriority) {
        final Path tasks = Path.of("/proc/self/task");
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(tasks)) {
            for (final Path thread : threads) {
                final String name = nameOf(thread);
                final int tid = Integer.parseInt(thread.getFileName().toString());
                if (name.startsWith("VM Thread") || name.startsWith("GC Thread")) {
                    Processes.schedSetscheduler(tid, Processes.SCHED_RR, enginePriority);
                }
            }
        } catch (final IOException | DirectoryIteratorException e) {
            LOG.warn("Could not raise the priority of the JVM's threads: {}", e.getMessage());
        }
    }

    private static String nameOf(final Path thread) {
        try {
            return Files.readString(thread.resolve("comm"));
        } catch (final IOException e) {
            // It has ended.
            return "";
        }
    }
}
