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
final class Run {
    final Epoch epoch;
    final Member leader;
    /** The leader's position when the epoch began, which every replica must reach first. */
    final Position start;
    /** Whether this replica has everything that was accepted before the epoch. */
    boolean isCurrent;
    /**
     * Whether this replica's own position has been compared with the start, so that it knows if it needs a snapshot.
     */
    boolean isPlaced;
    /** Entries that have been received but not yet accepted. */
    final Deque<Entry> waiting = new ArrayDeque<>();
    /** Entries accepted while this replica was still catching up. */
    final List<Entry> held = new ArrayList<>();
    /** Partially received snapshots, by transfer id. */
    final Map<Long, ByteArrayOutputStream> transfers = new HashMap<>();
    long received;
    long receivedSum;
    long accepted;
    long acceptedSum;
    /** Number of entries that a quorum has accepted, or -1 until a quorum has reached the start of the epoch. */
    long settled = -1;
    /**
     * The accepted count that this replica last announced. The next field is true until that announcement is delivered
     * back.
     */
    long told = -1;
    boolean isTelling;
    private final Meeting meeting;
    private final Map<Member, Long> acceptedBy = new HashMap<>();

    Run(final Meeting meeting, final Member leader, final Position start) {
        this.meeting = meeting;
        this.leader = leader;
        this.start = start;
        epoch = meeting.epoch;
        receivedSum = epoch.line();
        acceptedSum = epoch.line();
    }

    /** Returns whether commands can be committed. */
    boolean isAtWork() {
        return settled >= 0;
    }

    void receive(final Entry entry) {
        waiting.add(entry);
        received++;
        receivedSum = entry.addTo(receivedSum);
    }

    /**
     * Accepts entries up to the leader's count.
     *
     * @return the newly accepted entries, or {@code null} if the count or checksum does not match what was received
     */
    List<Entry> accept(final long count, final long sum) {
        final List<Entry> entries = new ArrayList<>();
        while (accepted < count && !waiting.isEmpty()) {
            final Entry entry = waiting.poll();
            entries.add(entry);
            accepted++;
            acceptedSum = entry.addTo(acceptedSum);
        }
        return accepted == count && acceptedSum == sum ? entries : null;
    }

    /**
     * Records a member's accepted count.
     *
     * @return true if the committed count increased
     */
    boolean settle(final Member member, final long by) {
        acceptedBy.put(member, by);
        final long before = settled;
        for (final long count : acceptedBy.values()) {
            if (count > settled
                && start.founders().areEnough(
                    meeting.nodesWhere(other -> acceptedBy.getOrDefault(other, -1L) >= count))) {
                settled = count;
            }
        }
        return settled > before;
    }
}
