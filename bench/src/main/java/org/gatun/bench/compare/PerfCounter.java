package org.gatun.bench.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.test.hosts.CommandRunner;

/** Counts one event of running processes with {@code perf stat}, from construction. Not thread-safe. */
final class PerfCounter implements AutoCloseable {
    static final String INSTRUCTIONS = "instructions";
    static final String SYSCALLS = "raw_syscalls:sys_enter";

    private final DrivenProcess perf;

    PerfCounter(final String event, final List<Long> pids) {
        final String list = pids.stream().map(Object::toString).collect(Collectors.joining(","));
        // perf counts while the shell runs.
        perf = new DrivenProcess(command(event, "-p", list, "sh", "-c", "echo ready; read line")).awaitReady();
    }

    /** Returns whether perf is installed and can count the event. Most virtual machines cannot count instructions. */
    static boolean isAvailable(final String event) {
        return !Double.isNaN(
                total(CommandRunner.run(command(event, "true"), "").output().lines()));
    }

    private static List<String> command(final String event, final String... target) {
        // The mount namespace removes the tracefs that perf may mount.
        final List<String> command = new ArrayList<>(
                List.of("unshare", "-m", "perf", "stat", "-x,", "--no-scale", "--log-fd", "1", "-e", event));
        command.addAll(List.of(target));
        return command;
    }

    /** Stops counting, and returns the count. */
    double stop() {
        return total(Stream.generate(perf.request("")::readLine).takeWhile(Objects::nonNull));
    }

    /** Adds up the counts in perf's output, which has one for each type of CPU core. Returns NaN if there is none. */
    static double total(final Stream<String> lines) {
        return lines.filter(line -> line.matches("\\d+,.*"))
                .mapToDouble(line -> Double.parseDouble(line.substring(0, line.indexOf(','))))
                .reduce(Double::sum)
                .orElse(Double.NaN);
    }

    @Override
    public void close() {
        perf.close();
    }
}
