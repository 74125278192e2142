package org.gatun.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.gatun.GatunException;
import org.gatun.ReplicaOptions;
import org.gatun.StateLostException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What calls, sessions and processes leave behind when they have ended. */
@Tag("full")
class StoreCleanupTest extends StoreFixture {
    @Test
    void shouldNotRetainWritesThatHaveTimedOutInAMinority() throws Exception {
        final Store impatient = openAll()[1].withTimeout(Duration.ofMillis(5));
        cluster.partition(1);
        final List<WeakReference<byte[]>> values = new ArrayList<>();
        while (values.size() < 64) {
            final Write write = Write.put("a", new byte[1024 * 1024]);
            values.add(new WeakReference<>(write.request.value()));
            assertThrows(GatunException.class, () -> impatient.write(write));
        }
        cluster.await(() -> {
            System.gc();
            return values.stream().filter(value -> !value.refersTo(null)).count() <= 16;
        });
    }

    @Test
    void shouldApplyWritesInOrderThatExceedTheCapacityOfTheReplica() throws Exception {
        final Store store = openAll()[1];
        cluster.partition(1);
        final List<CompletableFuture<Long>> writes = IntStream.range(0, 12)
                .mapToObj(i -> store.writeAsync(Write.put("a", new byte[i % 4 == 3 ? 1 : 1024 * 1024])))
                .toList();
        cluster.heal();
        for (int i = 1; i < writes.size(); i++) {
            assertTrue(await(writes.get(i)) > await(writes.get(i - 1)));
        }
    }

    /** Between the two cancellations, another thread finds room in the replica. */
    @Test
    void shouldSubmitNoWriteWhileAnEarlierOneIsBeingCancelled() throws Exception {
        final StoreHost host = new StoreHost(cluster.connect(1), "unready", ReplicaOptions.defaults(), true, () -> {});
        try {
            final CompletableFuture<Reply> first = new CompletableFuture<>();
            final Thread submitter = Thread.ofPlatform().unstarted(host::submitBacklog);
            final CompletableFuture<Thread.State> state = first.handle((reply, failure) -> {
                submitter.start();
                cluster.await(() -> submitter.getState() != Thread.State.RUNNABLE);
                return submitter.getState();
            });
            host.cancel(List.of(first, new CompletableFuture<>()));
            assertEquals(Thread.State.BLOCKED, await(state));
        } finally {
            host.close();
        }
    }

    @Test
    void shouldRemoveTheSessionsOfABackupWithoutAWrite() throws Exception {
        final Store[] hosts = openAll();
        final List<Store> others = IntStream.rangeClosed(1, 3)
                .mapToObj(node -> track(Store.openExisting(cluster.connect(node), "test", options(node))))
                .toList();
        final Store store = others.getFirst();
        final Path backup = directory.resolve("backup");
        try (StoreSession session = store.openSession()) {
            store.write(Write.put("workers/1", bytes("x")).ownedBy(session));
            hosts[1].replica().orElseThrow().backup(backup, TIMEOUT);
        }
        cluster.partition(1);
        cluster.partition(2);
        IntStream.rangeClosed(1, 3).forEach(node -> hosts[node].close());
        cluster.await(() -> others.stream().allMatch(other -> other.replica().isPresent()));
        cluster.heal();
        assertThrows(StateLostException.class, () -> store.get("a"));
        store.replica().orElseThrow().recoverFromBackup(backup, TIMEOUT);
        assertEquals(List.of(), store.list("workers/").entries());
    }
}
