package org.gatun.engine.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.config.model.LogPriority;
import org.gatun.engine.config.model.LogTarget;
import org.gatun.engine.config.model.LoggingSettings;
import org.gatun.engine.config.model.SessionSettings;
import org.gatun.engine.config.model.SystemSettings;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.ipc.transport.IpcTransportType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsTest {
    private static ConfigFile section(final String name, final String body) throws ConfigurationException {
        return ConfigFile.parse(
                "x.conf", (name + " {\n" + body.replace('/', '\n') + "\n}\n").getBytes(StandardCharsets.UTF_8));
    }

    private static LoggingSettings logging(final String body) throws ConfigurationException {
        return LoggingConfigReader.read(section("logging", body));
    }

    @Test
    void shouldLogInfoToStderrAndSyslogByDefault() throws ConfigurationException {
        assertEquals(
                new LoggingSettings(
                        LoggingSettings.Timestamp.HIRES,
                        /* fileline= */ false,
                        /* functionName= */ false,
                        /* blackbox= */ true,
                        LogTarget.DEFAULT,
                        Map.of(),
                        null),
                logging(""));
        final LogTarget target = logging("").target("CPG");
        assertTrue(target.toStderr() && target.toSyslog() && !target.toLogfile());
        assertTrue(target.logs(LogPriority.INFO));
        assertFalse(target.logs(LogPriority.DEBUG));
        assertEquals(24, target.syslogFacility());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "timestamp",
                "fileline",
                "function_name",
                "blackbox",
                "to_stderr",
                "to_syslog",
                "to_logfile",
                "to_file",
                "logfile_priority",
                "syslog_priority",
                "syslog_level",
                "syslog_facility",
                "debug"
            })
    void shouldRejectUnknownLoggingValueWithStatusSeven(final String key) {
        for (final String word : new String[] {"foo", "", "1"}) {
            final ConfigurationException e =
                    assertThrows(ConfigurationException.class, () -> logging(key + ": " + word));
            assertEquals(ConfigurationException.EXIT_LOGGING, e.exitStatus());
            assertTrue(
                    e.getMessage().startsWith("parse error in config: x.conf:2: logging." + key + ": "),
                    e.getMessage());
        }
    }

    @Test
    void shouldOverrideForSubsystem() throws ConfigurationException {
        final LoggingSettings settings =
                logging("to_syslog: no/debug: on/logfile_priority: err/timestamp: off/fileline: on"
                        + "/logger_subsys {/subsys: CPG/debug: off/to_stderr: off/syslog_facility: local3/}");
        final LogTarget other = settings.target("TOTEM");
        assertEquals(LogPriority.DEBUG, other.debug());
        assertTrue(other.logs(LogPriority.DEBUG));
        final LogTarget cpg = settings.target("CPG");
        assertFalse(cpg.toStderr() || cpg.toSyslog());
        assertTrue(cpg.logs(LogPriority.ERR));
        assertFalse(cpg.logs(LogPriority.WARNING));
        assertEquals(19 << 3, cpg.syslogFacility());
        assertEquals(LoggingSettings.Timestamp.OFF, settings.timestamp());
    }

    /** Corosync refuses to start with more subsystems or longer names, and ignores names that contain a dot. */
    @Test
    void shouldLimitSubsystemsLikeCorosync() throws ConfigurationException {
        final ConfigFile file = section("logging", "");
        for (int i = 0; i < 31; i++) {
            file.keys().put("logging.logger_subsys.S" + i + ".subsys", ConfigValue.ofString("S" + i));
            file.keys().put("logging.logger_subsys.S" + i + ".debug", ConfigValue.ofString("on"));
        }
        file.keys().put("logging.logger_subsys.a.b.subsys", ConfigValue.ofString("a.b"));
        assertEquals(31, LoggingConfigReader.read(file).subsystems().size());
        for (final String more : new String[] {"logging.logger_subsys.T.x", "logging.logger_subsys.T"}) {
            file.keys().put(more, ConfigValue.ofString(""));
            final ConfigurationException e =
                    assertThrows(ConfigurationException.class, () -> LoggingConfigReader.read(file));
            assertEquals(ConfigurationException.EXIT_LOGGING, e.exitStatus());
            assertTrue(e.getMessage().endsWith("at most 32 subsystems are supported"), e.getMessage());
            file.keys().delete(more);
        }
        assertThrows(ConfigurationException.class, () -> logging("logger_subsys {/subsys: " + "x".repeat(64) + "/}"));
    }

    @ParameterizedTest
    @CsvSource({"'',SHM,true", "qb_ipc_type: socket,SOCKET,true", "qb_ipc_type: shm/sched_rr: no,SHM,false"})
    void shouldReadSystemSection(
            final String body, final IpcTransportType type, final boolean roundRobin, @TempDir final Path directory)
            throws ConfigurationException {
        final String state = "\nstate_dir: " + directory;
        final SystemSettings settings = SystemSettings.read(ConfigFile.parse(
                "x.conf", ("system {\n" + body.replace('/', '\n') + state + "\n}\n").getBytes(StandardCharsets.UTF_8)));
        assertEquals(type, settings.ipcType());
        assertEquals(roundRobin, settings.roundRobin());
        assertEquals(directory, settings.stateDirectory());
    }

    @Test
    void shouldRejectMissingStateDirectoryWithStatusSixteen() {
        final ConfigurationException e = assertThrows(
                ConfigurationException.class,
                () -> SystemSettings.read(ConfigFile.parse(
                        "x.conf", "system {\nstate_dir: /nonexistent\n}\n".getBytes(StandardCharsets.UTF_8))));
        assertEquals(ConfigurationException.EXIT_STATE_DIRECTORY, e.exitStatus());
    }

    @Test
    void shouldUseDefaultsWithoutGatunSection() throws ConfigurationException {
        assertEquals(
                new GatunSettings(
                        "",
                        Path.of("/run/corosync.pid"),
                        GatunSettings.Idle.BLOCK,
                        GatunSettings.Knet.AUTO,
                        GatunSettings.Crypto.AUTO,
                        GatunSettings.FailureDetection.FAST,
                        SessionSettings.DEFAULT),
                GatunSettings.read(section("totem", "")));
    }

    @Test
    void shouldReadGatunSection() throws ConfigurationException {
        assertEquals(
                new GatunSettings(
                        "-n1",
                        Path.of("run.pid"),
                        GatunSettings.Idle.SPIN,
                        GatunSettings.Knet.AUTO,
                        GatunSettings.Crypto.BOUNCYCASTLE,
                        GatunSettings.FailureDetection.TIMEOUT,
                        new SessionSettings(SessionSettings.Mode.REQUIRED, 60)),
                GatunSettings.read(section(
                        "gatun",
                        "ipc_name_suffix: -n1/pid_file: run.pid/session_keys: required/rekey_interval: 60"
                                + "/idle_strategy: spin/crypto_provider: bouncycastle/failure_detection: timeout")));
    }

    @ParameterizedTest
    @CsvSource({"block,2,BLOCK", "spin,1,BLOCK", "spin,2,SPIN"})
    void shouldBlockWhenSpinningWouldOccupyEveryCpu(
            final String idle, final int cpus, final GatunSettings.Idle expected) throws ConfigurationException {
        assertEquals(
                expected,
                GatunSettings.read(section("gatun", "idle_strategy: " + idle)).idleOn(cpus));
    }

    @ParameterizedTest
    @CsvSource({
        "foo: 1,gatun.foo",
        "idle_strategy: sleep,gatun.idle_strategy",
        "ipc_name_suffix: a b,gatun.ipc_name_suffix",
        "sub {/idle_strategy: spin/},gatun.sub.idle_strategy"
    })
    void shouldReportKeyAndLineWhenGatunSectionIsInvalid(final String body, final String key) {
        final ConfigurationException e =
                assertThrows(ConfigurationException.class, () -> GatunSettings.read(section("gatun", body)));
        assertTrue(e.getMessage().matches("parse error in config: x.conf:[23]: " + key + ": .*"), e.getMessage());
    }
}
