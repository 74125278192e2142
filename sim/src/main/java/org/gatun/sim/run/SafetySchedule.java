package org.gatun.sim.run;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.BiPredicate;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.plan.Fault.Path;
import org.gatun.sim.plan.FaultKind;
import org.gatun.sim.safety.Envelope;
import org.gatun.sim.safety.SafetyChecker;
import org.gatun.sim.safety.SafetyHistory;

/**
 * Generates the random faults of one episode. They depend only on the seed and the configuration, not on the engines'
 * behavior. Times count from the beginning of the episode.
 */
final class SafetySchedule {
    private static final List<FaultKind> OUTAGES = List.of(
            FaultKind.CUT,
            FaultKind.CUT,
            FaultKind.CUT,
            FaultKind.CUT,
            FaultKind.REJECT_INPUT,
            FaultKind.REJECT_OUTPUT,
            FaultKind.LOSS,
            FaultKind.LOSS,
            FaultKind.BURSTS,
            FaultKind.DELAY,
            FaultKind.JITTER,
            FaultKind.REORDERING,
            FaultKind.DUPLICATION,
            FaultKind.LINE_RATE,
            FaultKind.MTU_BLACK_HOLE,
            FaultKind.PAUSE,
            FaultKind.PAUSE,
            FaultKind.KILL,
            FaultKind.KILL,
            FaultKind.KILL_NOTICE_LOST,
            FaultKind.SHUTDOWN);
    /**
     * Faults that affect everything a node sends. Used only with knet, because the plain simulated transport does not
     * model how {@code udpu} handles them.
     */
    private static final List<FaultKind> INTERFACE_FAULTS = List.of(FaultKind.SLOW_INTERFACE, FaultKind.SMALL_MTU);

    /** Faults that a cluster may have to live with: every node still reaches every other. */
    private static final List<FaultKind> CONDITIONS = List.of(
            FaultKind.LONG_PACKET_DELAY,
            FaultKind.LONG_PACKET_DELAY,
            FaultKind.SHORT_PACKET_DELAY,
            FaultKind.PORT_BYTE_RATE,
            FaultKind.PORT_BYTE_RATE,
            FaultKind.PORT_BYTE_RATE,
            FaultKind.PORT_PACKET_RATE,
            FaultKind.PORT_PACKET_RATE,
            FaultKind.SLOW_THREADS,
            FaultKind.SLOW_THREADS,
            FaultKind.DELAY,
            FaultKind.JITTER,
            FaultKind.REORDERING,
            FaultKind.LOSS);

    private static final List<FaultKind> STOPS =
            List.of(FaultKind.KILL, FaultKind.KILL, FaultKind.KILL_NOTICE_LOST, FaultKind.SHUTDOWN);

    private static final List<FaultKind> RACK_OUTAGES =
            List.of(FaultKind.CUT, FaultKind.CUT, FaultKind.CUT, FaultKind.CRASH, FaultKind.KILL, FaultKind.PAUSE);

    private final ClusterPlan plan;
    private final SafetyChecker.Settings cluster;
    private final Random random;

    SafetySchedule(final ClusterPlan plan, final SafetyChecker.Settings cluster, final Random random) {
        this.plan = plan;
        this.cluster = cluster;
        this.random = random;
    }

    /** Returns one random fault, or up to three that overlap. */
    List<Fault> generate() {
        final int special = random.nextInt(24);
        if (special < 2 && plan.encrypted) {
            return List.of(action(FaultKind.FORGERY, 0, cluster.exclusionMs()));
        }
        if ((special == 2 && plan.isKnet()) || (special == 3 && plan.encrypted)) {
            return List.of(action(special == 2 ? FaultKind.RELOAD : FaultKind.KEY_CHANGE, 0, cluster.tokenMs()));
        }
        final int toleratedMs = cluster.tokenMs() - cluster.retransmitMs() - 1;
        final boolean brief = random.nextInt(4) == 0;
        final List<Fault> faults = new ArrayList<>();
        for (int left = random.nextInt(3) == 0 ? 2 + random.nextInt(2) : 1; left > 0; left--) {
            final FaultKind kind = plan.isKnet() && random.nextInt(12) == 0
                    ? ClusterPlan.pick(random, INTERFACE_FAULTS)
                    : ClusterPlan.pick(random, OUTAGES);
            final int offsetMs = faults.isEmpty() ? 0 : random.nextInt(brief ? toleratedMs / 2 : cluster.exclusionMs());
            final int endMs = brief && !kind.stopsEngine()
                    ? toleratedMs - (random.nextBoolean() ? 0 : random.nextInt(toleratedMs - offsetMs))
                    : offsetMs + durationMs();
            final Fault fault =
                    kind.isNetworkFault() ? networkFault(kind, offsetMs, endMs) : nodeFault(kind, offsetMs, endMs);
            // An engine is not paused or stopped twice at once.
            if (kind.isNetworkFault()
                    || faults.stream()
                            .noneMatch(other -> !other.kind().isNetworkFault()
                                    && other.culprits().equals(fault.culprits()))) {
                faults.add(fault);
            }
        }
        return List.copyOf(faults);
    }

