package org.gatun.test.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.gatun.test.coordination.LockChecker.Fault;

/**
 * Runs two {@link StoreWorkload} processes on each of three nodes, injects faults, and checks the history. A fault lasts
 * until the other nodes have made progress. After it, every process must make progress and every lock must be granted.
 * A seed repeats the faults, but not their timing. Not thread-safe.
 */
abstract class StoreCampaign {
    static final List<Integer> NODES = List.of(1, 2, 3);

    /** A running workload. */
    interface Program {
        String execute(String command) throws Exception;

        void kill() throws Exception;
    }

    /** A process, with the name of the lock that it shares with its predecessors and successors. */
    record Worker(String name, int node, String ownLock, Program program) {}

    /** A fault that hits a process or its node, and has ended on return. */
    interface Injector {
        void inject(Worker victim) throws Exception;
    }

    private final List<Worker> workers = new ArrayList<>();
    /** When each process was killed, or {@link Call#NEVER}. */
    private final Map<String, Long> killedNs = new HashMap<>();
    /** The processes that have used the current state. */
    private final List<String> users = new ArrayList<>();
    /** The processes that the current fault has hit, and when. */
    private final Map<String, Long> hitNs = new HashMap<>();

    private final List<Fault> faults = new ArrayList<>();
    private final List<Change> log = new ArrayList<>();
    private Path directory;
    private boolean isDurable;

    /** Starts a {@link StoreWorkload} on a node. */
    abstract Program launch(int node, String... arguments) throws Exception;

    /** Kills the engine of a node, or crashes its host. */
    abstract void crash(int node);

    /** Starts the engine of a node again. */
    abstract void boot(int node);

    /** In each round, injects the given faults and kills in a random order, and then restarts all nodes. */
    final void run(
            final Path workDirectory,
            final boolean durable,
            final long seed,
            final int rounds,
            final List<Injector> nodeFaults)
            throws Exception {
        System.out.println("faults of -Dgatun.store.seed=" + seed + ", histories in " + workDirectory);
        directory = workDirectory;
        isDurable = durable;
        final Random random = new Random(seed);
        final List<Injector> injectors = new ArrayList<>(nodeFaults);
        injectors.add(this::restartNode);
        injectors.add(_ -> replace(leader()));
        injectors.add(victim -> replace(replicaRunner(victim.node)));
        try {
            startAll();
            for (int round = 0; round < rounds; round++) {
                Collections.shuffle(injectors, random);
                for (final Injector injector : injectors) {
                    final Worker any = workers.get(random.nextInt(workers.size()));
                    injector.inject(random.nextBoolean() ? leader() : any);
                    awaitRecovery();
                }
                // Not after each fault: the history grows while it is checked, so a slow machine would never catch up.
                check();
                restartAll();
                check();
            }
        } catch (final AssertionError e) {
            throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
        } finally {
            for (final Worker worker : workers) {
                worker.program.kill();
            }
        }
    }

    private void startAll() throws Exception {
        final long startNs = System.nanoTime();
        for (final int node : NODES) {
            start(node, "own" + node + "a");
            start(node, "own" + node + "b");
        }
        // The ring may still be forming.
        workers.forEach(worker -> hitNs.put(worker.name, startNs));
        awaitRecovery();
    }

    private void start(final int node, final String ownLock) throws Exception {
        final String name = "process" + killedNs.size() + "-node" + node;
        final List<String> arguments = new ArrayList<>(
                List.of(Files.writeString(directory.resolve(name), "").toString(), ownLock));
        if (isDurable) {
            arguments.add(directory.resolve("replica" + node).toString());
        }
        killedNs.put(name, Call.NEVER);
        users.add(name);
        workers.add(new Worker(name, node, ownLock, launch(node, arguments.toArray(String[]::new))));
    }

    /** Kills one process. The other one on its node is not hit, even if it has to take over the replica. */
    private void replace(final Worker victim) throws Exception {
        kill(List.of(victim), List.of());
        expect(workers, "awaitTurn");
        leader();
        start(victim.node, victim.ownLock);
    }

    /** Crashes a node with its processes, and starts it again. */
    private void restartNode(final Worker victim) throws Exception {
        final long startNs = System.nanoTime();
        final List<Worker> victims = hitNode(victim.node);
        kill(victims, List.of(victim.node));
        awaitLocksWithout(victim.node);
        boot(victim.node);
        for (final Worker former : victims) {
            start(former.node, former.ownLock);
            hitNs.put(workers.getLast().name, startNs);
        }
    }

    private void kill(final List<Worker> victims, final List<Integer> nodes) throws Exception {
        victims.forEach(victim -> killedNs.put(victim.name, System.nanoTime()));
        nodes.forEach(this::crash);
        for (final Worker victim : victims) {
            workers.remove(victim);
            victim.program.kill();
        }
    }

