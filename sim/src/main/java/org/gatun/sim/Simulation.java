package org.gatun.sim;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.srp.state.RingEventListener;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.sim.evs.CheckReport;
import org.gatun.sim.evs.ConfigurationId;
import org.gatun.sim.evs.EvsChecker;
import org.gatun.sim.evs.EvsProperty;
import org.gatun.sim.evs.Trace;

/**
 * A deterministic simulation of a cluster on a virtual clock and network. It injects random faults, heals the cluster,
 * and checks the recorded traces. The same seed gives the same sequence of events. Not thread-safe.
 */
public final class Simulation implements SimNetwork.Receiver {
    private static final long MS = 1_000_000L;
    private static final long LIVENESS_MS = 60_000;
    /**
     * Number of times that a corrupted token may refer to messages that were never sent. Each time, the ring requests
     * them until a node reports "failed to receive".
     */
    private static final int GAPS_MAX = 2;

    private static final long STABLE_MS = 1_000;
    /** Time to run after the faults end: one token timeout, so that a token lost earlier is detected. */
    private static final long AFTERMATH_MS = 1_000;
    /** Maximum number of frames in flight to one node. Further frames are lost. */
    private static final int INBOUND_FRAMES_MAX = 4_000;
    /** Limit of frames per run, far above what the largest cluster needs. Exceeding it indicates a livelock. */
    private static final int FRAMES_MAX = 3_000_000;

    private final SimPlan plan;
    private final Random random;
    private final List<SimNode> nodes = new ArrayList<>();
    private final SimWorld world = new SimWorld(nodes, MS);
    private final Trace trace = new Trace();
    private final FaultCounts faults = new FaultCounts();
    private final StateCoverage coverage = new StateCoverage();
    private final Set<ConfigurationId> installed = new HashSet<>();
    /** The member count of each installed ring, keyed by node and ring. */
    private final Map<String, Integer> sizes = new HashMap<>();

    private final SimNetwork network;
    private final SimObserver observer;
    private final RandomFaultInjector chaos;
    private long digest = 17;
    private int frames;
    /** The last time at which any node installed a configuration. */
    private long installedNs;

    private long convergenceNs;
    /**
     * True if a node was in two rings with the same id, and not alone in both. Their messages then cannot be told
     * apart.
     */
    private boolean ringsMixed;

    private Simulation(final SimPlan plan, final SimObserver observer) {
        this.plan = plan;
        this.observer = observer;
        random = new Random(plan.seed());
        network = new SimNetwork(plan.nodes(), random, this, faults);
        for (int id = 1; id <= plan.nodes(); id++) {
            nodes.add(new SimNode(this, id, random));
        }
        chaos = new RandomFaultInjector(this, random);
    }

    /** Runs a plan. Failures are reported in the result, not thrown. */
    public static SimResult run(final SimPlan plan) {
        return run(plan, SimObserver.NONE);
    }

    static SimResult run(final SimPlan plan, final SimObserver observer) {
        return run(plan, observer, Simulation::play);
    }

    /** Runs a scripted scenario instead of random faults. An exception from the scenario becomes the run's failure. */
    static SimResult run(final SimPlan plan, final SimObserver observer, final Consumer<Simulation> scenario) {
        final Simulation simulation = new Simulation(plan, observer);
        String broken = null;
        try {
            scenario.accept(simulation);
        } catch (final RuntimeException | AssertionError e) {
            broken = StackTraceFormatter.describe(e);
        }
        return simulation.checkTraces(broken);
    }

