package org.gatun.engine.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.gatun.engine.config.ConfigFile;
import org.gatun.engine.config.ConfigSource;
import org.gatun.engine.config.ConfigurationException;
import org.gatun.engine.config.HostNames;
import org.gatun.engine.config.TotemReader;
import org.gatun.engine.service.ServiceStartException;
import org.gatun.engine.transport.TransportFailedException;
import org.gatun.ipc.InProcessEndpoint;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.Transport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An engine on threads of its own in the process of a program. Any thread. */
public final class EmbeddedEngine implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");

    private final int nodeId;
    private final Life life;
    private final Thread thread;
    private final Engine engine;
    private final InProcessEndpoint endpoint;

    private EmbeddedEngine(final int nodeId, final Life life, final Thread thread, final Engine engine,
        final InProcessEndpoint endpoint) {
        this.nodeId = nodeId;
        this.life = life;
        this.thread = thread;
        this.engine = engine;
        this.endpoint = endpoint;
    }

    /**
     * Starts one; its ring is still to form.
     *
     * @param nodeId which node of the configuration it is, 0 = the one that has a name or an address of this host
     * @param keepsState whether the configuration's state directory is used, as by a daemon
     * @param servesPrograms whether other programs of this host may connect, too
     * @throws ConfigurationException if the configuration cannot be used
     * @throws ServiceStartException if a service cannot start, as another engine has its socket
     * @throws TransportFailedException if the network cannot be used
     * @throws IpcException if there is no descriptor left
     */
    public static EmbeddedEngine start(final ConfigSource source, final int nodeId, final boolean keepsState,
        final boolean servesPrograms)
        throws ConfigurationException, IpcException {
        final ConfigFile file = source.read();
        final HostNames host = HostNames.ofSystem();
        final EngineConfiguration configuration =
            EngineConfiguration.check(source, file, nodeId == 0 ? new TotemReader(file, host)
            : new TotemReader(file, host, nodeId));
        final Life life =
            new Life(configuration, new ProgramProcess(keepsState ? configuration.system().stateDirectory() : null,
            servesPrograms ? EngineProcess.transport(configuration.system()) : Transport.IN_PROCESS));
        final int self = configuration.totem().localNode().nodeId();
        final Thread thread =
            Thread.ofPlatform().name("gatun-engine-" + Integer.toUnsignedString(self)).daemon().start(life);
        final Started started = life.awaitStart();
        return new EmbeddedEngine(self, life, thread, started.engine(), started.endpoint());
    }

    private record Started(Engine engine, InProcessEndpoint endpoint) {
    }

    /** What the engine's thread does, from the making of the engine to its end. */
    private static final class Life implements Runnable {
        private final EngineConfiguration configuration;
        private final EngineProcess process;
        private final CompletableFuture<Started> started = new CompletableFuture<>();
        private final CompletableFuture<Void> ended = new CompletableFuture<>();

        Life(final EngineConfiguration configuration, final EngineProcess process) {
            this.configuration = configuration;
            this.process = process;
        }

        @Override
        public void run() {
            Throwable failure = null;
            try (Releases releases = new Releases()) {
                final Engine engine = new Engine(configuration, process, releases);
                final InProcessEndpoint endpoint = engine.inProcess();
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
                ended.complete(null);
            } else if (!started.completeExceptionally(failure)) {
                LOG.error("The embedded engine of node {} has terminated",
                    Integer.toUnsignedString(configuration.totem().localNode().nodeId()), failure);
                ended.completeExceptionally(failure);
            }
        }

        /** Not to be interrupted: the engine would run, and nobody have it. */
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

    /** Of this node, unsigned. */
    public int nodeId() {
        return nodeId;
    }

    /** The way to the services for clients in this process. */
    public InProcessEndpoint endpoint() {
        return endpoint;
    }

    /**
     * Done when the engine has ended and released everything; with an exception if it failed, or was ended without
     * leaving the ring.
     */
    public CompletableFuture<Void> ended() {
        return life.ended.copy();
    }

    /** Leaves the ring and waits until everything is released. A second call only waits. */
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
