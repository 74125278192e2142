package org.gatun.engine.runtime.stats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.gatun.engine.LogCapture;
import org.gatun.engine.service.journal.RingChange;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.srp.membership.ReportExchange;
import org.gatun.engine.totem.srp.state.GatherReason;
import org.gatun.engine.worker.WorkerThread;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the file, alone and with the histories of successive incarnations. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HistoryFileTest {
    private static final int[] NO_NODES = {};
    private static final int[] MEMBERS = {1, 2};

    @AutoClose("shutdownAndAwait")
    private final WorkerThread worker = new WorkerThread("history");

    @AutoClose
    private final LogCapture log = new LogCapture("TOTEM");

    @TempDir
    private Path directory;

    private Path path;
    private HistoryFile file;
    private long sequence;

    @BeforeEach
    void findFile() {
        path = directory.resolve("history_1");
    }

    /** Waits for the worker's tasks, and runs their callbacks. */
    private void drain() {
        final CompletableFuture<Void> done = new CompletableFuture<>();
        worker.executeDetached(() -> done.complete(null));
        done.join();
        while (worker.doWork(0) > 0) {
            Thread.onSpinWait();
        }
    }

    /** Blocks the worker, as a hung disk does, until the result is completed. */
    private CompletableFuture<Void> hang() {
        final CompletableFuture<Void> end = new CompletableFuture<>();
        worker.executeDetached(end::join);
        return end;
    }

    private List<RingChange> reopen() {
        drain();
        final List<RingChange> changes = new ArrayList<>();
        file = new HistoryFile(directory, 1, worker);
        file.load(changes::addAll);
        drain();
        return changes;
    }

    private static List<Long> sequences(final List<RingChange> changes) {
        return changes.stream().map(change -> change.ring().sequence()).toList();
    }

    private void save(final String text) {
        file.save(text);
        drain();
    }

    private MembershipHistory start() {
        final MembershipHistory history = new MembershipHistory(null);
        history.persistIn(new HistoryFile(directory, 1, worker));
        drain();
        return history;
    }

    private void formRing(final MembershipHistory history, final GatherReason reason, final int... members) {
        history.onGather(reason, 1000);
        history.onRingFormed(new RingId(1, ++sequence), members, NO_NODES, NO_NODES, NO_NODES);
    }

    @Test
    void shouldKeepPreviousHistoryIfWriteIsTornAtAnyOffset() throws IOException {
        reopen();
        save("ring 1.1");
        for (long next = 2; next <= 4; next++) {
            final byte[] before = Files.readAllBytes(path);
            save("ring 1." + next + "; at " + "7".repeat((int) next));
            final byte[] after = Files.readAllBytes(path);
            final int start = next % 2 == 0 ? 32 * 1024 : 0;
            final byte[] old = Arrays.copyOf(before, after.length);
            for (int cut = start; cut < Math.min(after.length, start + 64); cut++) {
                final byte[] head = Arrays.copyOf(before, Math.max(before.length, cut));
                System.arraycopy(after, 0, head, 0, cut);
                final byte[] tail = after.clone();
                System.arraycopy(old, 0, tail, 0, cut);
                for (final byte[] torn : List.of(head, tail)) {
                    Files.write(path, torn);
                    assertEquals(List.of(Arrays.equals(torn, after) ? next : next - 1), sequences(reopen()));
                }
            }
            Files.write(path, after);
            assertEquals(List.of(next), sequences(reopen()));
        }
        assertEquals(List.of(), log.take());
    }

    @Test
    void shouldReplaceDamagedOrForeignFileWithOneWarning() throws IOException {
        reopen();
        save("ring 1.1");
        final String valid = Files.readString(path);
        for (final String content :
                List.of(valid.replace("1.1", "1.3"), valid.replace("history-1", "history-2"), "\u001b\u00ff\0")) {
            Files.writeString(path, content);
            assertEquals(List.of(), reopen());
            save("ring 1.2");
            assertEquals(List.of(2L), sequences(reopen()));
            assertEquals(1, log.takeIds("history-not-saved").size());
        }
    }

    @Test
    void shouldReadAndKeepOnlyTheStartOfAHugeFile() throws IOException {
        reopen();
        save("ring 1.1");
        try (RandomAccessFile huge = new RandomAccessFile(path.toFile(), "rw")) {
            huge.setLength(1L << 32);
        }
        assertEquals(List.of(1L), sequences(reopen()));
        save("ring 1.2");
        assertEquals(64 * 1024, Files.size(path));
    }

    @Test
    void shouldWarnOnceAndResumeWhenFileCannotBeWritten() throws IOException {
        reopen();
        Files.createDirectory(path);
        save("ring 1.1");
        save("ring 1.2");
        assertEquals(1, log.takeIds("history-not-saved").size());
        Files.delete(path);
        save("ring 1.3");
        assertEquals(List.of(3L), sequences(reopen()));
    }

    @Test
    void shouldNotWriteThroughSymbolicLink() throws IOException {
        final Path other = Files.writeString(directory.resolve("other"), "data");
        Files.createSymbolicLink(path, other);
        reopen();
        save("ring 1.1");
        assertEquals("data", Files.readString(other));
    }

    @Test
    void shouldDelayFourthSyncOfASecond() {
        reopen();
        final long startNs = System.nanoTime();
        LongStream.rangeClosed(1, 4).forEach(number -> save("ring 1." + number));
        assertTrue(System.nanoTime() - startNs >= TimeUnit.SECONDS.toNanos(1));
        assertEquals(List.of(4L), sequences(reopen()));
    }

    @Test
    void shouldQueueOneWriteWhileDiskHangs() throws IOException {
        reopen();
        final CompletableFuture<Void> end = hang();
        LongStream.rangeClosed(1, 0x1000).forEach(number -> file.save("ring 1." + Long.toHexString(number)));
        end.complete(null);
        drain();
        assertTrue(Files.readString(path).endsWith(" 1 ring 1.1000\n"));
    }

    @Test
    void shouldSaveTokenLossAndPauseBeforeNewRingForms() {
        final MembershipHistory history = start();
        formRing(history, GatherReason.INTERFACE_CHANGE, MEMBERS);
        history.onPause(700);
        assertEquals(700, reopen().getLast().pauseMs());
        history.onGather(GatherReason.TOKEN_LOST_IN_OPERATIONAL, 1000);
        assertEquals(List.of(1L), sequences(RingChange.parseAll(history.text())));
        final RingChange last = RingChange.parseAll(start().text()).getLast();
        assertEquals(List.of(RingId.NONE, new RingId(1, 1)), List.of(last.ring(), last.before()));
        assertEquals(List.of(1000L, 700L), List.of(last.tokenMs(), last.pauseMs()));
    }

    @Test
    void shouldRecordNeitherOrderlyStopNorCrashBeforeFirstRing() {
        final MembershipHistory history = start();
        formRing(history, GatherReason.INTERFACE_CHANGE, MEMBERS);
        history.onLeave();
        history.onGather(GatherReason.JOIN_IN_OPERATIONAL, 1000);
        start().onGather(GatherReason.INTERFACE_CHANGE, 1000);
        assertEquals(List.of(1L), sequences(reopen()));
    }

    @Test
    void shouldAppendChangesThatPrecedeSlowRead() {
        formRing(start(), GatherReason.INTERFACE_CHANGE, MEMBERS);
        final CompletableFuture<Void> end = hang();
        final MembershipHistory history = new MembershipHistory(null);
        history.persistIn(new HistoryFile(directory, 1, worker));
        formRing(history, GatherReason.INTERFACE_CHANGE, MEMBERS);
        end.complete(null);
        drain();
        assertEquals(List.of(1L, 0L, 2L, 0L), sequences(reopen()));
    }

    @Test
    void shouldKeepEvidenceThroughCrashLoopAndFlappingRing() {
        final MembershipHistory first = start();
        formRing(first, GatherReason.INTERFACE_CHANGE, MEMBERS);
        formRing(first, GatherReason.TOKEN_LOST_IN_OPERATIONAL, 1);
        for (int i = 0; i < 40; i++) {
            formRing(start(), GatherReason.INTERFACE_CHANGE, MEMBERS);
        }
        final MembershipHistory last = start();
        final CompletableFuture<Void> end = hang();
        for (int i = 0; i < 200; i++) {
            formRing(last, GatherReason.TOKEN_LOST_IN_OPERATIONAL, MEMBERS);
        }
        end.complete(null);
        final List<Long> kept = sequences(RingChange.parseAll(last.text()));
        assertEquals(List.of(2L, 0L), kept.subList(0, 2));
        assertEquals(LongStream.rangeClosed(sequence - 61, sequence).boxed().toList(), kept.subList(2, kept.size()));
    }

    @Test
    void shouldFitHistoryOfLargestRing() {
        final MembershipHistory history = start();
        final int[] members = new int[128];
        Arrays.setAll(members, i -> -1 - i);
        final CompletableFuture<Void> end = hang();
        for (int i = 0; i < 70; i++) {
            formRing(history, GatherReason.TOKEN_LOST_IN_OPERATIONAL, members);
        }
        end.complete(null);
        assertTrue(history.text().length() <= ReportExchange.MAX_LENGTH);
        assertEquals(
                List.of(70L, 0L), sequences(reopen()).reversed().subList(0, 2).reversed());
    }
}