    /**
     * Returns faults that target the session handshake: an upgrade or rollback, the loss of handshake frames, or a
     * replay. The last two may overlap with other faults.
     */
    List<Fault> generateForSessions() {
        final long endMs = durationMs();
        final int choice = random.nextInt(6);
        if (choice < 2 && !plan.requiresSessions()) {
            return List.of(nodeFault(FaultKind.ENGINE_CHANGE, 0, endMs));
        }
        final List<Fault> faults = new ArrayList<>();
        if (choice == 3 || choice == 4) {
            faults.add(nodeFault(FaultKind.KILL, 0, random.nextLong(0, endMs) + 1));
        } else if (choice != 2) {
            faults.addAll(generate());
        }
        faults.add(
                choice == 2 || choice == 3
                        ? networkFault(FaultKind.HANDSHAKE_LOSS, 0, endMs)
                        : action(FaultKind.REPLAY, 0, (int) endMs + cluster.tokenMs()));
        return List.copyOf(faults);
    }

    /** Returns a replay that lasts long enough to get a node excluded. */
    List<Fault> generateReplay() {
        return List.of(action(FaultKind.REPLAY, 0, cluster.exclusionMs() + cluster.tokenMs()));
    }

    /**
     * Returns a replay loop during which some nodes restart quickly. Most often a partition or another outage begins
     * first, and the network is slow.
     */
    List<Fault> generateReplayLoop() {
        final List<Integer> nodes = shuffledNodes();
        final List<Integer> side = nodes.subList(0, logUniform(1, plan.nodes() / 2 + 1));
        final int count = Math.min(plan.nodes(), ClusterPlan.pick(random, List.of(1, 2, 2, 3)));
        final List<Fault> faults = restarts(nodes.reversed().subList(0, count), 0);
        final long endMs = new SafetyHistory(faults).lastRestartMs() + cluster.settlingMs();
        final int choice = random.nextInt(4);
        if (choice > 1) {
            final List<Path> paths = paths((from, to) -> side.contains(from) != side.contains(to));
            faults.addFirst(new Fault(FaultKind.CUT, 0, endMs, List.of(), paths, Fault.ALL_LINKS, 0));
        } else if (choice == 1) {
            final FaultKind kind = ClusterPlan.pick(random, OUTAGES);
            if (kind.isNetworkFault()) {
                faults.addFirst(networkFault(kind, 0, durationMs()));
            } else if (count < plan.nodes()) {
                faults.addFirst(nodeFault(kind, nodes.getFirst(), 0, durationMs()));
            }
        }
        if (random.nextInt(3) > 0) {
            // On a fast network, a new ring forms between two replays.
            faults.add(condition(random.nextBoolean() ? FaultKind.DELAY : ClusterPlan.pick(random, CONDITIONS), endMs));
        }
        final int oneIn = plan.encrypted && random.nextInt(3) == 0 ? logUniform(1, 2000) : 0;
        final int perSecond = logUniform(20, oneIn == 0 ? 1000 : 200);
        faults.add(Fault.ofPaths(FaultKind.REPLAY_LOOP, List.of(), perSecond, oneIn)
                .during(0, endMs));
        return List.copyOf(faults);
    }

    /**
     * Returns one or two lasting conditions, under which some or all nodes restart, or all reload up to three times.
     */
    List<Fault> generateUnderConditions() {
        final List<Fault> faults = new ArrayList<>();
        long atMs = 1L + random.nextInt(cluster.tokenMs());
        if (plan.isKnet() && random.nextInt(5) < 2) {
            for (int left = 1 + random.nextInt(3); left > 0; left--) {
                final boolean changesKey = plan.encrypted && random.nextInt(4) == 0;
                faults.add(action(changesKey ? FaultKind.KEY_CHANGE : FaultKind.RELOAD, atMs, cluster.tokenMs()));
                atMs += cluster.exclusionMs();
            }
        } else {
            final int count = random.nextInt(3) == 0 ? plan.nodes() : 1 + random.nextInt(2);
            faults.addAll(restarts(shuffledNodes().subList(0, count), atMs));
            atMs = new SafetyHistory(faults).lastRestartMs() + cluster.settlingMs();
        }
        for (int left = random.nextInt(4) == 0 ? 2 : 1; left > 0; left--) {
            faults.addFirst(condition(ClusterPlan.pick(random, CONDITIONS), atMs));
        }
        return List.copyOf(faults);
    }

