package org.gatun.sim;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.List;
import java.util.Queue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.TieBreaker;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.config.model.TotemTunables;
import org.gatun.engine.config.model.TransportKind;
import org.gatun.engine.runtime.queue.DeliveryQueue;
import org.gatun.engine.runtime.queue.RingQueues;
import org.gatun.engine.service.BlockingTaskExecutor;
import org.gatun.engine.service.ClientSessionRegistry;
import org.gatun.engine.service.EngineControl;
import org.gatun.engine.service.NodeDirectory;
import org.gatun.engine.service.ServiceManager;
import org.gatun.engine.service.cmap.CmapService;
import org.gatun.engine.service.cpg.CpgService;
import org.gatun.engine.service.quorum.QuorumService;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.RingIdStore;
import org.gatun.engine.totem.TotemGroupListener;
import org.gatun.engine.totem.TotemTransport;
import org.gatun.engine.totem.TransportControl;
import org.gatun.engine.totem.pg.GroupCounters;
import org.gatun.engine.totem.pg.GroupLayer;
import org.gatun.engine.totem.pg.MessageUnpacker;
import org.gatun.engine.totem.srp.SingleRing;
import org.gatun.engine.totem.srp.state.RingCounters;
import org.gatun.engine.totem.srp.state.RingEventListener;
import org.gatun.engine.totem.srp.state.RingOptions;
import org.gatun.ipc.api.CsError;
import org.gatun.sim.evs.ConfigurationId;
import org.gatun.sim.evs.ProcessTrace;

/**
 * One incarnation of an engine, wired as in the daemon but with simulated network, disk, clients and clock. Not
 * thread-safe.
 */
class SimEngine implements TotemGroupListener, ClientSessionRegistry, NodeDirectory, EngineControl {
    static final int WINDOW_SIZE = 50;
    static final int MAX_MESSAGES = 17;
    /** Interval between token visits on an idle ring, in milliseconds. */
    static final int HOLD_MS = 180;

    final SingleRing ring;
    final RingQueues queues;
    final RingRecorder recorder;
    final ServiceManager services;
    final ExitNotice exitNotice;
    private final Rate[] rates = new Rate[64];
    private final int nodeId;
    /** The configurations that the ring has installed and the services have not seen yet. */
    private final Queue<ConfigurationId> unreported = new ArrayDeque<>();

    private ConfigurationId configuration;
    private boolean synchronised;

    SimEngine(
            final int nodeId,
            final SimPlan plan,
            final Arena arena,
            final TotemTransport transport,
            final RingIdStore store,
            final RingEventListener log,
            final IntUnaryOperator random,
            final ProcessTrace trace,
            final BiConsumer<ConfigurationId, int[]> installed) {
        this(
                parameters(nodeId, plan),
                configuration(plan, nodeId),
                transport,
                store,
                log,
                new RingOptions(
                        arena,
                        random,
                        plan.firstSeq(),
                        TransportControl.NONE,
                        plan.allCapabilities()
                                ? EnumSet.allOf(ProtocolExtension.class)
                                : EnumSet.of(ProtocolExtension.SAFE_DELIVERY),
                        new ExitNotice(ByteBuffer.allocate(ExitNotice.SECRET_LENGTH)
                                .putInt(nodeId)
                                .array()),
                        () -> {}),
                trace,
                installed);
    }

    SimEngine(
            final TotemParameters parameters,
            final ConfigMap keys,
            final TotemTransport transport,
            final RingIdStore store,
            final RingEventListener log,
            final RingOptions options,
            final ProcessTrace trace,
            final BiConsumer<ConfigurationId, int[]> installed) {
        nodeId = parameters.nodeId();
        exitNotice = options.exitNotice();
        final GroupCounters counters = new GroupCounters();
        final DeliveryQueue packets = new DeliveryQueue(options.arena());
        final GroupLayer groups = new GroupLayer(options.arena(), nodeId, parameters.netMtu(), packets, counters);
        recorder = new RingRecorder(groups, trace, nodeId, options.network(), (id, members) -> {
            unreported.add(id);
            installed.accept(id, members);
        });
        ring = new SingleRing(parameters, transport, store, recorder, new RingCounters(() -> 0), log, options);
        groups.bind(ring);
        queues = new RingQueues(options.arena(), packets, groups, new MessageUnpacker(this, counters));
        services = new ServiceManager(queues.commands(), this, keys, this, this, new StatisticsMap());
        services.load(new CmapService(new StatisticsMap()));
        services.load(new CpgService());
        services.load(new QuorumService());
    }

    private static TotemParameters parameters(final int nodeId, final SimPlan plan) {
        final ConfigMap keys = new ConfigMap();
        keys.put("totem.fail_recv_const", ConfigValue.ofU32(plan.failRecv()));
        if (!plan.defaultTimeouts()) {
            keys.put("totem.token", ConfigValue.ofU32(1000));
            keys.put("totem.token_coefficient", ConfigValue.ofU32(0));
        }
        return new TotemParameters(
                nodeId,
                TransportKind.UDPU.defaultMtu() - TotemParameters.TWO_MCAST_HEADERS,
                TotemTunables.of(keys, plan.nodes()),
                IntStream.rangeClosed(1, plan.nodes()).boxed().collect(Collectors.toMap(id -> id, id -> 1)),
                TieBreaker.NONE);
    }

