package org.gatun.replica.protocol;

import static org.gatun.replica.port.ReplicaFailure.check;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.gatun.Member;
import org.gatun.replica.log.ReplicaContext;
import org.gatun.replica.wire.Batch;
import org.gatun.replica.wire.Epoch;
import org.gatun.replica.wire.LogEntry;
import org.gatun.replica.wire.LogPosition;
import org.gatun.replica.wire.LogPrefix;
import org.gatun.replica.wire.Progress;
import org.gatun.replica.wire.ReplicaMessages;

/**
 * Replication within one epoch (phase 2 of Paxos). The log is the epoch's start, followed by the batches in the order of
 * their delivery. Votes and commits count those batches, from 0. Confined to events.
 */
final class EpochState {
    /**
     * The log after a delivered batch.
     *
     * @param lastOrdinal the last of this replica's own reads that the batch orders, or 0
     */
    private record Delivered(long index, long checksum, long lastOrdinal) {}

    final Epoch epoch;
    /** The members that have voted, and so have the start of the epoch, with their directories. */
    final Map<Member, Long> joined = new LinkedHashMap<>();

    private final ReplicaContext context;
    private final LogPosition start;
    /** Called when this replica has joined and the epoch is active, whichever is later. */
    private final Runnable onReady;
    /** The batches that are not committed, by count. */
    private final Map<Long, Delivered> uncommitted = new HashMap<>();
    /** The highest count for which each voter has voted. */
    private final Map<Integer, Long> votes = new HashMap<>();
    /** The entries that were delivered before this replica had the start. */
    private final List<LogEntry> buffered = new ArrayList<>();

    private long bufferedBytes;
    /** The other nodes whose batches no vote of this replica covers yet. */
    private Set<Integer> submitters = new HashSet<>();

    private long received;
    private Delivered last;
    /** The number of committed batches, or -1 until the epoch is active. */
    private long committed = -1;

    private long committedIndex;
    /** The number of batches for which this replica has voted, or -1 until the start is stable. */
    private long stable = -1;

    private Delivered lastStable;
    /** The count and the applied index of this replica's last multicast vote. */
    private long announced = -1;

    private long announcedIndex;
    private boolean hasJoined;
    private boolean isReady;
    private boolean isSyncing;
    private boolean isOver;

    EpochState(final ReplicaContext context, final Epoch epoch, final LogPosition start, final Runnable onReady) {
        this.context = context;
        this.epoch = epoch;
        this.start = start;
        this.onReady = onReady;
        last = new Delivered(start.index(), epoch.id(), 0);
        uncommitted.put(0L, last);
    }

    /** Leaves the epoch for good: no vote follows, not even for a write in progress. */
    void end() {
        isOver = true;
    }

    /** Returns whether commands can be committed. */
    boolean isActive() {
        return committed >= 0;
    }

    long bufferedBytes() {
        return bufferedBytes;
    }

    /** Joins the epoch once the log has its start, and appends the entries that were delivered since. */
    void join() {
        check(!hasJoined && !isOver, "a replica joins an epoch once");
        check(context.promised() == epoch.number(), "a replica joins only the epoch that it has last promised");
        hasJoined = true;
        context.join(start, epoch);
        buffered.forEach(this::append);
        buffered.clear();
        bufferedBytes = 0;
        apply();
        sync();
    }

    /** Multicasts a batch of this replica. */
    void send(final Batch batch, final long lastOrdinal) {
        context.host.send(ReplicaMessages.command(epoch, committed, lastOrdinal, batch));
    }

    void onCommand(final Member from, final ByteBuffer message) {
        final long senderCommitted = message.getLong();
        final long lastOrdinal = message.getLong();
        final Batch batch = Batch.get(message);
        final boolean isOwn = from.equals(context.self);
        final long previousIndex = last.index;
        last = new Delivered(
                previousIndex + batch.count(), batch.updateChecksum(last.checksum), isOwn ? lastOrdinal : 0);
        uncommitted.put(++received, last);
        if (batch.count() > 0) {
            append(new LogEntry(previousIndex, new LogPrefix(last.index, epoch.id()), batch));
        }
        if (from.nodeId() != context.self.nodeId()) {
            submitters.add(from.nodeId());
        }
        commit(senderCommitted);
        sync();
        if (isOwn) {
            context.submissions.onDelivered();
        }
    }

    private void append(final LogEntry entry) {
        if (!hasJoined) {
            buffered.add(entry);
            bufferedBytes += entry.footprint();
        } else if (entry.end().index() > context.log.length()) {
            // A received snapshot may include entries of this epoch.
            context.log.append(entry);
        }
    }

