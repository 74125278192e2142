package org.gatun.engine.runtime;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.gatun.engine.config.ReloadRules;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.config.model.KnetLink;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.journal.JournalFile;
import org.gatun.engine.journal.VoteCount;
import org.gatun.engine.log.LogMarkers;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.runtime.journal.JournalRecorder;
import org.gatun.engine.runtime.journal.JournalWriter;
import org.gatun.engine.runtime.loop.AgentLoop;
import org.gatun.engine.runtime.loop.DutyCycleTracker;
import org.gatun.engine.runtime.loop.PeriodicAgent;
import org.gatun.engine.runtime.stats.EngineStatistics;
import org.gatun.engine.runtime.stats.FormationMonitor;
import org.gatun.engine.runtime.stats.KnetStatistics;
import org.gatun.engine.runtime.stats.ReportPublisher;
import org.gatun.engine.runtime.stats.RingEventLogger;
import org.gatun.engine.service.EngineControl;
import org.gatun.engine.service.GroupRate;
import org.gatun.engine.service.HealthReport;
import org.gatun.engine.service.LogControl;
import org.gatun.engine.service.MemberReport;
import org.gatun.engine.service.ServiceManager;
import org.gatun.engine.service.cfg.CfgService;
import org.gatun.engine.service.cmap.CmapService;
import org.gatun.engine.service.cpg.CpgService;
import org.gatun.engine.service.pload.PloadService;
import org.gatun.engine.service.quorum.QuorumService;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.service.votequorum.QdeviceSocket;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.RingProgress;
import org.gatun.engine.totem.pg.GroupLayer;
import org.gatun.engine.totem.srp.SingleRing;
import org.gatun.engine.totem.srp.state.RingCounters;
import org.gatun.engine.totem.srp.state.RingOptions;
import org.gatun.engine.totem.srp.stats.MissedMessages;
import org.gatun.engine.transport.KeyRotation;
import org.gatun.engine.transport.KnetLinkStatusSource;
import org.gatun.engine.transport.RingTransport;
import org.gatun.engine.transport.TransportFailedException;
import org.gatun.engine.worker.Agent;
import org.gatun.engine.worker.BlockingTaskExecutor;
import org.gatun.engine.worker.WorkerThread;
import org.slf4j.Logger;

/**
 * Wires together all components of one running engine. The thread that calls {@link #start} and {@link #run} runs
 * both the ring and the services. {@link #requestStop} may be called from any thread.
 */
public final class Engine implements EngineControl {
    private static final Logger LOG = Loggers.get("MAIN");
    /** How long an abrupt exit waits for the journal, while the other members wait for this node. */
    private static final long JOURNAL_WAIT_MS = 500;

    private final EngineHost process;
    private final EngineEnvironment environment;
    private final RingTransport transport;
    private final SingleRing ring;
    private final JournalRecorder journal;

    private final ServiceManager services;
    private final CpgService cpg;
    private final StatisticsMap statistics = new StatisticsMap();
    private final LiveConfiguration live;
    private final ArbiterMonitor arbiter = new ArbiterMonitor();

    private final AgentLoop loop;
    /** The reason for a requested stop, for the log; {@code null} until one is requested. */
    private volatile String stopReason;

    /** Whether all members of the last installed ring support safe delivery. */
    private boolean safeDelivery;

    private boolean stopping;
    private int exitStatus;
    private String exitReason = "see its log for the reason";

    /**
     * Creates an engine on the operating system's clock, sockets and threads.
     *
     * @param closer collects the engine's resources; the caller closes it after {@link #run}, or if this constructor
     *     throws
     */
    public Engine(final EngineConfiguration configuration, final EngineHost process, final Closer closer) {
        this(configuration, process, new SystemEnvironment(configuration, process, closer), closer);
    }

