package org.gatun.sim.safety;

import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.gatun.engine.totem.RingId;
import org.gatun.sim.evs.ProcessId;
import org.gatun.sim.plan.ClusterPlan;

/**
 * Checks uniform delivery: if a client receives a message while its node reports quorum, nodes with a quorum of the votes
 * deliver it. Every later quorate ring then contains one of them.
 *
 * <p>It uses only the events of CPG clients. A member of the message's ring has missed it if its client was in the group
 * and has reached a later ring without it. A member that stops before that, or has no client, counts as having delivered
 * it. The rule applies to rings of Gatun nodes without {@code two_node} or a quorum device. A minority of a mixed ring counts
 * as mixed too, because C nodes do not tell it that it has been evicted.
 *
 * <p>With {@code auto_tie_breaker}, half of the votes are a quorum of a quorate ring if they include its lowest member. In a ring
 * with only half of the votes, that means all members. See GUARANTEES, "Ties".
 *
 * <p>A node may also <em>carry</em> the last messages of a ring into the next quorate one, if it has never lost its quorum,
 * no member knows of a quorate ring in between (other than an unused one of restarted engines), and it has all that any client has received with quorum. Its clients then
 * have the latest state. The last condition is waived if a member has crashed before: it may have been the one that the quorum of
 * such a message had in common with the next. Not thread-safe.
 */
public final class UniformDeliveryChecker {
    /** The first line of the error for a violation. */
    public static final String VIOLATION = "uniform delivery";

    private record Ring(RingId id, List<Integer> nodes) {}

    private record MessageId(ProcessId sender, long counter) {}

    private static final class Client {
        private Ring ring = new Ring(RingId.NONE, List.of());
        private List<ProcessId> group = List.of();
    }

    private static final class Message {
        /** The nodes whose clients have received it. */
        private final BitSet receivers = new BitSet();
        /** The ring in which it was sent: the latest of its receivers', as a synchronization may be incomplete. */
        private Ring ring;
        /** The first client that received it on a quorate node, or {@code null}. */
        private ProcessId witness;

        private long witnessedMs;
        /** The entry of {@link #previousRings} for the witness, at that time. */
        private long previousSeq;

        private List<ProcessId> group;
        /** Whether the witness's engine has reported the ring as quorate. */
        private boolean isOfQuorateRing;
        /** Whether an engine that knew the ring had stopped by then. */
        private boolean followsCrash;
    }

    private final ClusterPlan plan;
    private final Map<ProcessId, Client> clients = new HashMap<>();
    private final Map<MessageId, Message> messages = new LinkedHashMap<>();
    private final Set<RingId> mixedRings = new HashSet<>();
    /** The sequence numbers of the quorate rings of the engines that have stopped. */
    private final Set<Long> crashedRings = new HashSet<>();
    /** By node, the sequence numbers of the rings that its running engine has reported as quorate. */
    private final Map<Integer, TreeSet<Long>> quorateRings = new HashMap<>();
    /** For each quorate node, the last earlier quorate ring that a member of its ring knew; 0 after a loss of quorum. */
    private final Map<Integer, Long> previousRings = new HashMap<>();
    /** For each running engine, its first ring with a write or with such an engine. Only these engines know of quorate rings. */
    private final Map<Integer, Long> usedSince = new HashMap<>();

    public UniformDeliveryChecker(final ClusterPlan plan) {
        this.plan = plan;
    }

    /** Records that a ring has a member without Gatun's extensions. */
    public void onMixedRing(final RingId ring) {
        mixedRings.add(ring);
    }

    /** Records a client's ring change callback. */
    public void onRing(final ProcessId client, final RingId ring, final List<Integer> nodes) {
        final Client member = client(client);
        if (mixedRings.contains(member.ring.id()) && margin(nodes) <= 0) {
            mixedRings.add(ring);
        }
        member.ring = new Ring(ring, nodes);
    }

    /** Records that a node reports the quorum state of a ring. */
    public void onQuorum(final int node, final RingId ring, final List<Integer> members, final boolean quorate) {
        if (!quorate) {
            previousRings.remove(node);
            return;
        }
        quorateRingsOf(node).add(ring.sequence());
        if (members.stream().anyMatch(member -> usedSince.getOrDefault(member, Long.MAX_VALUE) < ring.sequence())) {
            usedSince.putIfAbsent(node, ring.sequence());
        }
        final long previousSeq = members.stream()
                .flatMap(member -> quorateRingsOf(member).headSet(ring.sequence()).stream()
                        .filter(sequence ->
                                member == node || sequence >= usedSince.getOrDefault(member, Long.MAX_VALUE)))
                .reduce(0L, Math::max);
        previousRings.put(node, previousRings.containsKey(node) ? previousSeq : 0);
    }

