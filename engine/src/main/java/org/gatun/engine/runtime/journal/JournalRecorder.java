package org.gatun.engine.runtime.journal;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.gatun.engine.config.model.KnetLink;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.config.model.NodeIds;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.journal.Interruption;
import org.gatun.engine.journal.Journal;
import org.gatun.engine.journal.JournalCodec;
import org.gatun.engine.journal.JournalEntry;
import org.gatun.engine.journal.JournalEntry.Damage;
import org.gatun.engine.journal.JournalEntry.Exit;
import org.gatun.engine.journal.JournalEntry.Formed;
import org.gatun.engine.journal.JournalEntry.FormerName;
import org.gatun.engine.journal.JournalEntry.Link;
import org.gatun.engine.journal.JournalEntry.Now;
import org.gatun.engine.journal.JournalEntry.PeerExit;
import org.gatun.engine.journal.JournalEntry.Refusal;
import org.gatun.engine.journal.JournalEntry.Reload;
import org.gatun.engine.journal.JournalEntry.Saved;
import org.gatun.engine.journal.JournalEntry.Stall;
import org.gatun.engine.journal.JournalEntry.Start;
import org.gatun.engine.journal.JournalEntry.Votes;
import org.gatun.engine.journal.JournalFile;
import org.gatun.engine.journal.MembershipChange;
import org.gatun.engine.journal.NodeIdConflictRecord;
import org.gatun.engine.journal.QuorumChange;
import org.gatun.engine.journal.Stamp;
import org.gatun.engine.journal.VoteCount;
import org.gatun.engine.journal.VoteState;
import org.gatun.engine.totem.NodeIdConflict;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.srp.state.GatherReason;
import org.gatun.engine.totem.srp.stats.RingStallTimer;
import org.gatun.engine.totem.srp.unicast.ReportExchange;
import org.gatun.engine.transport.KnetLinkStatusSource;
import org.gatun.engine.worker.Agent;

/**
 * Records this node's {@link Journal}. As an agent, it notices stalls and changes of links, and retries a failed write. Without
 * events it does not touch the disk. Confined to the ring thread, except for {@link #onExit}.
 */
