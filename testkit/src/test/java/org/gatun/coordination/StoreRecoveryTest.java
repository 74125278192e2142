package org.gatun.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.gatun.StateLostException;
import org.gatun.coordination.server.DirectoryBackup;
import org.gatun.ipc.api.CsError;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lost directories, backups, and what clients see of another state. */
class StoreRecoveryTest extends StoreFixture {
    private void loseDirectories(final List<Integer> nodes) {
        nodes.forEach(this::loseDirectory);
        nodes.forEach(this::start);
    }

    @ParameterizedTest
    @ValueSource(strings = {"create", "recover", "restore"})
    void shouldFailTheClientsOfALostStateInAnyOther(final String remedy) throws Exception {
        final Store[] stores = openAll();
        final LossyClient late = new LossyClient(this, 3);
        late.store.put("a", bytes("saved"));
        stores[1].admin().backup(directory.resolve("backup"));
        final long last = stores[1].put("a", bytes("later"));
        final CompletableFuture<List<Entry>> watch = inBackground(stores[3].watch("", last)::take);
        final LockGrant held = stores[2].lock("l").acquire();
        late.isDropped = _ -> true;
        final CompletableFuture<Long> write = late.store.writeAsync(Write.put("a", bytes("of the old state")));
        awaitReady(1);
        loseDirectories(remedy.equals("recover") ? List.of(2, 3) : ALL);

        final StateLostException loss = assertThrows(StateLostException.class, () -> stores[1].get("a"));
        assertEquals(remedy.equals("recover"), loss.hasSurvivor());
        assertMessage(remedy, loss);
        assertError(loss.error(), () -> await(watch));
        await(held.whenLost());
        final Store fresh = open(2);
        switch (remedy) {
            case "create" -> {
                assertThrows(StateLostException.class, fresh.admin()::recover);
                fresh.admin().create();
            }
            case "recover" -> {
                assertThrows(StateLostException.class, fresh.admin()::create);
                fresh.admin().recover();
            }
            default -> fresh.admin().restore(directory.resolve("backup"));
        }
        late.isDropped = _ -> false;
        assertError(loss.error(), () -> await(write));
        for (final int node : ALL) {
            assertMessage(
                    "open the store again",
                    assertThrows(StateLostException.class, () -> stores[node].put("a", bytes("stale"))));
            assertThrows(StateLostException.class, () -> stores[node].get("a"));
        }
        assertEquals(
                Map.of("recover", "later", "restore", "saved").get(remedy),
                fresh.get("a").map(StoreFixture::text).orElse(null));
        assertEquals(List.of(), fresh.admin().sessions());
        assertTrue(fresh.put("b", bytes("")) > held.fencingToken());
        assertThrows(RevisionUnavailableException.class, fresh.watch("", last)::take);
    }

