package org.gatun.sim.cluster;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.gatun.engine.config.TotemConfigReader;
import org.gatun.engine.config.model.CryptoSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.parser.ConfigSource;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.totem.RingId;
import org.gatun.sim.evs.CheckReport;
import org.gatun.sim.evs.ConfigurationId;
import org.gatun.sim.evs.EvsChecker;
import org.gatun.sim.evs.EvsProperty;
import org.gatun.sim.evs.Trace;
import org.gatun.sim.network.Datagram;
import org.gatun.sim.network.FaultyNetwork;
import org.gatun.sim.network.LibknetPings;
import org.gatun.sim.network.ReplayAttacker;
import org.gatun.sim.network.SimWorld;
import org.gatun.sim.network.SpoofingAttacker;
import org.gatun.sim.network.WireMonitor;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.ClusterPlan.Revision;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.plan.FaultKind;
import org.gatun.sim.ring.StateCoverage;
import org.gatun.sim.safety.UniformDeliveryChecker;

/**
 * A cluster of production engines on a virtual clock and network. A scenario starts its hosts, injects faults and lets
 * time pass. The same plan and scenario give the same sequence of events. Not thread-safe.
 */
public final class SimCluster {
    private static final long MS = 1_000_000L;
    private static final int POLL_MS = 20;
    private static final long LIVENESS_MS = 60_000;
    private static final long STABLE_MS = 1_000;
    /**
     * The number of times that a corrupted token may refer to messages that were never sent. Each time, the ring
     * requests them until a node reports "failed to receive".
     */
    private static final int GAPS_MAX = 2;
    /** The limit of datagrams between two faults, far above the normal number. Exceeding it indicates a livelock. */
    private static final int DATAGRAMS_MAX = 3_000_000;
    /** The same for each pair of nodes, if that is more. Joins and probes take about 200 during an exclusion. */
    private static final int DATAGRAMS_PER_PATH_MAX = 1000;

    private static final int FORGED_DATAGRAMS = 500;
    private static final int REPLAY_BURSTS = 200;

    private final List<SimHost> hosts = new ArrayList<>();
    final SimWorld world = new SimWorld(hosts, MS);
    final SimQnetd arbiter = new SimQnetd(this);
    final SimObserver observer;
    final FaultyNetwork network;
    final LibknetPings pings;
    final UniformDeliveryChecker uniform;

    private final ClusterPlan plan;
    private final Random random;
    private final Trace trace = new Trace();
    private final StateCoverage coverage = new StateCoverage();
    private final WireMonitor wire = new WireMonitor();
    private final ReplayAttacker replayer;
    private final long[] injected = new long[FaultKind.values().length];
    /** The nodes that have run without session support since the last {@link #checkSessions}. */
    private final Set<Integer> legacyNodes = new TreeSet<>();

    private final Set<ConfigurationId> installed = new HashSet<>();
    /** The member count of each installed ring, keyed by node and ring. */
    private final Map<String, Integer> sizes = new HashMap<>();
    /** Whether a node was in two rings with the same id, and not alone in both. Their messages cannot be told apart. */
    private boolean ringsMixed;

    private long lastInstallNs;
    private Revision revision;
    private int datagrams;
    private long digest;
    private long partialDeliveries;

    /** Creates a cluster whose engines are not started yet. */
    public SimCluster(final ClusterPlan plan, final Revision revision, final SimObserver observer) {
        this.plan = plan;
        this.revision = revision;
        this.observer = observer;
        random = plan.random(13, 0);
        network = new FaultyNetwork(plan, world, wire::isHandshake, new FaultyNetwork.Receiver() {
            @Override
            public void onDatagram(final Datagram datagram) {
                arrive(datagram);
            }

            @Override
            public void onSent(final Datagram datagram, final long sentNs, final long arrivalNs) {
                observer.sent(sentNs, datagram, arrivalNs);
            }
        });
        replayer = new ReplayAttacker(plan, plan.random(10, 0));
        pings = new LibknetPings(plan);
        uniform = new UniformDeliveryChecker(plan);
        addAuthkey();
        for (int id = 1; id <= plan.nodes(); id++) {
            hosts.add(new SimHost(this, id));
        }
    }

