package org.gatun.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.gatun.GatunException;
import org.gatun.ReplicaOptions;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.StateLostException;
import org.gatun.ipc.api.CsError;
import org.junit.jupiter.api.Test;

class StoreTest extends StoreFixture {
    private static List<String> keys(final List<Entry> entries) {
        return entries.stream().map(Entry::key).toList();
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
    void shouldResumeAWatchOnAReplicaThatHasReceivedASnapshot() throws Exception {
        final Store[] stores = openAll();
        final long seen = stores[1].put("w/0", bytes(""));
        stores[3].close();
        stores[1].put("w/1", bytes("one"));
        stores[1].put("other", bytes(""));
        stores[1].delete("w/0");
        final StoreWatch watch = open(3).watch("w/", seen);
        final List<Entry> changes = watch.take();
        assertEquals(List.of("w/1", "w/0"), keys(changes));
        assertTrue(changes.getLast().isDeleted());
        assertEquals(List.of(), watch.poll(Duration.ofMillis(20)));
        final long revision = stores[2].put("w/2", bytes(""));
        assertEquals(List.of("w/2"), keys(watch.take()));
        assertEquals(revision, watch.revision());
        final CompletableFuture<List<Entry>> blocked = inBackground(watch::take);
        watch.close();
        assertInstanceOf(
                GatunException.class,
                assertThrows(ExecutionException.class, () -> await(blocked)).getCause());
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
        assertEquals(stores[1].list(""), stores[2].list(""));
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
    void shouldRejectAMapInsideAnother() {
        assertThrows(IllegalArgumentException.class, () -> open(1).map("jobs/done", Codec.utf8()));
    }

    @Test
    void shouldApplyWritesOnceAndInOrderWhenTheHostOfTheirNodeExits() throws Exception {
        isDurable = true;
        final Store[] stores = openAll();
        Store host = stores[1];
        final List<Store> successors = List.of(open(1), open(1));
        final Store writer = open(1);
        assertTrue(writer.replica().isEmpty());
        final StoreWatch watch = writer.watch("k", 0);
        final LockGrant grant = writer.lock("l").acquire();
        final List<CompletableFuture<Long>> writes = new ArrayList<>();
        for (final Store next : List.of(successors.get(0), successors.get(1), writer)) {
            for (int i = 0; i < 100; i++) {
                writes.add(writer.writeAsync(Write.put("k", bytes("" + writes.size()))));
            }
            await(writes.get(writes.size() - 100));
            host.close();
            await(writes.getLast());
            cluster.await(() -> next.replica().isPresent());
            host = next;
        }
        final List<Entry> changes = new ArrayList<>();
        while (watch.revision() < await(writes.getLast())) {
            changes.addAll(watch.take());
        }
        assertEquals(
                IntStream.range(0, 300).mapToObj(String::valueOf).toList(),
                changes.stream().map(StoreFixture::text).toList());
        assertEquals(
                writes.stream().map(CompletableFuture::join).toList(),
                changes.stream().map(Entry::revision).toList());
        assertTrue(grant.isHeld());
    }

    @Test
    void shouldKeepOneReplicaOnANodeWhoseEngineRestarts() {
        final Store[] stores = openAll();
        final Store second = open(1);
        cluster.restartEngine(1);
        assertEquals(1, second.counter("n").incrementAndGet());
        assertEquals(2, stores[1].counter("n").incrementAndGet());
        assertTrue(second.replica().isEmpty());
    }

    @Test
    void shouldRefuseAProcessThatAViewMightNotList() {
        for (int i = 0; i < SessionMonitor.MAX_PROCESSES; i++) {
            cluster.connect(1).join("store.test", (from, message) -> {});
        }
        assertEquals(
                CsError.NO_RESOURCES,
                assertThrows(GatunException.class, () -> open(2)).error());
    }

    @Test
    void shouldNameTheCauseOfATimeout() {
        final Store[] stores = openAll();
        cluster.partition(3);
        cluster.await(() -> stores[3].replica().orElseThrow().status().phase() == Phase.NO_QUORUM);
        final Store impatient = stores[3].withTimeout(Duration.ofMillis(200));
        final GatunException failure = assertThrows(GatunException.class, () -> impatient.get("a"));
        assertEquals(CsError.TIMEOUT, failure.error());
        assertTrue(failure.getMessage().contains("no replica is reachable on nodes [1, 2]"), failure.getMessage());
        final Throwable async = assertThrows(ExecutionException.class, () -> await(impatient.getAsync("a")));
        assertEquals(CsError.TIMEOUT, ((GatunException) async.getCause()).error());
    }

    @Test
    void shouldRestoreABackup() throws Exception {
        isDurable = true;
        final Store[] stores = openAll();
        final Path backup = directory.resolve("backup");
        stores[1].put("a", bytes("saved"));
        stores[2].replica().orElseThrow().backup(backup, TIMEOUT);
        final long lost = stores[1].put("a", bytes("later"));
        closeStores();

        for (int node = 1; node <= 3; node++) {
            final ReplicaOptions empty = ReplicaOptions.defaults().withDirectory(directory.resolve("new" + node));
            stores[node] = track(Store.openExisting(cluster.connect(node), "test", empty));
        }
        assertThrows(StateLostException.class, () -> stores[1].get("a"));
        stores[3].replica().orElseThrow().recoverFromBackup(backup, TIMEOUT);
        assertEquals("saved", text(stores[1].get("a").orElseThrow()));
        assertTrue(stores[1].put("b", bytes("")) > lost);
        assertThrows(RevisionUnavailableException.class, stores[1].watch("", lost)::take);
    }

    @Test
    void shouldReportALostMajorityOfDirectoriesInsteadOfContinuing() {
        isDurable = true;
        final Store[] stores = openAll();
        stores[1].put("a", bytes("x"));
        stores[2].close();
        stores[3].close();
        cluster.partition(1);
        for (int node = 2; node <= 3; node++) {
            final ReplicaOptions empty = ReplicaOptions.defaults().withDirectory(directory.resolve("new" + node));
            track(Store.openExisting(cluster.connect(node), "test", empty.withReplacedDirectory()));
        }
        cluster.heal();
        assertTrue(assertThrows(StateLostException.class, () -> stores[1].put("b", bytes("")))
                .hasSurvivor());
        stores[1].replica().orElseThrow().recoverFromSurvivor();
        assertEquals("x", text(stores[1].get("a").orElseThrow()));
    }

    @Test
    void shouldContinueInMemoryWhenAMajorityHasExited() {
        final Store[] stores = openAll();
        stores[1].put("a", bytes("x"));
        cluster.partition(1);
        stores[2].close();
        stores[3].close();
        final Store restarted = open(2);
        open(3);
        cluster.heal();
        assertEquals("x", text(restarted.get("a").orElseThrow()));
    }
}
