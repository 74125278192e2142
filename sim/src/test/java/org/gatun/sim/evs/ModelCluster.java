package org.gatun.sim.evs;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.gatun.engine.totem.RingId;

/**
 * A reference model of Totem rings that satisfies every property and generates traces for testing the checker. It
 * simulates load, lost and late messages, partitions, merges, restarts, and crashes before, in and between
 * configurations. Deterministic for a seed.
 */
final class ModelCluster {
    private static final int STEP = 4;

    final Trace trace = new Trace();
    private final Random random;
    private final List<ModelNode> nodes = new ArrayList<>();
    private final int firstSeq;
    private final int firstTokenSeq;
    private long ringSeq = STEP;

    /**
     * Creates a model with {@code count} nodes.
     *
     * @param firstSeq the sequence number of each ring's first message
     * @param firstTokenSeq the sequence number of each ring's first token
     */
    ModelCluster(final long seed, final int count, final int firstSeq, final int firstTokenSeq) {
        random = new Random(seed);
        this.firstSeq = firstSeq;
        this.firstTokenSeq = firstTokenSeq;
        for (int id = 1; id <= count; id++) {
            nodes.add(new ModelNode(id, trace.process(id)));
        }
        nodes.forEach(this::start);
    }

    /** Generates a settled trace of several membership changes with load between them. */
    static Trace settled(final long seed, final int changes, final int load) {
        return settled(seed, changes, load, 1, 1);
    }

    static Trace settled(
            final long seed, final int changes, final int load, final int firstSeq, final int firstTokenSeq) {
        final ModelCluster cluster = new ModelCluster(seed, 2 + (int) (seed % 5), firstSeq, firstTokenSeq);
        for (int i = 0; i < changes; i++) {
            cluster.change();
            cluster.load(load);
        }
        cluster.settle(load);
        return cluster.trace;
    }

    private long nextRingSeq() {
        ringSeq += STEP;
        return ringSeq;
    }

    /** Starts a node, either alone in a regular configuration or, like a newly started corosync, without one. */
    private void start(final ModelNode node) {
        node.start();
        if (random.nextBoolean()) {
            enter(node, ring(List.of(node)));
        }
    }

    private ModelRing ring(final List<ModelNode> members) {
        return new ModelRing(members.get(0).id, nextRingSeq(), members, firstSeq, firstTokenSeq);
    }

    private void enter(final ModelNode node, final ModelRing ring) {
        node.enter(ring);
        node.trace.quorum(ring.id, 2 * ring.members.size() > nodes.size());
    }

    /** Simulates token visits, in which members send, receive and deliver some messages. */
    void load(final int visits) {
        for (int i = 0; i < visits; i++) {
            final ModelNode node = nodes.get(random.nextInt(nodes.size()));
            if (node.alive && node.ring != null) {
                final ModelNode holder = node.ring.nextHolder();
                holder.takeToken();
                if (random.nextInt(4) == 0) {
                    holder.retransmit(random.nextInt(1 + holder.ring.messages.size()));
                }
                for (int count = random.nextInt(3); count > 0; count--) {
                    holder.send(random.nextInt(3) == 0, random.nextLong());
                }
                holder.passToken();
                node.ring.present.forEach(this::receive);
            }
        }
    }

    private void receive(final ModelNode node) {
        for (int position = 0; position < node.ring.messages.size(); position++) {
            if (random.nextInt(8) != 0) {
                node.received.set(position);
            }
        }
        if (random.nextInt(3) != 0) {
            node.deliver(node.deliverable());
        }
    }

    /** Fails and starts some nodes at random, and forms new rings from the running ones. */
    void change() {
        for (final ModelNode node : nodes) {
            if (!node.alive && random.nextInt(3) != 0) {
                start(node);
            } else if (node.alive && random.nextInt(12) == 0) {
                node.fail();
            }
        }
        final int parts = 1 + random.nextInt(3);
        final List<List<ModelNode>> components = new ArrayList<>();
        for (int i = 0; i < parts; i++) {
            components.add(new ArrayList<>());
        }
        nodes.stream()
                .filter(node -> node.alive)
                .forEach(node -> components.get(random.nextInt(parts)).add(node));
        components.stream().filter(component -> !component.isEmpty()).forEach(component -> {
            final Set<ModelNode> dying = new LinkedHashSet<>();
            if (component.size() > 1 && random.nextInt(4) == 0) {
                dying.add(component.get(random.nextInt(component.size())));
            }
            form(component, dying);
        });
    }

    /** Merges all nodes into one ring, which delivers everything and becomes idle. */
    void settle(final int load) {
        nodes.stream().filter(node -> !node.alive).forEach(this::start);
        form(nodes, Set.of());
        load(load);
        nodes.forEach(node -> node.received.set(0, node.ring.messages.size()));
        nodes.forEach(node -> node.deliver(node.deliverable()));
        nodes.forEach(node -> node.trace.settled());
    }

    private void form(final List<ModelNode> members, final Set<ModelNode> dying) {
        final ModelRing next = ring(members);
        final Map<Object, List<ModelNode>> parts = new LinkedHashMap<>();
        members.forEach(node -> parts.computeIfAbsent(node.ring == null ? node : node.ring, key -> new ArrayList<>())
                .add(node));
        parts.values().forEach(part -> leave(part, next, dying));
        members.stream().filter(node -> node.alive).forEach(node -> enter(node, next));
    }

    /** Simulates recovery: members from the same old ring exchange their messages and deliver the remaining ones. */
    private void leave(final List<ModelNode> part, final ModelRing next, final Set<ModelNode> dying) {
        final int[] ids = part.stream().mapToInt(node -> node.id).toArray();
        part.forEach(node -> node.trace.gather());
        final ModelRing old = part.get(0).ring;
        if (old == null) {
            part.get(0).trace.install(new ConfigurationId(next.id, new RingId(part.get(0).id, nextRingSeq())), ids);
            fail(part, dying);
            return;
        }
        final BitSet all = new BitSet();
        part.forEach(node -> all.or(node.received));
        final int hole = all.nextClearBit(0);
        final int regular = old.deliverable(hole);
        final List<Integer> rest = new ArrayList<>();
        for (int position = all.nextSetBit(regular); position >= 0; position = all.nextSetBit(position + 1)) {
            if (position < hole || part.contains(old.messages.get(position).sender())) {
                rest.add(position);
            }
        }
        for (final ModelNode node : part) {
            old.present.remove(node);
            if (dying.contains(node) && random.nextBoolean()) {
                node.fail();
                continue;
            }
            node.deliver(regular);
            node.trace.install(new ConfigurationId(next.id, old.id), ids);
            final int count = dying.contains(node) ? random.nextInt(rest.size() + 1) : rest.size();
            rest.subList(0, count).forEach(node::deliverOne);
        }
        // Recovered messages also count as acknowledged on the old ring, so that no other partition treats them as
        // missing.
        part.forEach(node -> node.received.or(all));
        fail(part, dying);
    }

    private static void fail(final List<ModelNode> part, final Set<ModelNode> dying) {
        part.stream().filter(node -> node.alive && dying.contains(node)).forEach(ModelNode::fail);
    }
}
