package org.gatun.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Group;
import org.gatun.Member;
import org.gatun.coordination.wire.Message;
import org.gatun.coordination.wire.Request;
import org.gatun.coordination.wire.Request.Op;
import org.gatun.ipc.api.CsError;
import org.gatun.spi.Mailbox;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Deployments, and servers that are absent, silent or hard to reach. */
class StoreFaultTest extends StoreFixture {
    private long nextOrder(final int node) {
        try (Gatun gatun = cluster.connect(node)) {
            return open(gatun).counter("orders").incrementAndGet();
        }
    }

    @Test
    void shouldKeepTheStateWhileClientsAndServersAreDeployed() {
        create();
        ALL.forEach(node -> assertEquals((long) node, nextOrder(node)));
        ALL.forEach(this::stop);
        ALL.forEach(this::start);
        assertEquals(4, nextOrder(1));
        cluster.crash(3);
        stop(2);
        start(2);
        assertEquals(5, nextOrder(2));
    }

    private static void addWrites(final Store store, final List<CompletableFuture<Long>> writes) {
        for (int i = 0; i < 100; i++) {
            writes.add(store.writeAsync(Write.put("k", bytes("" + writes.size()))));
        }
    }

    private static void assertAppliedOnceAndInOrder(final Store store, final List<CompletableFuture<Long>> writes)
            throws Exception {
        await(writes.getLast());
        final List<Entry> changes = store.watch("k", 0).take();
        assertEquals(
                IntStream.range(0, writes.size()).mapToObj(String::valueOf).toList(),
                changes.stream().map(StoreFixture::text).toList());
        assertEquals(
                writes.stream().map(CompletableFuture::join).toList(),
                changes.stream().map(Entry::revision).toList());
    }

    @Test
    void shouldApplyWritesOnceAndInOrderWhileServersAndEnginesRestart() throws Exception {
        final Store store = openAll()[1];
        final List<CompletableFuture<Long>> writes = new ArrayList<>();
        for (final int node : ALL) {
            addWrites(store, writes);
            await(writes.get(writes.size() - 100));
            stop(node);
            addWrites(store, writes);
            cluster.restartEngine(node);
            addWrites(store, writes);
            start(node);
        }
        assertAppliedOnceAndInOrder(store, writes);
    }

    @Test
    void shouldApplyWritesOnceAndInOrderWhenFramesAreLost() throws Exception {
        create();
        final LossyClient client = new LossyClient(this, 1);
        final AtomicInteger frames = new AtomicInteger();
        client.isDropped = message ->
                message instanceof Message.Frame && frames.incrementAndGet() % 131 == 0 && frames.get() < 1000;
        final List<CompletableFuture<Long>> writes = new ArrayList<>();
        while (frames.get() < 1000) {
            addWrites(client.store, writes);
            await(writes.getLast());
        }
        assertAppliedOnceAndInOrder(client.store, writes);
    }

    /** Blocks the state machine of a server while an action runs. */
    private void whileSilent(final int node, final Executable action) throws Throwable {
        final Semaphore resumed = new Semaphore(0);
        inBackground(() -> servers.get(node).replica().read(() -> {
            resumed.acquireUninterruptibly();
            return true;
        }));
        try {
            cluster.await(resumed::hasQueuedThreads);
            action.execute();
        } finally {
            resumed.release();
        }
    }

    @Test
    void shouldUseAnotherServerOnlyWhileThatOfItsNodeIsSilentOrAbsent() throws Throwable {
        create();
        final LossyClient client = new LossyClient(this, 1);
        cluster.await(() -> client.findServer() == 1);
        whileSilent(1, () -> {
            assertEquals(1, nextOrder(1));
            assertEquals(2, client.store.counter("orders").incrementAndGet());
        });
        cluster.await(() -> client.findServer() == 1);
        stop(1);
        assertEquals(3, nextOrder(1));
        assertEquals(4, client.store.counter("orders").incrementAndGet());
        start(1);
        cluster.await(() -> client.findServer() == 1);
    }

    private static void readUntilClosed(final Store store) {
        store.client.call(new Request(Op.GET, "a", 0)).thenRun(() -> readUntilClosed(store));
    }

    /** With two readers, a reply is due at all times. */
    @Test
    void shouldEndTheBackoffOfAClientThatKeepsReading() throws Throwable {
        create();
        final LossyClient client = new LossyClient(this, 1);
        cluster.await(() -> client.findServer() == 1);
        whileSilent(1, () -> {
            readUntilClosed(client.store);
            readUntilClosed(client.store);
            assertNotEquals(1, client.findServer());
        });
        cluster.await(() -> client.findServer() == 1);
    }