    /** The new state has no trace of the holder, which hears nothing of the loss. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldGrantNoLockUntilTheLeasesOfALostStateHaveExpired(final boolean isRestored) throws Exception {
        lease = SHORT_LEASE;
        create();
        final LossyClient holder = new LossyClient(this, 1);
        holder.store.admin().backup(directory.resolve("backup"));
        stop(3);
        final LockGrant held = holder.store.lock("l").acquire();
        holder.isDropped = _ -> true;
        lease = isRestored ? SHORT_LEASE.dividedBy(2) : SHORT_LEASE;
        loseDirectories(List.of(1, 2));
        start(3);
        final Store fresh = open(2);
        final long startNs = System.nanoTime();
        if (isRestored) {
            fresh.admin().restore(directory.resolve("backup"));
        } else {
            fresh.admin().recover();
        }
        final CompletableFuture<LockGrant> next = inBackground(fresh.lock("l")::acquire);
        awaitRequests(fresh, 1);
        assertTrue(fresh.lock("l").holder().isEmpty() || System.nanoTime() - startNs >= SHORT_LEASE.toNanos());
        assertTrue(await(next).fencingToken() > held.fencingToken());
        assertFalse(held.isHeld());
        assertTrue(System.nanoTime() - startNs >= SHORT_LEASE.toNanos());
    }

    @Test
    void shouldRefuseABackupThatExceedsTheQuota() throws Exception {
        final Store store = openAll()[1];
        store.writeAll(IntStream.range(0, 100)
                .mapToObj(i -> Write.put("k/" + i, bytes("x")))
                .toList());
        store.admin().backup(directory.resolve("backup"));
        quotaBytes = store.admin().usage().bytes() - 1;
        loseDirectories(ALL);
        assertMessage(
                "quota of " + quotaBytes,
                assertError(CsError.FAILED_OPERATION, () -> open(1).admin().restore(directory.resolve("backup"))));
    }

    @Test
    void shouldLeaveAnIntactStoreAlone() throws Exception {
        final Store store = openAll()[1];
        store.admin().backup(directory.resolve("backup"));
        final LockGrant held = store.lock("l").acquire();
        store.admin().create();
        store.admin().recover();
        assertError(CsError.FAILED_OPERATION, () -> store.admin().restore(directory.resolve("backup")));
        assertFalse(store.admin().revoke("unknown"));
        store.whileHeld(held).put("a", bytes("x"));
        assertTrue(held.isHeld());
    }

    @Test
    void shouldBackUpOneRevisionDuringWritesAndRefuseADamagedFile() throws Exception {
        create();
        final Store writer = open(2);
        final LossyClient operator = new LossyClient(this, 1);
        writer.writeAll(IntStream.range(0, 5000)
                .mapToObj(i -> Write.put("k/" + i, bytes("x")))
                .toList());
        writer.write(Write.put("owned", bytes("")).ownedBy(writer.openSession()));
        // A write at both ends of the keys precedes each request of the backup.
        operator.store.get("ready");
        final Thread tester = Thread.currentThread();
        final AtomicInteger step = new AtomicInteger();
        final Map<Long, Listing> states = new ConcurrentHashMap<>();
        operator.isDropped = _ -> {
            if (Thread.currentThread() != tester) {
                return false;
            }
            final int i = step.getAndIncrement();
            states.put(
                    writer.writeAll(List.of(
                            Write.put("k/", bytes("" + i)), Write.delete("k/" + i), Write.put("k/z" + i, bytes("")))),
                    writer.list("k/"));
            return false;
        };
        final Path backup = directory.resolve("backup");
        final long revision = operator.store.admin().backup(backup);
        operator.isDropped = _ -> false;
        final List<Entry> expected = states.get(revision).entries();

        loseDirectories(ALL);
        final Store fresh = open(3);
        final Path damaged = directory.resolve("damaged");
        final byte[] content = Files.readAllBytes(backup);
        Files.write(damaged, Arrays.copyOf(content, content.length - 1));
        assertThrows(IOException.class, () -> fresh.admin().restore(damaged));
        content[content.length / 2] ^= 1;
        Files.write(damaged, content);
        assertThrows(IOException.class, () -> fresh.admin().restore(damaged));
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(damaged))) {
            out.write(bytes("another kind of file"));
        }
        assertMessage(
                "backup of a store",
                assertThrows(Exception.class, () -> fresh.admin().restore(damaged)));
        assertThrows(StateLostException.class, () -> fresh.get("k/"));
        fresh.admin().restore(backup);
        assertEquals(expected, fresh.list("").entries());
    }

    @Tag("full")
    @Test
    void shouldRestoreEveryKeyFromTheDirectoryOfALoneSurvivor() throws Exception {
        final Store store = openAll()[1];
        // Enough for a snapshot, which the later writes follow.
        for (int i = 0; i < 34; i++) {
            store.put("large/" + i % 3, new byte[1024 * 1024]);
        }
        store.write(Write.put("owned", bytes("")).ownedBy(store.openSession()));
        store.delete("large/0");
        for (int i = 0; i < 20; i++) {
            store.put("small/" + i, bytes("" + i));
        }
        // The first server has then stored the last write, but perhaps not that it is committed.
        stop(2);
        store.put("last", bytes("7"));
        final List<Entry> expected =
                store.list("").stream().filter(entry -> entry.owner().isEmpty()).toList();
        cluster.crash(1);
        stop(1);

        new DirectoryBackup(directoryOf(1), name).writeTo(directory.resolve("backup"));

        cluster.restart(1);
        loseDirectories(ALL);
        open(2).admin().restore(directory.resolve("backup"));
        assertEquals(expected, open(3).list("").entries());
    }
}
