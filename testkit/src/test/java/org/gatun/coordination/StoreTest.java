package org.gatun.coordination;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.gatun.GatunException;
import org.gatun.ipc.api.CsError;
import org.junit.jupiter.api.Test;

class StoreTest extends StoreFixture {
    @Test
    void shouldLimitTheKeysOfASession() {
        final Store store = openAll()[1];
        final StoreSession session = store.openSession();
        for (final String prefix : List.of("a", "b")) {
            store.writeAll(IntStream.range(0, 5000)
                    .mapToObj(i -> Write.put(prefix + i, bytes("")).ownedBy(session))
                    .toList());
        }
        assertError(
                CsError.NO_SPACE, () -> store.write(Write.put("c", bytes("")).ownedBy(session)));
        assertTrue(store.write(Write.put("a0", bytes("x")).ownedBy(session)) > 0);
    }

    @Test
    void shouldMoveAKeyOnceAndKeepItsOwnerAtAnUpdate() {
        final Store store = openAll()[1];
        final DistributedMap<String> jobs = store.map("jobs", Codec.utf8());
        jobs.put("queued", "a");
        try (StoreSession session = store.openSession()) {
            final List<Write> claim = List.of(
                    jobs.removing("queued").ifPresent(),
                    jobs.putting("running", "a").ownedBy(session));
            assertTrue(store.writeAll(claim) > 0);
            assertEquals(0, store.writeAll(claim));
            jobs.compute("running", job -> job.map("b"::concat));
        }
        cluster.await(() -> jobs.toMap().isEmpty());
    }

    @Test
    void shouldReadWriteAndCompare() throws Exception {
        final Store[] stores = openAll();
        final long first = stores[1].put("a/1", bytes("x"));
        assertEquals(first, stores[2].get("a/1").orElseThrow().revision());
        assertEquals(0, stores[2].write(Write.put("a/1", bytes("y")).ifRevision(0)));
        assertEquals(0, stores[2].write(Write.delete("a/1").ifRevision(first + 1)));
        final long second =
                await(stores[3].writeAsync(Write.put("a/1", bytes("z")).ifRevision(first)));
        assertTrue(second > first);
        assertEquals("z", text(await(stores[1].getAsync("a/1")).orElseThrow()));
        stores[1].put("b", bytes(""));
        final long last = stores[1].put("a/0", bytes(""));
        assertEquals(List.of("a/0", "a/1"), keys(stores[2].list("a/").entries()));
        assertEquals(last, stores[2].list("c").revision());
        assertTrue(stores[3].delete("b"));
        assertFalse(stores[3].delete("b"));
        try (LockGrant _ = stores[1].lock("hidden").acquire()) {
            assertEquals(List.of("a/0", "a/1"), keys(stores[2].list("").entries()));
        }
        assertThrows(IllegalArgumentException.class, () -> stores[1].put("\0session/", bytes("")));
        assertThrows(IllegalArgumentException.class, () -> stores[1].put("big", new byte[(1 << 20) + 1]));
    }

    @Test
    void shouldKeepTypedValuesAndCounts() throws Exception {
        final Store[] stores = openAll();
        final List<CompletableFuture<Boolean>> writers = IntStream.rangeClosed(1, 3)
                .mapToObj(node -> inBackground(() -> {
                    for (int i = 0; i < 10; i++) {
                        stores[node].counter("n").incrementAndGet();
                        stores[node].map("m", Codec.utf8()).compute("k", old -> Optional.of(old.orElse("") + "x"));
                    }
                    return true;
                }))
                .toList();
        for (final CompletableFuture<Boolean> writer : writers) {
            await(writer);
        }
        assertEquals(30, stores[1].counter("n").get());
        final DistributedMap<String> map = stores[2].map("m", Codec.utf8());
        assertFalse(map.putIfAbsent("k", "other"));
        assertEquals(Map.of("k", "x".repeat(30)), map.toMap());
        assertEquals(Optional.empty(), map.compute("k", old -> Optional.empty()));
        assertFalse(map.remove("k"));

        assertThrows(IllegalArgumentException.class, () -> stores[1].map("jobs/done", Codec.utf8()));
        stores[1].put("m/bad", new byte[] {-1});
        assertEquals(
                CsError.MESSAGE_ERROR,
                assertThrows(GatunException.class, () -> map.get("bad")).error());
        assertTrue(assertThrows(
                        GatunException.class, () -> stores[1].counter("m/bad").addAndGet(2))
                .getMessage()
                .contains("m/bad is not a decimal number"));
    }

    @Test
    void shouldRemoveOwnedKeysWithTheirSessionOrProcess() throws Exception {
        final Store[] stores = openAll();
        final StoreSession closed = stores[1].openSession();
        stores[1].write(Write.put("a", bytes("")).ownedBy(closed));
        stores[1].write(Write.put("kept", bytes("")).ownedBy(closed));
        stores[1].put("kept", bytes(""));
        final StoreSession exited = stores[3].openSession();
        stores[3].write(Write.put("b", bytes("")).ownedBy(exited));
        assertEquals(stores[1].list("").entries(), stores[2].list("").entries());
        assertEquals(3, stores[2].get("b").orElseThrow().owner().orElseThrow().nodeId());
        final StoreWatch watch = stores[2].watch("", stores[2].list("").revision());

        closed.close();
        assertThrows(CancellationException.class, () -> await(closed.whenEnded()));
        assertEquals(List.of("b", "kept"), keys(stores[2].list("").entries()));
        assertEquals(List.of("a"), keys(watch.take()));
        assertThrows(
                SessionEndedException.class,
                () -> stores[1].write(Write.put("a", bytes("")).ownedBy(closed)));
        stores[3].close();
        await(exited.whenEnded());
        assertEquals(List.of("b"), keys(watch.take()));
    }

