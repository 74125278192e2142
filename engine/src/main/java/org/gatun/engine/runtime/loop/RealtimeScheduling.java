package org.gatun.engine.runtime.loop;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.gatun.engine.config.model.SystemSettings;
import org.gatun.engine.config.parser.TextFiles;
import org.gatun.engine.log.Loggers;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.MemorySyscalls;
import org.gatun.natives.linux.ProcessSyscalls;
import org.slf4j.Logger;

/** Sets the engine's thread priorities and locks its memory, as far as the process's privileges allow. */
public final class RealtimeScheduling {
    private static final Logger LOG = Loggers.get("MAIN");
    private static final Path CGROUPS = Path.of("/sys/fs/cgroup");
    static final Path THREADS = Path.of("/proc/self/task");
    /** Matches the start of the module image or a private, readable file mapping in {@code /proc/self/maps}, with its range and path. */
    private static final Pattern MAPPED_FILE =
            Pattern.compile("(\\p{XDigit}+)-(\\p{XDigit}+) r..(?:p|s(?= 0+ .*/lib/modules)) \\S+ \\S+ \\S+ +(/.*)");

    /** The length of the start of the module image that has the modules which the ring thread can use. */
    private static final long MODULES_LOCKED = Long.getLong("gatun.modules.locked", Long.MAX_VALUE);

    private static final int NICE_MIN = 19;
    private static final int NICE_MAX = -20;

    private RealtimeScheduling() {}

    /**
     * Locks all current and future memory, but only if RLIMIT_MEMLOCK can be made unlimited. Otherwise mappings would
     * fail once the limit is reached.
     */
    public static void lockMemory() {
        final int limit = ProcessSyscalls.setrlimit(LinuxAbi.RLIMIT_MEMLOCK, LinuxAbi.RLIM_INFINITY);
        if (limit < 0) {
            LOG.warn("Could not increase RLIMIT_MEMLOCK, not locking memory: {}", Errno.describe("setrlimit", limit));
            return;
        }
        // Lock pages on first use, because a JVM reserves far more than it touches.
        final int result = MemorySyscalls.mlockall(LinuxAbi.MCL_CURRENT | LinuxAbi.MCL_FUTURE | LinuxAbi.MCL_ONFAULT);
        if (result < 0) {
            LOG.warn("Could not lock memory of process from being swapped: {}", Errno.describe("mlockall", result));
        }
    }

    /**
     * Faults in and locks the mapped code and precompiled classes, even unused ones, because the disk may hang when
     * they are needed. Blocks on disk I/O. That includes the JDK's classes, in its module image.
     */
    public static void lockCode() {
        try (Stream<String> mappings = Files.lines(Path.of("/proc/self/maps"))) {
            mappings.map(MAPPED_FILE::matcher).filter(Matcher::matches).forEach(file -> {
                final long address = Long.parseUnsignedLong(file.group(1), 16);
                final long length = Long.parseUnsignedLong(file.group(2), 16) - address;
                final boolean isModuleImage = file.group(3).endsWith("/lib/modules");
                final int result =
                        MemorySyscalls.mlock(address, isModuleImage ? Math.min(length, MODULES_LOCKED) : length);
                if (result < 0) {
                    LOG.debug("Could not lock {}: {}", file.group(3), Errno.describe("mlock", result));
                }
            });
        } catch (final IOException | UncheckedIOException e) {
            LOG.warn("Cannot read /proc/self/maps, so the process's code is not locked in memory: {}", e.getMessage());
        }
    }

    /**
     * Applies the configured scheduling policy to all threads of the process; later ones inherit it. If real-time
     * scheduling is denied, falls back to the highest nice priority.
     *
     * <p>No thread may have a lower priority than the ring's: at a safepoint the ring waits for the JVM's own threads, and
     * for every thread that runs Java code. Only the compiler threads get the highest nice priority instead of a real-time
     * one, because they work for seconds without a pause and would starve the clients. {@link CompilerBooster} raises
     * their priority if they are starved themselves.
     */
    public static void apply(final SystemSettings settings) {
        if (settings.moveToRootCgroup().equals("yes")) {
            moveToRootCgroup(CGROUPS);
        }
        if (settings.roundRobin()) {
            final int priority = ProcessSyscalls.schedGetPriorityMax(LinuxAbi.SCHED_RR);
            int result = ProcessSyscalls.schedSetscheduler(0, LinuxAbi.SCHED_RR, priority);
            // Kernels with CONFIG_RT_GROUP_SCHED deny real-time scheduling in systemd's cgroups.
            if (result < 0 && settings.moveToRootCgroup().equals("auto") && moveToRootCgroup(CGROUPS)) {
                result = ProcessSyscalls.schedSetscheduler(0, LinuxAbi.SCHED_RR, priority);
            }
            if (result < 0) {
                LOG.warn(
                        "Could not set SCHED_RR at priority {}: {}",
                        priority,
                        Errno.describe("sched_setscheduler", result));
                setNice(NICE_MAX);
            } else {
                final List<Integer> compilers = new ArrayList<>();
                forEachThread(tid -> {
                    // The kernel keeps the first 15 bytes of a name. A thread that has exited has none.
                    final String name = TextFiles.readOrEmpty(THREADS.resolve(tid + "/comm"));
                    if (name.contains("CompilerThre")) {
                        ProcessSyscalls.setpriority(LinuxAbi.PRIO_PROCESS, tid, NICE_MAX);
                        compilers.add(tid);
                    } else {
                        ProcessSyscalls.schedSetscheduler(tid, LinuxAbi.SCHED_RR, priority);
                    }
                });
                CompilerBooster.start(compilers, priority);
            }
        } else if (settings.priority() != null) {
            setNice(
                    switch (settings.priority()) {
                        case "max" -> NICE_MAX;
                        case "min" -> NICE_MIN;
                        default -> Integer.parseInt(settings.priority());
                    });
        }
    }

    private static void setNice(final int nice) {
        final int result = ProcessSyscalls.setpriority(LinuxAbi.PRIO_PROCESS, 0, nice);
        if (result < 0) {
            LOG.warn("Could not set priority {}: {}", nice, Errno.describe("setpriority", result));
        } else {
            forEachThread(tid -> ProcessSyscalls.setpriority(LinuxAbi.PRIO_PROCESS, tid, nice));
        }
    }

    /**
     * Moves the process to the root CPU cgroup, in cgroup v1 or v2.
     *
     * @param cgroups the cgroup mount point
     * @return whether the process was moved
     */
    static boolean moveToRootCgroup(final Path cgroups) {
        final Path version1 = cgroups.resolve("cpu");
        final Path root = Files.exists(version1.resolve("cpu.rt_runtime_us")) ? version1 : cgroups;
        try {
            // Pid 0 means the writing process.
            Files.writeString(root.resolve("cgroup.procs"), "0", StandardOpenOption.WRITE);
            return true;
        } catch (final NoSuchFileException e) {
            return false;
        } catch (final IOException e) {
            LOG.warn("Could not move to the root cgroup: {}", e.getMessage());
            return false;
        }
    }

    /** Calls the action with the kernel id of each thread of the process. */
    private static void forEachThread(final IntConsumer action) {
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(THREADS)) {
            for (final Path thread : threads) {
                action.accept(Integer.parseInt(thread.getFileName().toString()));
            }
        } catch (final IOException | DirectoryIteratorException e) {
            LOG.warn("Could not raise the priority of the JVM's threads: {}", e.getMessage());
        }
    }
}
