package org.gatun.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Injects random faults into a simulated cluster. */
final class RandomFaultInjector {
    private final Simulation cluster;
    private final Random random;
    private final int nodes;

    RandomFaultInjector(final Simulation cluster, final Random random) {
        this.cluster = cluster;
        this.random = random;
        this.nodes = cluster.plan().nodes();
    }

    private SimNode anyNode() {
        return cluster.node(1 + random.nextInt(nodes));
    }

    void injectRandomFault() {
        final SimNode node = anyNode();
        switch (random.nextInt(24)) {
            case 0, 1 -> crash(node);
            case 2 -> leave(node);
            case 3, 4 -> restart(node);
            case 5, 6 -> pause(node);
            case 7, 8 -> resumeAll();
            case 9, 10, 11 -> partition();
            case 12, 13 -> cutOneWay(node);
            case 14 -> {
                cluster.fault(node, SimFault.MULTICAST_CUT, "multicasts do not reach it");
                cluster.network().cutMulticast(node.id);
            }
            case 15, 16 -> disturb();
            case 17 -> {
                node.slowNs = random.nextInt(400_000);
                cluster.fault(node, SimFault.SLOW_NODE, node.slowNs / 1000 + " us a frame");
            }
            case 18 -> {
                final long aheadNs = random.nextLong(random.nextBoolean() ? 10_000_000L : 5_000_000_000L);
                cluster.fault(node, SimFault.CLOCK_JUMP, "ahead by " + aheadNs / 1_000_000 + " ms");
                node.clock.jump(aheadNs);
            }
            case 19 -> {
                cluster.fault(node, SimFault.DISK_FULL, "");
                node.disk.full(true);
            }
            case 20 -> {
                if (node.runs()) {
                    final boolean gracefully = random.nextBoolean();
                    cluster.fault(node, SimFault.CLIENT_DEATH, gracefully ? "it leaves" : "it dies");
                    node.endClient(gracefully);
                }
            }
            case 21 -> {
                if (node.runs()) {
                    cluster.fault(node, SimFault.INTERFACE_CHANGE, "reported up again");
                    node.interfaceChanged();
                }
            }
            default -> heal();
        }
    }

    private void crash(final SimNode node) {
        if (node.isUp()) {
            cluster.fault(node, SimFault.CRASH, "");
            node.crash();
        }
    }

    /** Restarts a random node immediately, crashing it first if it is running. */
    void restartOne() {
        final SimNode node = anyNode();
        crash(node);
        restart(node);
    }

    private void leave(final SimNode node) {
        if (node.runs()) {
            cluster.fault(node, SimFault.LEAVE, "");
            node.leave();
        }
    }

    private void restart(final SimNode node) {
        if (!node.isUp()) {
            final boolean losesRingIds = cluster.plan().losesRingIds() && random.nextBoolean();
            cluster.fault(node, losesRingIds ? SimFault.RESTART_WITHOUT_RING_ID : SimFault.RESTART, "");
            node.disk.full(false);
            node.start(losesRingIds);
        }
    }

    private void pause(final SimNode node) {
        if (node.runs()) {
            cluster.fault(node, SimFault.PAUSE, "");
            node.paused = true;
        }
    }

    private void resumeAll() {
        for (int id = 1; id <= nodes; id++) {
            final SimNode node = cluster.node(id);
            if (node.isUp() && node.paused) {
                cluster.fault(node, SimFault.RESUME, "");
                node.resume();
            }
        }
    }

    /** Partitions the cluster at random, usually into two or three groups. */
    private void partition() {
        final int groups = random.nextInt(4) == 0 ? 2 + random.nextInt(nodes) : 2 + random.nextInt(2);
        final int[] group = new int[nodes + 1];
        for (int id = 1; id <= nodes; id++) {
            group[id] = random.nextInt(groups);
        }
        partition(group, groups);
    }

    private List<List<SimNode>> partition(final int[] group, final int groups) {
        final List<List<SimNode>> sides = new ArrayList<>();
        for (int side = 0; side < groups; side++) {
            final List<SimNode> members = new ArrayList<>();
            for (int id = 1; id <= nodes; id++) {
                if (group[id] == side) {
                    members.add(cluster.node(id));
                }
            }
            if (!members.isEmpty()) {
                sides.add(members);
            }
        }
        cluster.fault(
                null,
                SimFault.PARTITION,
                sides.stream()
                        .map(side -> side.stream().map(node -> node.id).toList())
                        .toList()
                        .toString());
        cluster.network().partition(group);
        return sides;
    }

    /** Splits the cluster into two non-empty partitions and returns them. Requires at least two nodes. */
    List<List<SimNode>> split() {
        final int[] group = new int[nodes + 1];
        for (int id = 1; id <= nodes; id++) {
            group[id] = random.nextInt(2);
        }
        group[1 + random.nextInt(nodes - 1)] = 0;
        group[nodes] = 1;
        return partition(group, 2);
    }

    /** Cuts one outgoing link of a node, all its incoming links, or all its outgoing links. */
    private void cutOneWay(final SimNode node) {
        final int direction = random.nextInt(3);
        final SimNode other = anyNode();
        cluster.fault(
                node,
                SimFault.ONE_WAY_CUT,
                direction == 0 ? "to " + other.id : direction == 1 ? "all incoming" : "all outgoing");
        for (int id = 1; id <= nodes; id++) {
            if (direction == 0 ? id == other.id : id != node.id) {
                cluster.network().cut(direction == 1 ? id : node.id, direction == 1 ? node.id : id, true);
            }
        }
    }

    private void disturb() {
        cluster.fault(null, SimFault.LINKS_DISTURBED, "");
        final boolean all = random.nextBoolean();
        for (int from = 1; from <= nodes; from++) {
            for (int to = 1; to <= nodes; to++) {
                if (all || random.nextInt(nodes) == 0) {
                    cluster.network().disturb(from, to, cluster.plan().corrupting());
                }
            }
        }
    }

    void heal() {
        cluster.fault(null, SimFault.HEALING, "");
        cluster.network().heal();
    }

    /** Clears all faults and restarts the nodes that are down. */
    void clearAllFaults() {
        heal();
        resumeAll();
        for (int id = 1; id <= nodes; id++) {
            final SimNode node = cluster.node(id);
            node.slowNs = 0;
            node.disk.full(false);
            restart(node);
        }
    }
}