    // ---- time

    public long nowNs() {
        return world.nowNs();
    }

    public long nowMs() {
        return nowNs() / MS;
    }

    /** Gives every datagram the same delay from now on, whatever the faults. */
    public void fixDelay(final long delayNs) {
        network.script(_ -> delayNs);
    }

    /** Like {@link #fixDelay}, but adds a random time of less than {@code jitterNs} to each datagram. */
    public void varyDelay(final long delayNs, final long jitterNs) {
        final Random random = plan.random(21, 0);
        network.script(_ -> delayNs + random.nextLong(jitterNs));
    }

    /** Schedules an action for a time on the cluster's clock. */
    public void at(final long timeNs, final Runnable action) {
        world.at(timeNs, action);
    }

    void later(final long ns, final Runnable action) {
        at(nowNs() + ns, action);
    }

    /**
     * Lets the given number of milliseconds pass.
     *
     * @throws CancellationException if the calling thread is interrupted
     */
    public void run(final long ms) {
        final long endNs = nowNs() + ms * MS;
        while (step(endNs)) {
            if (Thread.currentThread().isInterrupted()) {
                throw new CancellationException("interrupted at " + nowMs() + " ms");
            }
        }
    }

    /** Lets time pass until a time on the cluster's clock, and returns that of the next event or {@link Long#MAX_VALUE}. */
    public long runUntil(final long endNs) {
        while (step(endNs)) {
            continue;
        }
        return world.nextNs();
    }

    private boolean step(final long endNs) {
        final boolean hasAdvanced = world.step(endNs);
        if (hasAdvanced) {
            observer.advanced(nowNs(), trace);
        }
        return hasAdvanced;
    }

    /**
     * Lets time pass until a condition holds.
     *
     * @throws AssertionError if it does not hold by the deadline
     */
    public void await(final String what, final long deadlineMs, final BooleanSupplier condition) {
        while (nowMs() < deadlineMs) {
            if (condition.getAsBoolean()) {
                return;
            }
            run(POLL_MS);
        }
        throw new AssertionError("timed out waiting for " + what + states());
    }

    /** Waits for a condition for a minute, or after corrupted frames for as long as the ring may need to give them up. */
    public void await(final String what, final BooleanSupplier condition) {
        final long gapsMs = hasInjected(FaultKind.CORRUPTION)
                ? (long) GAPS_MAX * plan.failRecv * host(1).ring().parameters().hold()
                : 0;
        await(what, nowMs() + LIVENESS_MS + gapsMs, condition);
    }

    /**
     * Waits until each partition has formed a ring, has the quorum state of its size and has delivered the workload,
     * then checks that this is stable. All nodes must have one vote.
     */
    public void awaitRings(final List<List<SimHost>> sides) {
        final BooleanSupplier rings = () -> sides.stream().allMatch(SimCluster::isOneRing);
        await(sides.size() == 1 ? "one ring" : "a ring on each side", rings);
        await("a quorum state that matches the votes", () -> sides.stream().allMatch(this::isQuorumCorrect));
        await("all messages", () -> sides.stream().flatMap(List::stream).allMatch(host -> host.clients.areDone()));
        run(STABLE_MS);
        if (!rings.getAsBoolean() || !sides.stream().allMatch(this::isQuorumCorrect)) {
            throw new AssertionError("the ring is not stable" + states());
        }
    }

    /** Returns true if the hosts, and no others, are operational and synchronized in one ring. */
    public static boolean isOneRing(final List<SimHost> side) {
        return side.stream()
                .allMatch(host -> host.isInRingOf(side.size())
                        && host.ring().ringId().equals(side.getFirst().ring().ringId()));
    }

