package org.gatun.test.engines;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A process that runs many concurrent clients: {@code crowd.c}, which documents the reports, or an equivalent Java
 * program. The clients run at low priority, so that a latency probe among them waits for the engine and not for a CPU.
 */
public final class ClientSwarm extends ClientProgram {
    private static final List<String> LOW_PRIORITY = List.of("nice", "-n", "10");
    private static final List<String> LOWEST_PRIORITY = List.of("nice", "-n", "19");
    private static final Pattern PROBE_REPORT = Pattern.compile("witness rounds=\\d+ max_us=(\\d+)");

    private ClientSwarm(final EngineUnderTest engine, final List<String> command, final Supplier<String> diagnosis) {
        super(engine, command, diagnosis);
    }

    /**
     * Starts {@code count} clients of all C libraries, {@code connecting} at a time, some running as the given users. Kills
     * {@code kills} of them one by one, and finally all. They iterate over keys unless the engine is C corosync, which that
     * can crash.
     */
    public static ClientSwarm clients(
            final EngineUnderTest engine,
            final long seed,
            final int count,
            final int connecting,
            final int kills,
            final int allowedUid,
            final int deniedUid,
            final Supplier<String> diagnosis) {
        final List<String> command = new ArrayList<>(LOW_PRIORITY);
        command.addAll(List.of(CPrograms.crowd().toString(), "clients"));
        for (final long argument :
                new long[] {seed, count, connecting, kills, allowedUid, deniedUid, iterates(engine)}) {
            command.add(Long.toString(argument));
        }
        return new ClientSwarm(engine, command, diagnosis);
    }

    private static int iterates(final EngineUnderTest engine) {
        return engine.kind() == EngineKind.COROSYNC ? 0 : 1;
    }

    /** Starts a JVM with clients of all services. Its argument, 1 or 0, selects whether they iterate over keys. */
    public static ClientSwarm ofJava(
            final EngineUnderTest engine, final Class<?> main, final Supplier<String> diagnosis) {
        final List<String> command = new ArrayList<>(LOWEST_PRIORITY);
        command.addAll(JavaPrograms.command(main, Integer.toString(iterates(engine))));
        return new ClientSwarm(engine, command, diagnosis);
    }

    /**
     * Starts {@code hostile.c}, which attacks the engine as two users: one that is denied access and one that is
     * allowed.
     */
    public static ClientSwarm hostile(
            final EngineUnderTest engine, final int deniedUid, final int allowedUid, final Supplier<String> diagnosis) {
        final List<String> command = new ArrayList<>(LOWEST_PRIORITY);
        command.addAll(List.of(
                CPrograms.hostile().toString(), Integer.toString(deniedUid), Integer.toString(allowedUid), "hostile"));
        return new ClientSwarm(engine, command, diagnosis);
    }

    /** Starts a single client that measures its own latency. */
    public static ClientSwarm latencyProbe(final EngineUnderTest engine, final Supplier<String> diagnosis) {
        return new ClientSwarm(engine, List.of(CPrograms.crowd().toString(), "witness", "witness"), diagnosis);
    }

    /** Returns the latency probe's longest wait since the previous call, in microseconds. */
    public long maxLatencyUs() {
        final int before = reports("witness").size();
        command("tell");
        Await.until(
                "a response from " + this,
                () -> reports("witness").size() > before ? Optional.empty() : Optional.of(lastReports()),
                () -> "");
        final Matcher report = PROBE_REPORT.matcher(reports("witness").getLast());
        if (!report.matches()) {
            throw new AssertionError(lastReports());
        }
        return Long.parseLong(report.group(1));
    }

    @Override
    public String toString() {
        return "crowd on " + engine();
    }
}
