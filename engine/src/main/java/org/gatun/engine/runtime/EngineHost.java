package org.gatun.engine.runtime;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.model.LoggingSettings;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.service.LogControl;
import org.gatun.engine.service.Service;
import org.gatun.engine.totem.RingIdStore;
import org.gatun.engine.worker.Agent;
import org.gatun.engine.worker.BlockingTaskExecutor;
import org.gatun.engine.worker.WorkerThread;
import org.gatun.ipc.transport.IpcTransportType;

/**
 * The process that hosts an engine, and the process-wide operations available to it. It is either the daemon
 * ({@code DaemonHost}) or an application ({@link EmbeddedEngine}). Methods are called on the ring thread unless
 * noted otherwise. The defaults leave the process as it is: no logging setup, black box or watchdog.
 */
public interface EngineHost {
    /**
     * Initializes the host while the engine is being created. Called before any other method.
     *
     * @param logWork a thread for tasks that block on logging
     * @param threads creates further named threads for blocking tasks
     */
    default void initialize(final WorkerThread logWork, final Function<String, BlockingTaskExecutor> threads) {}

    /**
     * Locks all mapped code in memory, and blocks on the disk for that. Called before the ring's first duty cycle, and on a
     * background thread before each reload takes effect, because that may have loaded a library.
     */
    default void lockCode() {}

    /** Prepares the calling thread: loads its classes, and sets its scheduling policy. Called once, on the engine's thread. */
    default void configureThread() {}

    /** See {@link org.gatun.engine.service.EngineControl#stateDirectory}. */
    Path stateDirectory();

    /** Creates the store for ring sequence numbers and registers it to be closed with the engine. */
    default RingIdStore ringIds(final int nodeId, final Closer closer) {
        return stateDirectory() == null
                ? new ClockRingIdStore()
                : closer.add(new FileRingIdStore(stateDirectory(), nodeId), FileRingIdStore::close);
    }

    /** Returns the IPC transport offered to local clients. */
    default IpcTransportType clientTransport() {
        return IpcTransportType.IN_PROCESS;
    }

    /** Returns the services to load in addition to the standard ones. */
    default List<Service> services() {
        return List.of();
    }

    /** Returns additional housekeeping agents for the ring thread. See {@link Agent} for when they run. */
    default List<Agent> agents() {
        return List.of();
    }

    /** Validates logging settings. May be called from any thread and may block on disk access. */
    default void validateLogging(final LoggingSettings settings) throws ConfigurationException {}

    /** Applies logging settings immediately. */
    default void applyLogging(final LoggingSettings settings) {}

    /** Called after each synchronisation, when the engine is ready to serve clients. */
    default void synchronised() {}

    /** Returns true if the process exits when its engine stops. Otherwise the engine cancels its exit notice when it stops. */
    default boolean exitsWithEngine() {
        return false;
    }

    /** Returns the resolver for host names. */
    HostResolver resolver();

    /** Returns whether links follow the peers' host names to new addresses; see {@link PeerAddressMonitor}. */
    default boolean followsPeers() {
        return false;
    }

    /** Terminates the process immediately if it is the daemon's. Returns only in an embedded engine. */
    default void exitNow(final int exitStatus) {}

    /** Returns whether this is the standalone daemon, as opposed to an embedded or simulated engine. */
    default boolean isDaemon() {
        return false;
    }

    /** Returns the operations on the log and the black box. */
    default LogControl logs() {
        return new LogControl() {};
    }
}