    /** Creates an engine in the given environment. See {@link #Engine(EngineConfiguration, EngineHost, Closer)}. */
    public Engine(
            final EngineConfiguration configuration,
            final EngineHost process,
            final EngineEnvironment environment,
            final Closer closer) {
        this.environment = environment;
        this.process = process;
        final TotemParameters parameters = configuration.totem().parameters();
        final GatunSettings gatun = configuration.gatun();
        final RingOptions options = environment.ringOptions();
        cpg = new CpgService(options.exitNotice());
        transport = environment.transport();
        final ClientServer clients = environment.clients();
        final RingCounters ringCounters = new RingCounters();
        final BlockingTaskExecutor configurationReader = background("configuration");
        final DutyCycleTracker cycles = new DutyCycleTracker(ringCounters);
        journal = new JournalRecorder(
                transport.knetLinks(),
                ringCounters.stalls,
                this::ringParameters,
                environment::nanoTime,
                System::currentTimeMillis);
        journal.onNodes(configuration.totem().nodes());
        final RingEventLogger ringLog =
                new RingEventLogger(this::ringParameters, journal, this::onRingInstalled, cpg::onExitNotice);

        final GroupLayer groups = new GroupLayer(options.arena(), parameters.nodeId(), parameters.netMtu());
        final DeliveryQueue deliveries = new DeliveryQueue(groups, clients, environment::onConfigurationChange);
        ring = new SingleRing(
                parameters,
                transport,
                process.ringIds(parameters.nodeId(), closer),
                environment.observeRing(deliveries),
                ringCounters,
                environment.observeEvents(ringLog),
                options);
        final CmapService cmap = new CmapService(statistics);
        live = new LiveConfiguration(
                configuration,
                process,
                ring,
                transport,
                configurationReader,
                cmap::setSummary,
                this::reloadConditions,
                journal);

        services = new ServiceManager(
                groups,
                clients,
                configuration.keys(),
                new NodelistDirectory(live::totem, transport.knetLinks()),
                this,
                statistics,
                environment::nanoTime);
        groups.bind(ring, services, ringCounters);
        clients.setDispatcher(services.dispatcher());
        final FormationMonitor formation =
                new FormationMonitor(() -> ringCounters.continuousGather, transport::continuousSendFailures);
        new EngineStatistics(statistics)
                .register(ringCounters, groups, cpg.deliveryTimes(), transport, formation, cycles);
        statistics.add("stats.engine.key_fingerprint", live::keyFingerprint);
        statistics.add("stats.engine.crypto_change_pending", live::cryptoChangePending);
        statistics.add(
                "stats.engine.dlm_node",
                () -> ConfigValue.ofString(Integer.toUnsignedString(cpg.firstNodeIn(ReloadRules.DLM_GROUP))));
        statistics.add(HealthReport.SLOW_CLIENT, () -> ConfigValue.ofString(clients.slowClient()));
        statistics.add("stats.engine.resolved_names", live::resolvedNames);
        final KnetLinkStatusSource links = transport.knetLinks();
        final Agent transportStatistics = links == null ? nowNs -> 0 : new KnetStatistics(statistics, links);
        services.load(cmap);
        services.load(new CfgService());
        services.load(cpg);
        services.load(new PloadService());
        process.services().forEach(services::load);
        services.load(new QuorumService());
        statistics.add(GroupRate.KEY, () -> ConfigValue.ofString(StatisticsMap.join(cpg.rates())));
        final int nodeId = parameters.nodeId();
        final Runnable wake = environment.waiter()::wake;
        final ReportPublisher journalQuery =
                new ReportPublisher(MemberReport.JOURNAL, nodeId, statistics, journal::text, wake);
        journalQuery.track(configuration.keys(), ring.exchangeJournal(journalQuery)::request);
        final RingAgent ringAgent = new RingAgent(transport, ring, deliveries, groups, services.timers(), clients);
        environment.register(ringAgent);
        final List<Agent> housekeeping =
                new ArrayList<>(List.of(new StopAgent(), formation.agent(), transportStatistics, journalQuery));
        housekeeping.add(publishHealth(configuration.keys(), nodeId, wake));
        if (links != null) {
            final ReportPublisher linksQuery = new ReportPublisher(
                    MemberReport.LINKS, nodeId, statistics, () -> KnetStatistics.report(links, nodeId), wake);
            linksQuery.track(configuration.keys(), ring.exchangeLinks(linksQuery)::request);
            housekeeping.add(linksQuery);
        }
        if (process.stateDirectory() != null) {
            final WorkerThread disk = closer.add(new WorkerThread("journal"), WorkerThread::shutdownAndAwait);
            disk.setWake(wake);
            housekeeping.add(disk);
            journal.persistWith(
                    new JournalWriter(new JournalFile(process.stateDirectory(), nodeId), disk, System::nanoTime));
        }
        housekeeping.add(journal);
        housekeeping.add(new PeriodicAgent(
                MissedMessages.PERIOD_NS, () -> ringCounters.missed.endPeriod(ring.ringId(), ring.members())));
        if (process.isDaemon()) {
            final BlockingTaskExecutor queries = background("arbiter-monitor");
            housekeeping.add(new PeriodicAgent(
                    ArbiterMonitor.INTERVAL_NS,
                    () -> arbiter.poll(pid -> QdeviceSocket.connection(pid, () -> {}), queries)));
        }
        housekeeping.addAll(process.agents());
        housekeeping.addAll(live.agents(this::background));
        housekeeping.addAll(environment.agents(live::totem, statistics));
        // Last, because it also reads the transport's deadline, which the others may change.
        housekeeping.add(ringAgent::maintainTransport);
        final int cpus = Runtime.getRuntime().availableProcessors();
        final GatunSettings.Idle idle = gatun.idleOn(cpus);
        if (idle != gatun.idle()) {
            LOG.warn("Ignoring gatun.idle_strategy: it needs more CPUs than the {} available to the engine", cpus);
        }
        loop = new AgentLoop(environment.waiter(), idle, cycles, ringAgent, housekeeping);
    }

