package org.gatun.sim.evs;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.gatun.engine.totem.RingId;

/** A ring of a {@link ModelCluster}, with all its messages in order. */
final class ModelRing {
    /** A message in the ring's order. */
    record Message(ModelNode sender, int incarnation, long counter, boolean safe, long hash) {}

    final RingId id;
    final List<ModelNode> members;
    /** The members that have installed the ring and not left it. */
    final List<ModelNode> present = new ArrayList<>();

    final List<Message> messages = new ArrayList<>();
    /** The sequence number of the circulating token. The next field is its aru. */
    int tokenSeq;

    int aru;
    private final int firstSeq;
    private int turn;
    /**
     * The length of the prefix that each member has received, kept after it leaves or fails. Members that never
     * installed the ring have no entry.
     */
    private final Map<ModelNode, Integer> acknowledged = new LinkedHashMap<>();

    ModelRing(
            final int rep, final long seq, final List<ModelNode> members, final int firstSeq, final int firstTokenSeq) {
        id = new RingId(rep, seq);
        this.members = List.copyOf(members);
        this.firstSeq = firstSeq;
        tokenSeq = firstTokenSeq;
        aru = firstSeq - 1;
    }

    ModelNode nextHolder() {
        return present.get(turn++ % present.size());
    }

    /** Returns the highest sequence number up to which all present members have received. */
    int received() {
        return firstSeq
                - 1
                + present.stream()
                        .mapToInt(node -> node.received.nextClearBit(0))
                        .min()
                        .orElse(0);
    }

    int highestSeq() {
        return firstSeq - 1 + messages.size();
    }

    int[] memberIds() {
        return members.stream().mapToInt(node -> node.id).toArray();
    }

    int seqOf(final int position) {
        return firstSeq + position;
    }

    void acknowledge(final ModelNode node, final int prefix) {
        acknowledged.merge(node, prefix, Math::max);
    }

    /**
     * Returns how many messages may be delivered in the regular configuration. A safe message needs all members to have
     * it.
     */
    int deliverable(final int received) {
        present.forEach(node -> acknowledge(node, node.received.nextClearBit(0)));
        final int stable = members.stream()
                .mapToInt(node -> acknowledged.getOrDefault(node, 0))
                .min()
                .orElse(0);
        int count = 0;
        while (count < received && (!messages.get(count).safe || count < stable)) {
            count++;
        }
        return count;
    }
}
