package org.gatun.engine.runtime;

import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.log.LogMarkers;
import org.gatun.engine.runtime.loop.Agent;
import org.gatun.engine.runtime.loop.AgentLoop;
import org.gatun.engine.runtime.loop.BackgroundThread;
import org.gatun.engine.runtime.loop.DeliveryAgent;
import org.gatun.engine.runtime.loop.DutyCycleTracker;
import org.gatun.engine.runtime.loop.NestedWaitStrategy;
import org.gatun.engine.runtime.loop.Poller;
import org.gatun.engine.runtime.loop.RingAgent;
import org.gatun.engine.runtime.loop.ServiceAgent;
import org.gatun.engine.runtime.loop.TokenLingerPolicy;
import org.gatun.engine.runtime.queue.DeliveryQueue;
import org.gatun.engine.runtime.queue.RingQueues;
import org.gatun.engine.runtime.stats.EngineStatistics;
import org.gatun.engine.runtime.stats.FormationMonitor;
import org.gatun.engine.runtime.stats.MembershipHistory;
import org.gatun.engine.runtime.stats.MembershipHistoryPublisher;
import org.gatun.engine.runtime.stats.RingEventLogger;
import org.gatun.engine.runtime.stats.SchedulingMonitor;
import org.gatun.engine.service.BlockingTaskExecutor;
import org.gatun.engine.service.EngineControl;
import org.gatun.engine.service.ServiceManager;
import org.gatun.engine.service.cfg.CfgService;
import org.gatun.engine.service.cmap.CmapService;
import org.gatun.engine.service.cpg.CpgService;
import org.gatun.engine.service.pload.PloadService;
import org.gatun.engine.service.quorum.QuorumService;
import org.gatun.engine.service.stats.SchedulingMisses;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.pg.GroupCounters;
import org.gatun.engine.totem.pg.GroupLayer;
import org.gatun.engine.totem.pg.MessageUnpacker;
import org.gatun.engine.totem.srp.SingleRing;
import org.gatun.engine.totem.srp.membership.MembershipHistoryExchange;
import org.gatun.engine.totem.srp.state.RingCounters;
import org.gatun.engine.totem.srp.state.RingOptions;
import org.gatun.engine.transport.KeyRotation;
import org.gatun.engine.transport.LocalInterface;
import org.gatun.engine.transport.RingTransport;
import org.gatun.engine.transport.TransportFailedException;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.server.InProcessEndpoint;
import org.gatun.ipc.server.IpcServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wires together all components of one running engine. The thread that calls {@link #start} and {@link #run} runs
 * both the ring and the services. {@link #requestStop} may be called from any thread.
 */
public final class Engine implements EngineControl {
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");
    private static final int RING = 1;
    private static final int CLIENTS = 2;

    private final EngineConfiguration configuration;
    private final EngineHost process;
    private final NestedWaitStrategy waiter;
    private final TokenLingerPolicy tokenLinger;
    private final RingTransport transport;
    private final SingleRing ring;
    /** Announces the exit of this process to the other nodes; {@code null} if this engine sends no exit notice. */
    private final ExitNotifier exitNotifier;

    private final RingQueues queues;
    private final IpcServer server;
    private final ServiceManager services;
    private final StatisticsMap statistics = new StatisticsMap();
    private final LiveConfiguration live;
    private final InterfaceMonitor interfaces;
    private final List<BackgroundThread> backgrounds = new ArrayList<>();
    private final GatunSettings.Idle idle;
    private final AgentLoop loop;
    /** The reason for a requested stop, for the log; {@code null} until one is requested. */
    private volatile String stopReason;

    /** Whether all members of the last installed ring support safe delivery. */
    private boolean safeDelivery;

    private boolean stopping;
    private int exitStatus;
    private String exitReason = "see its log for the reason";

    /**
     * Creates the engine.
     *
     * @param closer collects the engine's resources; the caller closes it after {@link #run}, or if this constructor
     *     throws
     */
    public Engine(final EngineConfiguration configuration, final EngineHost process, final Closer closer) {
        this.configuration = configuration;
        this.process = process;
        final TotemParameters parameters = configuration.totem().parameters();
        final GatunSettings gatun = configuration.gatun();
        final Arena arena = closer.add(Arena.ofShared(), Arena::close);
        waiter = closer.add(new NestedWaitStrategy(), NestedWaitStrategy::close);
        // Register the background threads early, so that they are closed after the services that use them.
        closer.add(backgrounds, all -> all.forEach(BackgroundThread::shutdown));
        final BackgroundThread logWork = backgroundThread("log-work");
        process.initialize(logWork, this::background);
        transport = closer.add(
                TransportFactory.create(configuration.totem(), configuration.system(), gatun), RingTransport::close);
        final RingCounters ringCounters = new RingCounters(System::nanoTime);
        final GroupCounters groupCounters = new GroupCounters();
        final ForwardingGroupListener deliveries = new ForwardingGroupListener();
        final BlockingTaskExecutor configurationReader = background("configuration");
        configurationReader.execute(() -> {
            process.initializeInBackground();
            return () -> {};
        });
        final DutyCycleTracker cycles = new DutyCycleTracker();
        final MembershipHistory history = new MembershipHistory();
        final RingEventLogger ringLog = new RingEventLogger(this::ringParameters, history, this::onRingInstalled);
        final Set<ProtocolExtension> capabilities = OfferedExtensions.offered(gatun, transport);
        exitNotifier = process.exitsWithEngine() && capabilities.contains(ProtocolExtension.EXIT_NOTICE)
                ? new ExitNotifier(configuration.totem())
                : null;
        final DeliveryQueue packets = new DeliveryQueue(arena);
        final GroupLayer groups =
                new GroupLayer(arena, parameters.nodeId(), parameters.netMtu(), packets, groupCounters);
        ring = new SingleRing(
                parameters,
                transport,
                process.ringIds(parameters.nodeId(), closer),
                groups,
                ringCounters,
                ringLog,
                new RingOptions(
                        arena,
                        RingRandomSource::upTo,
                        0,
                        transport,
                        capabilities,
                        exitNotifier == null ? null : exitNotifier.notice(),
                        this::deliverNow));
        groups.bind(ring);
        queues = new RingQueues(arena, packets, groups, new MessageUnpacker(deliveries, groupCounters));
        final BackgroundThread clientFiles =
                closer.add(backgroundThread("client-cleanup"), BackgroundThread::shutdownAndAwait);
        server = closer.add(
                new IpcServer(
                        waiter.clients().descriptor(),
                        CLIENTS,
                        IpcEndpoint.standard().withNames("", gatun.ipcNameSuffix()),
                        process.clientTransport(),
                        IpcServer.DEFAULT_QUEUE_LIMIT,
                        new IpcServerAdapter.Reports(),
                        clientFiles::executeDetached),
                IpcServer::close);
        final IpcServerAdapter sessions = new IpcServerAdapter(server);
        live = new LiveConfiguration(configuration, process, ring, transport, configurationReader);
        interfaces =
                new InterfaceMonitor(live::totem, new HostInterfaces(), background("interfaces"), this::setInterface);
        tokenLinger = new TokenLingerPolicy(
                gatun.tokenLinger() == GatunSettings.Switch.ON,
                ring,
                this::pollQueues,
                this::serveClients,
                () -> groupCounters.messagesQueued,
                server::events,
                live::tokenTimeoutMs,
                System::nanoTime);
        services = new ServiceManager(
                queues.commands(),
                sessions,
                configuration.keys(),
                TransportFactory.nodes(live::totem, transport),
                this,
                statistics);
        deliveries.setTarget(services);
        sessions.dispatcher(services.dispatcher());
        final FormationMonitor formation =
                new FormationMonitor(() -> ringCounters.continuousGather, transport::continuousSendFailures);
        final CpgService cpg = new CpgService();
        EngineStatistics.register(
                statistics,
                ringCounters,
                groupCounters,
                queues.commands(),
                cpg.deliveryTimes(),
                transport,
                formation,
                cycles,
                tokenLinger);
        statistics.add("stats.engine.key_fingerprint", live::keyFingerprint);
        final Agent transportStatistics = TransportFactory.statistics(statistics, transport);
        // Initialize the services' clock before any of them starts a timer.
        services.doWork(System.nanoTime());
        services.load(new CmapService(statistics));
        services.load(new CfgService());
        services.load(cpg);
        services.load(new PloadService());
        process.services().forEach(services::load);
        services.load(new QuorumService());
        final MembershipHistoryPublisher historyQuery =
                new MembershipHistoryPublisher(parameters.nodeId(), statistics, history::text);
        final MembershipHistoryExchange historyExchange = ring.exchangeHistory(historyQuery);
        historyQuery.track(configuration.keys(), historyExchange::request);
        final RingAgent ringAgent = new RingAgent(transport, ring, tokenLinger, queues);
        final Agent scheduling =
                new SchedulingMonitor(live::tokenTimeoutMs, new SchedulingMisses(statistics), logWork::executeDetached);
        final ServiceAgent serviceAgent = new ServiceAgent(server, services);
        waiter.clients().owner(CLIENTS, serviceAgent);
        waiter.setClientQueues(serviceAgent);
        final Poller network = waiter.ring();
        network.owner(RING, ringAgent);
        transport.register(network.descriptor(), (long) RING << Poller.OWNER_SHIFT, network::wake);
        final List<Agent> agents =
                new ArrayList<>(List.of(new StopAgent(), scheduling, formation, transportStatistics, historyQuery));
        agents.addAll(process.agents());
        agents.addAll(live.agents());
        agents.add(interfaces);
        agents.addAll(backgrounds);
        // Deliver twice: what the ring has read from the network, and what its own duty cycle produces.
        final Agent deliveryAgent = new DeliveryAgent(queues);
        agents.addAll(List.of(deliveryAgent, serviceAgent, ringAgent, deliveryAgent));
        final int cpus = Runtime.getRuntime().availableProcessors();
        idle = gatun.idleOn(cpus);
        if (idle != gatun.idle()) {
            LOG.warn("Ignoring gatun.idle_strategy: it needs more CPUs than the {} available to the engine", cpus);
        }
        loop = new AgentLoop(waiter, idle, cycles, agents.toArray(Agent[]::new));
    }

    private TotemParameters ringParameters() {
        return ring.parameters();
    }

    /** Adapts the engine to the protocol extensions that a newly installed ring supports. */
    private void onRingInstalled() {
        safeDelivery = ring.supports(ProtocolExtension.SAFE_DELIVERY);
        if (exitNotifier != null) {
            // A C node would log the notice as an invalid packet.
            exitNotifier.setRecipients(ring.supports(ProtocolExtension.EXIT_NOTICE) ? ring.members() : new int[0]);
        }
    }

    /**
     * Starts the ring. {@link #run} must follow on the same thread.
     *
     * @throws TransportFailedException if the network cannot be set up
     */
    public void start() {
        process.configureThread();
        backgrounds.forEach(BackgroundThread::start);
        if (exitNotifier != null) {
            exitNotifier.start();
        }
        interfaces.start(this::setInterface, System.nanoTime());
        final long nowNs = System.nanoTime();
        ring.start(nowNs);
        transport.start(tokenLinger, nowNs);
    }

    /**
     * Runs the engine on the calling thread until it shuts down.
     *
     * @return the exit status
     */
    public int run() {
        loop.run();
        return exitStatus;
    }

    /** Returns a description of why {@link #run} returned. */
    String exitReason() {
        return exitReason;
    }

    private void setInterface(final int link, final LocalInterface local) {
        transport.setInterface(link, local);
        if (exitNotifier != null && local != null) {
            exitNotifier.setInterface(link, local.index());
        }
    }

    private void deliverNow() {
        queues.drainDeliveries();
        server.wakeClients(System.nanoTime());
    }

    private void pollQueues() {
        queues.drainDeliveries();
        queues.pollCommands();
    }

    private void serveClients(final long waitNs) {
        deliverNow();
        // The policy calls again until its deadline, so a thread that spins when idle can do so here too.
        waiter.pollClients(idle == GatunSettings.Idle.BLOCK ? waitNs : 0);
        queues.pollCommands();
    }

    /**
     * Requests that the engine leave the ring and stop. Thread-safe.
     *
     * @param reason the requester, which completes the log message "Node was shut down by"
     */
    public void requestStop(final String reason) {
        stopReason = reason;
        loop.wake();
    }

    /** Returns the endpoint for in-process clients. Call before {@link #run}. */
    InProcessEndpoint inProcess() throws IpcException {
        return server.inProcess();
    }

    @Override
    public BlockingTaskExecutor background(final String name) {
        return backgroundThread(name);
    }

    private BackgroundThread backgroundThread(final String name) {
        final BackgroundThread thread = new BackgroundThread(name, waiter::wake);
        backgrounds.add(thread);
        return thread;
    }

    @Override
    public Path stateDirectory() {
        return process.stateDirectory();
    }

    @Override
    public boolean supportsSafeDelivery() {
        return safeDelivery;
    }

    @Override
    public void synchronised() {
        process.synchronised();
    }

    @Override
    public void shutDown(final int status) {
        if (!stopping) {
            stopping = true;
            exitStatus = status;
            services.stop(this::leave);
        }
    }

    private void leave() {
        ring.leave();
        loop.stop();
    }

    @Override
    public void exitNow(final int status, final String reason) {
        process.exitNow(status);
        // Reached only in an embedded engine, whose process keeps running.
        stopping = true;
        exitStatus = status;
        exitReason = reason;
        loop.stop();
    }

    @Override
    public void reload(final Consumer<Reload> whenDone) {
        live.reload(result -> {
            if (exitNotifier != null) {
                exitNotifier.reconfigure(live.totem());
            }
            whenDone.accept(result);
        });
    }

    @Override
    public void switchCrypto(final CryptoPhase phase) {
        final KeyRotation keyRotation = transport.keyRotation();
        switch (phase) {
            case HOLD -> keyRotation.hold();
            case ACTIVATE -> keyRotation.activate();
            case CLEAN_UP -> keyRotation.cleanUp();
        }
    }

    @Override
    public void flushLogs(final Runnable next) {
        process.flushLogs(next);
    }

    @Override
    public void dumpFlightData() {
        process.dumpFlightData();
    }

    @Override
    public void dumpState() {
        process.dumpState(configuration.keys(), statistics);
    }

    @Override
    public void afterDump(final Runnable next) {
        process.afterDump(next);
    }

    @Override
    public void reopenLogs(final Consumer<CsError> result) {
        process.reopenLogs(result);
    }

    /** Starts an orderly shutdown when another thread has requested one. */
    private final class StopAgent implements Agent {
        @Override
        public int doWork(final long nowNs) {
            if (stopReason == null || stopping) {
                return 0;
            }
            LOG.info(LogMarkers.NOTICE, "Node was shut down by {}", stopReason);
            shutDown(0);
            return 1;
        }
    }
}
