package org.gatun.engine.runtime.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.LoggerContext;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.TransportKind;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.runtime.EngineConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class DaemonConfigurationTest {
    private static final HostResolver HOST = new HostResolver() {
        @Override
        public String nodeName() {
            return "host";
        }

        @Override
        public List<InetAddress> interfaceAddresses() {
            return List.of(InetAddress.ofLiteral("127.0.0.1"));
        }

        @Override
        public List<InetAddress> resolve(final String name) {
            return List.of(InetAddress.ofLiteral(name));
        }

        @Override
        public String nameOf(final InetAddress address) {
            return null;
        }
    };

    @TempDir
    Path directory;

    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    /** The messages written to the system log. */
    private final List<String> systemLog = new ArrayList<>();

    private DaemonOptions options(final String transport, final String more) {
        final Path file = directory.resolve("corosync.conf");
        try {
            Files.writeString(
                    file,
                    "totem {\nversion: 2\ntransport: " + transport + (transport.equals("knet") ? "\nsecauth: off" : "")
                            + "\n}\nnodelist {\nnode {\nnodeid: 1\n"
                            + "ring0_addr: 127.0.0.1\n}\n}\nlogging {\nto_syslog: no\nto_logfile: yes\nlogfile: "
                            + directory.resolve("log")
                            + "\ntimestamp: off\n}\nsystem {\nstate_dir: " + directory + "\n}\n" + more);
        } catch (final IOException e) {
            throw new AssertionError(e);
        }
        return DaemonOptions.parse(new String[] {"-c", file.toString()}, System.out, errors())
                .options();
    }

    private StartupErrorReporter errors() {
        return new StartupErrorReporter(new PrintStream(err, true, StandardCharsets.UTF_8), systemLog::add);
    }

    private String log() throws IOException {
        return Files.readString(directory.resolve("log"));
    }

    @AfterEach
    void resetLog() {
        ((LoggerContext) LoggerFactory.getILoggerFactory()).reset();
    }

    @Test
    void shouldLoadValidatedSettingsAndPublishKeys() throws ConfigurationException {
        final DaemonConfiguration daemon = DaemonConfiguration.load(options("udpu", ""), HOST, errors());
        daemon.logging().close();
        final EngineConfiguration configuration = daemon.engine();
        assertEquals(TransportKind.UDPU, configuration.totem().transport());
        assertEquals(directory, configuration.system().stateDirectory());
        assertEquals(ConfigValue.ofU32(3000), configuration.keys().get("runtime.config.totem.token"));
        assertEquals("", err.toString(StandardCharsets.UTF_8));
    }

    @Test
    void shouldReportParserErrorsBeforeLoggingStarts() {
        assertEquals(8, DaemonConfiguration.check(options("udpu", "nonsense\n"), HOST, errors()));
        assertTrue(
                err.toString(StandardCharsets.UTF_8).matches("parser error: .*corosync\\.conf:20: .*\n"),
                err.toString());
        assertEquals(err.toString(StandardCharsets.UTF_8), String.join("", systemLog) + '\n');
    }

    @Test
    void shouldReportLoggingErrorsBeforeLoggingStarts() {
        assertEquals(7, DaemonConfiguration.check(options("udpu", "logging {\ndebug: maybe\n}\n"), HOST, errors()));
        assertTrue(err.toString(StandardCharsets.UTF_8).contains("corosync.conf:21: logging.debug: "), err.toString());
        assertEquals(err.toString(StandardCharsets.UTF_8), String.join("", systemLog) + '\n');
    }

    /** Log analysis tools detect an engine's start and exit by these messages. */
    @Test
    void shouldLogStartAndExitMessages() throws IOException {
        DaemonConfiguration.check(options("udpu", "gatun {\nfoo: 1\n}\n"), HOST, errors());
        final List<String> lines = log().lines().toList();
        assertTrue(
                lines.getFirst()
                        .contains("notice  [MAIN  ] Corosync Cluster Engine (Gatun " + DaemonOptions.version()
                                + ") starting up"),
                log());
        assertTrue(lines.getLast().endsWith("error   [MAIN  ] Corosync Cluster Engine exiting with status 8."), log());
    }

    @Test
    void shouldLogOtherErrors() throws IOException {
        assertEquals(8, DaemonConfiguration.check(options("udpu", "gatun {\nfoo: 1\n}\n"), HOST, errors()));
        assertTrue(log().contains("corosyncerror   [MAIN  ] parse error in config: "), log());
        assertTrue(log().contains("corosync.conf:21: gatun.foo: unknown key"), log());
        assertEquals(
                16,
                DaemonConfiguration.check(options("udpu", "system {\nstate_dir: /nonexistent\n}\n"), HOST, errors()));
    }

    @Test
    void shouldIdentifyConfigErrorInJsonLog() throws IOException {
        final Path file = directory.resolve("log.json");
        assertEquals(
                8,
                DaemonConfiguration.check(
                        options("udpu", "gatun {\njson_log: " + file + "\nfoo: 1\n}\n"), HOST, errors()));
        final String json = Files.readString(file);
        assertTrue(
                json.matches("(?s).*\"id\":\"config-invalid\",\"fields\":\\{\"reason\":\"[^\"]*gatun\\.foo.*"), json);
    }

    @Test
    void shouldWarnOfAMisspelledKey() throws IOException {
        assertEquals(0, DaemonConfiguration.check(options("udpu", "quorum {\nprovder: x\n}\n"), HOST, errors()));
        assertTrue(log().contains("corosync.conf:21); did you mean quorum.provider?"), log());
    }

    @Test
    void shouldRejectQuorumConflictAndWarnOfDangerousSettings() throws IOException {
        final String quorum = "quorum {\nprovider: corosync_votequorum\n";
        final String conflict = quorum + "two_node: 1\ndevice {\nmodel: net\n}\n}\n";
        assertEquals(20, DaemonConfiguration.check(options("udpu", conflict), HOST, errors()));
        assertTrue(log().contains("corosync.conf:22: quorum.two_node: cannot be combined"), log());
        assertEquals(
                0, DaemonConfiguration.check(options("udpu", quorum + "auto_tie_breaker: 1\n}\n"), HOST, errors()));
        assertTrue(log().contains("quorum.auto_tie_breaker is disabled"), log());
    }

    @Test
    void shouldReturnZeroWhenConfigIsValid() throws IOException {
        assertEquals(0, DaemonConfiguration.check(options("udpu", ""), HOST, errors()));
        // Only the start message: an exit message would suggest that an engine has run.
        assertEquals(1, log().lines().count(), log());
    }

    /** A service manager starts the engine without a locale, and Java then throws on a non-ASCII path. */
    @Test
    void shouldRejectPathThatLocaleCannotEncode() throws IOException, InterruptedException {
        final DaemonOptions options = options(
                "udpu", "gatun {\npid_file: /run/\u00e4.pid\n}\nlogging {\nto_stderr: no\nlogfile_priority: crit\n}\n");
        final ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Gatund.class.getName(),
                        "-t",
                        "-c",
                        options.configurationFile().toString())
                .redirectErrorStream(true);
        builder.environment().put("LC_ALL", "C");
        final Process engine = builder.start();
        final String output = new String(engine.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(8, engine.waitFor(), output);
        assertTrue(output.contains("gatun.pid_file: is not a valid path"), "-t ignores to_stderr: " + output);
        assertTrue(log().matches("(?s).*corosync\\.conf:21: gatun\\.pid_file: is not a valid path: .*"), log());
    }
}
