package org.gatun.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.gatun.GatunException;
import org.gatun.coordination.Request.Op;
import org.gatun.ipc.api.CsError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DistributedLockTest extends StoreFixture {
    private void awaitQueueLength(final Store store, final String name, final int length) {
        cluster.await(() -> store.call(new Request(Op.LIST, "\0" + name + "\0", 0))
                        .entries()
                        .size()
                == length);
    }

    @Test
    void shouldServeWaitersInOrderAndForgetThoseThatGaveUp() throws Exception {
        final Store[] stores = openAll();
        LockGrant held = stores[1].lock("l").tryAcquire(Duration.ZERO).orElseThrow();
        assertTrue(stores[2].lock("l").tryAcquire(Duration.ofMillis(10)).isEmpty());
        awaitQueueLength(stores[1], "lock/l", 1);
        final Thread interrupted =
                Thread.startVirtualThread(() -> assertThrows(InterruptedException.class, stores[3].lock("l")::acquire));
        awaitQueueLength(stores[1], "lock/l", 2);
        final List<CompletableFuture<LockGrant>> waiters = new ArrayList<>();
        for (final int node : List.of(3, 1, 2)) {
            waiters.add(inBackground(stores[node].lock("l")::acquire));
            awaitQueueLength(stores[1], "lock/l", 2 + waiters.size());
        }
        interrupted.interrupt();
        awaitQueueLength(stores[1], "lock/l", 4);
        assertEquals(1, stores[2].lock("l").holder().orElseThrow().nodeId());
        while (!waiters.isEmpty()) {
            assertTrue(waiters.stream().noneMatch(CompletableFuture::isDone));
            held.close();
            assertFalse(held.isHeld());
            final LockGrant next = await(waiters.removeFirst());
            assertTrue(next.fencingToken() > held.fencingToken());
            held = next;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"partition", "restartEngine", "pause", "close"})
    void shouldNotifyTheHolderAndPassTheLockOn(final String fault) throws Exception {
        final Store[] stores = openAll();
        final LockGrant held = stores[1].lock("l").acquire();
        final CompletableFuture<LockGrant> waiter = inBackground(stores[2].lock("l")::acquire);
        switch (fault) {
            case "partition" -> cluster.partition(1);
            case "restartEngine" -> cluster.restartEngine(1);
            case "pause" -> cluster.pause(1);
            default -> stores[1].close();
        }
        await(held.whenLost());
        assertFalse(held.isHeld());
        assertTrue(await(waiter).fencingToken() > held.fencingToken());
    }

    @Test
    void shouldKeepTheLockOfAHolderInTheMajority() throws Exception {
        final Store[] stores = openAll();
        final LockGrant held = stores[1].lock("l").acquire();
        final CompletableFuture<LockGrant> waiter = inBackground(stores[3].lock("l")::acquire);
        awaitQueueLength(stores[1], "lock/l", 2);
        cluster.partition(3);
        awaitQueueLength(stores[1], "lock/l", 1);
        cluster.heal();
        awaitQueueLength(stores[3], "lock/l", 2);
        cluster.restart(2);
        open(2).get("ready");
        assertTrue(held.isHeld());
        assertFalse(waiter.isDone());
        held.close();
        await(waiter);
    }

    /** The processes keep their ids, as in containers. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldFreeTheLockAndRaiseTheTokenWhenAllNodesRestart(final boolean durable) throws Exception {
        isDurable = durable;
        final LockGrant before = openAll()[2].lock("l").acquire();
        List.of(1, 2, 3).forEach(cluster::crash);
        closeStores();
        List.of(1, 2, 3).forEach(cluster::restart);
        assertTrue(openAll()[2].lock("l").tryAcquire(TIMEOUT).orElseThrow().fencingToken() > before.fencingToken());
    }

    @Test
    void shouldInterruptTheJobOfADeposedLeaderAndLetItCampaignAgain() throws Exception {
        final Store[] stores = openAll();
        final BlockingQueue<String> events = new LinkedBlockingQueue<>();
        final CompletableFuture<Boolean> first = inBackground(() -> {
            stores[1].election("e").run(_ -> {
                events.add("started");
                try {
                    Thread.sleep(Long.MAX_VALUE);
                } finally {
                    events.add("stopped");
                }
            });
            return true;
        });
        assertEquals("started", events.take());
        cluster.partition(1);
        assertEquals("stopped", events.take());
        try (LockGrant _ = stores[2].election("e").campaign()) {
            cluster.heal();
            awaitQueueLength(stores[1], "election/e", 2);
            assertEquals(2, stores[1].election("e").leader().orElseThrow().nodeId());
            assertTrue(events.isEmpty());
        }
        assertEquals("started", events.take());
        stores[1].close();
        assertEquals("stopped", events.poll());
        assertError(CsError.BAD_HANDLE, first);
    }

    private static void assertError(final CsError expected, final CompletableFuture<?> call) {
        final Throwable failure =
                assertThrows(ExecutionException.class, () -> await(call)).getCause();
        assertEquals(expected, assertInstanceOf(GatunException.class, failure).error());
    }

    @ParameterizedTest(name = "isInterrupted={0}")
    @ValueSource(booleans = {false, true})
    void shouldStayTheLeaderUntilTheJobOfAClosingStoreHasStopped(final boolean isInterrupted) throws Exception {
        final Store[] stores = openAll();
        final CountDownLatch started = new CountDownLatch(1);
        final CompletableFuture<Boolean> first = inBackground(() -> {
            stores[1].election("e").run(grant -> {
                started.countDown();
                assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
                stores[1].whileHeld(grant).put("last", bytes("x"));
            });
            return true;
        });
        started.await();
        final CompletableFuture<LockGrant> successor = inBackground(stores[2].election("e")::campaign);
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        stores[1].close();
        assertEquals(isInterrupted, Thread.interrupted());
        assertTrue(await(successor).isHeld());
        assertTrue(stores[2].get("last").isPresent());
        assertError(CsError.BAD_HANDLE, first);
    }

    @Test
    void shouldInterruptADeposedJobAgain() throws Exception {
        final Store[] stores = openAll();
        final Semaphore steps = new Semaphore(0);
        inBackground(() -> {
            stores[1].election("e").run(_ -> {
                steps.release();
                assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
                assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
                steps.release();
            });
            return true;
        });
        steps.acquire();
        cluster.partition(1);
        assertTrue(steps.tryAcquire(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    }

    @Test
    void shouldRefuseTheLateWritesOfAFormerHolder() throws Exception {
        final Store[] stores = openAll();
        final Store former = stores[1].whileHeld(stores[1].lock("l").acquire());
        former.put("cursor", bytes("first"));
        cluster.partition(1);
        final CompletableFuture<Long> late = former.writeAsync(Write.put("cursor", bytes("late")));
        final LockGrant next = stores[2].lock("l").acquire();
        final Store current = stores[2].whileHeld(next).withTimeout(TIMEOUT);
        current.put("cursor", bytes("second"));
        cluster.heal();
        assertError(CsError.CONTEXT_NOT_FOUND, late);
        assertThrows(SessionEndedException.class, former.counter("c")::incrementAndGet);
        assertThrows(
                SessionEndedException.class, () -> former.map("m", Codec.utf8()).put("k", "v"));
        assertEquals("second", text(former.get("cursor").orElseThrow()));
        next.close();
        assertThrows(SessionEndedException.class, () -> current.delete("cursor"));
    }

    @Test
    void shouldNotReportALockAsTakenWithoutAMajority() {
        final DistributedLock lock = open(1).lock("l");
        assertError(CsError.TIMEOUT, inBackground(() -> lock.tryAcquire(Duration.ZERO)));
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
                assertEquals(
                        1,
                        stores[1]
                                .call(new Request(Op.LIST, "\0lock/l\0", 0))
                                .entries()
                                .size());
            }
        }
    }

    @Test
    void shouldResignWhenTheJobReturnsOrThrows() throws Exception {
        final LeaderElection election = openAll()[1].election("e");
        election.run(_ -> {});
        final Exception failure = new Exception("failed");
        final Throwable thrown = assertThrows(
                ExecutionException.class,
                () -> election.run(_ -> {
                    throw failure;
                }));
        assertSame(failure, thrown.getCause());
        assertTrue(election.leader().isEmpty());
    }
}