    private static ConfigMap configuration(final SimPlan plan, final int nodeId) {
        final ConfigMap keys = new ConfigMap();
        for (int id = 1; id <= plan.nodes(); id++) {
            final String node = "nodelist.node." + (id - 1) + '.';
            keys.put(node + "nodeid", ConfigValue.ofU32(id));
            keys.put(node + "ring0_addr", ConfigValue.ofString("10.77.0." + id));
        }
        keys.put("nodelist.local_node_pos", ConfigValue.ofU32(nodeId - 1));
        keys.put("quorum.provider", ConfigValue.ofString("corosync_votequorum"));
        if (plan.waitForAll()) {
            keys.put("quorum.wait_for_all", ConfigValue.ofU8(1));
        }
        if (plan.autoTieBreaker()) {
            keys.put("quorum.auto_tie_breaker", ConfigValue.ofU8(1));
        }
        return keys;
    }

    void start(final long localNs) {
        services.doWork(localNs);
        ring.start(localNs);
        ring.onInterfaceChange(true, localNs);
    }

    /** Polls both queues between the ring and the services, as the daemon's shared thread does. */
    void pollQueues() {
        queues.drainDeliveries();
        queues.pollCommands();
        queues.publishCapacity();
    }

    /** Returns the last configuration that the services have seen, or {@code null} before the first one. */
    ConfigurationId configuration() {
        return configuration;
    }

    /** Returns true if service synchronization has completed in the current ring. */
    boolean isSynchronised() {
        return synchronised;
    }

    /** Returns true if IPC flow control lets the clients of a service send requests. */
    boolean acceptsRequests(final int serviceId) {
        return rates[serviceId] != Rate.OFF && rates[serviceId] != Rate.OFF_2;
    }

    @Override
    public void onDeliver(
            final GroupName group,
            final int from,
            final MemorySegment message,
            final long offset,
            final int length,
            final boolean foreignOrder) {
        services.onDeliver(group, from, message, offset, length, foreignOrder);
    }

    @Override
    public void onConfigurationChange(
            final boolean transitional,
            final RingId ringId,
            final int[] members,
            final int[] left,
            final int[] joined) {
        synchronised = false;
        // The first transitional configuration is not recorded.
        if (!transitional || configuration != null) {
            configuration = unreported.remove();
        }
        services.onConfigurationChange(transitional, ringId, members, left, joined);
    }

    @Override
    public void onTokenSent() {
        services.onTokenSent();
    }

    @Override
    public void setRate(final int serviceId, final Rate rate) {
        rates[serviceId] = rate;
    }

    @Override
    public void open(final int serviceId, final String socketName) {
        rates[serviceId] = Rate.NORMAL;
    }

    @Override
    public void close(final int serviceId) {
        rates[serviceId] = Rate.OFF;
    }

    @Override
    public String describe(final int id) {
        return "r(0) ip(10.77.0." + id + ") ";
    }

    @Override
    public List<InetAddress> addresses(final int id) {
        return List.of();
    }

    @Override
    public List<Interface> interfaces() {
        return List.of(new Interface("0 10.77.0." + nodeId, "OK"));
    }

    @Override
    public Status status(final int id, final boolean isMember) {
        return null;
    }

    @Override
    public Path stateDirectory() {
        return null;
    }

    @Override
    public BlockingTaskExecutor background(final String name) {
        return (work, whenFailed) -> work.get().run();
    }

    @Override
    public boolean supportsSafeDelivery() {
        return ring.supports(ProtocolExtension.SAFE_DELIVERY);
    }

    @Override
    public void synchronised() {
        synchronised = true;
    }

    @Override
    public void shutDown(final int exitStatus) {
        throw new AssertionError("an engine exited unexpectedly: status=" + exitStatus);
    }

    @Override
    public void exitNow(final int exitStatus, final String reason) {
        throw new AssertionError("an engine exited unexpectedly: " + reason);
    }

    @Override
    public void reload(final Consumer<Reload> whenDone) {
        whenDone.accept(new Reload(CsError.NOT_SUPPORTED, false));
    }

    @Override
    public void switchCrypto(final CryptoPhase phase) {
        throw new AssertionError("no crypto here");
    }

    @Override
    public void flushLogs(final Runnable next) {
        next.run();
    }

    @Override
    public void dumpFlightData() {
        // There is no log.
    }

    @Override
    public void dumpState() {
        // There is no log.
    }

    @Override
    public void afterDump(final Runnable next) {
        next.run();
    }

    @Override
    public void reopenLogs(final Consumer<CsError> result) {
        result.accept(CsError.OK);
    }
}
