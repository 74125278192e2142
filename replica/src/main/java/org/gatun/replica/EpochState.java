package org.gatun.replica;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.gatun.Member;

/**
 * A replica's view of the current epoch, or of a decision that began none. Counts start at 0 with each epoch. Not
 * thread-safe, except for {@link #isOver}.
 */
final class EpochState {
    final Epoch epoch;
    final Decision decision;
    final Member leader;
    /** The leader's position when the epoch began, which every replica must reach first. */
    final LogPosition start;
    /** Whether this replica has everything that was accepted before the epoch. */
    boolean isCaughtUp;
    /** Whether this replica is caught up and the epoch is active, so that it sends its submissions. */
    boolean isReady;
    /** Whether this replica has compared its position with the start, and so knows if it needs a snapshot. */
    boolean isPositionChecked;
    /** Entries that have been received but not yet accepted. */
    final Deque<LogEntry> unaccepted = new ArrayDeque<>();
    /** Entries accepted while this replica was still catching up. */
    final List<LogEntry> buffered = new ArrayList<>();
    /** The approximate heap usage of the entries received while this replica was catching up, in bytes. */
    long bufferedBytes;
    /** Number of ticks for which the leader has been waiting for its snapshot, or -1 if it is not. */
    long snapshotTicks = -1;

    final SnapshotReceiver snapshot = new SnapshotReceiver();

    long received;
    /** The checksum of the received entries. Valid at the leader, where they are in the order of the log. */
    long receivedChecksum;

    long accepted;
    long acceptedChecksum;
    /** Number of entries that a quorum has accepted, or -1 until a quorum has reached the start of the epoch. */
    long committed = -1;
    /** Number of accepted entries that are stable, or -1 until the start of the epoch is. */
    long stable = -1;
    /** The number of entries that this replica has last proposed as the leader. */
    long proposed;
    /** The number of entries that this replica has last voted for. */
    long voted = -1;

    /** The number of this replica's ACCEPTED messages that have not been delivered back to it. */
    int announcementsInFlight;

    /** Whether this replica has started an election to change the voters. */
    boolean isChangingVoters;

    private volatile boolean isOver;
    private final Election election;
    private final Map<Member, Long> acceptedBy = new HashMap<>();

    EpochState(final Election election, final Decision decision) {
        this.election = election;
        this.decision = decision;
        leader = decision.leader();
        start = decision.start();
        epoch = election.epoch;
        receivedChecksum = epoch.nonce();
        acceptedChecksum = epoch.nonce();
    }

    /** Ends the state transfers of this epoch. */
    void end() {
        isOver = true;
        snapshot.discard();
    }

    boolean isOver() {
        return isOver;
    }

    /** Returns the nodes whose replicas have all accepted this many entries. */
    Set<Integer> nodesThatAccepted(final long count) {
        return election.nodesWhere(member -> acceptedBy.getOrDefault(member, -1L) >= count);
    }

    /** Returns the voters that have not accepted this many entries. */
    Set<Integer> nodesBehind(final VoterSet voters, final long count) {
        final Set<Integer> behind = voters.all();
        behind.removeAll(nodesThatAccepted(count));
        return behind;
    }

    /** Describes what the next commit of an active epoch is waiting for. */
    String describeDelay() {
        if (election.isEchoInFlight || committed >= received) {
            return "the engine has not delivered this replica's last message: it is stopped or overloaded, or the ring"
                    + " is changing";
        }
        return committed == accepted
                ? "the leader " + leader + " has not proposed the last commands"
                : "waiting for the votes of nodes " + nodesBehind(start.voters(), committed + 1)
                        + ", whose replicas or disks are slow or absent";
    }

    /** Returns whether commands can be committed. */
    boolean isActive() {
        return committed >= 0;
    }

    void receive(final LogEntry entry) {
        unaccepted.add(entry);
        receivedChecksum = entry.updateChecksum(receivedChecksum);
        count(entry);
    }

    private void count(final LogEntry entry) {
        received++;
        bufferedBytes += isCaughtUp ? 0 : entry.footprint();
    }

    /**
     * Accepts entries up to the given count, and returns those that are newly accepted.
     *
     * @param attached the last of them, which came with the proposal. The others are the first received ones.
     */
    List<LogEntry> acceptUpTo(final long count, final List<LogEntry> attached) {
        final List<LogEntry> entries = new ArrayList<>();
        while (accepted + entries.size() + attached.size() < count && !unaccepted.isEmpty()) {
            entries.add(unaccepted.poll());
        }
        attached.forEach(this::count);
        entries.addAll(attached);
        for (final LogEntry entry : entries) {
            acceptedChecksum = entry.updateChecksum(acceptedChecksum);
        }
        accepted += entries.size();
        return entries;
    }

    /**
     * Records a member's accepted count.
     *
     * @return true if the committed count increased
     */
    boolean recordAccepted(final Member member, final long acceptedCount) {
        acceptedBy.put(member, acceptedCount);
        final long before = committed;
        for (final long count : acceptedBy.values()) {
            if (count > committed && start.voters().isQuorum(nodesThatAccepted(count))) {
                committed = count;
            }
        }
        return committed > before;
    }
}
