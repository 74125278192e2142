package org.gatun.sim.run;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.gatun.sim.cluster.SimCluster;
import org.gatun.sim.cluster.SimHost;
import org.gatun.sim.cluster.SimObserver;
import org.gatun.sim.cluster.VoteClient;
import org.gatun.sim.network.Datagram;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.plan.FaultKind;

/**
 * Reloads that add, remove and reweigh nodes, or move all to another subnet, while disks are slow. Removed nodes keep running until the others have
 * continued without them. These rules are checked:
 *
 * <ul>
 *   <li>No node leaves that the nodelist keeps, and no two rings without a common node are ever quorate at once.
 *       If the remaining nodes are a minority, and one still reaches a removed node when that is due to be excluded, they may
 *       give up their quorum each alone, as the fencing deadline requires.
 *   <li>Adding or removing nodes costs no quorum that both nodelists allow.
 *   <li>A move causes no view, even if the new subnet loses packets from the start or later. No datagram is sent to
 *       the old subnet once it has been down for two token timeouts.
 *   <li>A node counts the old votes until it has read its file, for up to the token timeout.
 *   <li>After each reload, all nodes count the configured votes.
 *   <li>Expected votes that are set when a reload has returned stay set, unless a disk is slower than the token timeout.
 * </ul>
 *
 * @param faults the slow disk of each reload, in order
 */
public record ReloadScenario(ClusterPlan plan, List<Fault> faults) implements Scenario {
    private static final int RELOADS = 8;
    private static final int KEPT_MIN = 1;
    private static final int VOTES_MAX = 3;
    private static final int TOKEN_MS = 3000;
    /** The sum of the token timeout and the default consensus timeout. */
    private static final int EXCLUSION_MS = TOKEN_MS + TOKEN_MS * 6 / 5;

    private static final List<Integer> LOSS_PERCENT = List.of(0, 5, 20, 40, 70, 100);
    /** How long a disk takes. The last two outlast the token timeout, and the exclusion of a node. */
    private static final List<Integer> DISK_MS = List.of(1, 100, 100, 1000, 1000, 4000, 9000);

    /** Returns the scenario of a seed: 4 to 7 hosts, of which some may stand in for C corosync. */
    public static ReloadScenario of(final long seed) {
        final Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        final ClusterPlan plan = new ClusterPlan(seed, random.nextInt(4, 8));
        if (random.nextInt(4) == 0) {
            plan.engines = new ArrayList<>(plan.engines);
            plan.engines.set(random.nextInt(plan.nodes()), ClusterPlan.Engine.C_STAND_IN);
        }
        // The simulated udpu has no nodelist.
        plan.links = random.nextInt(1, 3);
        plan.encrypted = plan.random(19, 0).nextInt(3) == 0;
        plan.tokenMs = TOKEN_MS;
        plan.tokenGrows = false;
        plan.busy = random.nextInt(4) == 0;
        // A node that still reaches the removed ones is partially connected, and C corosync's rules then exclude it.
        final List<Integer> disksMs = DISK_MS.stream()
                .filter(ms -> ms < TOKEN_MS || !plan.engines.contains(ClusterPlan.Engine.C_STAND_IN))
                .toList();
        return new ReloadScenario(
                plan,
                IntStream.range(0, RELOADS)
                        .mapToObj(_ -> Fault.ofNode(
                                FaultKind.SLOW_THREADS,
                                1 + random.nextInt(plan.nodes()),
                                ClusterPlan.pick(random, disksMs)))
                        .toList());
    }

    @Override
    public SimResult run(final IntPredicate injects) {
        final Run run = new Run();
        return SimResult.of(plan, run, cluster -> run.play(this, cluster, injects));
    }

    private static int sum(final Map<Integer, Integer> nodelist) {
        return nodelist.values().stream().mapToInt(Integer::intValue).sum();
    }

    private static final class Run implements SimObserver {
        /** The members of each node that is quorate now. */
        private final Map<Integer, List<Integer>> quorate = new HashMap<>();

        private SimCluster cluster;
        private Random random;
        private Map<Integer, Integer> nodelist;
        /** The nodes that must stay together during the current reload. */
        private List<Integer> kept = List.of();

