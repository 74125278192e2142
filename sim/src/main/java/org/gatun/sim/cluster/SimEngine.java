package org.gatun.sim.cluster;

import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.Supplier;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.TotemConfigReader;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigSource;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.runtime.ClientServer;
import org.gatun.engine.runtime.Closer;
import org.gatun.engine.runtime.Engine;
import org.gatun.engine.runtime.EngineConfiguration;
import org.gatun.engine.runtime.EngineEnvironment;
import org.gatun.engine.runtime.EngineHost;
import org.gatun.engine.runtime.OfferedExtensions;
import org.gatun.engine.runtime.loop.IoWaitStrategy;
import org.gatun.engine.runtime.loop.Poller;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.RingIdStore;
import org.gatun.engine.totem.srp.state.RingEventListener;
import org.gatun.engine.totem.srp.state.RingListener;
import org.gatun.engine.totem.srp.state.RingOptions;
import org.gatun.engine.transport.RingTransport;
import org.gatun.engine.worker.Agent;
import org.gatun.engine.worker.BlockingTaskExecutor;
import org.gatun.sim.evs.ConfigurationId;
import org.gatun.sim.evs.ProcessTrace;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.ring.RingRecorder;

/**
 * One incarnation of the production {@link Engine}, and the process, clock, threads and I/O that it sees. Not
 * thread-safe.
 */
class SimEngine implements EngineEnvironment, EngineHost, IoWaitStrategy {
    final SimTransport transport;
    final Engine engine;
    final ConfigMap keys;
    /** The exit notice, or {@code null} if the engine has none. */
    ExitNotice exitNotice;

    int[] exitNoticeRecipients = {};
    RingRecorder recorder;
    /** Whether service synchronization has completed in the current ring. */
    boolean synchronised;
    /** The {@link ClusterPlan.Revision#key} of the file that the engine has read last. */
    int keyRevision;

    private final SimHost host;
    private final ProcessTrace trace;
    private final GatunSettings gatun;
    private final Arena arena = Arena.ofConfined();
    private final Queue<Runnable> completions = new ArrayDeque<>();
    /** The configurations that the ring has installed and the services have not seen yet. */
    private final Queue<ConfigurationId> unreported = new ArrayDeque<>();

    private ConfigurationId configuration;
    private Poller.Source ringAgent;
    private boolean woken;

    /** Reads the host's {@code corosync.conf} and creates the engine, which is not started yet. */
    SimEngine(final SimHost host, final ProcessTrace trace) throws ConfigurationException, GeneralSecurityException {
        this.host = host;
        this.trace = trace;
        final ConfigSource source =
                () -> ConfigSource.ofText("corosync.conf", configurationText()).read();
        final ConfigFile file = source.read();
        final EngineConfiguration settings =
                EngineConfiguration.check(source, file, new TotemConfigReader(file, resolver()), Path.of("/"));
        gatun = settings.gatun();
        keys = settings.keys();
        trace.limits(
                settings.totem().parameters().windowSize(),
                settings.totem().parameters().maxMessages(),
                settings.totem().parameters().isMaxMessagesSet());
        transport = newTransport(settings);
        engine = new Engine(settings, this, this, new Closer());
    }

    /** Returns the text of {@code corosync.conf}. The constructor calls this and all methods of the environment. */
    String configurationText() {
        keyRevision = host.cluster.revision().key();
        return host.cluster.plan().configuration(host.id, host.cluster.revision());
    }

    SimTransport newTransport(final EngineConfiguration settings) throws GeneralSecurityException {
        return host.cluster.plan().isKnet() ? new SimKnet(host, settings, arena) : new PlainTransport(host);
    }

    /** Returns the last configuration that the services have seen, or {@code null} before the first one. */
    ConfigurationId configuration() {
        return configuration;
    }

    /** Runs the completion of background work in the first duty cycle at or after a time on the cluster's clock. */
    void complete(final long dueNs, final Runnable completion) {
        host.cluster.at(dueNs, () -> {
            completions.add(completion);
            wake();
        });
    }

