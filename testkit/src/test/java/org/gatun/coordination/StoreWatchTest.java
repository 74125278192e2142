package org.gatun.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.gatun.GatunException;
import org.gatun.coordination.wire.Wire;
import org.gatun.ipc.api.CsError;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreWatchTest extends StoreFixture {
    private static final int MIB = 1024 * 1024;

    @Test
    void shouldResumeAWatchOnAServerThatHasCaughtUp() throws Exception {
        final Store[] stores = openAll();
        final long seen = stores[1].put("w/0", bytes(""));
        loseDirectory(3);
        stores[1].put("w/1", bytes("one"));
        stores[1].put("other", bytes(""));
        stores[1].delete("w/0");
        start(3);
        final LossyClient client = new LossyClient(this, 3);
        cluster.await(() -> client.findServer() == 3);
        final StoreWatch watch = client.store.watch("w/", seen);
        final List<Entry> changes = watch.take();
        assertEquals(List.of("w/1", "w/0"), keys(changes));
        assertTrue(changes.getLast().isDeleted());
        assertEquals(List.of(), watch.poll(Duration.ofMillis(20)));
        // An idle watch advances, so that another server can resume it after the history has moved on.
        final long unrelated = stores[2].put("other", bytes(""));
        while (watch.revision() < unrelated) {
            assertEquals(List.of(), watch.poll(Duration.ofMillis(20)));
        }
        stop(3);
        final long revision = stores[2].put("w/2", bytes(""));
        assertEquals(List.of("w/2"), keys(watch.take()));
        assertEquals(revision, watch.revision());
        final CompletableFuture<List<Entry>> blocked = inBackground(watch::take);
        watch.close();
        assertInstanceOf(
                GatunException.class,
                assertThrows(ExecutionException.class, () -> await(blocked)).getCause());
    }

    @Tag("full")
    @Test
    void shouldKeepAnIdleWatchWhenTheHistoryOverflowsAndItsServerStops() throws Exception {
        final Store[] stores = openAll();
        final long start = stores[2].put("start", bytes(""));
        final StoreWatch idle = stores[1].watch("idle/", start);
        assertEquals(List.of(), idle.poll(Duration.ZERO));
        stores[1].get("ready");
        // The history counts 2 MB for these, of which few have to be sent.
        final List<Write> writes = IntStream.range(0, 10_000)
                .mapToObj(i -> Write.put("k" + i, Wire.EMPTY))
                .toList();
        long last = 0;
        for (int i = 0; i < 9; i++) {
            last = stores[2].writeAll(writes);
        }
        assertThrows(RevisionUnavailableException.class, stores[1].watch("k", start)::take);
        while (idle.revision() < last) {
            assertEquals(List.of(), idle.poll(Duration.ofMillis(20)));
        }
        stop(1);
        stores[2].put("idle/1", bytes(""));
        assertEquals(List.of("idle/1"), keys(idle.take()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReportThatAWatchIsCutOffAndContinueAfterwards(final boolean isEnginePaused) throws Exception {
        lease = Duration.ofMillis(500);
        final Store[] stores = openAll();
        final StoreWatch watch = stores[3].watch("", 0);
        if (isEnginePaused) {
            cluster.pause(3);
        } else {
            cluster.partition(3);
        }
        stores[1].put("missed", bytes(""));
        assertMessage("is cut off", assertError(CsError.TIMEOUT, watch::take));
        if (isEnginePaused) {
            cluster.resume(3);
        }
        cluster.heal();
        stores[3].get("ready");
        assertEquals(List.of("missed"), keys(watch.take()));
    }

    @Test
    void shouldKeepACopyOfATypedMap() throws Exception {
        final Store[] stores = openAll();
        final DistributedMap<String> map = stores[1].map("m", Codec.utf8());
        stores[1].writeAll(IntStream.range(0, 3000)
                .mapToObj(i -> map.putting("k" + i, "old"))
                .toList());
        final MapWatch<String> watch = stores[2].map("m", Codec.utf8()).watch();
        map.remove("k999");
        map.put("k998", "new");
        stores[1].put("more/k1", bytes("of another map"));
        map.put("last", "new");
        final Map<String, String> copy = new HashMap<>();
        int changes = 0;
        while (!copy.containsKey("last")) {
            for (final MapWatch.Change<String> change : watch.take()) {
                copy.compute(change.key(), (_, _) -> change.value().orElse(null));
                changes++;
            }
        }
        assertEquals(map.toMap(), copy);
        assertEquals(3003, changes);

        stores[1].writeAll(List.of(Write.put("m/bad", new byte[] {-1}), map.putting("good", "x")));
        final List<MapWatch.Change<String>> mixed = watch.take();
        assertError(CsError.MESSAGE_ERROR, mixed.getFirst()::value);
        assertEquals(Optional.of("x"), mixed.getLast().value());
        watch.close();
        assertError(CsError.BAD_HANDLE, watch::take);
        assertEquals(List.of(), stores[1].map("empty", Codec.utf8()).watch().poll(Duration.ZERO));
    }

    @Test
    void shouldDiscardUntakenPagesBeyondTheBudgetAndFetchThemAgain() throws Exception {
        create();
        final LossyClient client = new LossyClient(this, 1);
        final long start = client.store.put("start", bytes(""));
        final List<StoreWatch> watches = Stream.generate(() -> client.store.watch("big", start))
                .limit(12)
                .toList();
        for (final StoreWatch watch : watches) {
            assertEquals(List.of(), watch.poll(Duration.ZERO));
        }
        final long revision = open(2).put("big", new byte[MIB]);
        client.store.get("ready");
        final long before = client.receivedBytes.get();

        for (final StoreWatch watch : watches.reversed()) {
            assertEquals(
                    List.of(revision),
                    watch.take().stream().map(Entry::revision).toList());
            assertEquals(List.of(), watch.poll(Duration.ZERO));
        }

        assertEquals(9, (client.receivedBytes.get() - before) / MIB, "three pages fit into the budget");
    }
}
