package org.gatun.test.faults;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * An error or delay injected into the system calls on one of the engine's files. The JVM accesses these files without
 * the bindings, so {@code strace} injects the fault.
 *
 * @param file the path, relative to the engine's directory
 * @param calls the system calls, as strace names them
 * @param action the action of an {@code inject} expression
 */
record FileFault(String file, String calls, String action) {
    private static final List<String> WRITING = List.of("write,pwrite64", "fsync,fdatasync");
    /** Delays the first call of each thread by five seconds. */
    private static final String SLOW = "delay_enter=5000000:when=1";

    /** Returns every combination of file, call and error, and a delay for each call. */
    static List<FileFault> all() {
        final List<FileFault> faults = new ArrayList<>();
        for (final String file : List.of("state/ringid_1", "state/journal_1", "/run/corosync.pid")) {
            addAll(faults, file, "openat");
            WRITING.forEach(calls -> addAll(faults, file, calls));
        }
        addAll(faults, "corosync.conf", "openat");
        addAll(faults, "corosync.conf", "read,pread64");
        return faults;
    }

    private static void addAll(final List<FileFault> faults, final String file, final String calls) {
        for (final String error : List.of("ENOSPC", "EIO", "EROFS", "EMFILE")) {
            faults.add(new FileFault(file, calls, "error=" + error));
        }
        faults.add(new FileFault(file, calls, SLOW));
    }

    /** Returns a wrapper command that injects the fault and logs the affected calls to {@code log}. */
    String[] command(final String log, final String path) {
        return Stream.of(
                        "strace",
                        "-D",
                        "-f",
                        "-qq",
                        "--seccomp-bpf",
                        "-o",
                        log,
                        "-P",
                        path,
                        "-e",
                        "trace=" + calls,
                        "-e",
                        "inject=" + calls + ":" + action)
                .toArray(String[]::new);
    }

    @Override
    public String toString() {
        return "file:" + file + ":" + calls + ":" + action;
    }
}
