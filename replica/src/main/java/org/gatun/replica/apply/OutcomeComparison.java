package org.gatun.replica.apply;

import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;
import org.gatun.Member;
import org.gatun.replica.port.ReplicaHost;

/**
 * Compares the checksums of command outcomes that replicas multicast with their votes. A replica only reports a
 * difference, because it cannot know which side is right. Confined to events.
 */
public final class OutcomeComparison {
    /** Enough for the entries of several ticks. A replica that is further behind is compared once it has caught up. */
    private static final int MAX_CHECKSUMS = 4096;

    private final ReplicaHost host;
    /** The checksum after each of the latest entries, by index. */
    private final SequencedMap<Long, Long> checksums = new LinkedHashMap<>();

    /** The last index and checksum from each member, as long as this replica has not reached that index. */
    private final Map<Member, Map.Entry<Long, Long>> ahead = new HashMap<>();

    private final Set<Member> diverged = new HashSet<>();

    public OutcomeComparison(final ReplicaHost host) {
        this.host = host;
    }

    void onApplied(final long index, final long checksum) {
        checksums.put(index, checksum);
        if (checksums.size() > MAX_CHECKSUMS) {
            checksums.pollFirstEntry();
        }
        if (!ahead.isEmpty()) {
            Map.copyOf(ahead).forEach((other, last) -> compare(other, last.getKey(), last.getValue()));
        }
    }

    void onRestored() {
        checksums.clear();
    }

    /** Forgets the members that have left. */
    public void onView(final Collection<Member> members) {
        diverged.retainAll(members);
        ahead.clear();
    }

    public long lastIndex() {
        return checksums.isEmpty() ? 0 : checksums.lastEntry().getKey();
    }

    public long lastChecksum() {
        return checksums.isEmpty() ? 0 : checksums.lastEntry().getValue();
    }

    public void compare(final Member other, final long index, final long checksum) {
        if (index > lastIndex()) {
            ahead.put(other, Map.entry(index, checksum));
            return;
        }
        ahead.remove(other);
        if (checksums.getOrDefault(index, checksum) != checksum && diverged.add(other)) {
            host.log(
                    Level.WARNING,
                    "commands up to log index " + index + " have had other outcomes on node " + other.nodeId()
                            + " than here, so the states may differ. Either apply is not deterministic, or the nodes run"
                            + " different releases or skip different indexes",
                    null);
        }
    }

    public Set<Integer> divergedNodes() {
        return diverged.stream().map(Member::nodeId).collect(Collectors.toSet());
    }
}
