package org.gatun.engine.runtime.daemon;

import java.nio.file.Path;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.LoggingConfigReader;
import org.gatun.engine.config.TotemConfigReader;
import org.gatun.engine.config.model.LoggingSettings;
import org.gatun.engine.config.model.QuorumProblem;
import org.gatun.engine.config.model.QuorumSettings;
import org.gatun.engine.config.model.SystemSettings;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigSource;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.log.LogMarkers;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.runtime.EngineConfiguration;
import org.gatun.engine.runtime.logging.LoggingSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The daemon's configuration and the logging system set up from it. Not thread-safe.
 *
 * @param logging the running logging system, which the caller must close
 */
record DaemonConfiguration(EngineConfiguration engine, LoggingSystem logging) {
    private static final Logger LOGGER = LoggerFactory.getLogger(Loggers.name("MAIN"));

    /**
     * Reads the file, starts logging and validates the configuration.
     *
     * @param options the command line; {@code -f} allows logging to standard error, and {@code -t} forces it
     * @param errors receives errors that occur before logging has started
     * @throws ConfigurationException with the exit status, after the error has been logged or reported to
     *     {@code errors}
     */
    static DaemonConfiguration load(
            final DaemonOptions options, final HostResolver host, final StartupErrorReporter errors)
            throws ConfigurationException {
        final ConfigSource source = ConfigSource.of(options.configurationFile());
        final ConfigFile file;
        final LoggingSystem logging;
        try {
            file = source.read();
            final LoggingSettings settings = LoggingConfigReader.read(file);
            logging = options.test()
                    ? LoggingSystem.start(settings.withWarningsOnStderr(), host.nodeName(), /* useStderr= */ true)
                    : LoggingSystem.start(settings, host.nodeName(), options.foreground());
        } catch (final ConfigurationException e) {
            errors.report(e.getMessage());
            throw e;
        }
        if (!options.test()) {
            // Tools detect an engine start by this message.
            LOGGER.info(LogMarkers.NOTICE, "Corosync Cluster Engine (Gatun {}) starting up", DaemonOptions.version());
        }
        try {
            return new DaemonConfiguration(
                    EngineConfiguration.check(source, file, new TotemConfigReader(file, host), defaultStateDirectory()),
                    logging);
        } catch (final ConfigurationException e) {
            LOGGER.atError()
                    .addKeyValue("id", "config-invalid")
                    .addKeyValue("reason", e.getMessage())
                    .log("{}", e.getMessage());
            Gatund.logExit(e.exitStatus());
            logging.close();
            throw e;
        }
    }

    /** Returns the directory that systemd's {@code StateDirectory=} names, if any, as corosync 3.1.10 does. */
    private static Path defaultStateDirectory() {
        final String ofUnit = System.getenv("STATE_DIRECTORY");
        return ofUnit == null || ofUnit.isEmpty() ? SystemSettings.DEFAULT_STATE_DIRECTORY : Path.of(ofUnit);
    }

    /**
     * Implements {@code gatund -t}: validates the configuration and logs any error or warning.
     *
     * @return the exit status
     */
    static int check(final DaemonOptions options, final HostResolver host, final StartupErrorReporter errors) {
        try {
            // Log no exit message, so that tools do not conclude that an engine has run.
            final DaemonConfiguration configuration = load(options, host, errors);
            QuorumSettings.of(configuration.engine().keys()).problems().forEach(QuorumProblem::log);
            configuration.logging().close();
            return 0;
        } catch (final ConfigurationException e) {
            return e.exitStatus();
        }
    }
}