    /**
     * wait_for_all no longer applies, because all nodes have been in one ring. A tie goes to the side with the lowest
     * node id. Corrupted frames may have changed the votes.
     */
    private boolean isQuorumCorrect(final List<SimHost> side) {
        final int votes = 2 * side.size();
        final boolean quorate =
                votes > hosts.size() || (votes == hosts.size() && plan.autoTieBreaker && side.getFirst().id == 1);
        return side.stream()
                .map(host -> host.clients.quorum)
                .allMatch(quorum -> quorum != null
                        && quorum.members().size() == side.size()
                        && (quorum.quorate() == quorate || hasInjected(FaultKind.CORRUPTION)));
    }

    private String states() {
        return hosts.stream().map(host -> "\n" + host).collect(Collectors.joining());
    }

    // ---- faults

    /** Schedules the beginning and the end of a fault. */
    public void schedule(final Fault fault) {
        at(fault.startMs() * MS, () -> begin(fault));
        at(fault.endMs() * MS, () -> end(fault));
    }

    /** Begins a fault now, and returns it. A fault that stops an engine or acts on its clients needs a running one. */
    public Fault begin(final Fault fault) {
        injected[fault.kind().ordinal()]++;
        datagrams = 0;
        observer.fault(nowNs(), fault, /* begins= */ true);
        replayer.mark();
        switch (fault.kind()) {
            case FORGERY -> {
                final SpoofingAttacker forger = new SpoofingAttacker(plan, random);
                repeat(fault, FORGED_DATAGRAMS, () -> List.of(forger.next()));
            }
            case REPLAY -> repeat(fault, REPLAY_BURSTS, () -> replayer.nextBurst(gatunNodes()));
            case REPLAY_LOOP -> {
                replayer.startLoop(fault.size());
                replayLoop(fault);
            }
            case RELOAD, KEY_CHANGE -> {
                final boolean changesKey = fault.kind() == FaultKind.KEY_CHANGE;
                revision = new Revision(revision.file() + 1, revision.key() + (changesKey ? 1 : 0));
                if (changesKey) {
                    addAuthkey();
                }
                ClusterPlan.pick(random, hosts).clients.requestReload();
            }
            default -> {
                if (fault.kind().isNetworkFault()) {
                    network.impair(fault);
                } else {
                    fault.culprits().forEach(node -> host(node).begin(fault));
                }
            }
        }
        return fault;
    }

    /** Replaces the nodelist in the files of all hosts, given the votes by node id and the subnet. It requests no reload. */
    public void setNodelist(final Map<Integer, Integer> nodelist, final int subnet) {
        revision = new Revision(revision.file(), revision.key(), Map.copyOf(nodelist), subnet);
    }

    /** Ends a fault now. */
    public void end(final Fault fault) {
        observer.fault(nowNs(), fault, /* begins= */ false);
        if (fault.kind().isNetworkFault()) {
            network.repair(fault);
        } else {
            fault.culprits().forEach(node -> host(node).end(fault));
        }
    }

    /** Injects an attacker's datagrams at random times during a fault. */
    private void repeat(final Fault fault, final int times, final Supplier<List<Datagram>> attacker) {
        for (int i = 0; i < times; i++) {
            later(
                    random.nextLong((fault.endMs() - fault.startMs()) * MS),
                    () -> attacker.get().forEach(datagram -> network.inject(fault.kind(), datagram)));
        }
    }

    private void replayLoop(final Fault fault) {
        if (nowMs() < fault.endMs()) {
            replayer.nextLoop(gatunNodes()).forEach(datagram -> network.inject(fault.kind(), datagram));
            later(1000 * MS / fault.level(), () -> replayLoop(fault));
        }
    }

    private List<Integer> gatunNodes() {
        return hosts.stream().filter(SimHost::isGatun).map(host -> host.id).toList();
    }