        private boolean keepsQuorum;
        /** Whether the kept nodes may reach their fencing deadline as a minority, before all have read their files. */
        private boolean mayReachDeadline;
        /** When a datagram last used another subnet than the configured one. */
        private long oldSubnetNs;

        void play(final ReloadScenario scenario, final SimCluster simulated, final IntPredicate injects) {
            cluster = simulated;
            nodelist = scenario.plan.nodelist(cluster.revision());
            cluster.hosts().forEach(SimHost::start);
            awaitVotes(sum(nodelist));
            for (int i = 0; i < scenario.faults.size(); i++) {
                random = scenario.plan.random(17, i);
                if (injects.test(i)) {
                    final boolean moves = scenario.plan.random(18, i).nextInt(4) == 0;
                    if (moves && cluster.hosts().stream().allMatch(SimHost::isGatun)) {
                        move(scenario.faults.get(i));
                    } else {
                        reload(scenario.faults.get(i));
                    }
                }
            }
        }

        private void move(final Fault slowDisk) {
            kept = List.copyOf(nodelist.keySet());
            keepsQuorum = true;
            mayReachDeadline = false;
            final long installedNs = cluster.lastInstallNs();
            final int subnet = cluster.revision().subnet() + 1;
            final int lossPercent = ClusterPlan.pick(random, LOSS_PERCENT);
            cluster.setSubnetLoss(subnet, random.nextBoolean() ? lossPercent : 0);
            cluster.setNodelist(nodelist, subnet);
            cluster.begin(slowDisk.during(cluster.nowMs(), cluster.nowMs() + slowDisk.level()));
            cluster.host(Collections.min(kept)).clients.requestReload();
            cluster.run(slowDisk.level() + random.nextInt(4 * TOKEN_MS));
            cluster.setSubnetLoss(subnet, lossPercent);
            cluster.run(3 * TOKEN_MS);
            cluster.setSubnetLoss(subnet, 0);
            // Some links may still be on the old subnet when it goes down.
            cluster.run(random.nextInt(4 * TOKEN_MS));
            cluster.setSubnetLoss(subnet - 1, 100);
            cluster.run(2 * TOKEN_MS);
            final long movedNs = cluster.nowNs();
            awaitVotes(sum(nodelist));
            if (cluster.lastInstallNs() != installedNs || oldSubnetNs > movedNs) {
                throw new AssertionError("the move has caused a view, or is incomplete");
            }
        }

        private void reload(final Fault slowDisk) {
            final Map<Integer, Integer> before = nodelist;
            final boolean reweighs = random.nextInt(3) == 0;
            nodelist = reweighs ? reweigh(before) : resize(before, slowDisk.level() < TOKEN_MS);
            kept = before.keySet().stream().filter(nodelist::containsKey).toList();
            keepsQuorum =
                    !reweighs && 2 * kept.stream().mapToInt(before::get).sum() > Math.max(sum(before), sum(nodelist));
            final int slow = slowDisk.culprits().getFirst();
            mayReachDeadline = !keepsQuorum
                    && kept.size() < before.size()
                    && kept.contains(slow)
                    && slowDisk.level() > EXCLUSION_MS;
            cluster.setNodelist(nodelist, cluster.revision().subnet());
            final long endMs = cluster.nowMs() + slowDisk.level();
            cluster.begin(slowDisk.during(cluster.nowMs(), endMs));
            final boolean setsVotes = reweighs
                    && sum(nodelist) > 1
                    && slowDisk.level() < TOKEN_MS
                    && cluster.hosts().stream().allMatch(SimHost::isGatun);
            final AtomicBoolean isDone = new AtomicBoolean();
            final SimHost requester = cluster.host(ClusterPlan.pick(random, kept));
            requester.clients.requestReload(() -> cluster.at(cluster.nowNs(), () -> {
                isDone.set(true);
                if (setsVotes) {
                    new VoteClient(requester).setExpected(sum(nodelist) + 1);
                }
            }));
            if (kept.contains(slow)) {
                cluster.run(Math.min(slowDisk.level(), TOKEN_MS - 100) - 1);
                checkVotes(cluster.host(slow), sum(before), before);
            }
            cluster.await("the response to the reload", isDone::get);
            cluster.run(Math.max(0, endMs - cluster.nowMs()) + TOKEN_MS);
            cluster.await("a ring of the remaining nodes", () -> SimCluster.isOneRing(hosts(kept)));
            mayReachDeadline = false;
            // The removed nodes may take longer to form theirs.
            cluster.run(TOKEN_MS);
            // New nodes that are a majority would be quorate as soon as they meet, so they start one at a time.
            final boolean addsMajority = 2 * (nodelist.size() - kept.size()) > sum(nodelist);
            final List<SimHost> running = new ArrayList<>(hosts(kept));
            for (final SimHost host : cluster.hosts()) {
                if (before.containsKey(host.id) && !nodelist.containsKey(host.id)) {
                    cluster.begin(Fault.ofNode(FaultKind.KILL, host.id, 0));
                } else if (!before.containsKey(host.id) && nodelist.containsKey(host.id)) {
                    host.start();
                    running.add(host);
                    if (addsMajority) {
                        cluster.await("a ring with node " + host.id, () -> SimCluster.isOneRing(running));
                    }
                }
            }
            awaitVotes(sum(nodelist) + (setsVotes ? 1 : 0));
            if (setsVotes) {
                new VoteClient(requester).setExpected(sum(nodelist));
                awaitVotes(sum(nodelist));
            }
        }

