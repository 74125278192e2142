package org.gatun.replica;

import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.gatun.Member;

/** A replica's view of the current epoch. Counts start at 0 with each epoch. Not thread-safe. */
final class EpochState {
    final Epoch epoch;
    final Member leader;
    /** The leader's position when the epoch began, which every replica must reach first. */
    final LogPosition start;
    /** Whether this replica has everything that was accepted before the epoch. */
    boolean isCaughtUp;
    /**
     * Whether this replica's own position has been compared with the start, so that it knows if it needs a snapshot.
     */
    boolean isPositionChecked;
    /** Entries that have been received but not yet accepted. */
    final Deque<LogEntry> unaccepted = new ArrayDeque<>();
    /** Entries accepted while this replica was still catching up. */
    final List<LogEntry> buffered = new ArrayList<>();
    /** Partially received snapshots, by transfer id. */
    final Map<Long, ByteArrayOutputStream> transfers = new HashMap<>();

    long received;
    long receivedChecksum;
    long accepted;
    long acceptedChecksum;
    /** Number of entries that a quorum has accepted, or -1 until a quorum has reached the start of the epoch. */
    long committed = -1;
    /** The number of accepted log entries that this replica last announced. */
    long announced = -1;

    /** True until this replica's last announcement of its accepted count is delivered back to it. */
    boolean isAnnouncementInFlight;

    private final Election election;
    private final Map<Member, Long> acceptedBy = new HashMap<>();

    EpochState(final Election election, final Member leader, final LogPosition start) {
        this.election = election;
        this.leader = leader;
        this.start = start;
        epoch = election.epoch;
        receivedChecksum = epoch.nonce();
        acceptedChecksum = epoch.nonce();
    }

    /** Returns whether commands can be committed. */
    boolean isActive() {
        return committed >= 0;
    }

    void receive(final LogEntry entry) {
        unaccepted.add(entry);
        received++;
        receivedChecksum = entry.updateChecksum(receivedChecksum);
    }

    /**
     * Accepts entries up to the leader's count.
     *
     * @return the newly accepted entries, or {@code null} if the count or checksum does not match what was received
     */
    List<LogEntry> accept(final long count, final long checksum) {
        final List<LogEntry> entries = new ArrayList<>();
        while (accepted < count && !unaccepted.isEmpty()) {
            final LogEntry entry = unaccepted.poll();
            entries.add(entry);
            accepted++;
            acceptedChecksum = entry.updateChecksum(acceptedChecksum);
        }
        return accepted == count && acceptedChecksum == checksum ? entries : null;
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
            if (count > committed
                    && start.voters()
                            .isQuorum(election.nodesWhere(other -> acceptedBy.getOrDefault(other, -1L) >= count))) {
                committed = count;
            }
        }
        return committed > before;
    }
}
