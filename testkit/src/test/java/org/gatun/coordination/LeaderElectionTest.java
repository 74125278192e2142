package org.gatun.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.gatun.ipc.api.CsError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaderElectionTest extends StoreFixture {
    @Test
    void shouldResignAtCloseAlthoughTheJobIgnoresInterrupts() {
        final LeaderElection election = openAll()[1].election("e");
        final Candidacy candidacy = election.start(grant -> {
            while (grant.isHeld()) {
                LockSupport.parkNanos(1_000_000);
            }
        });
        cluster.await(candidacy::isLeader);
        candidacy.close();
        assertEquals(Optional.empty(), election.leader());
    }

    @Test
    void shouldInterruptTheJobOfADeposedLeaderAndLetItCampaignAgain() throws Exception {
        lease = SHORT_LEASE;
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
            awaitRequests(stores[1], 2);
            assertEquals(2, stores[1].election("e").leader().orElseThrow().nodeId());
            assertTrue(events.isEmpty());
        }
        assertEquals("started", events.take());
        stores[1].close();
        assertEquals("stopped", events.poll());
        assertError(CsError.BAD_HANDLE, () -> await(first));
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
        assertError(CsError.BAD_HANDLE, () -> await(first));
    }

    @Test
    void shouldInterruptADeposedJobAgain() throws Exception {
        lease = SHORT_LEASE;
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

    @Test
    void shouldCampaignInTheBackgroundUntilClosed() throws Exception {
        final Store[] stores = openAll();
        final BlockingQueue<String> events = new LinkedBlockingQueue<>();
        final List<Candidacy> candidates = new ArrayList<>();
        for (final int node : ALL) {
            candidates.add(stores[node].election("e").start(grant -> {
                events.add("started " + node);
                assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
                // The store keeps the lock for a last write.
                stores[node].whileHeld(grant).put("checkpoint", bytes(""));
                events.add("stopped " + node + ", held=" + grant.isHeld());
            }));
            awaitRequests(stores[1], node);
        }
        assertEquals("started 1", events.take());
        assertEquals(
                List.of(true, false, false),
                candidates.stream().map(Candidacy::isLeader).toList());
        candidates.get(1).close();
        candidates.get(0).close();
        assertEquals("stopped 1, held=false", events.poll());
        assertEquals("started 3", events.take());
        assertEquals(
                List.of(false, false, true),
                candidates.stream().map(Candidacy::isLeader).toList());
        await(candidates.get(0).whenStopped());
        stores[3].close();
        assertError(CsError.BAD_HANDLE, () -> await(candidates.get(2).whenStopped()));
        awaitRequests(stores[1], 0);
    }

    @Test
    void shouldRepeatAFailedJobUntilItClosesItsCandidacy() throws Exception {
        final LeaderElection election = open(1).election("e");
        final AtomicInteger runs = new AtomicInteger();
        final CompletableFuture<Candidacy> own = new CompletableFuture<>();
        own.complete(election.start(_ -> {
            if (runs.incrementAndGet() == 1) {
                throw new IOException("expected");
            }
            own.join().close();
        }));
        create();
        await(own.join().whenStopped());
        assertEquals(2, runs.get());
        cluster.await(() -> election.leader().isEmpty());
    }

    @Test
    void shouldShowAFollowerEachLeaderWithItsValue() throws Exception {
        final Store[] stores = openAll();
        final LeaderElection follower = stores[3].election("e");
        assertEquals(Optional.empty(), follower.awaitChange(Optional.empty(), Duration.ofMillis(10)));

        final LockGrant first = stores[1].election("e").campaign();
        final CompletableFuture<LockGrant> second = inBackground(stores[2].election("e")::campaign);
        awaitRequests(stores[3], 2);
        final Optional<LeaderElection.Leader> silent = follower.current();
        final CompletableFuture<Optional<LeaderElection.Leader>> change =
                inBackground(() -> follower.awaitChange(silent, TIMEOUT));
        stores[1].election("e").publish(first, "alpha:80");
        final LeaderElection.Leader leader = await(change).orElseThrow();
        assertEquals(
                new LeaderElection.Leader(silent.orElseThrow().member(), first.fencingToken(), Optional.of("alpha:80")),
                leader);
        assertEquals(2, stores[3].admin().locks().size());

        first.close();
        final LeaderElection.Leader next =
                follower.awaitChange(Optional.of(leader), TIMEOUT).orElseThrow();
        assertEquals(
                List.of(2, await(second).fencingToken(), Optional.empty()),
                List.of(next.member().nodeId(), next.fencingToken(), next.value()));
        assertThrows(SessionEndedException.class, () -> stores[1].election("e").publish(first, "late"));
    }
}