    @Override
    public long nanoTime() {
        return host.clock.local(host.nowNs());
    }

    @Override
    public RingTransport transport() {
        return transport;
    }

    @Override
    public ClientServer clients() {
        return host.server;
    }

    @Override
    public IoWaitStrategy waiter() {
        return this;
    }

    @Override
    public void register(final Poller.Source agent) {
        ringAgent = agent;
    }

    @Override
    public BlockingTaskExecutor background(final String name) {
        return new BlockingTaskExecutor() {
            private long dueNs;

            @Override
            public void execute(final Supplier<Runnable> work, final Runnable whenFailed) {
                dueNs = Math.max(dueNs, host.backgroundDueNs());
                complete(dueNs, () -> work.get().run());
            }
        };
    }

    @Override
    public List<Agent> agents(final Supplier<TotemSettings> effective, final StatisticsMap statistics) {
        return List.of(_ -> {
            final int count = completions.size();
            for (int i = 0; i < count; i++) {
                completions.remove().run();
            }
            return count;
        });
    }

    @Override
    public RingOptions ringOptions() {
        final Set<ProtocolExtension> capabilities = switch (host.kind) {
            case GATUN, GATUN_TIMEOUT -> OfferedExtensions.offered(gatun, transport.control());
            case C_RULES -> EnumSet.of(ProtocolExtension.SAFE_DELIVERY);
            case C_STAND_IN -> EnumSet.noneOf(ProtocolExtension.class);
        };
        final byte[] secret = new byte[ExitNotice.SECRET_LENGTH];
        host.random.nextBytes(secret);
        exitNotice = capabilities.contains(ProtocolExtension.EXIT_NOTICE) ? new ExitNotice(secret) : null;
        return new RingOptions(
                arena,
                limit -> host.random.nextInt(limit + 1),
                host.cluster.plan()::firstSeqOf,
                host.cluster.plan().smallRingMax,
                transport.control(),
                capabilities,
                exitNotice);
    }

    @Override
    public void setExitNoticeRecipients(final int[] nodeIds) {
        exitNoticeRecipients = nodeIds;
    }

    @Override
    public RingListener observeRing(final RingListener groups) {
        recorder = new RingRecorder(groups, trace, host.id, transport.control(), (id, members) -> {
            unreported.add(id);
            host.cluster.onInstalled(host, id, members);
        });
        return recorder;
    }

    @Override
    public RingEventListener observeEvents(final RingEventListener log) {
        return host.cluster
                .coverage()
                .log(log, trace, state -> host.cluster.observer.entered(host.nowNs(), host.id, state));
    }

    @Override
    public void onConfigurationChange(final boolean transitional) {
        synchronised = false;
        // The first transitional configuration is not recorded.
        if (!transitional || configuration != null) {
            configuration = unreported.remove();
        }
    }

    /** Serves the clients and then the sockets, in the daemon's order. The host has already slept. */
    @Override
    public int poll(final long timeoutNs) {
        host.clients.serveRequests();
        if (!transport.isReadable()) {
            return 0;
        }
        ringAgent.onReady(0, 0, nanoTime());
        return 1;
    }

    @Override
    public long waitEndNs() {
        return nanoTime();
    }

    @Override
    public boolean takeWakeUp() {
        final boolean result = woken;
        woken = false;
        return result;
    }

    @Override
    public void wake() {
        woken = true;
        host.wake();
    }

    @Override
    public void close() {
        arena.close();
    }

    @Override
    public Path stateDirectory() {
        return null;
    }

    @Override
    public RingIdStore ringIds(final int nodeId, final Closer closer) {
        return host.disk;
    }

    @Override
    public HostResolver resolver() {
        return new SimHostNames(host.id);
    }

    @Override
    public void synchronised() {
        synchronised = true;
        if (host.server == host.clients) {
            host.clients.wake();
        }
    }

    @Override
    public void exitNow(final int exitStatus) {
        if (host.server == host.clients) {
            throw new AssertionError("node " + host.id + " exited unexpectedly: status=" + exitStatus);
        }
    }
}
