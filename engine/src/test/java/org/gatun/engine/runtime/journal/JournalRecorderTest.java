package org.gatun.engine.runtime.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.gatun.engine.LogCapture;
import org.gatun.engine.config.model.KnetLink;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.config.model.TotemParametersBuilder;
import org.gatun.engine.journal.Journal;
import org.gatun.engine.journal.JournalCodec;
import org.gatun.engine.journal.JournalEntry;
import org.gatun.engine.journal.JournalEntry.Crash;
import org.gatun.engine.journal.JournalEntry.Damage;
import org.gatun.engine.journal.JournalEntry.Exit;
import org.gatun.engine.journal.JournalEntry.Formed;
import org.gatun.engine.journal.JournalEntry.FormerName;
import org.gatun.engine.journal.JournalEntry.PeerExit;
import org.gatun.engine.journal.JournalEntry.Saved;
import org.gatun.engine.journal.JournalEntry.Stall;
import org.gatun.engine.journal.JournalEntry.Start;
import org.gatun.engine.journal.JournalEntry.Votes;
import org.gatun.engine.journal.JournalFile;
import org.gatun.engine.journal.VoteCount;
import org.gatun.engine.journal.VoteCount.Device;
import org.gatun.engine.totem.NodeIdConflict;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.srp.state.GatherReason;
import org.gatun.engine.totem.srp.stats.RingStallTimer;
import org.gatun.engine.totem.srp.unicast.ReportExchange;
import org.gatun.engine.transport.KnetLinkStatusSource;
import org.gatun.engine.worker.WorkerThread;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what node 1 records and saves over successive runs, on a manual clock. The token timeout is three seconds. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class JournalRecorderTest {
    private static final int[] NONE = {};

    @AutoClose("shutdownAndAwait")
    private final WorkerThread worker = new WorkerThread("journal");

    @AutoClose
    private final LogCapture log = new LogCapture("TOTEM");

    private TotemParameters parameters = new TotemParametersBuilder(2).build(1);

    @TempDir
    private Path directory;

    private RingStallTimer stalls;
    private JournalRecorder recorder;
    private volatile long nowMs = 1000;
    private long stepMs;
    private RingId ring = RingId.NONE;
    private int[] members;
    /** The flag that is set on a link, besides that it is connected. */
    private Map<KnetLink, String> links = Map.of();

    @BeforeEach
    void start() {
        stalls = new RingStallTimer();
        recorder = new JournalRecorder(linkStatus(), stalls, () -> parameters, this::nowNs, () -> nowMs + stepMs);
        members = NONE;
        form(1, 2, 3);
    }

    private KnetLinkStatusSource linkStatus() {
        return (KnetLinkStatusSource) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {KnetLinkStatusSource.class},
                (_, method, args) -> switch (method.getName()) {
                    case "all" -> links.keySet().stream().sorted().toList();
                    case "isRated" -> true;
                    default -> args[1].equals("connected") || args[1].equals(links.get(args[0])) ? 1L : 0L;
                });
    }

    private long nowNs() {
        return nowMs * 1_000_000;
    }

    /** Each reading of the writer's clock is a second later, so that its rate limit does not delay the test. */
    private void persist() {
        final AtomicLong clockNs = new AtomicLong();
        recorder.persistWith(
                new JournalWriter(new JournalFile(directory, 1), worker, () -> clockNs.addAndGet(1_000_000_000)));
    }

    private void drain() {
        do {
            CompletableFuture.runAsync(() -> {}, worker::executeDetached).join();
        } while (worker.doWork(0) > 0);
    }

    private CompletableFuture<Void> hang() {
        final CompletableFuture<Void> end = new CompletableFuture<>();
        worker.executeDetached(end::join);
        return end;
    }

    private void pass(final long ms, final boolean hasToken) {
        for (long left = ms; left > 0; left -= 500) {
            nowMs += Math.min(left, 500);
            if (hasToken) {
                stalls.onToken(nowNs(), 0);
            }
            recorder.doWork(nowNs());
        }
    }

    private void passWithToken(final long ms) {
        pass(ms, /* hasToken= */ true);
    }

    private void passWithoutToken(final long ms) {
        pass(ms, /* hasToken= */ false);
    }

    private static int[] without(final int[] nodes, final int[] others) {
        return Arrays.stream(nodes)
                .filter(id -> Arrays.stream(others).noneMatch(other -> other == id))
                .toArray();
    }

    private void install(final int... nodes) {
        recorder.onGather(GatherReason.JOIN_IN_OPERATIONAL);
        stalls.onToken(nowNs(), 0);
        ring = new RingId(1, ring.sequence() + 1);
        recorder.onRingFormed(ring, nodes, without(nodes, members), without(members, nodes), without(members, nodes));
        members = nodes;
    }

    private void count(final int votes, final Device device) {
        recorder.onVotes(new VoteCount(ring, votes >= 2, votes, 3, 2, device));
    }

    private void form(final int... nodes) {
        install(nodes);
        count(nodes.length, Device.NONE);
        recorder.onSynchronised();
    }

    private Journal journal() {
        return Journal.parse(recorder.text());
    }

    private List<JournalEntry> entries(final Class<? extends JournalEntry> kind) {
        return journal().entries().stream().filter(kind::isInstance).toList();
    }

    private static List<String> texts(final List<JournalEntry> entries) {
        return entries.stream().map(JournalCodec::format).toList();
    }

    private List<JournalEntry> saved() {
        drain();
        return new JournalFile(directory, 1).read().journal().entries();
    }

    private List<?> savedKinds() {
        return saved().stream().map(JournalEntry::getClass).toList();
    }

    @Test
    void shouldMeasureOneChangeFromLastTokenToSynchronisationAcrossClockStep() {
        passWithoutToken(3000);
        recorder.onGather(GatherReason.TOKEN_LOST_IN_OPERATIONAL);
        stepMs = 60_000;
        passWithoutToken(3600);
        install(1, 2);
        passWithToken(400);
        form(1);
        assertEquals(
                "formed; at 68000; step 60000; ring 1.3; before 1.1; members 1; missing 3 2; stopped 7000; token 3000;"
                        + " quorum no; was yes; votes 1; expected 3; needed 2",
                texts(journal().entries()).get(2));
        assertEquals(Optional.of(Instant.ofEpochMilli(61_000)), journal().noQuorumSince());
        assertEquals(journal().noQuorumSince(), journal().missingSince(3));
        assertEquals(Optional.empty(), journal().missingSince(1));
    }

    private void setLinks(final String toBeta, final String toGamma, final String spareToBeta) {
        links = Map.of(new KnetLink(2, 0), toBeta, new KnetLink(3, 0), toGamma, new KnetLink(2, 1), spareToBeta);
        passWithToken(500);
    }

    /** Releases read this text from the disk and from members, so it must not change. */
    @Test
    void shouldWriteEachKindAndFieldAsReleasesDo() throws IOException {
        Files.writeString(directory.resolve("journal_1"), "noise");
        recorder.onNodes(List.of(new NodeEntry(0, -1, "omega", List.of(), List.of(), 1)));
        persist();
        drain();
        count(4, Device.VOTING);
        recorder.onReload(7);
        recorder.onReloadRefused("a; b");
        setLinks("in_use", "", "");
        setLinks("degraded", "overdue", "in_use");
        passWithoutToken(2000);
        setLinks("", "overdue", "in_use");
        recorder.expectExit(2, "too old");
        recorder.onMemberExited(2);
        recorder.linksMissing("1-3");
        stepMs = -2000;
        lag(3000, 3);
        recorder.onPause(1600);
        recorder.onGather(GatherReason.TOKEN_LOST_IN_OPERATIONAL);
        recorder.onGather(GatherReason.FAILED_TO_RECEIVE);
        form(1, -1);
        passWithoutToken(2000);
        drain();
        final String now = recorder.text().substring(recorder.text().lastIndexOf("now"));
        final String saved = savedText().substring(savedText().lastIndexOf("saved"));
        start();
        persist();
        drain();
        ring = new RingId(-1, 0xab);
        recorder.onRingFormed(ring, new int[] {1, 3}, NONE, new int[] {2}, NONE);
        passWithoutToken(2000);
        nowMs += 100;
        recorder.onExit("a signal", 0);
        final String text = savedText() + saved + Journal.SEPARATOR + now;
        assertEquals(
                Files.readString(Path.of("src/test/resources/journal-entries.txt"))
                        .strip(),
                text.replace(Journal.SEPARATOR, "\n"));
        assertEquals(
                text, String.join(Journal.SEPARATOR, texts(Journal.parse(text).entries())));
    }

    /** Returns the newest text in the file. */
    private String savedText() throws IOException {
        drain();
        final String file = Files.readString(directory.resolve("journal_1"));
        final int slot = 4096 + (Integer.parseInt(file.split(" ")[2]) % 2 == 0 ? 16 * 1024 : 0);
        return file.substring(slot, file.indexOf('\n', slot)).split(" ", 4)[3];
    }

    @Test
    void shouldNotCountIdleTokenBeforeExitNotice() {
        passWithoutToken(500);
        recorder.onMemberExited(3);
        recorder.onGather(GatherReason.JOIN_IN_OPERATIONAL);
        passWithoutToken(20);
        form(1, 2);
        assertTrue(recorder.text().contains("exited 3; stopped 20;"), recorder::text);
    }

    @Test
    void shouldRecordStallsWithoutBlamingAnOldPause() {
        nowMs += 2400;
        passWithToken(100);
        passWithToken(10_000);
        passWithoutToken(2000);
        assertEquals(2000, journal().entries().getLast().interruption().stoppedMs());
        passWithToken(100);
        assertEquals(
                "[stall; at 3500; ring 1.1; stopped 2500; pause 1500, stall; at 15600; ring 1.1; stopped 2100]",
                texts(entries(Stall.class)).toString());
        form(1, 2);
        assertFalse(entries(Formed.class).getLast().interruption().hasPaused());
    }

    private void lag(final long ms, final int member) {
        for (long left = ms; left > 0; left -= 100) {
            passWithoutToken(100);
            stalls.onToken(nowNs(), member);
        }
    }

    @Test
    void shouldRecordStallWhileTokenRotatesAndBlameMemberOnlyThen() {
        lag(3000, 2);
        assertTrue(recorder.text().endsWith("stopped 3000; lagging 2"), recorder::text);
        passWithToken(100);
        passWithoutToken(2000);
        lag(100, 2);
        passWithToken(100);
        assertEquals(
                "[stall; at 4100; ring 1.1; stopped 3100; lagging 2, stall; at 6300; ring 1.1; stopped 2200]",
                texts(entries(Stall.class)).toString());
        lag(7000, 3);
        form(1, 2);
        assertTrue(recorder.text().contains("missing 3; stopped 7000; lagging 3;"), recorder::text);
    }

    @Test
    void shouldNotTakeHoldBeforeReloadForStall() {
        final TotemParameters reloaded = parameters;
        parameters = new TotemParametersBuilder(2).with("token", 30_000).build(1);
        passWithoutToken(5000);
        parameters = reloaded;
        passWithToken(1);
        assertEquals(List.of(), entries(Stall.class));
    }

    @Test
    void shouldRecordEachChangeOfTheDeviceVoteOnce() {
        form(1);
        count(2, Device.VOTING);
        passWithToken(1000);
        count(1, Device.ABSTAINING);
        count(1, Device.ABSTAINING);
        assertEquals(
                List.of("the quorum device cast its vote", "the quorum device withdrew its vote"),
                entries(Votes.class).stream().map(JournalEntry::text).toList());
        assertEquals(Optional.of(Instant.ofEpochMilli(2000)), journal().noDeviceVoteSince());
    }

    @Test
    void shouldRecordOnlyRecentReasonOfPeerAndKeepItFromForgingEntries() {
        recorder.expectExit(2, "old");
        passWithToken(60_000);
        recorder.expectExit(3, "a | crash; at 1\n");
        form(1);
        assertEquals(
                "[peer-exit; at 61000; ring 1.1; node 3; text a ? crash, at 1?]",
                texts(entries(PeerExit.class)).toString());
    }

    @Test
    void shouldNotTouchDiskUntilStallAndKeepThatAfterCrash() throws IOException {
        persist();
        drain();
        Files.delete(directory.resolve("journal_1"));
        passWithToken(60_000);
        drain();
        assertFalse(Files.exists(directory.resolve("journal_1")));
        passWithoutToken(7000);
        drain();
        start();
        persist();
        drain();
        assertEquals(
                "[crash; at 62500; ring 1.1; stopped 1500]",
                texts(entries(Crash.class)).toString());
    }

    @Test
    void shouldKeepEarlierRunsAndNamesIfEngineExitsWhileDiskHangs() {
        recorder.onNodes(List.of(new NodeEntry(0, 3, "gamma", List.of(), List.of(), 1)));
        persist();
        drain();
        final CompletableFuture<Void> end = hang();
        start();
        persist();
        while (!recorder.text().endsWith("the disk does not respond")) {
            passWithToken(1);
        }
        recorder.onExit("transport error", 1);
        form(1);
        end.complete(null);
        assertEquals(
                List.of(
                        Start.class,
                        Formed.class,
                        Crash.class,
                        FormerName.class,
                        Start.class,
                        Formed.class,
                        Exit.class),
                savedKinds());
        assertEquals("gamma", saved().get(3).text());
    }

    @Test
    void shouldQueueOneWriteWhileDiskHangs() throws IOException {
        persist();
        drain();
        final CompletableFuture<Void> end = hang();
        IntStream.range(0, 100).forEach(recorder::onReload);
        end.complete(null);
        assertEquals(103, saved().size());
        assertEquals("2", Files.readString(directory.resolve("journal_1")).split(" ")[2], "the generation");
    }

    @Test
    void shouldReportUnusableFileAndResumeWithoutNewEntry() throws IOException {
        final Path other = Files.writeString(directory.resolve("other"), "data");
        final Path path = Files.createSymbolicLink(directory.resolve("journal_1"), other);
        persist();
        drain();
        passWithToken(5000);
        drain();
        assertEquals(2, log.takeIds("journal-not-saved").size(), "one warning each for reading and writing");
        assertFalse(journal().entries().getLast().text().isEmpty());
        assertEquals("data", Files.readString(other));
        Files.delete(path);
        passWithToken(5000);
        assertEquals(List.of(Damage.class, Start.class, Formed.class, Saved.class), savedKinds());
        assertEquals("", journal().entries().getLast().text());
    }

    @Test
    void shouldKeepOutageThroughReloadsAndFlappingAndCountWhatIsDropped() {
        form(1);
        form(1, 2, 3);
        for (int i = 0; i < 200; i++) {
            recorder.onReload(i);
            form(1, 2);
            form(1);
            form(1, 2, 3);
        }
        final List<String> rings = entries(Formed.class).stream()
                .map(entry -> entry.stamp().ringText())
                .toList();
        assertEquals(List.of("1.1", "1.2", "1.3", "1.4"), rings.subList(0, 4));
        assertEquals(ring.toString(), rings.getLast());
        assertEquals(
                805,
                journal().entries().stream()
                        .mapToLong(entry -> 1 + entry.stamp().dropped())
                        .sum());
    }

    @Test
    void shouldFitLargestRingAndLatestConflictsIntoReport() {
        recorder.onNodes(IntStream.range(-128, 0)
                .mapToObj(id -> new NodeEntry(0, id, "n".repeat(999), List.of(), List.of(), 1))
                .toList());
        for (int i = 1; i <= 20; i++) {
            recorder.idConflict(NodeIdConflict.UNLISTED_ADDRESS, -i);
            recorder.linksMissing("1-2 ".repeat(9999));
            form(IntStream.range(-128 * i, -128 * (i - 1)).toArray());
            assertTrue(recorder.text().length() <= ReportExchange.MAX_LENGTH);
        }
        assertEquals(128, entries(Formed.class).getLast().membership().members().size());
        assertEquals(-13, journal().conflicts().getFirst().nodeId());
    }
}
