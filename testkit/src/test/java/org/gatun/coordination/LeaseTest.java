package org.gatun.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.gatun.Gatun;
import org.gatun.Keys;
import org.gatun.coordination.wire.LeaseTiming;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaseTest extends StoreFixture {
    LeaseTest() {
        lease = SHORT_LEASE;
    }

    /** The time is read before each check, so a slow test can only measure a longer margin. */
    @ParameterizedTest
    @ValueSource(strings = {"partition", "pause", "lostMessages", "frozenTimer", "revoke"})
    void shouldEndAGrantAMarginBeforeTheNext(final String fault) throws Exception {
        create();
        final LossyClient holder = new LossyClient(this, 1);
        final Store other = open(2);
        long lastHeldNs = System.nanoTime();
        final LockGrant held = holder.store.lock("l").acquire();
        final CompletableFuture<Long> grantedNs = inBackground(() -> {
            assertTrue(other.lock("l").acquire().fencingToken() > held.fencingToken());
            return System.nanoTime();
        });
        switch (fault) {
            case "partition" -> cluster.partition(1);
            case "pause" -> cluster.pause(1);
            case "lostMessages" -> holder.isDropped = _ -> true;
            case "frozenTimer" -> holder.store.client.scheduler.runAfter(0, grantedNs::join);
            default ->
                assertTrue(other.admin()
                        .revoke(other.admin().locks().getFirst().session().id()));
        }
        for (long nowNs = System.nanoTime(); held.isHeld(); nowNs = System.nanoTime()) {
            lastHeldNs = nowNs;
            Thread.sleep(5);
        }
        final Duration margin = Duration.ofNanos(await(grantedNs) - lastHeldNs);
        assertTrue(margin.compareTo(lease.dividedBy(4)) >= 0, margin::toString);
        await(held.whenLost());
        assertFalse(held.isHeld());
    }

    /** The waiter receives the reply that grants it the lock only when another process holds that. */
    @Test
    void shouldPassOverAPausedWaiterAndQueueItAgain() throws Exception {
        create();
        final Store store = open(2);
        final LossyClient paused = new LossyClient(this, 1);
        final LockGrant first = store.lock("l").acquire();
        final CompletableFuture<LockGrant> waiter = inBackground(paused.store.lock("l")::acquire);
        awaitRequests(store, 2);
        paused.store.get("ready");
        final LockGrant second;
        synchronized (paused.store.client) {
            first.close();
            second = store.lock("l").tryAcquire(TIMEOUT).orElseThrow();
        }
        awaitRequests(store, 2);
        assertFalse(waiter.isDone() && second.isHeld());
        second.close();
        assertTrue(await(waiter).fencingToken() > second.fencingToken());
    }

    @Test
    void shouldRenewWhileAListenerAndACallbackBlock() throws Exception {
        lease = Duration.ofSeconds(4);
        create();
        final Gatun gatun = cluster.connect(1);
        final Store store = open(gatun);
        final Semaphore resumed = new Semaphore(0);
        final LockGrant held = store.lock("l").acquire();
        try {
            gatun.join("hang", (_, _) -> resumed.acquireUninterruptibly()).send("");
            inBackground(() -> store.getAsync("a").thenRun(resumed::acquireUninterruptibly));
            cluster.await(() -> resumed.getQueueLength() == 2);
            assertEquals(Optional.empty(), open(2).lock("l").tryAcquire(lease));
            assertTrue(held.isHeld());
        } finally {
            resumed.release(2);
        }
    }

    @Test
    void shouldDeriveTheDefaultLeaseFromTheRing() {
        final Keys keys = cluster.connect(1).keys();
        final long outageMs = keys.get("runtime.config.totem.token")
                        .orElseThrow()
                        .asLong()
                + 2 * keys.get("runtime.config.totem.consensus").orElseThrow().asLong()
                + replicaOptions.stallBound().toMillis();
        final long leaseMs = StoreServer.Options.of(directory).leaseMs(keys);
        assertTrue(LeaseTiming.heldForNs(leaseMs) - LeaseTiming.renewAfterNs(leaseMs)
                > TimeUnit.MILLISECONDS.toNanos(outageMs));
    }
}
