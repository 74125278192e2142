package org.gatun.engine.runtime;

import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.model.TransportKind;
import org.gatun.engine.runtime.loop.IoWaitStrategy;
import org.gatun.engine.runtime.loop.Poller;
import org.gatun.engine.runtime.stats.SchedulingMonitor;
import org.gatun.engine.service.stats.SchedulingMisses;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.srp.state.RingOptions;
import org.gatun.engine.transport.LocalInterface;
import org.gatun.engine.transport.RingTransport;
import org.gatun.engine.transport.knet.host.KnetTransport;
import org.gatun.engine.transport.libknet.LibknetTransport;
import org.gatun.engine.transport.udp.SocketTransport;
import org.gatun.engine.worker.Agent;
import org.gatun.engine.worker.WorkerThread;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.server.InProcessEndpoint;
import org.gatun.ipc.server.IpcServer;

/** The environment of an engine on a real host: epoll, sockets, threads and the system's clock. Not thread-safe. */
final class SystemEnvironment implements EngineEnvironment {

    private final Arena arena;
    private final Poller waiter;
    private final List<WorkerThread> backgrounds = new ArrayList<>();
    private final WorkerThread logWork;
    private final RingTransport transport;
    private final Set<ProtocolExtension> capabilities;
    /** Announces the exit of this process to the other nodes; {@code null} if this engine sends no exit notice. */
    private final ExitNotifier exitNotifier;

    private final IpcServer server;
    private final IpcServerAdapter clients;
    private InterfaceMonitor interfaces;

    /**
     * Creates the environment.
     *
     * @param closer collects its resources, even if this constructor throws
     */
    SystemEnvironment(final EngineConfiguration configuration, final EngineHost process, final Closer closer) {
        final GatunSettings gatun = configuration.gatun();
        arena = closer.add(Arena.ofShared(), Arena::close);
        waiter = closer.add(new Poller(), Poller::close);
        // Register the background threads early, so that they are closed after the services that use them.
        closer.add(backgrounds, all -> all.forEach(WorkerThread::shutdown));
        logWork = background("log-work");
        process.initialize(logWork, this::background);
        transport = closer.add(createTransport(configuration), RingTransport::close);
        capabilities = OfferedExtensions.offered(gatun, transport);
        exitNotifier = capabilities.contains(ProtocolExtension.EXIT_NOTICE)
                ? ExitNotifier.create(configuration.totem(), transport.knetLinks())
                : null;
        if (!process.exitsWithEngine()) {
            // A daemon has a lock file, but nothing else keeps a program from being started twice.
            transport.requireOwnAddress();
            if (exitNotifier != null) {
                closer.add(exitNotifier, ExitNotifier::cancel);
            }
        }
        final WorkerThread clientFiles = closer.add(background("client-cleanup"), WorkerThread::shutdownAndAwait);
        final IpcServerAdapter.Reports reports = new IpcServerAdapter.Reports();
        server = closer.add(
                new IpcServer(
                        waiter.descriptor(),
                        Poller.CLIENTS,
                        IpcEndpoint.standard().withNames("", gatun.ipcNameSuffix()),
                        process.clientTransport(),
                        IpcServer.DEFAULT_QUEUE_LIMIT,
                        reports,
                        clientFiles::executeDetached),
                IpcServer::close);
        clients = new IpcServerAdapter(server, reports);
        waiter.setClients(clients);
    }

    private static RingTransport createTransport(final EngineConfiguration configuration) {
        final TotemSettings totem = configuration.totem();
        final GatunSettings gatun = configuration.gatun();
        if (totem.transport() != TransportKind.KNET) {
            return SocketTransport.create(totem);
        }
        return gatun.usesJavaKnet(totem.links())
                ? new KnetTransport(totem, gatun.crypto(), gatun.sessions())
                : new LibknetTransport(totem, configuration.system().allowKnetHandleFallback());
    }

    /** Returns the endpoint for in-process clients. Call before the engine runs. */
    InProcessEndpoint inProcess() throws IpcException {
        return server.inProcess();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public RingTransport transport() {
        return transport;
    }

    @Override
    public ClientServer clients() {
        return clients;
    }

    @Override
    public IoWaitStrategy waiter() {
        return waiter;
    }

    @Override
    public void register(final Poller.Source ring) {
        waiter.setNetwork(ring);
        transport.register(waiter.descriptor(), (long) Poller.NETWORK << Poller.OWNER_SHIFT, waiter::wake);
    }

    @Override
    public WorkerThread background(final String name) {
        final WorkerThread thread = new WorkerThread(name);
        thread.setWake(waiter::wake);
        backgrounds.add(thread);
        return thread;
    }

    @Override
    public RingOptions ringOptions() {
        return new RingOptions(
                arena,
                limit -> ThreadLocalRandom.current().nextInt(limit + 1),
                _ -> 0,
                RingOptions.SMALL_RING_MAX,
                transport,
                capabilities,
                exitNotifier == null ? null : exitNotifier.notice());
    }

    @Override
    public List<Agent> agents(final Supplier<TotemSettings> effective, final StatisticsMap statistics) {
        interfaces =
                new InterfaceMonitor(effective, new HostInterfaces(), background("interfaces"), this::setInterface);
        final Agent scheduling = new SchedulingMonitor(
                () -> effective.get().parameters().token(), new SchedulingMisses(statistics), logWork::executeDetached);
        final List<Agent> agents = new ArrayList<>(List.of(scheduling, interfaces));
        agents.addAll(backgrounds);
        return agents;
    }

    @Override
    public void setExitNoticeRecipients(final int[] nodeIds) {
        if (exitNotifier != null) {
            exitNotifier.setRecipients(nodeIds);
        }
    }

    @Override
    public void start() {
        backgrounds.forEach(WorkerThread::start);
        if (exitNotifier != null) {
            exitNotifier.start();
        }
        interfaces.start(System.nanoTime());
    }

    @Override
    public void onReload(final TotemSettings effective) {
        if (exitNotifier != null) {
            exitNotifier.reconfigure(effective);
        }
    }

    private void setInterface(final int link, final LocalInterface local) {
        transport.setInterface(link, local);
        if (exitNotifier != null && local != null) {
            exitNotifier.setInterface(link, local.index());
        }
    }
}