        private Map<Integer, Integer> reweigh(final Map<Integer, Integer> before) {
            final Map<Integer, Integer> changed = new HashMap<>(before);
            changed.replaceAll((_, votes) -> random.nextBoolean() ? votes : 1 + random.nextInt(VOTES_MAX));
            return changed;
        }

        /** Adds or removes some nodes. A majority may be removed only if it learns that from its files in time. */
        private Map<Integer, Integer> resize(final Map<Integer, Integer> before, final boolean mayRemoveMajority) {
            final Map<Integer, Integer> changed = new HashMap<>(before);
            int removed = 0;
            for (int i = random.nextInt(6); i >= 0; i--) {
                final int id = 1 + random.nextInt(cluster.plan().nodes());
                if (!before.containsKey(id)) {
                    changed.put(id, 1);
                } else if (changed.containsKey(id)
                        && before.keySet().stream().filter(changed::containsKey).count() > KEPT_MIN
                        && (mayRemoveMajority || 2 * (removed + before.get(id)) < sum(before))) {
                    removed += changed.remove(id);
                }
            }
            return changed;
        }

        private List<SimHost> hosts(final List<Integer> ids) {
            return ids.stream().map(cluster::host).toList();
        }

        private void awaitVotes(final int expected) {
            final List<SimHost> hosts = hosts(List.copyOf(nodelist.keySet()));
            cluster.await("a ring of the nodelist " + nodelist, () -> SimCluster.isOneRing(hosts));
            cluster.run(TOKEN_MS);
            hosts.forEach(host -> checkVotes(host, expected, nodelist));
        }

        private static void checkVotes(final SimHost host, final int expected, final Map<Integer, Integer> votes) {
            final VoteClient.Tally tally = new VoteClient(host).tally();
            if (!tally.equals(new VoteClient.Tally(expected, expected, sum(votes), expected / 2 + 1))) {
                throw new AssertionError("node " + host.id + " counts " + tally + " for the nodelist " + votes);
            }
        }

        @Override
        public void sent(final long nowNs, final Datagram datagram, final long arrivalNs) {
            final int subnet = cluster.revision().subnet();
            if (datagram.fromSubnet() != subnet || datagram.toSubnet() != subnet) {
                oldSubnetNs = nowNs;
            }
        }

        @Override
        public void quorum(
                final long nowNs,
                final int node,
                final long ringSeq,
                final List<Integer> members,
                final boolean isQuorate) {
            final boolean isSplit = !members.containsAll(kept) && (isQuorate || !mayReachDeadline);
            if (kept.contains(node) && (isSplit || (keepsQuorum && !isQuorate))) {
                throw new AssertionError("node " + node + " reports the members " + members
                        + (isQuorate ? "" : " without quorum") + " for the nodelist " + nodelist);
            }
            quorate.remove(node);
            if (isQuorate) {
                if (quorate.values().stream().anyMatch(other -> Collections.disjoint(other, members))) {
                    throw new AssertionError("split brain: " + members + " and " + quorate);
                }
                quorate.put(node, members);
            }
        }
    }
}