    @Test
    void shouldLeaveASilentServerWhileOnlyWaiting() throws Throwable {
        create();
        final LossyClient client = new LossyClient(this, 1);
        cluster.await(() -> client.findServer() == 1);
        final StoreWatch watch = client.store.watch("", 0);
        whileSilent(1, () -> {
            nextOrder(2);
            assertEquals(List.of("orders"), keys(watch.poll(TIMEOUT)));
        });
    }

    @Test
    void shouldLeaveASilentServerDuringAnOperatorsCall() throws Throwable {
        create();
        final LossyClient client = new LossyClient(this, 1);
        cluster.await(() -> client.findServer() == 1);
        whileSilent(1, () -> client.store.admin().changeVoters(Set.of(2, 3)));
    }

    @Test
    void shouldKeepItsServerAndLetARenewalOvertakeWhileCommitsAreSlow() throws Exception {
        create();
        final LossyClient client = new LossyClient(this, 1);
        cluster.await(() -> client.findServer() == 1);
        final StoreSession session = client.store.openSession();
        final AtomicInteger keepalives = new AtomicInteger();
        client.isDropped = message -> {
            keepalives.addAndGet(message instanceof final Message.Frame frame && frame.bytes().length == 0 ? 1 : 0);
            return false;
        };
        ALL.forEach(cluster::hangDisk);
        final List<String> order = new CopyOnWriteArrayList<>();
        for (final String key : List.of("first", "second")) {
            client.store.client.call(Write.put(key, new byte[300_000]).request).thenRun(() -> order.add(key));
        }
        // At most five of these frames are credit.
        cluster.await(() -> keepalives.get() > 6);
        client.store.client.call(new Request(Op.RENEW, session.session.key, 0)).thenRun(() -> order.add("renewal"));
        cluster.await(() -> keepalives.get() > 9);
        ALL.forEach(cluster::repairDisk);
        cluster.await(() -> order.size() == 3);
        assertEquals(List.of("first", "renewal", "second"), order);
    }

    @Test
    void shouldContinueWhenTheDiskOfItsServerHangsOrFails() {
        final Store store = openAll()[1];
        cluster.hangDisk(1);
        assertEquals(1, store.counter("n").incrementAndGet());
        cluster.failDisk(1);
        assertEquals(2, store.counter("n").incrementAndGet());
        assertMessage("No space left", assertError(CsError.FAILED_OPERATION, servers.get(1)::awaitClosed));
    }

    @Test
    void shouldNameTheFailureOfItsEventThread() {
        create();
        final LossyClient client = new LossyClient(this, 1);
        client.store.get("ready");
        client.isDropped = message -> {
            if (Thread.currentThread().getName().equals("gatun-events")) {
                throw new InternalError("injected");
            }
            return false;
        };
        assertMessage("injected", assertError(CsError.FAILED_OPERATION, () -> client.store.get("a")));
    }

    /** The errors hit the event thread and the timer, when they send and when they receive. */
    @Test
    void shouldKeepItsLockAndApplyWritesOnceWhenTheHeapIsFullAtTimes() throws Exception {
        create();
        final LossyClient client = new LossyClient(this, 1);
        final LockGrant grant = client.store.lock("l").acquire();
        final AtomicInteger messages = new AtomicInteger();
        client.isDropped = _ -> {
            final boolean isLibrary = Thread.currentThread().getName().startsWith("gatun-");
            if (isLibrary && messages.incrementAndGet() % 97 == 0 && messages.get() < 1000) {
                throw new OutOfMemoryError("injected");
            }
            return false;
        };
        final List<CompletableFuture<Long>> writes = new ArrayList<>();
        while (messages.get() < 1000) {
            addWrites(client.store, writes);
            await(writes.getLast());
        }
        assertAppliedOnceAndInOrder(client.store, writes);
        assertTrue(grant.isHeld());
    }

    @Test
    void shouldReleaseALockAlthoughTheHeapIsFullThen() throws Exception {
        create();
        final LossyClient client = new LossyClient(this, 1);
        final LockGrant grant = client.store.lock("l").acquire();
        final Thread caller = Thread.currentThread();
        client.isDropped = _ -> {
            if (Thread.currentThread() == caller) {
                throw new OutOfMemoryError("injected");
            }
            return false;
        };

        assertThrows(OutOfMemoryError.class, grant::close);

        assertTrue(open(2).lock("l").tryAcquire(TIMEOUT).isPresent());
    }