    /**
     * Returns a partition that begins while messages and their acknowledgements are being lost. In half of the cases a node
     * is killed just before it, so that the partition may interrupt a recovery.
     */
    List<Fault> generateLossBeforePartition() {
        final List<Integer> nodes = shuffledNodes();
        final List<Integer> side = nodes.subList(0, 1 + random.nextInt(plan.nodes() / 2));
        final int cutMs = logUniform(2, 100);
        final int endMs = cutMs + durationMs();
        final List<Fault> faults = new ArrayList<>();
        faults.add(Fault.ofPaths(FaultKind.JITTER, paths((_, _) -> true), 1 + random.nextInt(3), 0)
                .during(0, cutMs));
        faults.add(Fault.ofPaths(FaultKind.LOSS, paths((_, _) -> random.nextBoolean()), logUniform(10, 100), 0)
                .during(random.nextInt(cutMs), cutMs));
        if (random.nextBoolean()) {
            faults.add(nodeFault(ClusterPlan.pick(random, STOPS), random.nextInt(cutMs), cutMs + durationMs()));
        }
        faults.add(Fault.ofPaths(FaultKind.CUT, paths((from, to) -> side.contains(from) != side.contains(to)), 0, 0)
                .during(cutMs, endMs));
        return List.copyOf(faults);
    }

    /**
     * Returns the failure of a rack, or of two that overlap. Racks hold consecutive node ids or every n-th. A third of the
     * networks have the slowest supported ports.
     */
    List<Fault> generateRackFailure() {
        final int racks = 3 + random.nextInt(6);
        final boolean striped = random.nextBoolean();
        final IntUnaryOperator rackOf = node -> striped ? node % racks : (node - 1) * racks / plan.nodes();
        final int first = random.nextInt(racks);
        final List<Fault> faults = new ArrayList<>();
        for (int i = random.nextInt(4) == 0 ? 1 : 0; i >= 0; i--) {
            final int rack = (first + i) % racks;
            final int peer = (rack + 1) % racks;
            final FaultKind kind = ClusterPlan.pick(random, RACK_OUTAGES);
            final boolean onePeer = kind == FaultKind.CUT && random.nextInt(3) == 0;
            final BiPredicate<Integer, Integer> outbound = (from, to) -> rackOf.applyAsInt(from) == rack
                    && (onePeer ? rackOf.applyAsInt(to) == peer : rackOf.applyAsInt(to) != rack);
            final List<Integer> culprits = IntStream.rangeClosed(1, plan.nodes())
                    .filter(node -> rackOf.applyAsInt(node) == rack || (onePeer && rackOf.applyAsInt(node) == peer))
                    .boxed()
                    .toList();
            final List<Path> paths = paths((from, to) -> outbound.test(from, to) || outbound.test(to, from));
            final int startMs = faults.isEmpty() ? 0 : random.nextInt(cluster.exclusionMs());
            final int lengthMs =
                    1 + random.nextInt(random.nextBoolean() ? cluster.tokenMs() : 3 * cluster.exclusionMs());
            faults.add(new Fault(kind, startMs, startMs + lengthMs, culprits, paths, Fault.ALL_LINKS, 0));
        }
        if (random.nextInt(3) == 0) {
            final int kbitPerS = Envelope.minKbitPerS(plan.nodes());
            // The queues of all ports together hold a tenth of the token timeout.
            final int queueBytes = kbitPerS / Byte.SIZE * (cluster.tokenMs() / 10 / plan.nodes());
            faults.add(Fault.ofPaths(FaultKind.PORT_BYTE_RATE, paths((_, _) -> true), kbitPerS, queueBytes)
                    .during(0, new SafetyHistory(faults).endMs() + cluster.settlingMs()));
        }
        return List.copyOf(faults);
    }

    /** Returns the exits and restarts of some but not all nodes. The survivors often have no quorum. */
    List<Fault> generateExits() {
        return List.copyOf(restarts(shuffledNodes().subList(0, 1 + random.nextInt(plan.nodes() - 1)), 0));
    }

