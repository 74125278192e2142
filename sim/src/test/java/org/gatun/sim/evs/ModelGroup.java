package org.gatun.sim.evs;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import org.gatun.engine.totem.RingId;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.sim.evs.ProcessId.Change;

/**
 * A reference model of one process group's clients on nodes that partition and merge. It satisfies every property and
 * generates client traces for testing the checker. Deterministic for a seed.
 */
final class ModelGroup {
    final Trace trace = new Trace();
    private final Random random;
    private final String group = "a group";
    private final int nodes;
    private final List<ModelPartition> partitions = new ArrayList<>();
    private int pids = 100;
    private long ringSeq;

    /** A partition: the nodes of one ring, their clients, and their pending deliveries in order. */
    private static final class ModelPartition {
        final TreeSet<Integer> nodes = new TreeSet<>();
        final TreeSet<ProcessId> members = new TreeSet<>();
        final List<Runnable> pendingDeliveries = new ArrayList<>();
        RingId ring;

        void deliverAll() {
            pendingDeliveries.forEach(Runnable::run);
            pendingDeliveries.clear();
        }
    }

    private ModelGroup(final long seed, final int nodes) {
        random = new Random(seed);
        this.nodes = nodes;
        for (int node = 1; node <= nodes; node++) {
            final ModelPartition partition = new ModelPartition();
            partition.nodes.add(node);
            ring(partition);
            partitions.add(partition);
        }
    }

    /** Generates a settled trace of several ring changes with joins, leaves and messages between them. */
    static Trace settled(final long seed, final int changes, final int load) {
        final ModelGroup model = new ModelGroup(seed, 2 + (int) (seed % 4));
        for (int i = 0; i < changes; i++) {
            model.load(load);
            model.change(1 + model.random.nextInt(3));
        }
        model.load(load);
        model.change(1);
        model.load(load);
        model.partitions.forEach(ModelPartition::deliverAll);
        model.partitions.forEach(
                partition -> partition.members.forEach(id -> model.client(id).settled()));
        return model.trace;
    }

    private ProcessTrace client(final ProcessId id) {
        return trace.process(id);
    }

    private void ring(final ModelPartition partition) {
        ringSeq += 4;
        partition.ring = new RingId(partition.nodes.first(), ringSeq);
    }

    private void load(final int events) {
        for (int i = 0; i < events; i++) {
            final ModelPartition partition = partitions.get(random.nextInt(partitions.size()));
            switch (random.nextInt(12)) {
                case 0 -> join(partition);
                case 1 -> end(partition);
                case 2 -> partition.deliverAll();
                default -> send(partition);
            }
        }
    }

    private void join(final ModelPartition partition) {
        final int node = List.copyOf(partition.nodes).get(random.nextInt(partition.nodes.size()));
        final ProcessId id = new ProcessId(node, ++pids);
        partition.deliverAll();
        partition.members.add(id);
        client(id).join(group);
        client(id).ringChange(partition.ring, nodesOf(partition));
        client(id).quorumRing(partition.ring);
        view(partition, List.of(), List.of(new Change(id, CpgMessages.REASON_JOIN)));
    }

    private void end(final ModelPartition partition) {
        if (partition.members.isEmpty()) {
            return;
        }
        final ProcessId id = List.copyOf(partition.members).get(random.nextInt(partition.members.size()));
        partition.deliverAll();
        partition.members.remove(id);
        final boolean byCall = random.nextBoolean();
        if (byCall) {
            client(id).leave(group);
        } else {
            client(id).end();
        }
        view(
                partition,
                List.of(new Change(id, byCall ? CpgMessages.REASON_LEAVE : CpgMessages.REASON_PROCESS_DOWN)),
                List.of());
    }

    private void view(final ModelPartition partition, final List<Change> left, final List<Change> joined) {
        final List<ProcessId> members = List.copyOf(partition.members);
        for (final ProcessId id : members) {
            client(id).view(group, partition.ring, members, left, joined);
        }
    }

    private void send(final ModelPartition partition) {
        if (!partition.members.isEmpty()) {
            final ProcessId id = List.copyOf(partition.members).get(random.nextInt(partition.members.size()));
            final long counter = client(id).size();
            final long hash = random.nextLong();
            client(id).accepted(group, counter, hash, /* synchronising= */ false);
            final List<ProcessId> members = List.copyOf(partition.members);
            partition.pendingDeliveries.add(() -> {
                for (final ProcessId to : members) {
                    client(to).deliverToClient(group, id, counter, hash);
                }
            });
        }
    }

    /** Fails a node at random, and repartitions the nodes. */
    private void change(final int count) {
        final Map<Integer, ModelPartition> before = new LinkedHashMap<>();
        for (final ModelPartition partition : partitions) {
            partition.deliverAll();
            partition.nodes.forEach(node -> before.put(node, partition));
        }
        if (random.nextInt(3) == 0) {
            final int node = 1 + random.nextInt(nodes);
            final ModelPartition partition = before.put(node, new ModelPartition());
            partition.members.stream()
                    .filter(id -> id.nodeId() == node)
                    .forEach(id -> client(id).fail());
        }
        final List<ModelPartition> next = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            next.add(new ModelPartition());
        }
        for (int node = 1; node <= nodes; node++) {
            next.get(random.nextInt(count)).nodes.add(node);
        }
        partitions.clear();
        next.stream().filter(partition -> !partition.nodes.isEmpty()).forEach(partition -> {
            ring(partition);
            merge(partition, before);
            partitions.add(partition);
        });
    }

    private void merge(final ModelPartition partition, final Map<Integer, ModelPartition> before) {
        for (final int node : partition.nodes) {
            before.get(node).members.stream().filter(id -> id.nodeId() == node).forEach(partition.members::add);
        }
        partition.nodes.stream().map(before::get).distinct().forEach(old -> {
            final List<ProcessId> stay = partition.members.stream()
                    .filter(old.members::contains)
                    .filter(id -> before.get(id.nodeId()) == old)
                    .toList();
            final List<Change> left = old.members.stream()
                    .filter(id -> !stay.contains(id))
                    .map(id -> new Change(id, CpgMessages.REASON_NODE_DOWN))
                    .toList();
            final List<Change> joined = partition.members.stream()
                    .filter(id -> !stay.contains(id))
                    .map(id -> new Change(id, CpgMessages.REASON_NODE_UP))
                    .toList();
            final List<ProcessId> all = List.copyOf(partition.members);
            for (final ProcessId id : stay) {
                client(id).refused(group, /* synchronising= */ true);
                if (!left.isEmpty()) {
                    client(id).view(group, partition.ring, stay, left, List.of());
                }
                if (!joined.isEmpty()) {
                    client(id).view(group, partition.ring, all, List.of(), joined);
                }
                client(id).ringChange(partition.ring, nodesOf(partition));
                client(id).quorumRing(partition.ring);
            }
        });
    }

    private static int[] nodesOf(final ModelPartition partition) {
        return partition.nodes.stream().mapToInt(Integer::intValue).toArray();
    }
}
