package org.gatun.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Group;
import org.gatun.Member;
import org.gatun.PartitionPolicy;
import org.gatun.Replica;
import org.gatun.StateLostException;
import org.gatun.View;
import org.gatun.ipc.api.CsError;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Faults that need several processes on a node, or that come from other members of the group. */
class StoreFaultTest extends StoreFixture {
    /** The holder's process stays in a view with a majority, so only the store can tell it. */
    @Test
    void shouldNotifyAHolderWhoseAcquisitionTheSurvivorLacks() throws Exception {
        final Store[] hosts = openAll();
        final Store first = open(1);
        final Store second = open(2);
        first.lock("l").acquire().close();
        hosts[3].get("ready");
        cluster.partition(3);
        final LockGrant held = first.lock("l").acquire();
        loseMajority(hosts, first, second);
        assertTrue(second.lock("l").acquire().fencingToken() > held.fencingToken());
        await(held.whenLost());
    }

    @Test
    void shouldFreeALockWhoseReleaseTheSurvivorLacks() throws Exception {
        final Store[] hosts = openAll();
        final Store first = open(1);
        final Store second = open(2);
        final LockGrant held = first.lock("l").acquire();
        hosts[3].get("ready");
        cluster.partition(3);
        held.close();
        loseMajority(hosts, first, second);
        cluster.await(() -> second.lock("l").holder().isEmpty());
    }

    /** No write follows the recovery, and the holder's process never leaves. */
    @Test
    void shouldEndSessionsWhenTheApplicationRecovers() throws Exception {
        final Store[] hosts = new Store[4];
        for (int node = 1; node <= 3; node++) {
            hosts[node] = openExisting(node);
        }
        hosts[3].replica().orElseThrow().initialize(TIMEOUT);
        final Store first = openExisting(1);
        final Store second = openExisting(2);
        first.lock("l").acquire();
        hosts[3].get("ready");
        cluster.partition(3);
        loseMajority(hosts, first, second);
        assertThrows(StateLostException.class, () -> second.get("a"));
        hosts[3].replica().orElseThrow().recoverFromSurvivor(TIMEOUT);
        assertEquals(Optional.empty(), second.lock("l").holder());
    }

    private Store openExisting(final int node) {
        return track(Store.openExisting(cluster.connect(node), "test", options(node)));
    }

    /** Replaces the replicas of nodes 1 and 2, which are in memory, and lets node 3 return. */
    private void loseMajority(final Store[] hosts, final Store first, final Store second) {
        hosts[1].close();
        hosts[2].close();
        cluster.await(() -> first.replica().isPresent() && second.replica().isPresent());
        cluster.heal();
    }

    @Test
    void shouldIgnoreTheVotersThatAnOutdatedNodeAnnounces() throws Exception {
        final Store[] stores = openAll();
        final Store other = open(1);
        final LockGrant held = other.lock("l").acquire();
        final Group outdated = cluster.connect(2).join("store.test", (from, message) -> {});
        outdated.send(Wire.encode(new Message.Census(List.of(7, 8, 9), List.of()), Message::write));
        // Each of these calls is ordered after the one before.
        stores[2].put("a", bytes("x"));
        other.get("a");
        assertTrue(held.isHeld());
    }

    @Test
    void shouldIgnoreTheMessagesOfAnotherProgram() {
        final Store host = openAll()[1];
        final Store other = open(1);
        final Group stranger = cluster.connect(1).join("store.test", (from, message) -> {});
        other.put("a", bytes("x"));
        for (byte kind = 0; kind < 8; kind++) {
            final byte[] message = new byte[64];
            message[0] = kind;
            stranger.send(message);
        }
        host.put("a", bytes("y"));
        assertEquals("y", text(other.get("a").orElseThrow()));
        host.close();
        assertEquals("y", text(other.get("a").orElseThrow()));
    }

    @Test
    void shouldKeepTheSessionOfAProcessThatAFullViewOmits() throws Exception {
        final Store[] stores = openAll();
        final LockGrant held = stores[3].lock("l").acquire();
        stores[1].get("ready");
        final List<Member> listed = new ArrayList<>(List.of(stores[1].client.self()));
        while (listed.size() <= SessionMonitor.MAX_PROCESSES) {
            listed.add(new Member(2, listed.size()));
        }
        stores[1].client.sessions.onView(new View(listed, List.of(), List.of()));
        assertTrue(stores[2].lock("l").tryAcquire(Duration.ofMillis(500)).isEmpty());
        assertTrue(held.isHeld());
    }

    @Test
    void shouldOpenNoSessionWhileTheProcessIsOutsideTheGroup() throws Exception {
        final Store[] stores = openAll();
        stores[1].client.onDisconnect();
        final CompletableFuture<LockGrant> waiter = inBackground(stores[1].lock("l")::acquire);
        assertThrows(TimeoutException.class, () -> waiter.get(300, TimeUnit.MILLISECONDS));
        cluster.restartEngine(1);
        assertTrue(await(waiter).isHeld());
    }

    @Test
    void shouldLoseTheLockWithTheConnection() throws Exception {
        final Gatun gatun = cluster.connect(1);
        final Store store = track(Store.open(gatun, "test"));
        open(2);
        open(3);
        final LockGrant held = store.lock("l").acquire();
        gatun.close();
        assertFalse(held.isHeld());
        await(held.whenLost());
    }

    @Test
    void shouldKeepLocksWhenTheRestoreOfABackupIsRefused() throws Exception {
        final Store store = openAll()[1];
        final Replica replica = store.replica().orElseThrow();
        replica.backup(directory.resolve("backup"), TIMEOUT);
        final LockGrant held = store.lock("l").acquire();
        store.get("after the session's own query");
        assertThrows(GatunException.class, () -> replica.recoverFromBackup(directory.resolve("backup"), TIMEOUT));
        store.get("ready");
        assertTrue(held.isHeld());
    }