    /**
     * Returns resets of one to three hosts, which send no exit notice. Usually as many other nodes as the quorum allows are
     * down for maintenance, and sometimes those return first.
     */
    List<Fault> generateResets() {
        final List<Integer> running = shuffledNodes();
        final List<Integer> down = random.nextInt(4) > 0 ? removeMinority(running, plan.nodes()) : List.of();
        final List<Fault> faults = new ArrayList<>();
        final int resetMs = down.isEmpty() ? 0 : cluster.tokenMs();
        for (final int node : down) {
            final int laterMs = random.nextInt(4) == 0 ? random.nextInt(cluster.exclusionMs()) : cluster.settlingMs();
            faults.add(nodeFault(FaultKind.SHUTDOWN, node, 0, (long) resetMs + laterMs));
        }
        final int count = Math.clamp(running.size() - 1, 1, 1 + random.nextInt(3));
        final int limitMs = random.nextInt(3) == 0 ? cluster.settlingMs() : cluster.tokenMs();
        for (final int node : running.subList(0, count)) {
            final long startMs = resetMs + (random.nextBoolean() ? 0L : logUniform(1, limitMs / 2));
            faults.add(
                    nodeFault(FaultKind.CRASH, node, startMs, random.nextLong(startMs, (long) resetMs + limitMs) + 1));
        }
        return List.copyOf(faults);
    }

    /**
     * Returns the freeze of one or two hosts that have just been cut off, until after their eviction. Their clients resume
     * up to token + consensus later than their engines.
     */
    List<Fault> generateLateClients() {
        final List<Integer> minority = removeMinority(shuffledNodes(), 1 + random.nextInt(2));
        final List<Fault> faults = new ArrayList<>();
        final long pauseMs = logUniform(1, cluster.tokenMs() / 2);
        final long repairMs = (long) cluster.settlingMs() + random.nextInt(cluster.settlingMs());
        for (final int node : minority.isEmpty() ? List.of(plan.nodes()) : minority) {
            final long resumeMs = repairMs + logUniform(1, cluster.tokenMs());
            faults.add(nodeFault(FaultKind.CUT, node, 0, repairMs));
            faults.add(nodeFault(FaultKind.PAUSE, node, pauseMs, resumeMs));
            faults.add(Fault.ofNode(FaultKind.LATE_CLIENT, node, random.nextInt(2))
                    .during(pauseMs, resumeMs + random.nextInt(cluster.exclusionMs())));
        }
        return List.copyOf(faults);
    }

    /** Removes and returns at most {@code limit} nodes from a list of all, so that a majority of the votes remains. */
    private List<Integer> removeMinority(final List<Integer> nodes, final int limit) {
        final List<Integer> removed = new ArrayList<>();
        int margin = plan.votes.stream().mapToInt(Integer::intValue).sum();
        for (final int node : nodes) {
            if (removed.size() < limit && margin > 2 * plan.votes.get(node - 1)) {
                margin -= 2 * plan.votes.get(node - 1);
                removed.add(node);
            }
        }
        nodes.removeAll(removed);
        return removed;
    }

    /** Returns up to four changes of one node to the other engine and back. */
    List<Fault> generateEngineChanges() {
        final int node = 1 + random.nextInt(plan.nodes());
        final List<Fault> faults = new ArrayList<>();
        long atMs = 0;
        for (int left = 2 + 2 * random.nextInt(4); left > 0; left--) {
            final long endMs = atMs + logUniform(1, cluster.tokenMs());
            faults.add(nodeFault(FaultKind.ENGINE_CHANGE, node, atMs, endMs));
            atMs = endMs + 1 + random.nextInt(cluster.exclusionMs());
        }
        return List.copyOf(faults);
    }

    /** Stops each node within a token timeout. Most are restarted long before the others would time out. */
    private List<Fault> restarts(final List<Integer> nodes, final long startMs) {
        final int spreadMs = logUniform(1, cluster.tokenMs());
        final List<Fault> faults = new ArrayList<>();
        for (final int node : nodes) {
            final long stopMs = startMs + random.nextInt(spreadMs);
            faults.add(nodeFault(
                    ClusterPlan.pick(random, STOPS), node, stopMs, stopMs + logUniform(20, cluster.settlingMs())));
        }
        return faults;
    }

    private List<Integer> shuffledNodes() {
        final List<Integer> nodes =
                new ArrayList<>(IntStream.rangeClosed(1, plan.nodes()).boxed().toList());
        Collections.shuffle(nodes, random);
        return nodes;
    }

