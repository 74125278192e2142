package org.gatun.ipc;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.gatun.natives.linux.Errno;

/** What the host lets this process have, read when the process starts. Stateless; any thread. */
final class HostLimits {
    /** Descriptors that the engine needs for itself: links, log files, what it reads. */
    private static final int OWN_DESCRIPTORS = 128;
    /** Mappings of a connection's three queues. */
    private static final int MAPPINGS = 9;
    private static final long MEMORY_SHARE = 4;
    private static final long KIB = 1024;
    private static final int READ_MAX = 4096;

    private HostLimits() {
    }

    /** How many descriptors clients may have. The Java VM has raised the soft limit to the hard one. */
    static int clientDescriptors() {
        final long descriptors = number("/proc/self/limits", "Max open files +(\\d+)", 1024);
        final long mappings = number("/proc/sys/vm/max_map_count", "(\\d+)", 65_530);
        return (int)Math.min(descriptors - Math.min(OWN_DESCRIPTORS, descriptors / 2), mappings / 2 / MAPPINGS);
    }

    /**
     * How many bytes may wait for clients: a quarter of the memory that the process can have, which is locked and
     * cannot be swapped.
     */
    static long eventMemory() {
        return Math.min(number("/proc/meminfo", "MemTotal: +(\\d+) kB", Long.MAX_VALUE / KIB) * KIB,
            groupMemory(Path.of("/proc/self/cgroup"), Path.of("/sys/fs/cgroup"))) / MEMORY_SHARE;
    }

    /**
     * The memory that the control groups of a process let it have: the least that its own and those around it have, of
     * either version.
     *
     * @param groups of the process, a line each: number, controllers, path
     * @param mounts where their file systems are. In a container that is its own group, and the paths may be the
     *     host's.
     */
    static long groupMemory(final Path groups, final Path mounts) {
        long least = Long.MAX_VALUE;
        try {
            for (final String line : Files.readAllLines(groups)) {
                final String[] parts = line.split(":", 3);
                if (parts[1].equals("memory")) {
                    least = Math.min(least, leastAround(mounts.resolve("memory"), parts[2], "memory.limit_in_bytes"));
                } else if (parts[1].isEmpty()) {
                    least = Math.min(least, leastAround(mounts, parts[2], "memory.max"));
                }
            }
        } catch (final IOException e) {
            // A kernel without control groups.
        }
        return least;
    }

    private static long leastAround(final Path top, final String group, final String file) {
        long least = Long.MAX_VALUE;
        for (Path directory = top.resolve(group.substring(1)); directory.startsWith(top);
            directory = directory.getParent()) {
            least = Math.min(least, number(directory.resolve(file).toString(), "(\\d+)", Long.MAX_VALUE));
        }
        return least;
    }

    private static long number(final String file, final String pattern, final long otherwise) {
        try (InputStream in = new FileInputStream(file)) {
            // In one piece: a file of /proc/sys ends at the second read.
            final byte[] bytes = new byte[READ_MAX];
            final Matcher matcher = Pattern.compile(pattern).matcher(new String(bytes, 0, Math.max(0, in.read(bytes)),
                StandardCharsets.US_ASCII));
            return matcher.find() ? Long.parseLong(matcher.group(1)) : otherwise;
        } catch (final IOException | NumberFormatException e) {
            // No /proc, or no limit.
            return otherwise;
        }
    }

    /**
     * What the administrator can do about an error of the kernel, to be put behind its name; empty if there is nothing.
     */
    static String remedy(final int errno) {
        return switch (errno) {
            case Errno.EMFILE -> "; raise the engine's open file limit (LimitNOFILE)";
            case Errno.ENFILE -> "; raise fs.file-max";
            case Errno.ENOSPC -> "; free up space in " + IpcEndpoint.SHARED_MEMORY;
            case Errno.ENOMEM, Errno.ENOBUFS -> "; the host is out of memory or memory mappings (vm.max_map_count)";
            default -> "";
        };
    }
}
