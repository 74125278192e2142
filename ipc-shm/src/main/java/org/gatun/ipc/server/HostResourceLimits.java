package org.gatun.ipc.server;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.natives.abi.LinuxAbi;

/**
 * Reads the host's resource limits for this process at startup. Stateless and thread-safe.
 *
 * <p>The JDK's {@code OperatingSystemMXBean} is no substitute: with cgroup v2, it ignores the limits of a group's
 * ancestors, such as a systemd slice, and loading it delays the start.
 */
final class HostResourceLimits {
    /** File descriptors reserved for the engine itself: links, log files and files that it reads. */
    private static final int RESERVED_DESCRIPTORS = 128;
    /** Number of memory mappings for a connection's three queues. */
    private static final int MAPPINGS = 9;

    private static final long MEMORY_SHARE = 4;
    private static final long KIB = 1024;
    private static final int READ_MAX = 4096;

    private HostResourceLimits() {}

    /**
     * Returns the number of file descriptors available to clients. The JVM has already raised the soft limit to the
     * hard limit.
     */
    static int clientDescriptors() {
        final long descriptors = readNumber("/proc/self/limits", "Max open files +(\\d+)", 1024);
        final long mappings = readNumber("/proc/sys/vm/max_map_count", "(\\d+)", 65_530);
        return (int) Math.min(descriptors - Math.min(RESERVED_DESCRIPTORS, descriptors / 2), mappings / 2 / MAPPINGS);
    }

    /**
     * Returns the limit for events queued for slow clients, in bytes: a quarter of the memory available to the process,
     * because its memory is locked and cannot be swapped.
     */
    static long eventMemory() {
        return Math.min(
                        readNumber("/proc/meminfo", "MemTotal: +(\\d+) kB", Long.MAX_VALUE / KIB) * KIB,
                        cgroupMemoryLimit(Path.of("/proc/self/cgroup"), Path.of("/sys/fs/cgroup")))
                / MEMORY_SHARE;
    }

    /**
     * Returns the cgroup memory limit of a process in bytes: the lowest limit of its cgroup and that group's ancestors,
     * for cgroup v1 or v2.
     *
     * @param groups the file that lists the process's cgroups, one per line: id, controllers, path
     * @param mounts the cgroup mount point. In a container this is the container's own group, while the listed paths
     *     may be the host's.
     */
    static long cgroupMemoryLimit(final Path groups, final Path mounts) {
        long least = Long.MAX_VALUE;
        try {
            for (final String line : Files.readAllLines(groups)) {
                final String[] parts = line.split(":", 3);
                if (parts[1].equals("memory")) {
                    least = Math.min(
                            least, lowestLimitInHierarchy(mounts.resolve("memory"), parts[2], "memory.limit_in_bytes"));
                } else if (parts[1].isEmpty()) {
                    least = Math.min(least, lowestLimitInHierarchy(mounts, parts[2], "memory.max"));
                }
            }
        } catch (final IOException e) {
            // The kernel has no cgroup support.
        }
        return least;
    }

    private static long lowestLimitInHierarchy(final Path top, final String group, final String file) {
        long least = Long.MAX_VALUE;
        for (Path directory = top.resolve(group.substring(1));
                directory.startsWith(top);
                directory = directory.getParent()) {
            least = Math.min(least, readNumber(directory.resolve(file).toString(), "(\\d+)", Long.MAX_VALUE));
        }
        return least;
    }

    private static long readNumber(final String file, final String pattern, final long defaultValue) {
        try (InputStream in = new FileInputStream(file)) {
            // Use a single read: a second read of a /proc/sys file returns EOF.
            final byte[] bytes = new byte[READ_MAX];
            final Matcher matcher = Pattern.compile(pattern)
                    .matcher(new String(bytes, 0, Math.max(0, in.read(bytes)), StandardCharsets.US_ASCII));
            return matcher.find() ? Long.parseLong(matcher.group(1)) : defaultValue;
        } catch (final IOException | NumberFormatException e) {
            // /proc is not mounted, or the value is unlimited.
            return defaultValue;
        }
    }

    /** Returns advice to append to the description of an errno, or an empty string if there is none. */
    static String remedy(final int errno) {
        return switch (errno) {
            case LinuxAbi.EMFILE -> "; raise the engine's open file limit (LimitNOFILE)";
            case LinuxAbi.ENFILE -> "; raise fs.file-max";
            case LinuxAbi.ENOSPC -> "; free up space in " + IpcEndpoint.SHARED_MEMORY;
            case LinuxAbi.ENOMEM, LinuxAbi.ENOBUFS ->
                "; the host is out of memory or memory mappings (vm.max_map_count)";
            default -> "";
        };
    }
}