    private void addAuthkey() {
        if (plan.encrypted) {
            final CryptoSettings crypto = settings(plan, revision).knet().crypto();
            wire.addAuthkey(crypto);
            pings.addAuthkey(crypto);
        }
    }

    /** Returns the settings that node 1 derives from a plan's configuration. */
    public static TotemSettings settings(final ClusterPlan plan, final Revision revision) {
        final String text = plan.configuration(1, revision);
        try {
            return new TotemConfigReader(
                            ConfigSource.ofText("corosync.conf", text).read(), new SimHostNames(1))
                    .read();
        } catch (final ConfigurationException e) {
            throw new IllegalArgumentException("the generated configuration is refused: " + e.getMessage(), e);
        }
    }

    // ---- checks

    /** Checks that each node of a stable ring has sessions with exactly the peers that support them, and a recent key. */
    public void checkSessions() {
        final List<Integer> gatunNodes = gatunNodes();
        gatunNodes.forEach(legacyNodes::remove);
        if (!plan.encrypted) {
            return;
        }
        for (final SimHost host : hosts) {
            for (final SimHost peer : hosts) {
                final boolean expected = host.isGatun() && peer.isGatun();
                if (peer != host && host.engine.transport.knetLinks().hasSession(peer.id) != expected) {
                    throw new AssertionError(
                            "node " + host.id + (expected ? " has no" : " has a") + " session with node " + peer.id);
                }
            }
            final long ageMaxMs = plan.rekeyIntervalS(host.id) * 1000L
                    + host.ring().parameters().token();
            if (host.isGatun() && gatunNodes.size() > 1 && !wire.hasRekeyedSince(host.id, nowMs() - ageMaxMs)) {
                throw new AssertionError("node " + host.id + " has not rekeyed for " + ageMaxMs + " ms");
            }
        }
    }

    /** Checks the messages so far, unless frames or ring ids are unreliable. See {@link UniformDeliveryChecker#check}. */
    public void checkUniformDelivery() {
        partialDeliveries = hasTrustworthyRings() ? uniform.check() : 0;
    }

    /** Marks the traces as complete. Call when all engines run, no fault is active and no message is in flight. */
    public void settled() {
        hosts.forEach(SimHost::settled);
        checkUniformDelivery();
    }

    /**
     * Releases the engines and checks the traces for extended virtual synchrony. Nothing is checked after corrupted
     * frames, because an unencrypted ring has no checksums. After the loss of a disk, ring ids are reused, so only the
     * clients' traces are checked, and only if no node was in two rings with the same id.
     */
    public CheckReport finish() {
        close();
        final CheckReport report = new CheckReport();
        if (hasTrustworthyRings()) {
            report.add(EvsChecker.checkRing(trace));
            if (hosts.stream().anyMatch(host -> host.disk.hasRegressed())) {
                report.waive(EvsProperty.RINGS_GROW);
            }
        }
        if (!hasInjected(FaultKind.CORRUPTION) && !ringsMixed) {
            report.add(EvsChecker.checkClients(trace));
        }
        return report;
    }

    /** Discards the traces and the count of datagrams, so that a run may have any length. It cannot {@link #finish}. */
    public void discardHistory() {
        trace.discardEvents();
        uniform.discardMessages();
        datagrams = 0;
    }

    /** Releases the engines. */
    public void close() {
        hosts.forEach(SimHost::close);
    }

    /** Returns false if frames have been corrupted or ring ids may have been reused. */
    public boolean hasTrustworthyRings() {
        return !hasInjected(FaultKind.CORRUPTION) && !hasInjected(FaultKind.DISK_LOSS);
    }

