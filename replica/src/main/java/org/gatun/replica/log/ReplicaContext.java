package org.gatun.replica.log;

import static org.gatun.replica.port.ReplicaFailure.check;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.gatun.Member;
import org.gatun.StateMachine;
import org.gatun.replica.apply.Applier;
import org.gatun.replica.apply.ApplierQueue;
import org.gatun.replica.apply.OutcomeComparison;
import org.gatun.replica.apply.SubmissionTracker;
import org.gatun.replica.port.Disk;
import org.gatun.replica.port.ReplicaFailure;
import org.gatun.replica.port.ReplicaHost;
import org.gatun.replica.wire.Epoch;
import org.gatun.replica.wire.LogPosition;
import org.gatun.replica.wire.Progress;
import org.gatun.replica.wire.StateIdentity;
import org.gatun.replica.wire.VoterSet;

/** The parts of a replica that outlive an epoch, and the variables that its directory keeps. Confined to events. */
public final class ReplicaContext {
    /**
     * The settings of a replica.
     *
     * @param voterCount the number of voters of a new state
     * @param isReplacement see {@link LogPosition#REPLACEMENT}
     * @param skippedIndexes the commands that fail without a call of the state machine
     * @param temporaryDirectory the directory for snapshots in transit
     * @param maxBacklogBytes the heap usage of unapplied or unwritten entries at which the replica withdraws
     * @param minLogBytes the size from which a durable log is compacted, and how much of any log stays on the heap
     */
    public record Settings(
            int voterCount,
            boolean isReplacement,
            Set<Long> skippedIndexes,
            Path temporaryDirectory,
            long maxBacklogBytes,
            long minLogBytes) {}

    /** The number of {@link #ticks} in the time for which a minority of hung replicas may delay the others. */
    public static final int TICKS_PER_STALL_BOUND = 10;

    public final Settings settings;
    public final ReplicaHost host;
    public final SubmissionTracker submissions;
    public final OutcomeComparison outcomes;
    public final ApplierQueue applier;
    public final LogStore store;
    public final ReplicatedLog log;
    public final LogClock clock;
    /** This replica in the last view, or {@code null} before the first. */
    public Member self;

    public long ticks;

    private final LongSupplier random;
    /** The last vote of each voter's directory that this replica has seen. */
    private final Map<Long, Progress> votes = new HashMap<>();
    /** The node that the directory belongs to, or 0 until it is known. */
    private int nodeId;

    private long directory;
    private long promised;
    private StateIdentity state = StateIdentity.NONE;
    private Epoch epoch = Epoch.NONE;
    private VoterSet voters = VoterSet.NONE;
    /** See {@link LogPosition#ACTIVE}. */
    private boolean wasActive;

    /**
     * Creates the parts of a replica without a state.
     *
     * @param disk the disk of a durable replica, which must then {@link #load} it, or {@code null}
     */
    public ReplicaContext(
            final StateMachine machine,
            final Settings settings,
            final Disk disk,
            final ReplicaHost host,
            final LongSupplier random,
            final LogClock clock) {
        this.settings = settings;
        this.host = host;
        this.random = random;
        this.clock = clock;
        directory = disk == null ? newId() | Long.MIN_VALUE : newId();
        submissions = new SubmissionTracker(random.getAsLong());
        outcomes = new OutcomeComparison(host);
        applier = new ApplierQueue(
                new Applier(machine, settings.skippedIndexes()),
                host,
                submissions,
                outcomes,
                settings.temporaryDirectory());
        store = disk == null
                ? LogStore.NONE
                : new DurableLogStore(disk, host, this::header, this::newId, settings.minLogBytes());
        log = new ReplicatedLog(applier, store, Math.min(settings.minLogBytes(), settings.maxBacklogBytes() / 4));
    }

    /** Returns a random positive value. */
    public long newId() {
        return random.getAsLong() >>> 1 | 1;
    }

    private DurableLogStore.Header header() {
        return new DurableLogStore.Header(nodeId, log.committed().index(), position());
    }

    /** Continues from the content of the disk, if there is any. Blocks, and must precede the first view. */
    public void load() throws IOException {
        final DurableLogStore.Header stored = store instanceof final DurableLogStore disk
                ? disk.load(log, applier, settings.temporaryDirectory())
                : null;
        if (stored != null) {
            final LogPosition position = stored.position();
            nodeId = stored.nodeId();
            directory = position.directory();
            promised = position.promised();
            take(position, position.epoch());
            wasActive = position.has(LogPosition.ACTIVE);
        }
    }

    public void onView(final Member localMember) {
        if (nodeId != 0 && nodeId != localMember.nodeId() && directory > 0) {
            throw new ReplicaFailure(
                    "the directory belongs to node " + nodeId + ", but this is node " + localMember.nodeId(), null);
        }
        nodeId = localMember.nodeId();
        self = localMember;
    }

    public LogPosition position() {
        final int flags = (settings.isReplacement() ? LogPosition.REPLACEMENT : 0)
                | (log.isPristine() ? LogPosition.PRISTINE : 0)
                | (wasActive ? LogPosition.ACTIVE : 0);
        return new LogPosition(
                promised,
                clock.nowUs(),
                directory,
                state,
                epoch,
                log.length(),
                flags,
                settings.voterCount(),
                voters,
                Map.copyOf(votes));
    }

    public long directory() {
        return directory;
    }

    public long promised() {
        return promised;
    }

    public StateIdentity state() {
        return state;
    }

    public VoterSet voters() {
        return voters;
    }

    /** Promises to join no earlier epoch, and runs an action when that and the log are stable. */
    public void promise(final Epoch next, final Runnable whenStable) {
        promised = Math.max(promised, next.number());
        store.onPositionChange();
        store.sync(whenStable);
    }

    /** Records that the log has the start of an epoch. The next write stores both, atomically. */
    public void join(final LogPosition start, final Epoch joined) {
        check(log.length() >= start.index(), "a replica joins an epoch with its whole start");
        check(joined.number() >= epoch.number(), "the epoch of a log never decreases");
        take(start, joined);
        wasActive = false;
        store.onPositionChange();
    }

    private void take(final LogPosition start, final Epoch joined) {
        state = start.state();
        voters = start.voters();
        epoch = joined;
        start.votes().forEach((id, vote) -> votes.merge(id, vote, Progress::max));
        votes.keySet().retainAll(voters.directories().values());
        clock.observe(start.index());
    }

    /** Records that the epoch which this replica has joined is active. */
    public void onActive() {
        wasActive = true;
        store.onHint();
        if (!voters.replaced().isEmpty()) {
            // A new directory counts in an election only if some member knows this, so the next vote must cover it.
            store.onPositionChange();
        }
    }

    /** Records a vote, by which a later election recognizes an outdated copy of the voter's directory. */
    public void onVote(final long voter, final Progress progress) {
        final Progress before = votes.get(voter);
        if (before == null || before.compareTo(progress) < 0) {
            votes.put(voter, progress);
            store.onHint();
        }
    }
}