    @Test
    void shouldWriteSeveralKeysAtomically() throws Exception {
        final Store store = openAll()[1];
        final long first = store.put("todo/1", bytes("job"));
        final StoreWatch watch = store.watch("", first);
        final Write done = store.map("done", Codec.utf8()).putting("1", "job");
        final Write taken = store.map("todo", Codec.utf8()).removing("1");
        final StoreSession closed = store.openSession();
        closed.close();
        assertEquals(0, store.writeAll(List.of()));
        assertEquals(0, store.writeAll(List.of(done, taken.ifRevision(first + 1))));
        assertThrows(SessionEndedException.class, () -> store.writeAll(List.of(taken, done.ownedBy(closed))));
        assertThrows(IllegalArgumentException.class, () -> store.writeAll(List.of(done, done)));
        final byte[] large = new byte[1024 * 1024];
        assertThrows(
                IllegalArgumentException.class,
                () -> store.writeAll(List.of(Write.put("a", large), Write.put("b", large))));

        final long revision = store.writeAll(List.of(done.ifRevision(0), taken.ifRevision(first)));
        assertEquals(
                "[done/1@%1$d, todo/1@%1$d (deleted)]".formatted(revision),
                watch.take().toString());
    }

    @Test
    void shouldRefuseOnlyGrowthBeyondTheSmallestQuota() throws Exception {
        final Store store = openAll()[1];
        final LockGrant held = store.lock("l").acquire();
        store.put("a", new byte[20_000]);
        stop(3);
        quotaBytes = 10_000;
        start(3);
        cluster.await(() -> store.admin().usage().quotaBytes() == quotaBytes);

        assertMessage("quota of 10000 bytes", assertError(CsError.NO_SPACE, () -> store.put("b", bytes(""))));
        assertError(CsError.NO_SPACE, store.counter("n")::incrementAndGet);
        assertError(
                CsError.NO_SPACE, () -> store.writeAll(List.of(Write.delete("a"), Write.put("b", new byte[20_001]))));
        assertEquals(List.of("a"), keys(store.list("").entries()));
        store.put("a", new byte[15_000]);
        held.close();
        open(2).lock("l").tryAcquire(TIMEOUT).orElseThrow();
        assertTrue(store.delete("a"));
        assertEquals(0, store.admin().usage().bytes());
        store.put("b", new byte[9_000]);

        store.admin().changeVoters(Set.of(1, 2));
        cluster.await(() -> store.admin().usage().quotaBytes() > quotaBytes);
    }

    @Test
    void shouldListOneRevisionInPagesAcrossWritesAndServers() {
        create();
        final LossyClient reader = new LossyClient(this, 1);
        final Store writer = open(2);
        final List<String> keys =
                IntStream.range(10_000, 15_000).mapToObj(i -> "k/" + i).toList();
        final long revision = writer.writeAll(
                keys.stream().map(key -> Write.put(key, bytes("old"))).toList());
        final Listing listing = reader.store.list("k/");
        final long firstPageBytes = reader.receivedBytes.get();
        writer.writeAll(
                List.of(Write.delete("k/14999"), Write.put("k/13000", bytes("new")), Write.put("k/2", bytes("new"))));
        stop(1);
        final List<Entry> entries = listing.entries();
        assertEquals(keys, keys(entries));
        assertTrue(entries.stream()
                .allMatch(entry -> entry.revision() == revision && text(entry).equals("old")));
        assertTrue(firstPageBytes < reader.receivedBytes.get() / 2);
    }

    @Test
    void shouldSendAClientNothingThatItHasNotAskedFor() throws Exception {
        create();
        final LossyClient idle = new LossyClient(this, 1);
        for (int i = 0; i < 1000; i++) {
            assertEquals(List.of(), idle.store.watch("idle/" + i, 0).poll(Duration.ZERO));
        }
        idle.store.get("ready");
        final Store busy = open(1);
        final byte[] value = new byte[1024 * 1024];
        new Random(1).nextBytes(value);
        busy.put("large", value);
        assertArrayEquals(value, busy.get("large").orElseThrow().value());
        idle.store.get("ready");
        assertTrue(idle.receivedBytes.get() < 10_000, idle.receivedBytes::toString);
    }

    @Test
    void shouldNotSendTheWholeQueueToEachWaiter() throws Exception {
        final int waiters = 40;
        create();
        final LossyClient client = new LossyClient(this, 1);
        final DistributedLock lock = client.store.lock("l");
        final AtomicLong bytes = client.receivedBytes;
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
        assertTrue(bytes.get() < 1000L * waiters, () -> "bytes per waiter: " + bytes.get() / waiters);
    }
}