    private void play() {
        for (final SimNode node : nodes) {
            node.scheduleSends(random.nextInt(plan.load().messages()));
            node.start(false);
            run(random.nextInt(3) == 0 ? random.nextInt(1000) : 0);
        }
        run(random.nextInt(3000));
        for (int step = 0; step < plan.steps(); step++) {
            chaos.injectRandomFault();
            nodes.forEach(node -> node.scheduleSends(random.nextInt(plan.load().messages())));
            run(1 + (random.nextBoolean() ? random.nextInt(60) : random.nextInt(2500)));
        }
        chaos.clearAllFaults();
        long healedNs = nowNs();
        run(AFTERMATH_MS);
        if (plan.corrupting()) {
            // A corrupted frame may have lost a message that synchronization waits for. It then stalls until the next
            // ring, so force one.
            healedNs = nowNs();
            chaos.restartOne();
            await("one ring", () -> isOneRing(nodes));
            nodes.forEach(SimNode::replaceClients);
            nodes.forEach(node -> node.scheduleSends(random.nextInt(plan.load().messages())));
        }
        awaitRings(List.of(nodes));
        convergenceNs = Math.max(0, installedNs - healedNs);
        if (plan.split()) {
            final List<List<SimNode>> sides = chaos.split();
            nodes.forEach(node -> node.scheduleSends(random.nextInt(plan.load().messages())));
            awaitRings(sides);
            chaos.heal();
            awaitRings(List.of(nodes));
        }
    }

    /**
     * Waits until each partition has formed a ring, has the right quorum state and has delivered all messages, then
     * checks that this is stable. Quorum is not checked with corrupted frames, which may have changed the votes.
     */
    void awaitRings(final List<List<SimNode>> sides) {
        final BooleanSupplier rings = () -> sides.stream().allMatch(Simulation::isOneRing);
        await(sides.size() == 1 ? "one ring" : "a ring on each side", rings);
        await("a quorum state that matches the votes", () -> sides.stream().allMatch(this::isQuorumCorrect));
        await("all messages", () -> sides.stream().flatMap(List::stream).allMatch(SimNode::clientsAreDone));
        run(STABLE_MS);
        if (!rings.getAsBoolean() || !sides.stream().allMatch(this::isQuorumCorrect)) {
            throw new AssertionError("the ring is not stable" + states());
        }
    }

    /**
     * Returns true if a partition's quorum state matches its votes. wait_for_all no longer applies, because all nodes
     * have been in one ring. A tie goes to the side with the lowest node id.
     */
    private boolean isQuorumCorrect(final List<SimNode> side) {
        final int votes = 2 * side.size();
        final boolean quorate =
                votes > nodes.size() || votes == nodes.size() && plan.autoTieBreaker() && side.getFirst().id == 1;
        return side.stream()
                .allMatch(node ->
                        (node.quorate == quorate || plan.corrupting()) && node.quorumMembers.length == side.size());
    }

    private SimResult checkTraces(final String broken) {
        final CheckReport report = new CheckReport();
        if (broken == null) {
            nodes.forEach(SimNode::settled);
        }
        if (!plan.corrupting()) {
            if (!plan.losesRingIds()) {
                report.add(EvsChecker.checkRing(trace));
                if (nodes.stream().anyMatch(node -> node.disk.hasRegressed())) {
                    report.waive(EvsProperty.RINGS_GROW);
                }
            }
            if (!ringsMixed) {
                report.add(EvsChecker.checkClients(trace));
            }
        }
        nodes.stream().filter(SimNode::isUp).forEach(SimNode::end);
        return new SimResult(plan, broken, report, faults, coverage, trace, convergenceNs, nowNs(), digest)
                .withViolations();
    }

    static boolean isOneRing(final List<SimNode> side) {
        ConfigurationId ring = null;
        for (final SimNode node : side) {
            if (!node.runs()
                    || node.engine.ring.state() != RingState.OPERATIONAL
                    || !node.engine.isSynchronised()
                    || node.engine.recorder.members().length != side.size()) {
                return false;
            }
            final ConfigurationId current = node.engine.recorder.current();
            if (ring != null && !ring.equals(current)) {
                return false;
            }
            ring = current;
        }
        return true;
    }

    void await(final String what, final BooleanSupplier condition) {
        final long limitMs =
                plan.corrupting() ? LIVENESS_MS + (long) GAPS_MAX * plan.failRecv() * SimEngine.HOLD_MS : LIVENESS_MS;
        for (long waited = 0; waited < limitMs; waited += 20) {
            if (condition.getAsBoolean()) {
                return;
            }
            run(20);
        }
        throw new AssertionError("not within " + limitMs + " ms after healing: " + what + states());
    }

    private String states() {
        final StringBuilder text = new StringBuilder();
        nodes.forEach(node -> text.append('\n').append(node));
        return text.toString();
    }

    // ---- the clock