    /** Records that an engine has stopped, and so has forgotten its rings. */
    public void onStop(final int node) {
        crashedRings.addAll(quorateRingsOf(node));
        quorateRings.remove(node);
        usedSince.remove(node);
        previousRings.remove(node);
    }

    private TreeSet<Long> quorateRingsOf(final int node) {
        return quorateRings.computeIfAbsent(node, _ -> new TreeSet<>());
    }

    /** Records the members of a client's group. */
    public void onView(final ProcessId client, final List<ProcessId> members) {
        client(client).group = members;
    }

    /**
     * Records that a client receives a message.
     *
     * @param quorate the last quorum state that the client's node has reported
     */
    public void onMessage(
            final ProcessId client,
            final ProcessId sender,
            final long counter,
            final boolean quorate,
            final long nowMs) {
        final Client receiver = client(client);
        final Message message = messages.computeIfAbsent(new MessageId(sender, counter), _ -> new Message());
        message.receivers.set(client.nodeId());
        if (message.ring == null || isAfter(receiver, message.ring)) {
            message.ring = receiver.ring;
        }
        if (quorate) {
            usedSince.putIfAbsent(client.nodeId(), receiver.ring.id().sequence());
        }
        if (quorate && message.witness == null) {
            message.witness = client;
            message.witnessedMs = nowMs;
            message.previousSeq = previousRings.getOrDefault(client.nodeId(), 0L);
            message.group = receiver.group;
            message.isOfQuorateRing =
                    quorateRingsOf(client.nodeId()).contains(message.ring.id().sequence());
            message.followsCrash = crashedRings.contains(message.ring.id().sequence());
        }
    }

    /** Discards the messages that have been recorded. */
    public void discardMessages() {
        messages.clear();
    }

    /**
     * Checks all messages so far. Call while no ring is synchronizing.
     *
     * @return the number of messages to which the rule applies and that some member has missed
     * @throws AssertionError if a message is lost
     */
    public long check() {
        if (plan.twoNode || plan.device) {
            return 0;
        }
        long missed = 0;
        for (final Map.Entry<MessageId, Message> entry : messages.entrySet()) {
            final Message message = entry.getValue();
            if (message.witness == null || mixedRings.contains(message.ring.id())) {
                continue;
            }
            final List<Integer> holders = message.ring.nodes().stream()
                    .filter(node -> !hasMissed(node, message))
                    .toList();
            if (!isQuorum(holders, message) && !isCarried(message)) {
                throw new AssertionError("%s%nclient %s receives message %d of %s on a quorate node at %d ms, but only"
                                .formatted(
                                        VIOLATION,
                                        message.witness,
                                        entry.getKey().counter(),
                                        entry.getKey().sender(),
                                        message.witnessedMs)
                        + " %s of ring %d %s deliver it"
                                .formatted(holders, message.ring.id().sequence(), message.ring.nodes()));
            }
            missed += holders.size() < message.ring.nodes().size() ? 1 : 0;
        }
        return missed;
    }

    private boolean isQuorum(final List<Integer> holders, final Message message) {
        final List<Integer> members = message.ring.nodes();
        final boolean mayTie = plan.autoTieBreaker && (margin(members) > 0 || message.isOfQuorateRing);
        return margin(holders) > 0 || (mayTie && margin(holders) == 0 && holders.contains(Collections.min(members)));
    }

    private boolean isCarried(final Message message) {
        return message.previousSeq == message.ring.id().sequence()
                && (message.followsCrash
                        || messages.values().stream()
                                .noneMatch(other -> other.witness != null
                                        && other.ring.equals(message.ring)
                                        && hasMissed(message.witness.nodeId(), other)));
    }

    private boolean hasMissed(final int node, final Message message) {
        return !message.receivers.get(node)
                && message.group.stream()
                        .anyMatch(member -> member.nodeId() == node && isAfter(client(member), message.ring));
    }

    private static boolean isAfter(final Client client, final Ring ring) {
        return client.ring.id().sequence() > ring.id().sequence();
    }

    /** Returns the votes of some nodes less those of all others. */
    private int margin(final List<Integer> nodes) {
        final int total = plan.votes.stream().mapToInt(Integer::intValue).sum();
        final int votes =
                nodes.stream().mapToInt(node -> plan.votes.get(node - 1)).sum();
        return 2 * votes - total;
    }

    private Client client(final ProcessId id) {
        return clients.computeIfAbsent(id, _ -> new Client());
    }
}
