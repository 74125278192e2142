package org.gatun.engine.service;

import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.MessageKind;
import org.gatun.engine.totem.QuorumRule;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.SendQueueLevel;
import org.gatun.engine.totem.TotemGroupListener;
import org.gatun.engine.totem.TotemGroupSender;

/**
 * An in-memory fake of a Totem ring. The token visits the nodes in turn. On each visit, the node's queued messages are
 * delivered to all members, at unaligned offsets.
 */
public final class TestRing {
    private record Message(GroupName group, byte[] bytes) {}

    /** A ring member with its send queue and current membership. */
    public final class Node implements TotemGroupSender {
        private final int nodeId;
        private final ArrayDeque<Message> queue = new ArrayDeque<>();
        private TotemGroupListener listener;
        private int[] members = {};
        private boolean tokenCallback;
        private int synchronisations;
        private int capacity = Integer.MAX_VALUE;
        private int reserved;
        private int gathers;
        private QuorumRule quorumRule = QuorumRule.NONE;
        private SendQueueLevel level = SendQueueLevel.LOW;

        private Node(final int nodeId) {
            this.nodeId = nodeId;
        }

        public QuorumRule quorumRule() {
            return quorumRule;
        }

        public void listener(final TotemGroupListener newListener) {
            listener = newListener;
        }

        /** Sets the capacity of the send queue, in messages. */
        public void capacity(final int messages) {
            capacity = messages;
        }

        public void level(final SendQueueLevel newLevel) {
            level = newLevel;
        }

        public int synchronisations() {
            return synchronisations;
        }

        public int gathers() {
            return gathers;
        }

        public int reserved() {
            return reserved;
        }

        @Override
        public int localNodeId() {
            return nodeId;
        }

        @Override
        public boolean multicast(
                final MessageKind kind,
                final GroupName group,
                final MemorySegment head,
                final long headOffset,
                final int headLength,
                final MemorySegment body,
                final long bodyOffset,
                final int bodyLength) {
            if (queue.size() >= capacity) {
                return false;
            }
            final byte[] bytes = new byte[headLength + bodyLength];
            MemorySegment.copy(head, headOffset, MemorySegment.ofArray(bytes), 0, headLength);
            MemorySegment.copy(body, bodyOffset, MemorySegment.ofArray(bytes), headLength, bodyLength);
            queue.add(new Message(group, bytes));
            return true;
        }

        @Override
        public void sendDatagram(
                final int target,
                final MemorySegment head,
                final int headLength,
                final MemorySegment body,
                final long bodyOffset,
                final int bodyLength) {
            final MemorySegment bytes = MemorySegment.ofArray(new byte[headLength + bodyLength]);
            MemorySegment.copy(head, 0, bytes, 0, headLength);
            MemorySegment.copy(body, bodyOffset, bytes, headLength, bodyLength);
            if (target != nodeId && Arrays.stream(members).anyMatch(member -> member == target)) {
                nodes.get(target).listener.onDatagram(nodeId, bytes, 0, headLength + bodyLength);
            }
        }

        @Override
        public int reserve(final int bodyBytes) {
            if (bodyBytes > 4 << 20) {
                return -1;
            }
            if (queue.size() >= capacity) {
                return 0;
            }
            reserved++;
            return 1;
        }

        @Override
        public void release(final int units) {
            reserved -= units;
        }

        @Override
        public SendQueueLevel queueLevel() {
            return level;
        }

        @Override
        public void synchronisationComplete() {
            synchronisations++;
        }

        @Override
        public void requestTokenCallback() {
            tokenCallback = true;
        }

        @Override
        public void updateQuorumRule(final QuorumRule rule) {
            quorumRule = rule;
        }

        @Override
        public void forceGather() {
            gathers++;
        }

        /** Simulates a token visit and delivers the messages sent during it. */
        public boolean visit() {
            final List<Message> sent = new ArrayList<>(queue);
            queue.clear();
            final boolean callback = tokenCallback;
            tokenCallback = false;
            if (callback) {
                listener.onTokenSent();
            }
            for (final Message message : sent) {
                for (final int member : members) {
                    deliver(nodes.get(member), message);
                }
            }
            return callback || !sent.isEmpty();
        }

        private void deliver(final Node to, final Message message) {
            final byte[] unaligned = new byte[message.bytes.length + 5];
            System.arraycopy(message.bytes, 0, unaligned, 5, message.bytes.length);
            to.listener.onDeliver(
                    message.group,
                    nodeId,
                    MemorySegment.ofArray(unaligned),
                    5,
                    message.bytes.length,
                    /* foreignOrder= */ false);
        }
    }

    private final TreeMap<Integer, Node> nodes = new TreeMap<>();
    private long sequence;
    private UnaryOperator<List<Node>> order = UnaryOperator.identity();

    /** Changes the order in which the nodes send in each rotation. The function gets a new list, sorted by node id. */
    public void reorder(final UnaryOperator<List<Node>> newOrder) {
        order = newOrder;
    }

    /** Adds a node that is not yet in a ring. Replaces any node with the same id, as a restart after a crash would. */
    public Node add(final int nodeId) {
        final Node node = new Node(nodeId);
        nodes.put(nodeId, node);
        return node;
    }

    /** Installs a new ring with the given members. Their unsent messages stay queued. */
    public RingId install(final int... members) {
        Arrays.sort(members);
        sequence += 4;
        final RingId ringId = new RingId(members[0], sequence);
        final TreeMap<Integer, int[]> before = new TreeMap<>();
        for (final int member : members) {
            before.put(member, nodes.get(member).members);
        }
        for (final int member : members) {
            final Node node = nodes.get(member);
            // The transitional configuration contains only nodes that come from the same old ring without a restart.
            final int[] transitional = Arrays.stream(node.members)
                    .filter(other -> before.containsKey(other) && Arrays.equals(before.get(other), node.members))
                    .toArray();
            node.listener.onConfigurationChange(
                    /* transitional= */ true, ringId, transitional, without(node.members, transitional), new int[0]);
            node.listener.onConfigurationChange(
                    /* transitional= */ false, ringId, members.clone(), new int[0], without(members, transitional));
        }
        for (final int member : members) {
            nodes.get(member).members = members.clone();
        }
        return ringId;
    }

    /** Rotates the token until no node has anything to send. */
    public void run() {
        boolean busy = true;
        for (int round = 0; busy; round++) {
            if (round > 10_000) {
                throw new AssertionError("the ring does not become idle");
            }
            busy = round();
        }
    }

    /** Runs one token rotation and returns whether any node did work. */
    public boolean round() {
        boolean busy = false;
        for (final Node node : order.apply(new ArrayList<>(nodes.values()))) {
            busy |= node.visit();
        }
        return busy;
    }

    private static int[] without(final int[] nodes, final int[] others) {
        return Arrays.stream(nodes)
                .filter(node -> Arrays.stream(others).noneMatch(other -> other == node))
                .toArray();
    }
}
