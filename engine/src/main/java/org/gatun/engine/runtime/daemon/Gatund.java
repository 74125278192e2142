package org.gatun.engine.runtime.daemon;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.config.parser.FileErrorFormatter;
import org.gatun.engine.log.LogMarkers;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.runtime.Closer;
import org.gatun.engine.runtime.Engine;
import org.gatun.engine.runtime.logging.LoggingSystem;
import org.gatun.engine.runtime.loop.RealtimeScheduling;
import org.gatun.engine.service.ServiceStartException;
import org.gatun.engine.transport.TransportFailedException;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.abi.Platform;
import org.gatun.natives.linux.LinuxException;
import org.gatun.natives.linux.ProcessSyscalls;
import org.gatun.natives.linux.Signals;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The daemon's entry point: {@code gatund [-c file] [-f] [-l file] [-t] [-v]}. Exit statuses are those of corosync(8). */
public final class Gatund {
    private static final Logger LOG = LoggerFactory.getLogger(Loggers.name("MAIN"));
    private static final int EXIT_FATAL = 15;
    private static final int EXIT_LOCK_FILE = 17;
    private static final int EXIT_ALREADY_RUNNING = 18;
    /** The umask bits that keep the engine's files from being writable by group and others. */
    private static final int WRITE_BY_OTHERS = 022;

    private static final int OWNER = 0700;

    private Gatund() {}

    /** Runs the daemon and exits with its status. */
    public static void main(final String[] arguments) {
        if (!Platform.isSupported()) {
            System.err.println(Platform.unsupportedMessage());
            System.exit(EXIT_FATAL);
        }
        final StartupErrorReporter errors = new StartupErrorReporter(System.err, LoggingSystem::logToSyslog);
        int status;
        try {
            status = run(arguments, errors);
        } catch (final RuntimeException | Error e) {
            final StringWriter trace = new StringWriter();
            e.printStackTrace(new PrintWriter(trace));
            errors.report("The engine is exiting because of an internal error: " + trace);
            status = EXIT_FATAL;
        }
        System.exit(status);
    }

    private static int run(final String[] arguments, final StartupErrorReporter errors) {
        final DaemonOptions.Parsed parsed = DaemonOptions.parse(arguments, System.out, errors);
        if (parsed.exitStatus() != DaemonOptions.Parsed.RUN) {
            return parsed.exitStatus();
        }
        if (ProcessSyscalls.getuid() != ProcessSyscalls.geteuid()
                || ProcessSyscalls.getgid() != ProcessSyscalls.getegid()) {
            errors.report("gatund: refusing to run setuid or setgid");
            return EXIT_FATAL;
        }
        // Clear the owner bits, so that the engine can access its own files whatever umask it inherited.
        ProcessSyscalls.umask((ProcessSyscalls.umask(WRITE_BY_OTHERS) | WRITE_BY_OTHERS) & ~OWNER);
        return parsed.options().test()
                ? DaemonConfiguration.check(parsed.options(), HostResolver.ofSystem(), errors)
                : run(parsed.options(), errors);
    }

    private static int run(final DaemonOptions options, final StartupErrorReporter errors) {
        final DaemonConfiguration configuration;
        try {
            configuration = DaemonConfiguration.load(options, HostResolver.ofSystem(), errors);
        } catch (final ConfigurationException e) {
            return e.exitStatus();
        }
        final Launcher launcher = new Launcher(options);
        try {
            final int status = runLocked(
                    configuration,
                    launcher,
                    options.lockFile().orElse(configuration.engine().gatun().pidFile()));
            launcher.release(status, configuration.logging().lastError());
            logExit(status);
            return status;
        } finally {
            configuration.logging().close();
        }
    }

    /** Logs the final message, by which tools detect that an engine has exited. */
    static void logExit(final int status) {
        if (status == 0) {
            LOG.info(LogMarkers.NOTICE, "Corosync Cluster Engine exiting normally");
        } else {
            LOG.error("Corosync Cluster Engine exiting with status {}.", status);
        }
    }

    private static int runLocked(
            final DaemonConfiguration configuration, final Launcher launcher, final Path lockFile) {
        try (PidFile pidFile = PidFile.acquire(lockFile)) {
            if (pidFile == null) {
                LOG.error("Another Corosync instance is already running: {} is locked", lockFile);
                return EXIT_ALREADY_RUNNING;
            }
            return runEngine(configuration, launcher);
        } catch (final IOException e) {
            LOG.error(
                    "Cannot acquire the lock file {}: {}. Choose another with gatun.pid_file",
                    lockFile,
                    FileErrorFormatter.reason(e));
            return EXIT_LOCK_FILE;
        }
    }

    private static int runEngine(final DaemonConfiguration configuration, final Launcher launcher) {
        RealtimeScheduling.lockMemory();
        final DaemonHost process = new DaemonHost(configuration, launcher);
        final Closer closer = new Closer();
        final Engine engine;
        try {
            engine = new Engine(configuration.engine(), process, closer);
        } catch (final ServiceStartException e) {
            LOG.error("Service failed to start: {}", e.getMessage());
            return ConfigurationException.EXIT_SERVICE;
        } catch (final LinuxException e) {
            LOG.error("The engine cannot start: {}", e.getMessage());
            return EXIT_FATAL;
        } catch (final RuntimeException | Error e) {
            LOG.error("The engine cannot start because of an internal error, exiting", e);
            return EXIT_FATAL;
        }
        final Runnable stop = () -> engine.requestStop("a signal");
        Signals.handleAlways(LinuxAbi.SIGTERM, signal -> stop.run());
        Signals.handleAlways(LinuxAbi.SIGINT, signal -> stop.run());
        Signals.handleAlways(LinuxAbi.SIGABRT, signal -> abort(engine, process));
        SigquitHandler.install(stop);
        // Leave SIGHUP ignored if the daemon was started by nohup.
        Signals.handle(LinuxAbi.SIGHUP, signal -> stop.run());
        try {
            engine.start();
            launcher.onStarted();
            final int status = engine.run();
            closer.close();
            process.stopping();
            return status;
        } catch (final TransportFailedException e) {
            LOG.error("The engine is exiting because of a transport error: {}", e.getMessage());
            return EXIT_FATAL;
        } catch (final RuntimeException | Error e) {
            LOG.error("The engine is exiting because of an internal error", e);
            process.logs().dump();
            return EXIT_FATAL;
        }
    }

    /** Dumps the black box and re-raises SIGABRT with its default action. */
    private static void abort(final Engine engine, final DaemonHost process) {
        try {
            engine.recordExit("aborted by SIGABRT");
            process.logs().dump();
        } finally {
            Signals.restoreDefault(LinuxAbi.SIGABRT);
            ProcessSyscalls.kill(ProcessSyscalls.getpid(), LinuxAbi.SIGABRT);
        }
    }
}