    @Test
    void shouldThrowIfTheReplyToAReadNeverFitsIntoTheHeap() {
        create();
        final LossyClient client = new LossyClient(this, 1);
        client.store.put("large", new byte[100_000]);
        // The library repeats the event, which must then pass.
        final AtomicInteger failures = new AtomicInteger();
        client.isDropped = message -> {
            if (message instanceof final Message.Frame frame
                    && frame.bytes().length > 10_000
                    && failures.incrementAndGet() % 2 == 1) {
                throw new OutOfMemoryError("injected");
            }
            return false;
        };
        assertThrows(OutOfMemoryError.class, () -> client.store.list("").entries());
        assertTrue(client.store.get("absent").isEmpty());
    }

    @Test
    void shouldTellAClientAndAServerOfAnotherVersion() throws Exception {
        create();
        final CompletableFuture<ByteBuffer> reply = new CompletableFuture<>();
        openLaterRelease("store.test", Mailbox.Role.CLIENT, reply);
        assertEquals(ByteBuffer.allocate(4).putInt(0, Message.MAGIC), await(reply));

        name = "later";
        openLaterRelease("store.later", Mailbox.Role.SERVER, new CompletableFuture<>());
        final Store store = open(2);
        assertMessage(
                "version 3 in its servers, but version 2 in this client. Upgrade",
                assertError(CsError.NOT_SUPPORTED, () -> store.get("a")));
    }

    /** Opens a mailbox that greets each member in the next version of the protocol. A server also answers so. */
    private void openLaterRelease(
            final String group, final Mailbox.Role role, final CompletableFuture<ByteBuffer> received) {
        final byte[] greeting = ByteBuffer.allocate(5).putInt(Message.MAGIC + 1).array();
        ((Mailbox.Provider) cluster.connect(1)).openMailbox(group, role, new Mailbox.Listener() {
            private Mailbox mailbox;

            @Override
            public void onOpen(final Mailbox opened) {
                mailbox = opened;
            }

            @Override
            public void onMessage(final Member from, final ByteBuffer message) {
                if (received.complete(message) && role == Mailbox.Role.SERVER) {
                    mailbox.offer(from, greeting);
                }
            }

            @Override
            public void onChange(final List<Member> joined, final List<Member> left) {
                if (role == Mailbox.Role.CLIENT) {
                    joined.forEach(server -> mailbox.offer(server, greeting));
                }
            }

            @Override
            public void onDisconnect() {
                // No engine stops.
            }

            @Override
            public void onClose() {
                // It holds nothing.
            }
        });
    }

    @Test
    void shouldOpenWhileTheEngineRestarts() throws Exception {
        create();
        final Gatun gatun = cluster.connect(1);
        cluster.pause(1);
        final CompletableFuture<Store> opening = inBackground(() -> open(gatun));
        assertThrows(TimeoutException.class, () -> opening.get(100, TimeUnit.MILLISECONDS));
        cluster.restartEngine(1);
        assertEquals(1, await(opening).counter("n").incrementAndGet());
    }

    @Test
    void shouldNameTheCauseOfATimeout() {
        final Store store = open(3);
        final Store impatient = store.withTimeout(Duration.ofMillis(50));
        assertMessage("gatun store serve test", assertError(CsError.TIMEOUT, () -> impatient.get("a")));
        create();
        store.get("ready");
        cluster.partition(3);
        assertError(CsError.TIMEOUT, () -> store.lock("l").tryAcquire(Duration.ZERO));
        cluster.await(() -> assertError(CsError.TIMEOUT, () -> await(impatient.getAsync("a")))
                .getMessage()
                .contains("no replica is reachable on nodes [1, 2]"));
    }

    @Test
    void shouldIgnoreTheMessagesOfAnotherProgram() {
        final Store store = openAll()[1];
        final AtomicInteger delivered = new AtomicInteger();
        final Group stranger = cluster.connect(1)
                .join("store.test", (_, message) -> delivered.addAndGet(message.remaining() == 64 ? 1 : 0));
        for (byte kind = 0; kind < 8; kind++) {
            stranger.send(ByteBuffer.allocate(64).put(kind).array());
            stranger.send(
                    ByteBuffer.allocate(64).putInt(Message.MAGIC + 1).put(kind).array());
        }
        cluster.await(() -> delivered.get() >= 16);
        assertEquals(1, store.counter("n").incrementAndGet());
    }

    @Test
    void shouldFreeTheDirectoryWhenAnInterruptedThreadCloses() {
        final Store[] stores = openAll();
        cluster.hangDisk(1);
        stores[2].put("a", bytes("x"));
        CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS).execute(() -> cluster.repairDisk(1));
        Thread.currentThread().interrupt();
        stop(1);
        assertTrue(Thread.interrupted());
        start(1);
        assertEquals("x", text(open(1).get("a").orElseThrow()));
    }

    @Tag("full")
    @Test
    void shouldSkipNoWriteOfAServerThatCatchesUpFromASnapshot() throws Exception {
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

    @Tag("full")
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

    @Tag("full")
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
}