    private Agent publishHealth(final ConfigMap keys, final int nodeId, final Runnable wake) {
        final Supplier<RingProgress> progress = () -> ring.progress(environment.nanoTime());
        statistics.add(HealthReport.LAG, () -> ConfigValue.ofU64(progress.get().lagMs()));
        statistics.add(HealthReport.OBSTACLE, () -> {
            final RingProgress now = progress.get();
            final boolean isRecovering = now.obstacle() == RingProgress.Obstacle.RECOVERY;
            final String recovery = isRecovering ? " " + now.recovered() + ' ' + now.unrecovered() : "";
            return ConfigValue.ofString(now.obstacle() + " " + Integer.toUnsignedString(now.nodeId()) + recovery);
        });
        final ConfigValue version = ConfigValue.ofString(Installation.runningVersion());
        statistics.add(HealthReport.VERSION, () -> version);
        statistics.add(HealthReport.ARBITER, () -> ConfigValue.ofString(arbiter.connection()));
        statistics.add(HealthReport.JOURNAL_FAILURE, () -> ConfigValue.ofString(journal.problem()));
        final ReportPublisher query = new ReportPublisher(
                MemberReport.HEALTH, nodeId, statistics, () -> HealthReport.of(statistics, keys), wake);
        query.track(keys, ring.exchangeHealth(query)::request);
        return query;
    }

    private TotemParameters ringParameters() {
        return ring.parameters();
    }

    private ReloadRules.Conditions reloadConditions() {
        final KnetLinkStatusSource links = transport.knetLinks();
        final Map<Integer, List<Integer>> members = new HashMap<>();
        for (final int id : ring.members()) {
            members.put(
                    id,
                    ReloadRules.Conditions.links(
                            link -> links != null && links.statistic(new KnetLink(id, link), "connected") != 0));
        }
        return new ReloadRules.Conditions(
                members, safeDelivery, transport.addressChangeObstacle(), cpg.firstNodeIn(ReloadRules.DLM_GROUP));
    }

    /** Adapts the engine to the protocol extensions that a newly installed ring supports. */
    private void onRingInstalled() {
        safeDelivery = ring.supports(ProtocolExtension.SAFE_DELIVERY);
        services.setEagerSynchronisation(ring.supports(ProtocolExtension.FAST_FORMATION));
        // A C node would log the notice as an invalid packet.
        environment.setExitNoticeRecipients(ring.supports(ProtocolExtension.EXIT_NOTICE) ? ring.members() : new int[0]);
    }

