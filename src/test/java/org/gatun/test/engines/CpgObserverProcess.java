package org.gatun.test.engines;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A process running {@code cpgrecorder.c} with a trace: a CPG member that sends numbered messages and records all its callbacks in a
 * file for {@link org.gatun.sim.evs.ObservedTrace}. The C file documents its commands and reports.
 */
public final class CpgObserverProcess extends ClientProgram {
    private static final Pattern STATUS =
            Pattern.compile("status members=(\\d+) tail=(\\d+) hash=(\\S+) waiting=(\\d+)");

    /**
     * An observer's current state.
     *
     * @param members the number of members in its group
     * @param tail the number of messages delivered since the last membership change
     * @param hash a hash of those messages' ids, in delivery order
     * @param waiting the number of its own messages not yet delivered
     */
    public record Status(int members, long tail, String hash, long waiting) {}

    /** Starts the process, which connects and joins as soon as the engine allows; see {@link #isReady}. */
    public CpgObserverProcess(
            final EngineUnderTest engine, final Path directory, final String group, final Supplier<String> diagnosis) {
        super(engine, List.of(CPrograms.cpgRecorder().toString(), group, "trace", directory.toString()), diagnosis);
    }

    /** Returns whether the observer has joined its group. */
    public boolean isReady() {
        return !reports("ready ").isEmpty();
    }

    /**
     * Returns the report that explains why the observer exited on its own (engine lost, or another failure), or empty
     * if it has not.
     */
    public Optional<String> exitReport() {
        return reports().stream()
                .filter(line -> line.startsWith("gone ") || line.startsWith("failed "))
                .findFirst();
    }

    /** Queries the observer's state. Returns empty if it has exited. */
    public Optional<Status> status() {
        final int before = reports("status ").size();
        offer("status");
        if (!awaitReportsOrExit("status ", before + 1)) {
            return Optional.empty();
        }
        final Matcher status = STATUS.matcher(reports("status ").getLast());
        if (!status.matches()) {
            throw new IllegalStateException(
                    "not a status: " + reports("status ").getLast());
        }
        return Optional.of(new Status(
                Integer.parseInt(status.group(1)),
                Long.parseLong(status.group(2)),
                status.group(3),
                Long.parseLong(status.group(4))));
    }

    /** Makes the observer mark its trace as complete and stop all activity. */
    public void settle() {
        command("settle");
        await("settled");
    }

    @Override
    public String toString() {
        return "observer on " + engine();
    }
}
