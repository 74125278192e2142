package org.gatun.engine.runtime.daemon;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.config.model.LoggingSettings;
import org.gatun.engine.config.model.SystemSettings;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.runtime.EngineHost;
import org.gatun.engine.runtime.logging.LoggingSystem;
import org.gatun.engine.runtime.loop.PeriodicAgent;
import org.gatun.engine.runtime.loop.RealtimeScheduling;
import org.gatun.engine.service.Service;
import org.gatun.engine.service.mon.MonService;
import org.gatun.engine.service.wd.WdService;
import org.gatun.engine.worker.Agent;
import org.gatun.engine.worker.BlockingTaskExecutor;
import org.gatun.engine.worker.WorkerThread;
import org.gatun.ipc.transport.IpcTransportType;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.ProcessSyscalls;
import org.gatun.natives.linux.SystemdNotify;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The host environment of the standalone daemon: logging, black box, scheduling, memory locking and systemd
 * integration.
 */
final class DaemonHost implements EngineHost {
    private static final Logger LOG = LoggerFactory.getLogger(Loggers.name("MAIN"));

    private final SystemSettings system;
    private final GatunSettings.Crypto crypto;
    private final LoggingSystem logging;
    private final Launcher launcher;
    private final SystemdNotify systemd = SystemdNotify.fromEnvironment();
    private final SystemdReadyNotifier ready = new SystemdReadyNotifier(systemd::ready);
    private final ThreadWatchdog hangs = new ThreadWatchdog(DaemonHost::abortHungEngine);
    private DaemonLogControl logs;

    DaemonHost(final DaemonConfiguration configuration, final Launcher launcher) {
        this.launcher = launcher;
        system = configuration.engine().system();
        crypto = configuration.engine().gatun().crypto();
        logging = configuration.logging();
    }

    @Override
    public void initialize(final WorkerThread logWork, final Function<String, BlockingTaskExecutor> threads) {
        logs = new DaemonLogControl(logging, system.stateDirectory(), logWork, threads.apply("final-log-flush"));
        hangs.start();
        Precompiler.start();
        if (systemd.invalidSocketName() != null) {
            LOG.warn(
                    "systemd notifications are disabled because NOTIFY_SOCKET is not a valid socket name: {}",
                    systemd.invalidSocketName());
        }
    }

    @Override
    public void lockCode() {
        RealtimeScheduling.lockCode();
    }

    @Override
    public void configureThread() {
        ClassPreloader.load(crypto);
        RealtimeScheduling.apply(system);
    }

    @Override
    public Path stateDirectory() {
        return system.stateDirectory();
    }

    @Override
    public IpcTransportType clientTransport() {
        return system.ipcType();
    }

    @Override
    public List<Service> services() {
        return List.of(new MonService(), new WdService());
    }

    @Override
    public List<Agent> agents() {
        return List.of(ready, keepAlive(systemd::keepAlive, systemd.watchdogNs()), hangs);
    }

    private static void abortHungEngine() {
        LOG.error("The engine is aborting because its ring thread has hung for a minute");
        ProcessSyscalls.kill(ProcessSyscalls.getpid(), LinuxAbi.SIGABRT);
    }

    /** Returns an agent that notifies the systemd watchdog twice per timeout, or never if the timeout is 0. */
    static Agent keepAlive(final Runnable notification, final long watchdogNs) {
        return watchdogNs == 0 ? nowNs -> 0 : new PeriodicAgent(watchdogNs / 2, notification);
    }

    @Override
    public void validateLogging(final LoggingSettings settings) throws ConfigurationException {
        logging.check(settings);
    }

    @Override
    public void applyLogging(final LoggingSettings settings) {
        logging.apply(settings);
    }

    @Override
    public void synchronised() {
        ready.notifyReady();
        launcher.onService();
    }

    /** Notifies systemd of an orderly shutdown. */
    void stopping() {
        systemd.stopping();
    }

    @Override
    public HostResolver resolver() {
        return HostResolver.ofSystem();
    }

    @Override
    public boolean isDaemon() {
        return true;
    }

    @Override
    public boolean exitsWithEngine() {
        return true;
    }

    @Override
    public void exitNow(final int exitStatus) {
        logging.flush();
        Runtime.getRuntime().halt(exitStatus);
    }

    @Override
    public DaemonLogControl logs() {
        return logs;
    }
}