    /**
     * Starts the ring. {@link #run} must follow on the same thread.
     *
     * @throws TransportFailedException if the network cannot be set up
     */
    public void start() {
        try {
            process.configureThread();
            process.lockCode();
            environment.start();
            final long nowNs = environment.nanoTime();
            ring.start(nowNs);
            transport.start(ring, nowNs);
            // libknet has loaded its plugins. The first call has done the slow part before the ring's timers run.
            process.lockCode();
        } catch (final RuntimeException | Error e) {
            recordFailure(e);
            throw e;
        }
    }

    /**
     * Runs the engine on the calling thread until it shuts down.
     *
     * @return the exit status
     */
    public int run() {
        try {
            loop.run();
        } catch (final RuntimeException | Error e) {
            recordFailure(e);
            throw e;
        }
        return exitStatus;
    }

    private void recordFailure(final Throwable e) {
        recordExit(
                e instanceof TransportFailedException ? "transport error: " + e.getMessage() : "internal error: " + e);
    }

    /** Records in the journal why the engine is about to exit without leaving the ring. Blocks briefly. Thread-safe. */
    public void recordExit(final String reason) {
        journal.onExit(reason, JOURNAL_WAIT_MS);
    }

    @Override
    public void expectExit(final int nodeId, final String reason) {
        journal.expectExit(nodeId, reason);
    }

    @Override
    public void votesCounted(final VoteCount count) {
        journal.onVotes(count);
        arbiter.onDeviceState(count.device());
    }

    /** Returns a description of why {@link #run} returned. */
    String exitReason() {
        return exitReason;
    }

    /** Returns the event loop, for an environment that runs its duty cycles one by one instead of calling {@link #run}. */
    public AgentLoop loop() {
        return loop;
    }

    /** Returns the ring. It is confined to the ring thread. */
    public SingleRing ring() {
        return ring;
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

    @Override
    public BlockingTaskExecutor background(final String name) {
        return environment.background(name);
    }

    @Override
    public Path stateDirectory() {
        return process.stateDirectory();
    }

    @Override
    public int tokenTimeoutMs() {
        return live.tokenTimeoutMs();
    }

    @Override
    public boolean isEvicted() {
        return ring.isEvicted();
    }

    @Override
    public boolean supportsSafeDelivery() {
        return safeDelivery;
    }

    @Override
    public void synchronised() {
        journal.onSynchronised();
        process.synchronised();
        loop.wake();
    }

    @Override
    public void shutDown(final int status, final String reason) {
        if (!stopping) {
            stopping = true;
            exitStatus = status;
            exitReason = reason;
            services.stop(this::leave);
        }
    }

    private void leave() {
        journal.onExit(exitReason, 0);
        ring.leave();
        loop.stop();
    }

    @Override
    public void exitNow(final int status, final String reason) {
        recordExit(reason);
        process.exitNow(status);
        // Reached only in an embedded engine, whose process keeps running.
        stopping = true;
        exitStatus = status;
        exitReason = reason;
        loop.stop();
    }

    @Override
    public void reload(final Consumer<Reload> whenDone) {
        live.reload(environment.nanoTime(), result -> {
            environment.onReload(live.totem());
            whenDone.accept(result);
        });
    }

    @Override
    public int[] successors() {
        return live.successors();
    }

    @Override
    public String incompleteAddressChange() {
        return live.incompleteAddressChange(statistics);
    }

    @Override
    public void onQuorumDeviceStart(final int pid) {
        arbiter.onDeviceStart(pid);
        live.onQuorumDeviceStart();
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
    public LogControl logs() {
        return process.logs();
    }

    /** Starts an orderly shutdown when another thread has requested one. */
    private final class StopAgent implements Agent {
        @Override
        public int doWork(final long nowNs) {
            if (stopReason == null || stopping) {
                return 0;
            }
            LOG.info(LogMarkers.NOTICE, "Node was shut down by {}", stopReason);
            shutDown(0, "shut down by " + stopReason);
            return 1;
        }
    }
}