public final class JournalRecorder implements Agent {
    private static final long NANOS_PER_MS = 1_000_000;
    private static final long SECOND_MS = 1000;
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);
    /** How long before the end of a ring a node's reason to exit still explains that it left. */
    private static final long REASON_NS = TimeUnit.SECONDS.toNanos(10);

    private static final int CONFLICTS_MAX = 8;
    /** The length of the names and entries. The rest is for the conflicts and the present state. */
    private static final int LENGTH_MAX = ReportExchange.MAX_LENGTH - 1700;

    private record ExitReason(String text, long atNs) {}

    /** What {@link #onExit} needs. The entries include those of earlier runs if {@code isLoaded}. */
    private record Snapshot(Map<Integer, String> names, List<JournalEntry> entries, boolean isLoaded, Saved state) {}

    private final LinkChangeDetector links;
    private final RingStallTimer tokens;
    private final ServiceOutageDetector outages;
    private final Supplier<TotemParameters> parameters;
    private final LongSupplier clockNs;
    private final LongSupplier wallClockMs;
    private final long startNs;
    private final long startMs;
    private final ArrayDeque<NodeIdConflictRecord> conflicts = new ArrayDeque<>();
    private final Map<Integer, ExitReason> exitReasons = new HashMap<>();
    private final Set<Integer> exitNotices = new HashSet<>();
    private JournalBuffer buffer = new JournalBuffer();
    private Map<Integer, String> names = Map.of();
    private String text = "";

    private JournalWriter writer;
    private volatile Snapshot snapshot;
    private boolean isLoaded;
    private String savedText = "";
    private long savedNs;

    private RingId ring = RingId.NONE;
    private List<Integer> members = List.of();
    private VoteCount votes;
    /** The last ring that finished its synchronisation. */
    private RingId settledRing = RingId.NONE;

    private VoteState settledQuorum = VoteState.UNKNOWN;
    /** What is known about the membership change in progress, or {@code null}. It ends with the synchronisation. */
    private MembershipChange change;
    /** The token timeout, if its expiry began that change. */
    private int expiredTokenMs;

    private boolean hasFailedToReceive;
    private boolean isGathering;
    private String missingLinks = "";
    private String missingLinksOfRing = "";
    private List<KnetLink> downLinks = List.of();

    /**
     * Creates a journal in memory, and records the start.
     *
     * @param links {@code null} if the transport has none
     * @param clockNs the ring's monotonic clock
     */
    public JournalRecorder(
            final KnetLinkStatusSource links,
            final RingStallTimer tokens,
            final Supplier<TotemParameters> parameters,
            final LongSupplier clockNs,
            final LongSupplier wallClockMs) {
        this.tokens = tokens;
        this.parameters = parameters;
        this.clockNs = clockNs;
        this.wallClockMs = wallClockMs;
        startNs = clockNs.getAsLong();
        startMs = wallClockMs.getAsLong();
        this.links = new LinkChangeDetector(links, startNs);
        outages = new ServiceOutageDetector(tokens, parameters, startNs);
        add(new Start(stamp()));
    }

    /** Reads the entries of earlier runs in the background, and then keeps the file up to date. */
    public void persistWith(final JournalWriter file) {
        writer = file;
        publish();
        file.load(earlier -> {
            buffer = merge(earlier, snapshot);
            isLoaded = true;
            publish();
        });
    }

    private static JournalBuffer merge(final JournalFile.Content earlier, final Snapshot run) {
        final JournalBuffer all = new JournalBuffer();
        if (!run.isLoaded) {
            final Stamp first = run.entries.getFirst().stamp();
            final Stamp start = new Stamp(first.atMs(), first.stepMs(), RingId.NONE);
            earlier.journal().ofStoppedEngine().entries().forEach(all::add);
            if (!earlier.problem().isEmpty()) {
                all.add(JournalCodec.withDropped(new Damage(start, earlier.problem()), 0, /* followsGap= */ true));
            }
            addFormerNames(all, earlier.journal().names(), run.names, start);
        }
        run.entries.forEach(all::add);
        return all;
    }

    private static void addFormerNames(
            final JournalBuffer to, final Map<Integer, String> old, final Map<Integer, String> now, final Stamp at) {
        old.forEach((id, name) -> {
            if (!name.equals(now.get(id))) {
                to.add(new FormerName(at, OptionalInt.of(id), name));
            }
        });
    }

    /** Returns the journal, which ends with the present state. It fits into a report. */
    public String text() {
        checkProgress(clockNs.getAsLong());
        return text + conflictText() + JournalCodec.format(new Now(stamp(), ongoingStall(), problem()));
    }

    /** Returns why the journal cannot be saved at present, or an empty string, as for one that has no file. */
    public String problem() {
        return writer == null ? "" : writer.problem();
    }

    private String conflictText() {
        return conflicts.stream().map(conflict -> conflict + Journal.SEPARATOR).collect(Collectors.joining());
    }

    /** Records the names of the configured nodes. */
    public void onNodes(final List<NodeEntry> nodes) {
        final Map<Integer, String> now = new TreeMap<>();
        for (final NodeEntry node : nodes) {
            if (node.name() != null || node.hasHostName(0)) {
                now.put(
                        node.nodeId(),
                        JournalCodec.sanitize(
                                node.name() == null ? node.ringAddresses().getFirst() : node.name()));
            }
        }
        if (!now.equals(names)) {
            addFormerNames(buffer, names, now, stamp());
            names = now;
            publish();
        }
    }

    /** Records a reload, with the new {@code config_version} or 0. */
    public void onReload(final long version) {
        add(new Reload(stamp(), version == 0 ? "" : "config_version " + Long.toUnsignedString(version)));
    }

    /** Records a reload that has changed nothing because of an error. */
    public void onReloadRefused(final String reason) {
        add(new Refusal(stamp(), reason));
    }

    /** Records a count of the votes. That of a new ring becomes part of its entry. */
    public void onVotes(final VoteCount count) {
        final String difference = votes == null || !votes.ring().equals(count.ring()) ? "" : count.changeSince(votes);
        votes = count;
        if (!difference.isEmpty() && settledQuorum.isKnown() && settledRing.equals(count.ring())) {
            settle(new Votes(stamp(), quorum(), difference));
        }
    }

    /** Notes why a member is about to exit. The reason is recorded only if the member then leaves. */
    public void expectExit(final int nodeId, final String reason) {
        if (members.contains(nodeId)) {
            exitReasons.put(nodeId, new ExitReason(reason, clockNs.getAsLong()));
        }
    }

    /**
     * Records this engine's exit. Nothing is saved afterwards. Thread-safe.
     *
     * @param waitMs how long to wait for the disk
     */
    public void onExit(final String reason, final long waitMs) {
        final Snapshot run = snapshot;
        if (run != null) {
            final Stamp now = stampIn(run.state.stamp().ring());
            final Interruption stall = run.state.interruption().after(now.msSince(run.state.stamp()));
            writer.close(
                    earlier -> {
                        final JournalBuffer all = merge(earlier, run);
                        all.add(new Exit(now, stall, reason));
                        return format(run.names, all);
                    },
                    waitMs);
        }
    }

    public void onGather(final GatherReason reason) {
        final long nowNs = clockNs.getAsLong();
        if (change == null) {
            checkProgress(nowNs);
            outages.onGather(members.isEmpty() ? nowNs : tokens.progressNs(), nowNs);
            findDownLinks();
            change = MembershipChange.after(settledRing);
            expiredTokenMs = reason == GatherReason.TOKEN_LOST_IN_OPERATIONAL
                    ? parameters.get().tokenLossMs()
                    : 0;
            if (outages.isStalled()) {
                publish();
            }
        }
        isGathering = true;
        hasFailedToReceive |= reason == GatherReason.FAILED_TO_RECEIVE;
    }

    public void onMemberExited(final int nodeId) {
        exitNotices.add(nodeId);
    }

    public void idConflict(final NodeIdConflict kind, final int nodeId) {
        conflicts.removeIf(earlier -> earlier.kind() == kind && earlier.nodeId() == nodeId);
        conflicts.add(new NodeIdConflictRecord(kind, nodeId, wallClockMs.getAsLong()));
        if (conflicts.size() > CONFLICTS_MAX) {
            conflicts.remove();
        }
    }

    public void onPause(final long ms) {
        outages.onPause(ms, clockNs.getAsLong());
        if (outages.isStalled()) {
            publish();
        }
    }

    /** Records the pairs of running nodes that cannot reach each other, replacing the previous ones. */
    public void linksMissing(final String pairs) {
        missingLinks = pairs;
    }

    /**
     * Records a new ring.
     *
     * @param failedToAnnounce the nodes that left without a leave message
     */
    public void onRingFormed(
            final RingId id,
            final int[] newMembers,
            final int[] joined,
            final int[] left,
            final int[] failedToAnnounce) {
        // Begins the change if its gather was not reported, as in the simulator.
        onGather(GatherReason.JOIN_IN_OPERATIONAL);
        final List<Integer> unannounced = list(failedToAnnounce);
        final List<Integer> gone = change.left();
        final List<Integer> announced = new ArrayList<>(change.announced());
        final List<Integer> exited = new ArrayList<>(change.exited());
        final List<Integer> missing = new ArrayList<>(change.missing());
        for (final int nodeId : left) {
            if (!gone.contains(nodeId) && gone.size() < NodeIds.MAX) {
                final List<Integer> how =
                        !unannounced.contains(nodeId) ? announced : exitNotices.contains(nodeId) ? exited : missing;
                how.add(nodeId);
                gone.add(nodeId);
            }
            final ExitReason reason = exitReasons.remove(nodeId);
            if (reason != null && outages.progressNs() - reason.atNs < REASON_NS) {
                buffer.add(new PeerExit(stamp(), OptionalInt.of(nodeId), reason.text));
            }
        }
        if (!missing.isEmpty()) {
            outages.onNodeMissing();
        }
        ring = id;
        members = list(newMembers);
        final Set<Integer> arrived = new TreeSet<>(list(joined));
        arrived.addAll(change.joined());
        arrived.retainAll(members);
        change = new MembershipChange(
                change.before(),
                members,
                List.copyOf(arrived),
                List.copyOf(announced),
                List.copyOf(exited),
                List.copyOf(missing));
        missingLinksOfRing = missingLinks;
        isGathering = false;
        exitNotices.clear();
        add(formed(QuorumChange.NONE));
    }

    /** Records that the services have synchronised, which ends a membership change unless the next has begun. */
    public void onSynchronised() {
        if (change != null && !isGathering && (votes == null || votes.ring().equals(ring))) {
            final Formed formed = formed(quorum());
            change = null;
            expiredTokenMs = 0;
            hasFailedToReceive = false;
            downLinks = List.of();
            outages.onSynchronised();
            settle(formed);
        }
    }

    private void settle(final JournalEntry entry) {
        settledRing = entry.stamp().ring();
        settledQuorum = entry.quorum().state();
        add(entry);
    }

    private QuorumChange quorum() {
        return votes == null
                ? new QuorumChange(VoteState.NONE, settledQuorum, 0, 0, 0, VoteState.UNKNOWN)
                : votes.after(settledQuorum);
    }

    @Override
    public int doWork(final long nowNs) {
        checkProgress(nowNs);
        links.poll(members, nowNs).ifPresent(changed -> add(new Link(stamp(), changed)));
        if (isLoaded && nowNs - savedNs >= RETRY_NS && !problem().isEmpty()) {
            save();
        }
        return 0;
    }

    /** Records a stall that has ended, and saves the beginning of one at once, since a watchdog may reset the host. */
    private void checkProgress(final long nowNs) {
        final long pauseMs = outages.takeUnreportedPauseMs(nowNs);
        if (members.isEmpty()) {
            return;
        }
        if (pauseMs > 0) {
            onPause(pauseMs);
        }
        final boolean hasChanged = outages.update(nowNs);
        final ServiceOutageDetector.Ended ended = outages.takeEnded(nowNs).orElse(null);
        if (ended != null) {
            final Stamp now = stamp();
            add(new Stall(
                    new Stamp(now.atMs() - ended.agoMs(), now.stepMs(), now.ring()),
                    new Interruption(ended.stoppedMs(), 0, ended.pauseMs(), ended.lagging(), downLinks)));
            downLinks = List.of();
            return;
        }
        final boolean isStalledWithinRing = outages.isStalled() && change == null;
        if ((isStalledWithinRing && findDownLinks()) || hasChanged) {
            publish();
        }
    }

    /** Returns whether the links that are down have changed. */
    private boolean findDownLinks() {
        final List<KnetLink> before = downLinks;
        downLinks = links.downLinks(members);
        return !downLinks.equals(before);
    }

    private Interruption ongoingStall() {
        return outages.isStalled()
                ? new Interruption(
                        outages.stoppedMs(clockNs.getAsLong()),
                        expiredTokenMs,
                        outages.pauseMs(),
                        outages.lagging(),
                        downLinks)
                : Interruption.NONE;
    }

    private Formed formed(final QuorumChange quorum) {
        final Interruption interruption = new Interruption(
                outages.stoppedMs(clockNs.getAsLong()),
                expiredTokenMs,
                outages.pauseMs(),
                hasFailedToReceive,
                outages.lagging(),
                missingLinksOfRing,
                downLinks);
        return new Formed(stampIn(ring), change, interruption, quorum);
    }

    private Stamp stamp() {
        return stampIn(settledRing);
    }

    /** Returns the stamp of the present time. Thread-safe. */
    private Stamp stampIn(final RingId id) {
        final long nowMs = wallClockMs.getAsLong();
        final long stepMs = nowMs - startMs - (clockNs.getAsLong() - startNs) / NANOS_PER_MS;
        return new Stamp(nowMs, Math.abs(stepMs) < SECOND_MS ? 0 : stepMs, id);
    }

    private static List<Integer> list(final int[] nodes) {
        return Arrays.stream(nodes).boxed().toList();
    }

    private void add(final JournalEntry entry) {
        buffer.add(entry);
        publish();
    }

    private static String format(final Map<Integer, String> names, final JournalBuffer entries) {
        final String head = Journal.format(names);
        return head + entries.trimTo(LENGTH_MAX - head.length());
    }

    private void publish() {
        text = format(names, buffer);
        if (writer != null) {
            final Saved state = new Saved(stamp(), ongoingStall());
            snapshot = new Snapshot(names, buffer.entries(), isLoaded, state);
            if (isLoaded) {
                savedText = text + conflictText() + JournalCodec.format(state);
                save();
            }
        }
    }

    private void save() {
        savedNs = clockNs.getAsLong();
        writer.save(savedText);
    }
}