    /** A store in memory begins empty again, but its fencing tokens must still grow. */
    private void restartAll() throws Exception {
        if (!isDurable) {
            users.clear();
            log.clear();
        }
        kill(List.copyOf(workers), NODES);
        NODES.forEach(this::boot);
        startAll();
    }

    /** Declares that a fault is about to hit a process. */
    final void hit(final Worker victim) {
        hitNs.putIfAbsent(victim.name, System.nanoTime());
    }

    /** Declares that a fault is about to hit a node, and returns its processes. */
    final List<Worker> hitNode(final int node) {
        final List<Worker> victims =
                workers.stream().filter(worker -> worker.node == node).toList();
        victims.forEach(this::hit);
        return victims;
    }

    /** Waits until the processes of the other nodes have made calls, which need no lock. */
    final void awaitCallsWithout(final int node) throws Exception {
        expect(others(node), "awaitCalls");
    }

    /** Waits until the other nodes have taken the locks of a node that is cut off or down. */
    final void awaitLocksWithout(final int node) throws Exception {
        expect(others(node), "awaitTurn");
        leaderAmong(others(node));
    }

    /** Waits until the processes of a node, which is still cut off or without its engine, have been told. */
    final void awaitLoss(final List<Worker> victims) throws Exception {
        expect(victims, "awaitLoss");
    }

    private List<Worker> others(final int node) {
        return workers.stream().filter(worker -> worker.node != node).toList();
    }

    private void awaitRecovery() throws Exception {
        for (final String command : List.of("awaitCalls", "awaitReplica", "awaitOwnLock", "awaitTurn")) {
            expect(workers, command);
        }
        leader();
        hitNs.forEach((name, beganNs) -> faults.add(new Fault(name, beganNs, System.nanoTime())));
        hitNs.clear();
    }

    /** Runs a command that waits, in several processes at once. */
    private void expect(final List<Worker> some, final String command) throws Exception {
        final Map<String, Future<String>> replies = new TreeMap<>();
        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            some.forEach(worker -> replies.put(worker.name, executor.submit(() -> worker.program.execute(command))));
        }
        for (final Map.Entry<String, Future<String>> reply : replies.entrySet()) {
            if (!reply.getValue().get().equals("true")) {
                throw new AssertionError(command + " has failed in " + reply.getKey() + ": errors="
                        + read(killedNs.keySet()).errors());
            }
        }
    }

    private Worker leader() throws Exception {
        return leaderAmong(workers);
    }

    private Worker leaderAmong(final List<Worker> candidates) throws Exception {
        final long startNs = System.nanoTime();
        while (true) {
            final Optional<Worker> leader = find(candidates, "isLeader");
            if (leader.isPresent()) {
                return leader.get();
            }
            assertTrue(System.nanoTime() - startNs < StoreWorkload.COMMAND_TIMEOUT.toNanos(), "there is no leader");
            Thread.sleep(5);
        }
    }

    final Worker replicaRunner(final int node) throws Exception {
        return find(workers.stream().filter(worker -> worker.node == node).toList(), "runsReplica")
                .orElseThrow(() -> new AssertionError("no process runs the replica of node " + node));
    }

    private static Optional<Worker> find(final List<Worker> candidates, final String question) throws Exception {
        for (final Worker worker : candidates) {
            if (worker.program.execute(question).equals("true")) {
                return Optional.of(worker);
            }
        }
        return Optional.empty();
    }

    private void check() throws Exception {
        final long nowNs = System.nanoTime();
        final long revision = log.isEmpty() ? 0 : log.getLast().revision();
        log.addAll(Change.parse(workers.getFirst().program.execute("log " + revision)));
        final History all = read(killedNs.keySet());
        assertEquals(List.of(), all.errors());
        final List<Call> calls = read(users).callsAt(nowNs);
        StoreChecker.check(log, calls);
        // The files are read one by one, so only the grants up to now have predecessors whose end is recorded.
        final List<Grant> grants =
                all.grants().stream().filter(grant -> grant.grantedNs() < nowNs).toList();
        LockChecker.check(grants, faults);
        System.out.printf(
                "checked %d calls (%d without a result), %d changes and %d grants (%d lost)%n",
                calls.size(),
                calls.stream().filter(call -> !call.hasResult()).count(),
                log.size(),
                grants.size(),
                grants.stream().filter(grant -> grant.end() == Grant.End.LOST).count());
    }

    private History read(final Iterable<String> names) throws IOException {
        final History history = new History();
        for (final String name : names) {
            history.add(name, Files.readString(directory.resolve(name)), killedNs.get(name));
        }
        return history;
    }
}
