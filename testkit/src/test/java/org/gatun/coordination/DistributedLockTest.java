package org.gatun.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.gatun.Gatun;
import org.gatun.ipc.api.CsError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DistributedLockTest extends StoreFixture {
    @Test
    void shouldServeWaitersInOrderAndForgetThoseThatGaveUp() throws Exception {
        final Store[] stores = openAll();
        LockGrant held = stores[1].lock("l").acquire();
        assertTrue(stores[2].lock("l").tryAcquire(Duration.ofMillis(10)).isEmpty());
        awaitRequests(stores[1], 1);
        final Thread interrupted =
                Thread.startVirtualThread(() -> assertThrows(InterruptedException.class, stores[3].lock("l")::acquire));
        awaitRequests(stores[1], 2);
        final List<CompletableFuture<LockGrant>> waiters = new ArrayList<>();
        for (final int node : List.of(3, 1, 2)) {
            waiters.add(inBackground(stores[node].lock("l")::acquire));
            awaitRequests(stores[1], 2 + waiters.size());
        }
        interrupted.interrupt();
        awaitRequests(stores[1], 4);
        assertEquals(1, stores[2].lock("l").holder().orElseThrow().nodeId());
        while (!waiters.isEmpty()) {
            assertTrue(waiters.stream().noneMatch(CompletableFuture::isDone));
            held.close();
            assertFalse(held.isHeld());
            final LockGrant next = await(waiters.removeFirst());
            assertTrue((double) next.fencingToken() > (double) held.fencingToken());
            held = next;
        }
    }

    @Test
    void shouldGrantAFreeLockAfterAFailedAttempt() throws Exception {
        final Store[] stores = openAll();
        for (int i = 0; i < 30; i++) {
            try (LockGrant _ =
                    stores[1 + i % 3].lock("l").tryAcquire(Duration.ZERO).orElseThrow()) {
                assertTrue(stores[1 + (i + 2) % 3]
                        .lock("l")
                        .tryAcquire(Duration.ZERO)
                        .isEmpty());
                assertEquals(1, stores[1].admin().locks().size());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"closeStore", "closeConnection", "kill", "killWithoutLocalServer"})
    void shouldPassTheLockOnAtOnceWhenItsProcessClosesOrExits(final String end) throws Exception {
        create();
        if (end.equals("killWithoutLocalServer")) {
            stop(1);
        }
        final Gatun gatun = cluster.connect(1);
        final Store store = open(gatun);
        final LockGrant held = store.lock("l").acquire();
        final CompletableFuture<Boolean> overlaps =
                inBackground(() -> open(1).lock("l").acquire().isHeld() && held.isHeld());
        awaitRequests(store, 2);
        switch (end) {
            case "closeStore" -> store.close();
            case "closeConnection" -> gatun.close();
            default -> cluster.kill(gatun);
        }
        assertFalse(await(overlaps));
        await(held.whenLost());
    }

    @Test
    void shouldKeepTheLockAndTheQueueThroughOutagesShorterThanTheLease() throws Exception {
        final Store[] stores = openAll();
        final LockGrant held = stores[1].lock("l").acquire();
        final CompletableFuture<LockGrant> waiter = inBackground(stores[2].lock("l")::acquire);
        awaitRequests(stores[1], 2);
        final List<StoreAdmin.LockRequest> queue = stores[1].admin().locks();
        cluster.restartEngine(1);
        assertEquals(queue, stores[1].admin().locks());
        ALL.forEach(this::stop);
        ALL.forEach(this::start);
        cluster.partition(1);
        assertEquals(queue, stores[2].admin().locks());
        cluster.heal();
        cluster.crash(3);
        assertEquals(queue, stores[1].admin().locks());
        assertTrue(held.isHeld());
        assertFalse(waiter.isDone());
        held.close();
        assertEquals(queue.getLast().fencingToken(), await(waiter).fencingToken());
    }

    @Test
    void shouldRefuseTheLateWritesOfAFormerHolder() throws Exception {
        lease = SHORT_LEASE;
        final Store[] stores = openAll();
        final Store former = stores[1].whileHeld(stores[1].lock("l").acquire());
        former.put("cursor", bytes("first"));
        cluster.partition(1);
        final CompletableFuture<Long> late = former.writeAsync(Write.put("cursor", bytes("late")));
        final LockGrant next = stores[2].lock("l").acquire();
        final Store current = stores[2].whileHeld(next).withTimeout(TIMEOUT);
        current.put("cursor", bytes("second"));
        cluster.heal();
        assertError(CsError.CONTEXT_NOT_FOUND, () -> await(late));
        assertThrows(SessionEndedException.class, former.counter("c")::incrementAndGet);
        assertThrows(
                SessionEndedException.class, () -> former.map("m", Codec.utf8()).put("k", "v"));
        assertEquals("second", text(former.get("cursor").orElseThrow()));
        next.close();
        assertThrows(SessionEndedException.class, () -> current.delete("cursor"));
    }

    /** The processes keep their ids, as in containers. */
    @Test
    void shouldFreeTheLockAndRaiseTheTokenWhenAllNodesRestart() throws Exception {
        lease = SHORT_LEASE;
        final LockGrant before = openAll()[2].lock("l").acquire();
        stopServers();
        ALL.forEach(cluster::restart);
        assertTrue(openAll()[2].lock("l").tryAcquire(TIMEOUT).orElseThrow().fencingToken() > before.fencingToken());
    }

    /** Nobody releases, so each round must have exactly one grant. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldGrantAContendedLockToOneOfThoseThatCannotWait(final int timeoutMs) throws Exception {
        final Store[] stores = openAll();
        for (int round = 0; round < 5; round++) {
            final LockGrant first = stores[1].lock("l").acquire();
            final List<CompletableFuture<LockGrant>> tries = new ArrayList<>();
            final CompletableFuture<LockGrant> winner = new CompletableFuture<>();
            for (int i = 0; i < 24; i++) {
                final DistributedLock lock = stores[1 + i % 3].lock("l");
                tries.add(inBackground(() -> {
                    while (!winner.isDone()) {
                        lock.tryAcquire(Duration.ofMillis(timeoutMs))
                                .ifPresent(grant -> assertTrue(winner.complete(grant)));
                    }
                    return winner.join();
                }));
            }
            if (timeoutMs == 0) {
                assertEquals(1, stores[1].admin().locks().size());
            }
            first.close();
            for (final CompletableFuture<LockGrant> attempt : tries) {
                assertTrue(await(attempt).isHeld());
            }
            assertEquals(1, stores[1].admin().locks().size());
            winner.join().close();
        }
    }
}
