package org.gatun.sim.cluster;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.runtime.ClientServer;
import org.gatun.engine.runtime.loop.AgentLoop;
import org.gatun.engine.totem.srp.SingleRing;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.transport.KnetLinkStatusSource;
import org.gatun.sim.evs.ProcessTrace;
import org.gatun.sim.network.Datagram;
import org.gatun.sim.network.FaultyNetwork;
import org.gatun.sim.network.SimWorld;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.plan.FaultKind;
import org.gatun.sim.ring.RingEvent;

/**
 * A host of a simulated cluster: its clock, disk and clients, and its engine while that runs.
 *
 * <p>A duty cycle takes no time, unless the CPU is slow. The host's time then runs ahead of the
 * cluster's, and the next cycle waits until that has caught up. Times are nanoseconds on the cluster's clock. Not
 * thread-safe.
 */
public final class SimHost implements SimWorld.Host {
    private static final long MS = 1_000_000L;
    /** The maximum duration of background work, in nanoseconds. */
    private static final int BACKGROUND_NS = 20_000_000;
    /** The maximum random delay between a kill and the companion process's exit notice, in nanoseconds. */
    private static final int EXIT_NS = 20_000_000;
    /** The offsets at which the companion process sends the copies of the exit notice. */
    private static final List<Integer> NOTICE_TIMES_MS = List.of(0, 10, 40);

    public final int id;
    public final SimClients clients;
    final SimCluster cluster;
    final Random random;
    final SimClock clock;
    final SimDisk disk = new SimDisk();
    ClusterPlan.Engine kind;
    /** The running engine, or {@code null}. */
    SimEngine engine;
    /** The engine's IPC server: {@link #clients}, unless {@link #serve} has replaced it. */
    ClientServer server;

    private Runnable onEngineStopped;
    private int incarnation;
    private boolean paused;
    private long heartbeatDeadlineNs;
    /** The latest fault that slows the background threads, or {@code null}. */
    private Fault slowThreads;

    private long datagramNs;
    private long busyUntilNs;
    /** When the event loop ends its sleep, unless a client or a datagram wakes it earlier. */
    private long wakeUpNs;

    interface EngineFactory {
        SimEngine create(SimHost host, ProcessTrace trace) throws ConfigurationException, GeneralSecurityException;
    }

    SimHost(final SimCluster cluster, final int id) {
        this.cluster = cluster;
        this.id = id;
        final ClusterPlan plan = cluster.plan();
        kind = plan.engines.get(id - 1);
        random = plan.random(4, id);
        clock = new SimClock(
                plan.uptimeNs.orElse(plan.isKnet() ? random.nextLong(1L << 50) : random.nextLong()),
                random.nextInt(-plan.driftPpm, plan.driftPpm + 1));
        clients = new SimClients(this, plan);
        serve(clients, clients::onEngineStopped);
    }

    /**
     * Sets the IPC server of the engines that start from now on, in place of the simulated clients. Its clients may stop
     * the engine.
     *
     * @param whenStopped called when an engine has crashed or exited
     */
    public void serve(final ClientServer clientServer, final Runnable whenStopped) {
        server = clientServer;
        onEngineStopped = whenStopped;
    }

    /** Starts the engine, which must not be running. */
    public void start() {
        start(SimEngine::new);
    }

    void start(final EngineFactory factory) {
        cluster.onStart(this);
        final ProcessTrace trace = cluster.trace().process(id);
        trace.begin(++incarnation);
        try {
            engine = factory.create(this, trace);
        } catch (final ConfigurationException | GeneralSecurityException e) {
            throw new AssertionError("the generated configuration is refused: " + e.getMessage(), e);
        }
        engine.engine.start();
        wake();
    }

    /** Begins a fault of this host. */
    void begin(final Fault fault) {
        switch (fault.kind()) {
            case PAUSE -> pause(/* isPaused= */ true);
            case SLOW_THREADS -> slowThreads = fault;
            case SLOW_CPU -> datagramNs = fault.level() * 1000L;
            case CLOCK_JUMP -> clock.jump(fault.level() * MS);
            case DISK_FULL -> disk.full(/* isFull= */ true);
            case LATE_CLIENT -> clients.stopReading();
            case INTERFACE_CHANGE ->
                engine.complete(nowNs(), () -> engine.transport.onInterfaceChange(/* up= */ true, engine.nanoTime()));
            case CLIENT_LEAVE, CLIENT_CRASH -> clients.endOne(fault.kind() == FaultKind.CLIENT_LEAVE);
            default -> stop(fault);
        }
        wake();
    }

