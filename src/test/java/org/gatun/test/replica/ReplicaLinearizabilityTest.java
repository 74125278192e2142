package org.gatun.test.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.JavaProgram;
import org.gatun.test.hosts.TimeoutFactor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs a {@link RegisterProgram} beside each of several daemons, injects faults while all write and read, and checks the
 * recorded history. A fault lasts until the remaining replicas have made progress. The history files are kept in the
 * nodes' work directories.
 */
@Tag("full")
@Timeout(value = 15, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("busy")
class ReplicaLinearizabilityTest {
    private static final int NODES = 5;
    private static final Duration REPLY_TIMEOUT = TimeoutFactor.scale(Duration.ofSeconds(90));
    private static final Duration SOAK = Duration.ofMinutes(3);

    private final Map<Integer, JavaProgram> replicas = new TreeMap<>();
    private final List<Path> histories = new ArrayList<>();
    private Cluster cluster;
    private int commands;

    /** The beginning of the current state: its time, version and value. */
    private long stateBeganNs = System.nanoTime();

    private long initialVersion;
    private String initialValue = RegisterProgram.INITIAL_VALUE;

    @BeforeEach
    void startThreeVoters() {
        cluster = new Cluster(new EngineMix("G".repeat(NODES)), ClusterSettings.QUICK, 34).start();
        List.of(1, 2, 3).forEach(node -> launch(node, 3));
        run(1, "initialize");
        startCalls();
    }

    @AfterEach
    void stop() {
        replicas.values().forEach(JavaProgram::close);
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void shouldBeLinearizableUnderFaultsAndReportEachLoss() {
        killReplica(leader());
        pauseNode(leader());
        partition(leader());
        killEngine(leader());
        List.of(1, 2, 3).forEach(this::restart);
        growAndRetire();
        loseMajority();
        loseAll();
        checkEnd();
    }

    @Test
    void shouldBeLinearizableUnderRandomFaults() {
        final long seed = Long.getLong("gatun.replica.seed", System.currentTimeMillis());
        System.out.println("faults of -Dgatun.replica.seed=" + seed);
        final SplittableRandom random = new SplittableRandom(seed);
        final List<IntConsumer> faults = List.of(
                this::killReplica,
                this::pauseNode,
                this::pauseReplica,
                this::partition,
                this::killEngine,
                this::killEngineOfPausedReplica,
                this::restart);
        for (final long startNs = System.nanoTime(); System.nanoTime() - startNs < SOAK.toNanos(); ) {
            faults.get(random.nextInt(faults.size())).accept(random.nextBoolean() ? leader() : 1 + random.nextInt(3));
        }
        growAndRetire();
        loseMajority();
        checkEnd();
    }

    private void killReplica(final int node) {
        kill(node);
        awaitProgressExcept(node);
        rejoin(node);
    }

    /** One step of a rolling restart, which waits for nothing but {@code awaitReady}. */
    private void restart(final int node) {
        kill(node);
        rejoin(node);
    }

    private void pauseNode(final int node) {
        cluster.engine(node).pause();
        replicas.get(node).pause();
        awaitProgressExcept(node);
        replicas.get(node).resume();
        cluster.engine(node).resume();
        awaitProgress();
    }

    /** The replica stays in the group, so the others need their own timeout to replace a leader. */
    private void pauseReplica(final int node) {
        replicas.get(node).pause();
        awaitProgressExcept(node);
        replicas.get(node).resume();
        awaitProgress();
    }

    private void partition(final int node) {
        isolate(node);
        awaitProgressExcept(node);
        cluster.network().heal();
        awaitProgress();
    }

    private void killEngine(final int node) {
        cluster.engine(node).kill();
        awaitProgressExcept(node);
        cluster.engine(node).start();
        awaitProgress();
    }

    /** The replica loses messages that it has sent, and then forms a majority with one that never received them. */
    private void killEngineOfPausedReplica(final int node) {
        final int lagging = node % 3 + 1;
        final int informed = lagging % 3 + 1;
        isolate(lagging);
        awaitProgressExcept(lagging);
        replicas.get(node).pause();
        cluster.engine(node).kill();
        isolate(informed);
        cluster.engine(node).start();
        replicas.get(node).resume();
        awaitProgressExcept(informed);
        cluster.network().heal();
        awaitProgress();
    }

    private void growAndRetire() {
        launch(4, NODES);
        launch(5, NODES);
        run(4, "start");
        run(5, "start");
        run(2, "changeVoters 1 2 3 4 5");
        assertEquals("[1, 2, 3, 4, 5]", call(2, "voters"));
        awaitProgress();
        run(5, "changeVoters 3 4 5");
        kill(1);
        kill(2);
        awaitProgress();
        assertEquals("[3, 4, 5]", call(3, "voters"));
    }

    /** Nodes 4 and 5 acknowledge writes that node 3, the survivor, never receives. */
    private void loseMajority() {
        final Path survivorHistory = histories.reversed().stream()
                .filter(file ->
                        file.startsWith(cluster.engine(3).configuration().getParent()))
                .findFirst()
                .orElseThrow();
        final long survivorReadNs = System.nanoTime();
        run(3, "awaitReady");
        isolate(3);
        awaitProgressExcept(3);
        awaitProgressExcept(3);
        checkOnlyTimeouts();
        kill(4);
        kill(5);
        final long lostNs = System.nanoTime();
        // Nodes 1 and 2 are retired, and a policy that still counted them would wait for them.
        launch(4, 3);
        launch(5, 3);
        cluster.network().heal();
        awaitLoss(lostNs, /* hasSurvivor= */ true);
        assertEquals("lost, survivor=true", call(4, "initialize"));

        final List<Operation> lostState = new ArrayList<>(callsSince(stateBeganNs));
        run(5, "recoverFromSurvivor");
        final String[] recovered = call(5, "read").split(" ");
        final long version = Long.parseLong(recovered[0]);
        assertTrue(lostState.stream().anyMatch(call -> call.version() > version), "no write was lost");
        LinearizabilityChecker.check(initialVersion, initialValue, lostState);
        final String survivor = survivorHistory.getFileName() + "#";
        final long known = lostState.stream()
                .filter(call -> call.id().startsWith(survivor) || call.returnedNs() < survivorReadNs)
                .mapToLong(Operation::version)
                .max()
                .orElseThrow();
        LinearizabilityChecker.checkRecovered(known, version, recovered[1], lostState);
        beginState(version, recovered[1]);
    }

    private void loseAll() {
        checkOnlyTimeouts();
        List.of(3, 4, 5).forEach(this::kill);
        final long lostNs = System.nanoTime();
        List.of(3, 4, 5).forEach(node -> launch(node, 3));
        awaitLoss(lostNs, /* hasSurvivor= */ false);
        LinearizabilityChecker.check(initialVersion, initialValue, callsSince(stateBeganNs));
        run(4, "recoverEmpty");
        beginState(0, RegisterProgram.INITIAL_VALUE);
    }

    /** Waits until each replica reports the loss, stops the calls, and checks that none has succeeded meanwhile. */
    private void awaitLoss(final long lostNs, final boolean hasSurvivor) {
        replicas.keySet().forEach(node -> run(node, "start"));
        replicas.keySet().forEach(node -> assertEquals("lost, survivor=" + hasSurvivor, call(node, "awaitReady")));
        replicas.keySet().forEach(node -> run(node, "stop"));
        assertEquals(
                List.of(),
                callsSince(lostNs).stream().filter(Operation::hasResult).toList());
    }

    private void beginState(final long version, final String value) {
        // A replica reports the loss until the decision to recover has reached it.
        replicas.keySet().forEach(node -> {
            while (!call(node, "awaitReady").equals("ok")) {
                Thread.yield();
            }
        });
        stateBeganNs = System.nanoTime();
        initialVersion = version;
        initialValue = value;
        startCalls();
    }

    private void checkEnd() {
        replicas.keySet().forEach(node -> run(node, "stop"));
        checkOnlyTimeouts();
        LinearizabilityChecker.check(initialVersion, initialValue, callsSince(stateBeganNs));
        LinearizabilityChecker.checkFencingTokens(callsSince(Long.MIN_VALUE));
    }

    /** Checks that the current state has never been reported as lost, and that no replica has failed. */
    private void checkOnlyTimeouts() {
        assertEquals(
                List.of(),
                callsSince(stateBeganNs).stream()
                        .filter(call -> !Set.of("", "TIMEOUT").contains(call.error()))
                        .limit(5)
                        .toList());
    }

    private List<Operation> callsSince(final long timeNs) {
        return histories.stream()
                .flatMap(file -> Operation.readAll(file).stream())
                .filter(call -> call.invokedNs() >= timeNs)
                .toList();
    }

    private void launch(final int node, final int voters) {
        final Path history = cluster.engine(node).configuration().resolveSibling("history" + histories.size());
        try {
            histories.add(Files.writeString(history, ""));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        replicas.put(
                node,
                new JavaProgram(
                        cluster.engine(node), RegisterProgram.class, this::diagnosis, history.toString(), "" + voters));
    }

    private void rejoin(final int node) {
        launch(node, 3);
        run(node, "awaitReady");
        run(node, "start");
    }

    /** Kills a replica with SIGKILL. */
    private void kill(final int node) {
        replicas.remove(node).close();
    }

    private void isolate(final int node) {
        cluster.network()
                .partition(List.of(cluster.mix().nodeIds().stream()
                        .filter(id -> id != node)
                        .toList()));
    }

    private int leader() {
        int leader = 0;
        while (leader == 0) {
            leader = Integer.parseInt(call(1, "leader"));
        }
        return leader;
    }

    private void startCalls() {
        replicas.keySet().forEach(node -> run(node, "awaitReady"));
        replicas.keySet().forEach(node -> run(node, "start"));
        awaitProgress();
    }

    private void awaitProgress() {
        awaitProgressExcept(0);
    }

    private void awaitProgressExcept(final int excluded) {
        replicas.keySet().stream().filter(node -> node != excluded).forEach(node -> run(node, "awaitProgress"));
    }

    private void run(final int node, final String command) {
        assertEquals("ok", call(node, command), () -> command + " on node " + node + "\n" + diagnosis());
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
}
