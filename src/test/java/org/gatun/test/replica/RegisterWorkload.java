package org.gatun.test.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.JavaProgram;
import org.gatun.test.engines.JavaPrograms;
import org.gatun.test.hosts.TimeoutFactor;

/**
 * A durable {@link RegisterProgram} on every node of a cluster, under a light load. The history is checked and
 * discarded in sections, so a run can last for any time. Thread-safe.
 */
public final class RegisterWorkload implements AutoCloseable {
    /** Each replica makes about 15 calls per second. */
    private static final String START = "start 400";

    /**
     * A replica keeps its latest log entries on the heap: up to 16 MiB, or 1/32 of the maximum heap size if that is
     * less. This load fills 16 MiB in about 40 minutes, which looks like a leak, but 1 MiB in three.
     */
    private static final String MAX_HEAP = "-Xmx32m";

    private static final Duration REPLY_TIMEOUT = TimeoutFactor.scale(Duration.ofSeconds(90));

    private final Cluster cluster;
    private final Map<Integer, JavaProgram> replicas = new TreeMap<>();
    private final List<Path> histories = new ArrayList<>();
    private int commands;
    /** The read that ended the previous section. */
    private Operation lastRead =
            Operation.invoked("", /* isWrite= */ false, 0).returned(0, 0, RegisterProgram.INITIAL_VALUE, 0);
    /** The writes of the previous section that had no result. They may still take effect. */
    private List<Operation> undecided = List.of();

    /** Creates a workload without replicas; {@link #initialize} starts them. */
    public RegisterWorkload(final Cluster cluster) {
        this.cluster = cluster;
    }

    /** Starts a replica on every node, and creates the state. */
    public synchronized void initialize() {
        cluster.mix().nodeIds().forEach(this::launch);
        assertEquals("ok", call(1, "initialize"));
        runOnAll("awaitReady");
    }

    /** Starts the calls of a section. */
    public synchronized void start() {
        runOnAll(START);
    }

    /** Kills a replica with SIGKILL. */
    public synchronized void kill(final int node) {
        replicas.get(node).close();
    }

    /** Restarts a killed replica from its directory. It starts its calls without waiting for a majority. */
    public synchronized void restart(final int node) {
        kill(node);
        launch(node);
        replicas.get(node).command(++commands + " " + START);
    }

    /** Returns the process id of a node's replica. */
    public synchronized long pid(final int node) {
        return replicas.get(node).pid();
    }

    /** Returns the part of a replica's resources that grows slowly, but not without bound. */
    public synchronized BoundedUsage boundedUsage(final int node) {
        return BoundedUsage.parse(call(node, "boundedUsage"));
    }

    /** Returns the latencies of the writes of this section that have been acknowledged so far, in microseconds. */
    public synchronized List<Long> writeLatenciesUs() {
        return calls().stream()
                .filter(call -> call.isWrite() && call.hasResult())
                .map(call -> (call.returnedNs() - call.invokedNs()) / 1000)
                .toList();
    }

    /**
     * Ends a section: waits until every replica has the state, stops the calls, and reads the register on every node.
     *
     * @return the number of acknowledged writes
     * @throws AssertionError if the calls are not linearizable, which includes the loss of an acknowledged write, if a
     *     fencing token did not grow, or if a call failed with another error than a timeout
     */
    public synchronized long stopAndCheck() throws IOException {
        runOnAll("awaitReady");
        runOnAll("stop");
        final List<Operation> calls = calls();
        final List<Operation> history = new ArrayList<>(calls);
        history.addAll(undecided);
        replicas.keySet().forEach(node -> history.add(read(node)));
        assertEquals(
                List.of(),
                calls.stream()
                        .filter(call -> !Set.of("", "TIMEOUT").contains(call.error()))
                        .limit(5)
                        .toList());
        LinearizabilityChecker.check(lastRead.version(), lastRead.observed(), history);
        LinearizabilityChecker.checkFencingTokens(history);
        lastRead = history.getLast();
        undecided = calls.stream()
                .filter(call -> call.isWrite() && !call.hasResult())
                .toList();
        for (final Path file : histories) {
            Files.writeString(file, "");
        }
        return calls.stream().filter(Operation::isWrite).count() - undecided.size();
    }

    private Operation read(final int node) {
        final Operation read = Operation.invoked("last read on node " + node, /* isWrite= */ false, System.nanoTime());
        final String reply = call(node, "read");
        if (!reply.matches("\\d+ \\S+")) {
            throw new AssertionError(read.id() + ": " + reply + "\n" + diagnosis());
        }
        final String[] fields = reply.split(" ");
        return read.returned(System.nanoTime(), Long.parseLong(fields[0]), fields[1], 0);
    }

    private List<Operation> calls() {
        return histories.stream()
                .flatMap(file -> Operation.readAll(file).stream())
                .toList();
    }

    private void launch(final int node) {
        final Path history = cluster.engine(node).configuration().resolveSibling("history" + histories.size());
        try {
            histories.add(Files.writeString(history, ""));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        final List<String> command = JavaPrograms.command(
                RegisterProgram.class,
                history.toString(),
                Integer.toString(cluster.mix().size()),
                history.resolveSibling("replica").toString());
        command.add(1, MAX_HEAP);
        // In a session of its own, the replica competes less with the test's other processes for a CPU.
        command.addFirst("setsid");
        replicas.put(node, new JavaProgram(cluster.engine(node), RegisterProgram.class, command, this::diagnosis));
    }

    private void runOnAll(final String command) {
        final String prefix = ++commands + " ";
        replicas.values().forEach(replica -> replica.command(prefix + command));
        for (final JavaProgram replica : replicas.values()) {
            assertEquals(prefix + "ok", replica.await(prefix, REPLY_TIMEOUT), () -> command + "\n" + diagnosis());
        }
    }

    private String call(final int node, final String command) {
        final String prefix = ++commands + " ";
        replicas.get(node).command(prefix + command);
        return replicas.get(node).await(prefix, REPLY_TIMEOUT).substring(prefix.length());
    }

    private String diagnosis() {
        return cluster.diagnosis()
                + replicas.values().stream()
                        .map(replica -> "---- " + replica + "\n" + replica.lastReports() + "\n")
                        .collect(Collectors.joining());
    }

    @Override
    public synchronized void close() {
        replicas.values().forEach(JavaProgram::close);
    }
}