    /**
     * Records an installed configuration, and checks the two-rotation recovery invariant: when any node installs a
     * ring, every member knows that all have the recovered messages.
     */
    void onInstalled(final SimHost host, final ConfigurationId configuration, final int[] members) {
        observer.installed(host.nowNs(), host.id, configuration, members);
        lastInstallNs = nowNs();
        if (configuration.transitional()) {
            return;
        }
        replayer.mark();
        if (host.kind == ClusterPlan.Engine.C_RULES || !host.isGatun()) {
            uniform.onMixedRing(configuration.ring());
        }
        final Integer before = sizes.put(host.id + " " + configuration, members.length);
        ringsMixed |= hasInjected(FaultKind.DISK_LOSS) && before != null && before + members.length > 2;
        if (!hasTrustworthyRings() || !installed.add(configuration)) {
            return;
        }
        final RingId ring = configuration.ring();
        for (final int member : members) {
            final SimHost other = host(member);
            if (other != host
                    && other.engine != null
                    && other.ring().ringId().equals(ring)
                    && !other.engine.recorder.isCoveredByAru(ring, host.engine.recorder.tokenSeq())) {
                throw new AssertionError("node " + host.id + " installs " + configuration + " before node " + member
                        + " knows that all are ready");
            }
        }
    }

    // ---- services for the hosts

    void onStart(final SimHost host) {
        if (!host.isGatun()) {
            legacyNodes.add(host.id);
        }
        replayer.mark();
    }

    /** Checks and sends a datagram of an engine. See {@link FaultyNetwork#send}. */
    int send(final Datagram datagram, final long nowNs) {
        if (plan.encrypted) {
            wire.check(datagram, legacyNodes.contains(datagram.from()) || legacyNodes.contains(datagram.to()), nowMs());
        }
        return sendUnchecked(datagram, nowNs);
    }

    /** Sends a datagram that need not be a knet frame. See {@link FaultyNetwork#send}. */
    int sendUnchecked(final Datagram datagram, final long nowNs) {
        final int result = network.send(datagram, nowNs);
        if (result == 0) {
            // A datagram that the kernel rejects does not reach the wire.
            replayer.record(datagram);
        }
        return result;
    }

    private void arrive(final Datagram datagram) {
        if (++datagrams > Math.max(DATAGRAMS_MAX, DATAGRAMS_PER_PATH_MAX * plan.nodes() * plan.nodes())) {
            throw new AssertionError("a storm of datagrams" + states());
        }
        digest = (digest * 31 + nowNs() * 7 + datagram.to()) * 31 + Arrays.hashCode(datagram.bytes());
        host(datagram.to()).onDatagram(datagram);
    }

    // ---- state

    public ClusterPlan plan() {
        return plan;
    }

    public Revision revision() {
        return revision;
    }

    /** Returns all hosts, from node 1. */
    public List<SimHost> hosts() {
        return hosts;
    }

    public SimHost host(final int id) {
        return hosts.get(id - 1);
    }

    /** Returns the nodes that have run as stand-ins for C corosync since the last {@link #checkSessions}. */
    public List<Integer> legacyNodes() {
        return List.copyOf(legacyNodes);
    }

    public Trace trace() {
        return trace;
    }

    public StateCoverage coverage() {
        return coverage;
    }

    /** Returns the number of faults of a kind that have begun. */
    public long injected(final FaultKind kind) {
        return injected[kind.ordinal()];
    }

    public boolean hasInjected(final FaultKind kind) {
        return injected(kind) > 0;
    }

    /** See {@link FaultyNetwork#setSubnetLoss}. */
    public void setSubnetLoss(final int subnet, final int percent) {
        network.setSubnetLoss(subnet, percent);
    }

    /** See {@link FaultyNetwork#affected}. */
    public long affected(final FaultKind kind) {
        return network.affected(kind);
    }

    /** Returns the result of the last {@link #checkUniformDelivery}. */
    public long partialDeliveries() {
        return partialDeliveries;
    }

    /** Returns the number of session traffic keys that have been used. */
    public int trafficKeys() {
        return wire.trafficKeys();
    }

    /** Returns the last time at which any node installed a configuration. */
    public long lastInstallNs() {
        return lastInstallNs;
    }

    /** Returns a hash of the content, time and receiver of every datagram that has arrived. */
    public long digest() {
        return digest;
    }
}
