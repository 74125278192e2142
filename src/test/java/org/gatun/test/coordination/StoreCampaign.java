package org.gatun.test.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.gatun.test.coordination.LockChecker.Fault;

/**
 * Runs a store's server and {@link StoreWorkload} clients on each node, injects faults, and checks the history. A fault
 * lasts until the other clients have made progress. After it, every client must make progress and every lock must be
 * granted. Only a client that the fault has {@linkplain #hit hit} may lose a lock. A seed repeats the faults, but not their
 * timing. Not thread-safe.
 */
abstract class StoreCampaign {
    /** The longest pause between two calls of a busy client. */
    static final int BUSY_THINK_MS = 20;

    /** About half of what a store's history holds, in which the locks take space too. */
    private static final int KEPT_CHANGES = 20_000;

    /** A running client or server. */
    interface Program {
        String execute(String command) throws Exception;

        void kill();
    }

    /** A client, with the name of the lock that it shares with its predecessors and successors. */
    record Worker(String name, int node, String ownLock, Program program) {}

    /** A fault that hits a process or its node, and has ended on return. */
    interface Injector {
        void inject(Worker victim) throws Exception;
    }

    final List<Integer> nodes;
    final Map<Integer, Program> servers = new TreeMap<>();

    private final Path directory;
    private final int clientsPerNode;
    private final int maxThinkMs;
    private final List<Worker> workers = new ArrayList<>();
    /** When each process was killed, or {@link Call#NEVER}. */
    private final Map<String, Long> killedNs = new HashMap<>();
    /** The processes that the current fault has hit, and when. */
    private final Map<String, Long> hitNs = new HashMap<>();

    private final List<Fault> faults = new ArrayList<>();
    private final List<Change> log = new ArrayList<>();
    /** The keys before the first change of the log. */
    private List<Change> keys = List.of();

    private long loggedRevision;
    private int lastWorker;

    StoreCampaign(final List<Integer> nodes, final Path directory, final int clientsPerNode, final int maxThinkMs) {
        this.nodes = nodes;
        this.directory = directory;
        this.clientsPerNode = clientsPerNode;
        this.maxThinkMs = maxThinkMs;
    }

    /** Starts a server that takes the commands of a {@link StoreServerProgram}. */
    abstract Program launchServer(int node, Path state);

    /** Starts a {@link StoreWorkload} on a node. */
    abstract Program launch(int node, String... arguments) throws Exception;

    /** Kills the engine of a node, or crashes its host. */
    abstract void crash(int node);

    /** Starts the engine of a node again. */
    abstract void boot(int node);

    /** Returns the deployments and restarts that cost no running client a lock, and wait for no lease. */
    final List<Injector> deployments() {
        return List.of(_ -> deployClients(), _ -> deployServers(), this::killServer, _ -> replace(leader()));
    }

    /** In each round, injects the given faults in a random order. */
    final void run(final long seed, final int rounds, final List<Injector> kinds) throws Exception {
        System.out.println("faults of -Dgatun.store.seed=" + seed + ", histories in " + directory);
        final Random random = new Random(seed);
        final List<Injector> injectors = new ArrayList<>(kinds);
        try {
            create();
            startClients();
            awaitRecovery();
            for (int round = 0; round < rounds; round++) {
                Collections.shuffle(injectors, random);
                for (final Injector injector : injectors) {
                    final Worker any = workers.get(random.nextInt(workers.size()));
                    injector.inject(random.nextBoolean() ? leader() : any);
                    awaitRecovery();
                    extendLog();
                    compareCopies();
                }
                // Not after each fault: the history grows while it is checked, so a slow machine would never catch up.
                System.out.println("checked " + check().summary);
            }
        } catch (final AssertionError e) {
            throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
        } finally {
            killAll();
        }
    }

    final void killAll() {
        kill(List.copyOf(workers), List.of());
        servers.values().forEach(Program::kill);
    }