    @Tag("full")
    @Test
    void shouldWaitForAHostThatHangsWhileItsEngineRestarts() throws Exception {
        isDurable = true;
        final Gatun gatun = cluster.connect(1);
        track(Store.open(gatun, "test", options(1)));
        final Store other = openAll()[1];
        final Semaphore resumed = new Semaphore(0);
        gatun.join("hang", (from, message) -> resumed.acquireUninterruptibly()).send("");
        try {
            cluster.await(resumed::hasQueuedThreads);
            cluster.restartEngine(1);
            final Store impatient = other.withTimeout(Duration.ofSeconds(8));
            assertEquals(
                    CsError.TIMEOUT,
                    assertThrows(GatunException.class, () -> impatient.get("a")).error());
        } finally {
            resumed.release();
        }
        assertEquals(1, other.counter("c").incrementAndGet());
    }

    @Tag("full")
    @Test
    void shouldWarnOfACallThatWaitsForTheReplicasButNotForALock() throws Exception {
        final BlockingQueue<String> warnings = new LinkedBlockingQueue<>();
        final Logger logger = Logger.getLogger(Store.class.getName());
        logger.setFilter(line -> {
            // Concurrent tests share the logger.
            if (line.getMessage().startsWith("store.warned")) {
                warnings.add(line.getMessage());
            }
            return true;
        });
        try {
            final DistributedLock lock = IntStream.rangeClosed(1, 3)
                    .mapToObj(node -> track(Store.open(cluster.connect(node), "warned-complete")))
                    .toList()
                    .getFirst()
                    .lock("l");
            lock.acquire();
            final CompletableFuture<LockGrant> waiter = inBackground(lock::acquire);
            assertThrows(TimeoutException.class, () -> waiter.get(1, TimeUnit.SECONDS));
            final Store alone = track(Store.open(cluster.connect(1), "warned-alone"));
            final CompletableFuture<Optional<Entry>> read = alone.getAsync("a");
            assertEquals(
                    "store.warned-alone is blocked: no reachable replica has a state, and a new one needs replicas on"
                            + " 3 nodes; they run on nodes [1]",
                    warnings.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
            assertFalse(read.isDone());
        } finally {
            logger.setFilter(null);
        }
    }

    @Test
    void shouldFreeTheDirectoryWhenAnInterruptedThreadCloses() {
        isDurable = true;
        final Store[] stores = openAll();
        cluster.hangDisk(1);
        stores[2].put("a", bytes("x"));
        CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS).execute(() -> cluster.repairDisk(1));
        Thread.currentThread().interrupt();
        stores[1].close();
        assertTrue(Thread.interrupted());
        assertEquals("x", text(open(1).get("a").orElseThrow()));
    }

    @Test
    void shouldLeaveTheRecoveryOfAStoreWithAPolicyToTheApplication() {
        final IntFunction<Store> start = node ->
                track(Store.open(cluster.connect(node), "test", options(node).withPolicy(PartitionPolicy.majority(3))));
        final List<Store> stores = IntStream.rangeClosed(1, 3).mapToObj(start).toList();
        stores.forEach(store -> store.replica().ifPresent(Replica::initialize));
        final Store survivor = stores.getLast();
        survivor.put("a", bytes("x"));
        stores.subList(0, 2).forEach(Store::close);
        final List<Store> restarted = List.of(start.apply(1), start.apply(2));
        assertTrue(
                assertThrows(StateLostException.class, () -> survivor.get("a")).hasSurvivor());
        survivor.replica().orElseThrow().recoverFromSurvivor(TIMEOUT);
        assertEquals("x", text(restarted.getFirst().get("a").orElseThrow()));
    }

    /** The snapshot makes the host send all its calls again while its backlog drains. */
    @Tag("full")
    @Test
    void shouldSkipNoWriteOfAHostThatCatchesUpFromASnapshot() throws Exception {
        final Store[] stores = openAll();
        cluster.partition(1);
        for (int i = 0; i < 18; i++) {
            stores[2].put("filler", new byte[1024 * 1024]);
        }
        final Store patient = stores[1].withTimeout(Store.FOREVER);
        final CompletableFuture<Optional<Entry>> read = patient.getAsync("filler");
        final List<CompletableFuture<Long>> writes = IntStream.range(0, 3500)
                .mapToObj(i -> patient.writeAsync(Write.put("k/" + i, new byte[8 * 1024])))
                .toList();
        cluster.heal();
        assertTrue(read.get().isPresent());
        for (final CompletableFuture<Long> write : writes) {
            write.get();
        }
        assertEquals(writes.size(), patient.list("k/").entries().size());
    }

    @Test
    void shouldNotSendTheWholeQueueToEachWaiter() throws Exception {
        final int waiters = 40;
        openAll();
        final DistributedLock lock = open(1).lock("l");
        final AtomicLong bytes = new AtomicLong();
        cluster.connect(2).join("store.test", (from, message) -> bytes.addAndGet(message.remaining()));
        final List<CompletableFuture<Boolean>> turns = new ArrayList<>();
        while (turns.size() < waiters) {
            turns.add(inBackground(() -> {
                try (LockGrant grant = lock.acquire()) {
                    return grant.isHeld();
                }
            }));
        }
        for (final CompletableFuture<Boolean> turn : turns) {
            assertTrue(turn.get());
        }
        assertTrue(bytes.get() < 3000L * waiters, () -> "bytes per waiter: " + bytes.get() / waiters);
    }
}
