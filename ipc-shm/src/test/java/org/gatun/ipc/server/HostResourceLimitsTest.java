package org.gatun.ipc.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HostResourceLimitsTest {
    @TempDir
    private Path directory;

    /** A container may see the host's cgroup paths while its own cgroup is mounted at the root. */
    @ParameterizedTest
    @CsvSource(textBlock = """
        0::/system.slice/corosync.service               | system.slice/corosync.service/memory.max    | 1000
        0::/system.slice/corosync.service               | system.slice/memory.max                     | 1000
        0::/docker/1234                                 | memory.max                                  | 1000
        0::/system.slice/corosync.service               | other/memory.max                            | 9223372036854775807
        5:memory:/system.slice/corosync.service;0::/    | memory/system.slice/memory.limit_in_bytes   | 1000
        5:cpu,cpuacct:/system.slice;1:name=systemd:/a   | memory/system.slice/memory.limit_in_bytes   | 9223372036854775807
        """, delimiter = '|')
    void shouldReadCgroupMemoryLimit(final String groups, final String file, final long expected) throws IOException {
        final Path limit = directory.resolve(file);
        Files.createDirectories(limit.getParent());
        Files.writeString(limit, "1000\n");
        final Path group = Files.createDirectories(directory.resolve("system.slice/corosync.service"));
        if (!group.equals(limit.getParent())) {
            Files.writeString(group.resolve("memory.max"), "max\n");
        }
        final Path list = Files.writeString(directory.resolve("cgroup"), groups.replace(';', '\n') + "\n");
        assertEquals(expected, HostResourceLimits.cgroupMemoryLimit(list, directory));
        assertEquals(Long.MAX_VALUE, HostResourceLimits.cgroupMemoryLimit(directory.resolve("none"), directory));
    }
}