    /** Starts the servers, and creates the store. No later start does that, so a lost state fails all calls. */
    final void create() throws Exception {
        nodes.forEach(this::startServer);
        servers.get(nodes.getFirst()).execute("create");
    }

    final void startServer(final int node) {
        servers.put(node, launchServer(node, directory.resolve("store" + node)));
    }

    final List<Worker> startClients() throws Exception {
        final List<Worker> started = new ArrayList<>();
        for (final int node : nodes) {
            for (int i = 0; i < clientsPerNode; i++) {
                started.add(start(node, "own" + node + "." + i));
            }
        }
        return started;
    }

    final Worker start(final int node, final String ownLock) throws Exception {
        final String name = "process" + ++lastWorker + "-node" + node;
        final Path history = Files.writeString(directory.resolve(name), "");
        killedNs.put(name, Call.NEVER);
        workers.add(new Worker(
                name, node, ownLock, launch(node, history.toString(), ownLock, Integer.toString(maxThinkMs))));
        return workers.getLast();
    }

    /** Starts a new release of all clients, waits until it works, and closes the old one. */
    final void deployClients() throws Exception {
        final List<Worker> old = List.copyOf(workers);
        expect(startClients(), "awaitCalls");
        close(old);
    }

    /** Restarts the servers one at a time. */
    private void deployServers() throws Exception {
        for (final int node : nodes) {
            restartServer(node);
        }
    }

    final void restartServer(final int node) throws Exception {
        servers.get(node).execute("close");
        servers.get(node).kill();
        startServer(node);
        servers.get(node).execute("awaitReady");
    }

    private void killServer(final Worker victim) throws Exception {
        servers.get(victim.node).kill();
        awaitLocksWithout(List.of());
        startServer(victim.node);
    }

    /** Kills a client, and starts another once the rest have taken its locks. */
    private void replace(final Worker victim) throws Exception {
        kill(List.of(victim), List.of());
        awaitLocksWithout(List.of());
        start(victim.node, victim.ownLock);
    }

    /** Crashes a node with its processes, and starts it again. Meanwhile, the leader on another node restarts. */
    final void restartNode(final Worker victim) throws Exception {
        final List<Worker> victims = hitNode(victim.node);
        kill(victims, List.of(victim.node));
        replace(leader());
        awaitLocksWithout(victims);
        boot(victim.node);
        startServer(victim.node);
        for (final Worker former : victims) {
            start(former.node, former.ownLock);
        }
    }

    final void restartAll() throws Exception {
        kill(List.copyOf(workers), nodes);
        nodes.forEach(this::boot);
        nodes.forEach(this::startServer);
        startClients();
    }

    final void close(final List<Worker> old) throws Exception {
        old.forEach(worker -> killedNs.put(worker.name, System.nanoTime()));
        expect(old, "close");
        workers.removeAll(old);
        old.forEach(worker -> worker.program.kill());
    }

    /** Declares that a client is about to exit by itself. */
    final void retire(final Worker victim) {
        killedNs.put(victim.name, System.nanoTime());
        workers.remove(victim);
    }

    /** Kills clients, after the engines and servers of some nodes. */
    final void kill(final List<Worker> victims, final List<Integer> crashing) {
        victims.forEach(victim -> killedNs.put(victim.name, System.nanoTime()));
        crashing.forEach(this::crash);
        crashing.forEach(node -> servers.get(node).kill());
        workers.removeAll(victims);
        victims.forEach(victim -> victim.program.kill());
    }

