package org.gatun.engine.runtime;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.TotemConfigReader;
import org.gatun.engine.config.model.SystemSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.model.TransportKind;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigSource;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.log.Loggers;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.server.InProcessEndpoint;
import org.gatun.ipc.transport.IpcTransportType;
import org.slf4j.Logger;

/** An engine that runs on its own threads inside an application's process. Thread-safe. */
public final class EmbeddedEngine implements AutoCloseable {
    private static final Logger LOG = Loggers.get("MAIN");

    private final int nodeId;
    private final Thread thread;
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private final CompletableFuture<Void> terminated = new CompletableFuture<>();
    // The engine's thread sets these two before it completes "started".
    private Engine engine;
    private InProcessEndpoint endpoint;

    /** Hosts the engine in the application's process, whose signals, scheduling and limits it leaves alone. */
    private record EmbeddedHost(
            Path stateDirectory, IpcTransportType clientTransport, HostResolver resolver, boolean followsPeers)
            implements EngineHost {}

    private EmbeddedEngine(final EngineConfiguration configuration, final EngineHost process) {
        nodeId = configuration.totem().localNode().nodeId();
        thread = Thread.ofPlatform()
                .name("gatun-engine-" + Integer.toUnsignedString(nodeId))
                .daemon()
                .unstarted(() -> run(configuration, process));
    }

    /**
     * Starts an engine, without waiting for its ring to form.
     *
     * @param nodeId the local node's id, or 0 to find it by this host's names and addresses
     * @param keepsState whether to use the configured state directory, like a daemon
     * @param servesLocalClients whether other local processes may connect
     * @throws ConfigurationException if the configuration is invalid
     * @throws org.gatun.engine.service.ServiceStartException if another engine owns the socket of a service
     * @throws org.gatun.engine.transport.TransportFailedException if the network cannot be set up
     * @throws IpcException if no file descriptor is available
     */
    public static EmbeddedEngine start(
            final ConfigSource source,
            final HostResolver host,
            final int nodeId,
            final boolean keepsState,
            final boolean servesLocalClients)
            throws ConfigurationException, IpcException {
        final ConfigFile file = source.read();
        final EngineConfiguration configuration = EngineConfiguration.check(
                source,
                file,
                TotemConfigReader.forEmbeddedEngine(file, host, nodeId),
                SystemSettings.DEFAULT_STATE_DIRECTORY);
        final TotemSettings totem = configuration.totem();
        final EngineHost process = new EmbeddedHost(
                keepsState ? configuration.system().stateDirectory() : null,
                servesLocalClients ? configuration.system().ipcType() : IpcTransportType.IN_PROCESS,
                host,
                totem.transport() == TransportKind.KNET && configuration.gatun().usesJavaKnet(totem.links()));
        final EmbeddedEngine embedded = new EmbeddedEngine(configuration, process);
        embedded.thread.start();
        try {
            // Wait uninterruptibly: returning early would leak a running engine.
            embedded.started.join();
            return embedded;
        } catch (final CompletionException e) {
            switch (e.getCause()) {
                case final IpcException cause -> throw cause;
                case final RuntimeException cause -> throw cause;
                default -> throw new IllegalStateException("the engine cannot start", e.getCause());
            }
        }
    }

    /** The body of the engine thread: creates, runs and closes the engine. */
    private void run(final EngineConfiguration configuration, final EngineHost process) {
        try (Closer closer = new Closer()) {
            final SystemEnvironment environment = new SystemEnvironment(configuration, process, closer);
            engine = new Engine(configuration, process, environment, closer);
            endpoint = environment.inProcess();
            engine.start();
            started.complete(null);
            if (engine.run() != 0) {
                throw new IllegalStateException("the engine was stopped: " + engine.exitReason());
            }
        } catch (final IpcException | RuntimeException | Error e) {
            if (!started.completeExceptionally(e)) {
                LOG.error("The embedded engine of node {} has terminated", Integer.toUnsignedString(nodeId), e);
                terminated.completeExceptionally(e);
            }
            return;
        }
        terminated.complete(null);
    }

    /** Returns the local node id, unsigned. */
    public int nodeId() {
        return nodeId;
    }

    /** Returns the endpoint for in-process clients. */
    public InProcessEndpoint endpoint() {
        return endpoint;
    }

    /**
     * Returns a future that completes when the engine has stopped and released its resources. It completes
     * exceptionally if the engine failed or was terminated without leaving the ring.
     */
    public CompletableFuture<Void> terminated() {
        return terminated.copy();
    }

    /** Leaves the ring and waits until all resources are released. Further calls only wait. */
    @Override
    public void close() {
        engine.requestStop("the host application");
        boolean isInterrupted = false;
        while (thread.isAlive() && thread != Thread.currentThread()) {
            try {
                thread.join();
            } catch (final InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