    /** Ends a fault of this host. */
    void end(final Fault fault) {
        switch (fault.kind()) {
            case PAUSE -> pause(/* isPaused= */ false);
            case SLOW_CPU -> datagramNs = 0;
            case DISK_FULL -> disk.full(/* isFull= */ false);
            case LATE_CLIENT -> clients.resumeReading(fault.level() == 0);
            case DISK_LOSS -> disk.forget();
            case ENGINE_CHANGE -> kind = isGatun() ? ClusterPlan.Engine.C_STAND_IN : ClusterPlan.Engine.GATUN;
            default -> {}
        }
        if (fault.kind().stopsEngine()) {
            start();
        }
        wake();
    }

    private void stop(final Fault fault) {
        cluster.trace().process(id).fail();
        onEngineStopped.run();
        cluster.uniform.onStop(id);
        if (fault.kind().leavesRing()) {
            cover(RingEvent.SHUTDOWN);
            ring().leave();
            engine.transport.close();
        }
        cluster.observer.quorum(nowNs(), id, 0, List.of(), /* quorate= */ false);
        if (engine.exitNotice != null && !fault.kind().crashesHost()) {
            final long exitNs = nowNs() + (fault.level() > 0 ? fault.level() * MS : random.nextInt(EXIT_NS));
            for (final int to : engine.exitNoticeRecipients) {
                if (to != id && (fault.kind() != FaultKind.KILL_NOTICE_LOST || random.nextInt(3) == 0)) {
                    sendExitNotice(to, exitNs);
                }
            }
        }
        close();
    }

    /** Sends the exit notice on every link, as the companion process does. */
    private void sendExitNotice(final int to, final long exitNs) {
        final byte[] notice = engine.exitNotice.text().getBytes(StandardCharsets.US_ASCII);
        for (int link = 0; link < Math.max(1, cluster.plan().links); link++) {
            final Datagram datagram = new Datagram(link, id, to, notice);
            NOTICE_TIMES_MS.forEach(
                    ms -> cluster.at(exitNs + ms * MS, () -> cluster.sendUnchecked(datagram, cluster.nowNs())));
        }
    }

    /** Releases the engine, if there is one. */
    void close() {
        if (engine != null) {
            engine.close();
        }
        engine = null;
    }

    private void pause(final boolean isPaused) {
        paused = isPaused;
        if (clients.device != null) {
            heartbeatDeadlineNs = nowNs() + (paused ? ring().parameters().token() * MS : 0);
            cluster.at(heartbeatDeadlineNs, cluster.arbiter::onChange);
        }
    }

    /** Returns true if the host has been paused for a token timeout, after which the arbiter drops its connection. */
    boolean missesHeartbeat() {
        return paused && nowNs() >= heartbeatDeadlineNs;
    }

    long nowNs() {
        return Math.max(cluster.nowNs(), busyUntilNs);
    }

    /** Lets time pass within the current duty cycle. */
    void blockUntil(final long timeNs) {
        busyUntilNs = Math.max(busyUntilNs, timeNs);
    }

    /** Lets the CPU time for one received datagram pass. */
    void chargeDatagram() {
        blockUntil(nowNs() + datagramNs);
    }

    /** Returns when background work that is submitted now completes. Slow threads run only at intervals. */
    long backgroundDueNs() {
        long startMs = 0;
        if (slowThreads != null) {
            final long nowMs = nowNs() / MS;
            startMs = Math.min(
                    slowThreads.endMs(),
                    nowMs + slowThreads.level() - (nowMs - slowThreads.startMs()) % slowThreads.level());
        }
        return Math.max(nowNs(), startMs * MS) + random.nextInt(BACKGROUND_NS);
    }

    /** Sends a datagram of the engine. See {@link FaultyNetwork#send}. */
    int send(final Datagram datagram) {
        return cluster.send(isGatun() ? datagram : cluster.pings.fromStandIn(datagram), nowNs());
    }

