package org.gatun.engine.runtime;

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
import org.gatun.ipc.IpcException;
import org.gatun.ipc.server.InProcessEndpoint;
import org.gatun.ipc.transport.IpcTransportType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An engine that runs on its own threads inside an application's process. Thread-safe. */
public final class EmbeddedEngine implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");

    private final int nodeId;
    private final EngineRunner runner;
    private final Thread thread;
    private final Engine engine;
    private final InProcessEndpoint endpoint;

    private EmbeddedEngine(
            final int nodeId,
            final EngineRunner runner,
            final Thread thread,
            final Engine engine,
            final InProcessEndpoint endpoint) {
        this.nodeId = nodeId;
        this.runner = runner;
        this.thread = thread;
        this.engine = engine;
        this.endpoint = endpoint;
    }

    /**
     * Starts an engine, without waiting for its ring to form.
     *
     * @param nodeId the local node's id, or 0 to find it by this host's names and addresses
     * @param keepsState whether to use the configured state directory, like a daemon
     * @param servesLocalClients whether other local processes may connect
     * @throws ConfigurationException if the configuration is invalid
     * @throws ServiceStartException if a service cannot start because another engine owns its socket
     * @throws TransportFailedException if the network cannot be set up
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
        final EngineRunner runner = new EngineRunner(
                configuration,
                new EmbeddedHost(
                        keepsState ? configuration.system().stateDirectory() : null,
                        servesLocalClients ? configuration.system().ipcType() : IpcTransportType.IN_PROCESS,
                        host,
                        totem.transport() == TransportKind.KNET
                                && configuration.gatun().usesJavaKnet(totem.links())));
        final int self = totem.localNode().nodeId();
        final Thread thread = Thread.ofPlatform()
                .name("gatun-engine-" + Integer.toUnsignedString(self))
                .daemon()
                .start(runner);
        final Started started = runner.awaitStart();
        return new EmbeddedEngine(self, runner, thread, started.engine(), started.endpoint());
    }

    private record Started(Engine engine, InProcessEndpoint endpoint) {}

    /** The body of the engine thread: creates, runs and closes the engine. */
    private static final class EngineRunner implements Runnable {
        private final EngineConfiguration configuration;
        private final EngineHost process;
        private final CompletableFuture<Started> started = new CompletableFuture<>();
        private final CompletableFuture<Void> terminated = new CompletableFuture<>();

        EngineRunner(final EngineConfiguration configuration, final EngineHost process) {
            this.configuration = configuration;
            this.process = process;
        }

        @Override
        public void run() {
            Throwable failure = null;
            try (Closer closer = new Closer()) {
                final SystemEnvironment environment = new SystemEnvironment(configuration, process, closer);
                final Engine engine = new Engine(configuration, process, environment, closer);
                final InProcessEndpoint endpoint = environment.inProcess();
                engine.start();
                started.complete(new Started(engine, endpoint));
                final int status = engine.run();
                if (status != 0) {
                    failure = new IllegalStateException("the engine was stopped: " + engine.exitReason());
                }
            } catch (final IpcException | RuntimeException | Error e) {
                failure = e;
            }
            if (failure == null) {
                terminated.complete(null);
            } else if (!started.completeExceptionally(failure)) {
                LOG.error(
                        "The embedded engine of node {} has terminated",
                        Integer.toUnsignedString(
                                configuration.totem().localNode().nodeId()),
                        failure);
                terminated.completeExceptionally(failure);
            }
        }

        /** Waits uninterruptibly for startup; returning early would leak a running engine. */
        Started awaitStart() throws IpcException {
            try {
                return started.join();
            } catch (final CompletionException e) {
                switch (e.getCause()) {
                    case final IpcException cause -> throw cause;
                    case final RuntimeException cause -> throw cause;
                    default -> throw new IllegalStateException("the engine cannot start", e.getCause());
                }
            }
        }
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
        return runner.terminated.copy();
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