    /** Votes for all delivered batches when they are stable. Those that arrive meanwhile share the next write. */
    private void sync() {
        if (!hasJoined || isSyncing || stable == received || !context.clock.hasReached(last.index)) {
            return;
        }
        isSyncing = true;
        final long count = received;
        final Delivered end = last;
        final Set<Integer> waiting = submitters;
        submitters = new HashSet<>();
        context.store.sync(() -> {
            if (!isOver) {
                isSyncing = false;
                vote(count, end, waiting);
                sync();
            }
        });
    }

    private void vote(final long count, final Delivered end, final Set<Integer> waiting) {
        stable = count;
        lastStable = end;
        if (announced < 0) {
            announce();
        } else {
            waiting.forEach(node -> context.host.sendDatagram(node, voteMessage(0, 0)));
        }
        count(context.self, context.directory(), count);
    }

    private ByteBuffer voteMessage(final long appliedIndex, final long outcomes) {
        return ReplicaMessages.of(
                ReplicaMessages.VOTE,
                epoch,
                context.directory(),
                stable,
                lastStable.index,
                lastStable.checksum,
                appliedIndex,
                outcomes);
    }

    /** Multicasts the vote if there is progress. That repairs lost datagrams, and informs the idle replicas. */
    void onTick() {
        // A vote may have waited for the clock.
        sync();
        if (stable > announced || (stable >= 0 && context.outcomes.lastIndex() > announcedIndex)) {
            announce();
        }
    }

    private void announce() {
        announced = stable;
        announcedIndex = context.outcomes.lastIndex();
        context.host.send(voteMessage(announcedIndex, context.outcomes.lastChecksum()));
    }

    /** Handles a vote, which may be late, repeated, or ahead of the batches that it covers. */
    void onVote(final Member from, final ByteBuffer message) {
        final long directory = message.getLong();
        final long count = message.getLong();
        final long index = message.getLong();
        final long checksum = message.getLong();
        final Delivered own = count == received ? last : uncommitted.get(count);
        check(own == null || own.checksum == checksum, "the members of an epoch deliver the same batches");
        if (directory == start.voters().directoryOf(from.nodeId())) {
            context.onVote(directory, new Progress(epoch.number(), index));
        }
        count(from, directory, count);
        final long appliedIndex = message.getLong();
        // Earlier entries may have been replayed by another release of the application.
        if (appliedIndex > start.index() && isReady) {
            context.outcomes.compare(from, appliedIndex, message.getLong());
        }
    }

    private void count(final Member voter, final long directory, final long count) {
        joined.put(voter, directory);
        if (directory == start.voters().directoryOf(voter.nodeId())) {
            votes.merge(voter.nodeId(), count, Math::max);
        }
        commit(-1);
    }

    /** Commits what a majority has voted for, and at least a count that another replica has committed. */
    private void commit(final long known) {
        check(known <= received, "a batch is committed only after its delivery");
        long count = Math.max(committed, known);
        if (count < 0 && !start.voters().isActivatedBy(votes.keySet())) {
            return;
        }
        for (final long vote : votes.values()) {
            final long candidate = Math.min(vote, received);
            if (candidate > count && start.voters().isQuorum(nodesAt(candidate))) {
                count = candidate;
            }
        }
        if (count > committed) {
            long lastOrdinal = 0;
            while (committed < count) {
                final Delivered batch = uncommitted.remove(++committed);
                committedIndex = batch.index;
                lastOrdinal = Math.max(lastOrdinal, batch.lastOrdinal);
            }
            apply();
            context.submissions.releaseReads(lastOrdinal, context.applier::query);
        }
    }

    private Set<Integer> nodesAt(final long count) {
        final Set<Integer> nodes = new HashSet<>();
        votes.forEach((node, vote) -> {
            if (vote >= count) {
                nodes.add(node);
            }
        });
        return nodes;
    }

    private void apply() {
        if (hasJoined && isActive()) {
            context.log.commit(committedIndex);
            if (!isReady) {
                isReady = true;
                context.onActive();
                onReady.run();
            }
        }
    }

    /** Returns the directory of each node that has the start of the epoch. */
    Map<Integer, Long> joinedNodes() {
        final Map<Integer, Long> nodes = new HashMap<>();
        joined.forEach((member, directory) -> nodes.put(member.nodeId(), directory));
        return nodes;
    }

    /** Describes what the next commit is waiting for. */
    String describeDelay() {
        if (committed >= received) {
            return "the engine has not delivered this replica's last message: it is stopped or overloaded, or the ring"
                    + " is changing";
        }
        final Set<Integer> behind = start.voters().all();
        behind.removeAll(nodesAt(committed + 1));
        return "waiting for the votes of nodes " + behind + ", whose replicas or disks are slow or absent";
    }
}
