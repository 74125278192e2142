package org.gatun.test.engines;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.gatun.test.hosts.CommandRunner;

/** Reads the resource usage of a process. Stateless. */
public final class ProcessUsage {
    /** The JVM option that {@link #mallocForCode} needs. */
    public static final String TRACK_NATIVE_MEMORY = "-XX:NativeMemoryTracking=summary";

    private static final String TRANSIENT = "(C[12] CompilerThre|precompiler|process reaper ?)\n";
    private static final Pattern HISTOGRAM_SUM = Pattern.compile("(?m)^Total +\\d+ +(\\d+)$");
    /** An element of malloc_info(3). */
    private static final Pattern MALLOC_TOTAL = Pattern.compile("type=\"(\\w+)\"[^>]* size=\"(\\d+)\"");

    private static final Pattern CODE_MALLOC = Pattern.compile("malloc=(\\d+)KB tag=Code\\b");

    private ProcessUsage() {}

    /** Returns the total CPU time of all its threads, in milliseconds. */
    public static double cpuMs(final long pid) {
        return ProcessHandle.of(pid)
                .flatMap(process -> process.info().totalCpuDuration())
                .orElseThrow()
                .toMillis();
    }

    /** Runs a diagnostic command in a JVM, and returns its output. */
    public static String jcmd(final long pid, final String command) {
        return CommandRunner.run(
                        Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(), Long.toString(pid), command)
                .orThrow()
                .output();
    }

    /** Returns the number of IPv4 UDP datagrams sent so far in the network namespace of a process. */
    public static long datagramsSent(final long pid) {
        try {
            final List<List<String>> udp =
                    Files.readAllLines(Path.of("/proc", Long.toString(pid), "net", "snmp")).stream()
                            .filter(line -> line.startsWith("Udp: "))
                            .map(line -> List.of(line.split(" ", -1)))
                            .toList();
            return Long.parseLong(udp.getLast().get(udp.getFirst().indexOf("OutDatagrams")));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the resident memory in KiB. */
    public static long residentKib(final long pid) {
        try {
            return Files.readAllLines(Path.of("/proc", Long.toString(pid), "status")).stream()
                    .filter(line -> line.startsWith("VmRSS:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")))
                    .findFirst()
                    .orElseThrow(() -> new IllegalStateException("no VmRSS: pid=" + pid));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the number of open file descriptors. */
    public static int descriptors(final long pid) {
        return Path.of("/proc", Long.toString(pid), "fd").toFile().list().length;
    }

    /** Returns the number of threads, except for the JVM's compiler threads and process reaper, which exit when idle. */
    public static long threads(final long pid) {
        return Stream.of(Path.of("/proc", Long.toString(pid), "task").toFile().list())
                .map(task -> text(pid, "task/" + task + "/comm"))
                .filter(name -> !name.isEmpty() && !name.matches(TRANSIENT))
                .count();
    }

    /** Returns the number of memory mappings of the files of IPC connections. */
    public static long queueMappings(final long pid) {
        return text(pid, "maps")
                .lines()
                .filter(line -> line.matches(".*/qb-\\d+-\\d+-.*"))
                .count();
    }

    /** Returns the content of a file in /proc/PID, or an empty string if its thread has exited. */
    public static String text(final long pid, final String file) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(pid), file));
        } catch (final NoSuchFileException e) {
            return "";
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the size of a JVM's live objects after a full GC, in bytes. */
    public static long liveHeap(final long pid) {
        return number(HISTOGRAM_SUM, jcmd(pid, "GC.class_histogram"));
    }

    /** Returns how many objects of a class, given by its binary name, survive a full GC of a JVM. */
    public static long liveInstances(final long pid, final String className) {
        final Matcher row = Pattern.compile("(?m)^ *\\d+: +(\\d+) +\\d+ +" + Pattern.quote(className) + "$")
                .matcher(jcmd(pid, "GC.class_histogram"));
        return row.find() ? Long.parseLong(row.group(1)) : 0;
    }

    /** Returns the bytes of {@link #mallocInUse} that describe compiled methods. */
    public static long mallocForCode(final long pid) {
        return 1024 * number(CODE_MALLOC, jcmd(pid, "VM.native_memory"));
    }

    private static long number(final Pattern pattern, final String output) {
        final Matcher matcher = pattern.matcher(output);
        if (!matcher.find()) {
            throw new AssertionError("no match of " + pattern + " in: " + output);
        }
        return Long.parseLong(matcher.group(1));
    }

    /** Returns the bytes that a JVM has allocated with glibc's malloc and not freed. */
    public static long mallocInUse(final long pid) {
        // The totals of the process follow those of its arenas.
        final Map<String, Long> totals = new HashMap<>();
        MALLOC_TOTAL
                .matcher(jcmd(pid, "System.native_heap_info"))
                .results()
                .forEach(total -> totals.put(total.group(1), Long.valueOf(total.group(2))));
        return totals.get("current") + totals.get("mmap") - totals.get("fast") - totals.get("rest");
    }
}