    /** Returns a fault of all links that affects one node, in one or both directions, or all nodes. */
    private Fault condition(final FaultKind kind, final long endMs) {
        final int node = 1 + random.nextInt(plan.nodes());
        final int shape = kind.isNetworkFault() ? random.nextInt(6) : 0;
        final List<Path> paths = paths((from, to) -> switch (shape) {
            case 0, 1 -> from == node || to == node;
            case 2 -> to == node;
            case 3 -> from == node;
            default -> true;
        });
        final int level = switch (kind) {
            case PORT_BYTE_RATE, PORT_PACKET_RATE -> rate();
            case SLOW_THREADS -> logUniform(20, 4 * cluster.exclusionMs());
            case LOSS -> 1 + random.nextInt(SafetyChecker.MILD_LOSS_PERCENT);
            case REORDERING -> level(kind);
            default -> logUniform(5, cluster.tokenMs() / 12);
        };
        final int size = switch (kind) {
            case LONG_PACKET_DELAY, SHORT_PACKET_DELAY -> logUniform(64, 512);
            case PORT_BYTE_RATE -> logUniform(8000, 128_000);
            case PORT_PACKET_RATE -> logUniform(50, 2000);
            default -> 0;
        };
        return new Fault(kind, 0, endMs, shape < 4 ? List.of(node) : List.of(), paths, Fault.ALL_LINKS, level, size);
    }

    /** Returns a random fault duration, biased towards faults that end while the ring is re-forming. */
    private int durationMs() {
        final int exclusionMs = cluster.exclusionMs();
        return switch (random.nextInt(8)) {
            case 0, 1 -> 1 + random.nextInt(2 * exclusionMs);
            case 2 -> exclusionMs - cluster.retransmitMs() + random.nextInt(2 * cluster.retransmitMs());
            case 3 -> 8 * exclusionMs;
            default -> 2 * exclusionMs + random.nextInt(2 * exclusionMs);
        };
    }

    private static Fault action(final FaultKind kind, final long startMs, final int durationMs) {
        return new Fault(kind, startMs, startMs + durationMs, List.of(), List.of(), Fault.ALL_LINKS, 0);
    }

    private Fault nodeFault(final FaultKind kind, final long startMs, final long endMs) {
        return nodeFault(kind, 1 + random.nextInt(plan.nodes()), startMs, endMs);
    }

    private Fault nodeFault(final FaultKind kind, final int node, final long startMs, final long endMs) {
        final List<Path> paths = paths((from, to) -> from == node || to == node);
        return new Fault(kind, startMs, endMs, List.of(node), paths, Fault.ALL_LINKS, 0);
    }

    private Fault networkFault(final FaultKind kind, final long startMs, final long endMs) {
        final int node = 1 + random.nextInt(plan.nodes());
        final int peer = 1 + (node + random.nextInt(plan.nodes() - 1)) % plan.nodes();
        // A bit set of node ids that includes the peer and excludes the node.
        final int some = (random.nextInt() | 1 << peer) & ~(1 << node);
        final int shape = INTERFACE_FAULTS.contains(kind) ? 3 : random.nextInt(9);
        final List<Path> paths = paths((from, to) -> switch (shape) {
            case 0, 1 -> from == node || to == node;
            case 2 -> to == node;
            case 3 -> from == node;
            case 4 -> (from == node && (some >> to & 1) != 0) || (to == node && (some >> from & 1) != 0);
            case 5, 6 -> (from == node && to == peer) || (from == peer && to == node);
            case 7 -> from == node && to == peer;
            default -> (some >> from & 1) != (some >> to & 1);
        });
        final List<Integer> culprits = shape < 5 ? List.of(node) : shape < 8 ? List.of(node, peer) : List.of();
        final int link = plan.links > 1 && random.nextInt(3) == 0 ? random.nextInt(plan.links) : Fault.ALL_LINKS;
        return new Fault(kind, startMs, endMs, culprits, paths, link, level(kind));
    }

    private int level(final FaultKind kind) {
        return switch (kind) {
            case LOSS, REORDERING, DUPLICATION -> 1 + random.nextInt(95);
            case BURSTS -> logUniform(10, cluster.exclusionMs());
            case DELAY, JITTER -> logUniform(2, cluster.tokenMs());
            case LINE_RATE, SLOW_INTERFACE -> rate();
            case SMALL_MTU, MTU_BLACK_HOLE -> 576 + random.nextInt(850);
            default -> 0;
        };
    }

    /** Returns a rate in kbit/s or packets per second. Three in four are supported, but only just. */
    private int rate() {
        final int supported = Envelope.minKbitPerS(plan.nodes());
        return random.nextInt(4) == 0 ? logUniform(100, supported) : logUniform(supported, 2 * supported);
    }

    private int logUniform(final int min, final int max) {
        return (int) (min * Math.pow((double) max / min, random.nextDouble()));
    }

    private List<Path> paths(final BiPredicate<Integer, Integer> impaired) {
        return Fault.paths(plan.nodes(), impaired);
    }
}
