package org.gatun.engine.runtime;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.model.LoggingSettings;
import org.gatun.engine.runtime.loop.Agent;
import org.gatun.engine.runtime.loop.BackgroundThread;
import org.gatun.engine.service.BlockingTaskExecutor;
import org.gatun.engine.service.Service;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.totem.RingIdStore;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.transport.IpcTransportType;

/**
 * The host of an embedded engine. It changes nothing in the application's process: logging belongs to the application,
 * and there is no black box or watchdog. Immutable.
 *
 * @param stateDirectory the state directory, or {@code null} to persist nothing across restarts
 * @param clientTransport the IPC transport offered to local clients
 * @param resolver the resolver for host names
 * @param followsPeers whether the transport can follow the peers' host names
 */
record EmbeddedHost(Path stateDirectory, IpcTransportType clientTransport, HostResolver resolver, boolean followsPeers)
        implements EngineHost {
    @Override
    public void initialize(final BackgroundThread logWork, final Function<String, BlockingTaskExecutor> threads) {
        // An embedded engine has no process-wide state to initialize.
    }

    @Override
    public void initializeInBackground() {
        // Memory locking is up to the application.
    }

    @Override
    public void configureThread() {
        // Thread priorities are up to the application.
    }

    @Override
    public RingIdStore ringIds(final int nodeId, final Closer closer) {
        return stateDirectory == null
                ? new ClockRingIdStore()
                : closer.add(new FileRingIdStore(stateDirectory, nodeId), FileRingIdStore::close);
    }

    @Override
    public List<Service> services() {
        return List.of();
    }

    @Override
    public List<Agent> agents() {
        return List.of();
    }

    @Override
    public void validateLogging(final LoggingSettings settings) {
        // The application configures logging.
    }

    @Override
    public void applyLogging(final LoggingSettings settings) {
        // The application configures logging.
    }

    @Override
    public void synchronised() {
        // No readiness notification is sent: clients learn that the engine is ready by connecting.
    }

    @Override
    public boolean exitsWithEngine() {
        return false;
    }

    @Override
    public void exitNow(final int exitStatus) {
        // Only the engine stops; the process keeps running.
    }

    @Override
    public void flushLogs(final Runnable next) {
        next.run();
    }

    @Override
    public void reopenLogs(final Consumer<CsError> result) {
        result.accept(CsError.NOT_SUPPORTED);
    }

    @Override
    public void dumpFlightData() {
        // An embedded engine has no black box to dump.
    }

    @Override
    public void dumpState(final ConfigMap keys, final StatisticsMap statistics) {
        // An embedded engine has no black box to dump.
    }

    @Override
    public void afterDump(final Runnable next) {
        next.run();
    }
}
