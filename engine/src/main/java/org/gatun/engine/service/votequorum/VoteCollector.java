package org.gatun.engine.service.votequorum;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.gatun.engine.config.model.NodeIds;

/**
 * Collects the votes of a synchronisation. <b>Invariant:</b> the quorum of a ring of Gatun nodes does not depend on the order in
 * which its members' votes arrive. A mixed ring collects nothing, because its C members count after each message.
 *
 * <pre>
 *  state       event                                       next        action
 *  idle        a ring of Gatun nodes synchronises          collecting
 *  idle        node information                            idle        count it
 *  collecting  node information                            collecting  keep it
 *  collecting  that of the last member                     idle        count what was kept
 *  collecting  the round ends, a reconfiguration, is full  idle        count what was kept
 *  collecting  another ring interrupts the round           idle        drop it, except that of leaving nodes
 * </pre>
 *
 * Confined to the ring thread.
 */
final class VoteCollector {
    /** A member sends two messages in a synchronisation, and a few more at its start or in a reload. */
    private static final int CAPACITY = 8 * NodeIds.MAX;

    /**
     * The barriers that precede the votes in C corosync's synchronisation: after the list of services, cmap and cpg. The member that
     * completes one is the first to send after it, so each moves the start of the next round back by one member.
     */
    private static final int PRECEDING_BARRIERS = 3;

    private final List<NodeInfo> collected = new ArrayList<>();
    private final Set<Integer> awaited = new HashSet<>();
    /** Each member's position in the order in which a C ring receives their votes. */
    private final Map<Integer, Integer> ranks = new HashMap<>();

    /** Starts to collect for a new ring. */
    void begin(final int[] members) {
        ranks.clear();
        Arrays.stream(members)
                .boxed()
                .sorted(Integer::compareUnsigned)
                .forEachOrdered(nodeId -> ranks.put(nodeId, (ranks.size() + PRECEDING_BARRIERS) % members.length));
        awaited.addAll(ranks.keySet());
    }

    boolean isCollecting() {
        return !awaited.isEmpty();
    }

    /** Keeps a message, and returns whether the caller must now {@link #take} all of them. */
    boolean add(final NodeInfo info) {
        collected.add(info);
        awaited.remove(info.nodeId());
        return awaited.isEmpty() || collected.size() == CAPACITY;
    }

    /** Ends the collection, and returns the messages in the order in which a C ring delivers them. */
    List<NodeInfo> take() {
        final List<NodeInfo> sorted = collected.stream()
                .sorted(Comparator.comparingInt(info -> ranks.getOrDefault(info.sender(), -1)))
                .toList();
        collected.clear();
        awaited.clear();
        return sorted;
    }
}