    /** Declares that a fault has hit all clients since a time, including those that have come and gone. */
    final void hitAllSince(final long sinceNs) {
        killedNs.keySet().forEach(name -> hitNs.put(name, sinceNs));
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

    /** Waits until the other clients have made calls, and have taken the locks of the victims. */
    final void awaitLocksWithout(final List<Worker> victims) throws Exception {
        expect(others(victims), "awaitCalls");
        expect(others(victims), "awaitTurn");
        leaderAmong(others(victims));
    }

    /** Waits until the processes of a node, which is still cut off or without its engine, have been told. */
    final void awaitLoss(final List<Worker> victims) throws Exception {
        expect(victims, "awaitLoss");
    }

    final List<Worker> others(final List<Worker> victims) {
        return workers.stream().filter(worker -> !victims.contains(worker)).toList();
    }

    final void awaitRecovery() throws Exception {
        for (final Program server : servers.values()) {
            server.execute("awaitReady");
        }
        for (final String command : List.of("awaitCalls", "awaitOwnLock", "awaitTurn")) {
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
                throw new AssertionError(command + " has failed in " + reply.getKey() + ": errors=" + read().errors());
            }
        }
    }

    final Worker leader() throws Exception {
        return leaderAmong(workers);
    }

    private Worker leaderAmong(final List<Worker> candidates) throws Exception {
        final long startNs = System.nanoTime();
        while (true) {
            for (final Worker worker : candidates) {
                if (worker.program.execute("isLeader").equals("true")) {
                    return worker;
                }
            }
            assertTrue(System.nanoTime() - startNs < StoreWorkload.COMMAND_TIMEOUT.toNanos(), "there is no leader");
            Thread.sleep(5);
        }
    }

    /** Fetches the latest changes, which the store keeps only for a while. */
    private void extendLog() throws Exception {
        log.addAll(Change.parse(workers.getFirst().program.execute("log " + loggedRevision)));
        loggedRevision = log.getLast().revision();
    }

    /** Checks that the server of each node still has every change that was committed before the fault, and no other. */
    private void compareCopies() throws Exception {
        final int first = Math.max(0, log.size() - KEPT_CHANGES);
        final List<Change> expected = log.subList(first, log.size());
        for (final int node : nodes) {
            final Worker reader = workers.stream()
                    .filter(worker -> worker.node == node)
                    .findFirst()
                    .orElseThrow();
            final long after = first == 0 ? 0 : log.get(first - 1).revision();
            final List<Change> copy = Change.parse(reader.program.execute("log " + after));
            assertIterableEquals(
                    expected, copy.subList(0, Math.min(copy.size(), expected.size())), "the changes on node " + node);
        }
    }

    /** Stops the clients, and checks and discards their history. The next clients must find the same keys. */
    final String finishClients() throws Exception {
        expect(workers, "stopCalls");
        final Checked checked = check();
        close(List.copyOf(workers));
        for (final String name : killedNs.keySet()) {
            Files.delete(directory.resolve(name));
        }
        keys = checked.keys;
        killedNs.clear();
        faults.clear();
        log.clear();
        return checked.summary;
    }

    private record Checked(List<Change> keys, String summary) {}

    private Checked check() throws Exception {
        final long nowNs = System.nanoTime();
        extendLog();
        final History all = read();
        assertEquals(List.of(), all.errors());
        final List<Call> calls = all.callsAt(nowNs);
        final List<Change> lastKeys = StoreChecker.check(keys, log, calls);
        // The files are read one by one, so only the grants up to now have predecessors whose end is recorded.
        final List<Grant> grants =
                all.grants().stream().filter(grant -> grant.grantedNs() < nowNs).toList();
        LockChecker.check(grants, faults);
        return new Checked(
                lastKeys,
                "%d calls (%d without a result), %d changes and %d grants (%d lost)"
                        .formatted(
                                calls.size(),
                                calls.stream().filter(call -> !call.hasResult()).count(),
                                log.size(),
                                grants.size(),
                                grants.stream()
                                        .filter(grant -> grant.end() == Grant.End.LOST)
                                        .count()));
    }

    private History read() throws IOException {
        final History history = new History();
        for (final String name : killedNs.keySet()) {
            history.add(name, Files.readString(directory.resolve(name)), killedNs.get(name));
        }
        return history;
    }
}