    void onDatagram(final Datagram datagram) {
        if (engine != null) {
            engine.transport.enqueue(isGatun() ? datagram : cluster.pings.toStandIn(datagram));
            wake();
        }
    }

    /** Makes the engine run a duty cycle as soon as it can. */
    public void wake() {
        wakeUpNs = 0;
    }

    void cover(final RingEvent event) {
        cluster.coverage().event(event, ring().state());
    }

    @Override
    public boolean runs() {
        return engine != null && !paused;
    }

    @Override
    public long nextNs() {
        return Math.max(busyUntilNs, Math.min(wakeUpNs, clients.nextNs()));
    }

    @Override
    public void work() {
        if (nextNs() > cluster.nowNs()) {
            return;
        }
        wakeUpNs = Long.MAX_VALUE;
        final AgentLoop loop = engine.engine.loop();
        loop.runCycle(0);
        if (loop.isStopped()) {
            engine.transport.close();
            stop(Fault.ofNode(FaultKind.KILL, id, 0));
            return;
        }
        final long localNs = engine.nanoTime();
        final long sleepNs = engine.transport.isReadable() ? 0 : loop.timeoutNs(localNs);
        wakeUpNs = Math.min(
                wakeUpNs,
                sleepNs == 0 ? 0 : clock.cluster(localNs + sleepNs) + random.nextInt(cluster.plan().timerSlackNs + 1));
    }

    /** Returns the ring of the running engine, for inspection only. */
    public SingleRing ring() {
        return engine.engine.ring();
    }

    /** Returns false if the host runs the stand-in for C corosync. */
    public boolean isGatun() {
        return kind != ClusterPlan.Engine.C_STAND_IN;
    }

    /** Returns true if the node is operational and synchronized in a ring of the given size. */
    boolean isInRingOf(final int nodes) {
        return runs()
                && ring().state() == RingState.OPERATIONAL
                && engine.synchronised
                && engine.recorder.members().length == nodes;
    }

    /** Returns true if the node is in a ring of the given size, and has reported it as quorate. */
    public boolean isQuorateInRingOf(final int nodes) {
        final QuorumClient.Notification quorum = clients.quorum;
        return isInRingOf(nodes)
                && quorum != null
                && quorum.quorate()
                && quorum.ring().equals(ring().ringId());
    }

    /** Returns true if every configured link of the running engine is up. */
    public boolean isFullyConnected() {
        final KnetLinkStatusSource links = engine.transport.knetLinks();
        return links == null
                || links.all().stream().allMatch(link -> links.state(link).up());
    }

    /** Returns whether link 0, which no reload removes, is up to all nodes. */
    public boolean isConnectedOnFirstLink() {
        final KnetLinkStatusSource links = engine.transport.knetLinks();
        return links == null
                || links.all().stream()
                        .allMatch(link -> link.link() != 0 || links.state(link).up());
    }

    /** Returns whether the engine has refused its last reload, because that would have cut it off from a member. */
    public boolean hasRefusedToRemoveLastLink() {
        final String error = engine.keys.getString("config.reload_error_message");
        return error != null && error.contains("removes every link");
    }

    /** Returns whether a node of another ring has loaded a newer key, so that the two rings cannot merge. */
    public boolean hasMissedKeyChange() {
        return cluster.hosts().stream()
                .anyMatch(other -> other.engine.keyRevision > engine.keyRevision
                        && !other.ring().ringId().equals(ring().ringId()));
    }

    /** Marks the traces as complete. Call when no fault is active and no message is in flight. */
    void settled() {
        if (engine.transport instanceof final SimKnet knet) {
            knet.checkStatistics(id, cluster.plan().encrypted);
        }
        cluster.trace().process(id).settled();
        clients.settled();
    }

    @Override
    public String toString() {
        return "node " + id
                + (engine == null
                        ? " is down"
                        : " " + ring().state() + ' ' + ring().ringId() + ' ' + Arrays.toString(ring().members())
                                + (paused ? ", paused" : "") + (engine.synchronised ? ", " : ", synchronising, ")
                                + server);
    }
}