    void run(final long ms) {
        final long endNs = world.nowNs() + ms * MS;
        while (world.step(endNs)) {
            observer.advanced(world.nowNs(), trace);
        }
    }

    private void arrive(final SimNode node, final int incarnation, final byte[] frame) {
        node.inboundFrames--;
        if (!node.isUp() || node.incarnation != incarnation) {
            return;
        }
        final long nowNs = world.nowNs();
        if (node.slowNs > 0 && !node.paused && node.busyUntilNs > nowNs) {
            send(node, incarnation, node.busyUntilNs, frame);
            return;
        }
        if (++frames > FRAMES_MAX) {
            throw new AssertionError("a storm of frames" + states());
        }
        node.busyUntilNs = nowNs + node.slowNs;
        digest = digest * 31 + nowNs * 7 + node.id;
        digest = digest * 31 + Arrays.hashCode(frame);
        observer.arrived(nowNs, node.id, frame);
        node.receive(frame);
    }

    private void send(final SimNode to, final int incarnation, final long atNs, final byte[] frame) {
        to.inboundFrames++;
        world.at(atNs, () -> arrive(to, incarnation, frame));
    }

    @Override
    public void schedule(final int from, final int to, final long atNs, final byte[] frame) {
        observer.sent(nowNs(), from, to, frame, atNs);
        send(node(to), node(to).incarnation, atNs, frame);
    }

    @Override
    public boolean hasCapacity(final int to) {
        return node(to).inboundFrames < INBOUND_FRAMES_MAX;
    }

    @Override
    public void lost(final int from, final int to, final byte type) {
        observer.lost(nowNs(), from, to, type);
    }

    // ---- callbacks for nodes and fault injection

    void later(final long ns, final Runnable action) {
        world.at(world.nowNs() + ns, action);
    }

    SimPlan plan() {
        return plan;
    }

    long nowNs() {
        return world.nowNs();
    }

    SimNode node(final int id) {
        return nodes.get(id - 1);
    }

    List<SimNode> nodes() {
        return nodes;
    }

    SimNetwork network() {
        return network;
    }

    SimObserver observer() {
        return observer;
    }

    StateCoverage coverage() {
        return coverage;
    }

    /**
     * Records an installed configuration, and checks the two-rotation recovery invariant: when any node installs a
     * ring, every member knows that all have the recovered messages.
     */
    void installed(final SimNode node, final ConfigurationId configuration, final int[] members) {
        observer.installed(nowNs(), node.id, configuration, members);
        installedNs = nowNs();
        if (plan.losesRingIds() && !configuration.transitional()) {
            final Integer before = sizes.put(node.id + " " + configuration, members.length);
            ringsMixed |= before != null && before + members.length > 2;
        }
        if (configuration.transitional()
                || members.length == 1
                || plan.corrupting()
                || plan.losesRingIds()
                || !installed.add(configuration)) {
            return;
        }
        final RingId ring = new RingId(configuration.rep(), configuration.seq());
        final int recovered = node.engine.recorder.tokenSeq();
        for (final int member : members) {
            final SimNode other = node(member);
            if (other != node
                    && other.isUp()
                    && other.engine.ring.ringId().equals(ring)
                    && !other.engine.recorder.isCoveredByAru(ring, recovered)) {
                throw new AssertionError("node " + node.id + " installs " + configuration + " before node " + member
                        + " knows that all are ready");
            }
        }
    }

    /** Records a fault of a node, or of the network if the node is {@code null}. */
    void fault(final SimNode node, final SimFault fault, final String detail) {
        faults.count(fault);
        observer.fault(nowNs(), node == null ? 0 : node.id, fault, detail);
    }

    Trace trace() {
        return trace;
    }

    RingEventListener newLog(final SimNode node) {
        return coverage.log(trace.process(node.id), state -> observer.entered(nowNs(), node.id, state));
    }

    void multicast(final SimNode from, final MemorySegment segment, final long offset, final int length) {
        for (final SimNode to : nodes) {
            if (to != from) {
                network.send(from.id, to.id, segment, offset, length, nowNs());
            }
        }
    }

    void send(final SimNode from, final int to, final MemorySegment segment, final long offset, final int length) {
        if (to >= 1 && to <= nodes.size()) {
            network.send(from.id, to, segment, offset, length, nowNs());
        }
    }
}
