package org.gatun.engine.runtime.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.LoggerContext;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.gatun.engine.config.LoggingConfigReader;
import org.gatun.engine.config.model.LogTarget;
import org.gatun.engine.config.model.LoggingSettings;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.log.LogMarkers;
import org.gatun.engine.log.Loggers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

class LoggingSystemTest {
    private static final String TIME =
            "(Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec) [0-3]\\d [0-2]\\d:[0-5]\\d:[0-6]\\d";
    private static final Logger CPG = LoggerFactory.getLogger(Loggers.name("CPG"));
    private static final Logger QUORUM = LoggerFactory.getLogger(Loggers.name("QUORUM"));

    @TempDir
    Path directory;

    private final ByteArrayOutputStream stderr = new ByteArrayOutputStream();
    private final List<String> syslog = new CopyOnWriteArrayList<>();
    private LoggingSystem logging;

    private LoggingSettings settings(final String body) throws ConfigurationException {
        try {
            final Path file = Files.writeString(
                    directory.resolve("corosync.conf"),
                    "logging {\n" + body.replace('/', '\n').replace("@", directory + "/") + "\n}\n");
            return LoggingConfigReader.read(ConfigFile.read(file));
        } catch (final IOException e) {
            throw new AssertionError(e);
        }
    }

    private void start(final String body) throws ConfigurationException {
        logging = LoggingSystem.start(
                settings(body), "host", stderr, (priority, text) -> syslog.add(priority + " " + text));
    }

    private String written() {
        logging.flush();
        return stderr.toString(StandardCharsets.UTF_8);
    }

    @AfterEach
    void close() {
        if (logging != null) {
            logging.close();
        }
        ((LoggerContext) LoggerFactory.getILoggerFactory()).reset();
    }

    @Test
    void shouldWriteCorosyncFormatToStderr() throws ConfigurationException {
        start("");
        CPG.warn("some {}", "text");
        QUORUM.info(LogMarkers.NOTICE, "more");
        QUORUM.debug("hidden");
        final String[] lines = written().split("\n");
        assertEquals(2, lines.length);
        assertTrue(lines[0].matches(TIME + "\\.\\d{3} warning \\[CPG   ] some text"), lines[0]);
        assertTrue(lines[1].matches(TIME + "\\.\\d{3} notice  \\[QUORUM] more"), lines[1]);
    }

    @Test
    void shouldSupportAllPriorities() throws ConfigurationException {
        start("timestamp: off/debug: trace");
        CPG.error(LogMarkers.EMERG, "1");
        CPG.error(LogMarkers.ALERT, "2");
        CPG.error(LogMarkers.CRIT, "3");
        CPG.error("4");
        CPG.info("5");
        CPG.debug("6");
        CPG.trace("7");
        assertEquals("""
            emerg   [CPG   ] 1
            alert   [CPG   ] 2
            crit    [CPG   ] 3
            error   [CPG   ] 4
            info    [CPG   ] 5
            debug   [CPG   ] 6
            trace   [CPG   ] 7
            """, written());
        assertEquals(
                List.of(
                        "24   [CPG   ] 1",
                        "25   [CPG   ] 2",
                        "26   [CPG   ] 3",
                        "27   [CPG   ] 4",
                        "30   [CPG   ] 5",
                        "31   [CPG   ] 6",
                        "31   [CPG   ] 7"),
                syslog);
    }

    @Test
    void shouldWriteCorosyncFormatToFile() throws ConfigurationException, IOException {
        start("timestamp: on/to_stderr: no/to_syslog: no/to_logfile: yes/logfile: @log");
        CPG.info("text");
        assertEquals("", written());
        final String line = Files.readString(directory.resolve("log"));
        assertTrue(line.matches(TIME + " \\[\\d+] host corosync info    \\[CPG   ] text\n"), line);
        assertEquals(List.of(), syslog);
    }

    @Test
    void shouldOmitTimestampLikeCorosync() throws ConfigurationException, IOException {
        start("timestamp: off/to_stderr: no/to_syslog: no/to_logfile: yes/logfile: @log");
        CPG.info("text");
        logging.flush();
        final String line = Files.readString(directory.resolve("log"));
        assertTrue(line.matches("\\[\\d+] host corosyncinfo    \\[CPG   ] text\n"), line);
    }

    @Test
    void shouldIncludeSourceLineWhenEnabled() throws ConfigurationException {
        start("timestamp: off/fileline: on");
        CPG.info("text");
        assertTrue(written().matches("info    \\[CPG   ] LoggingSystemTest\\.java:\\d+ text\n"), written());
    }

    @Test
    void shouldNameFunctionWhenEnabled() throws ConfigurationException {
        start("timestamp: off/function_name: on");
        CPG.info("text");
        assertEquals("info    [CPG   ] shouldNameFunctionWhenEnabled text\n", written());
    }

    @Test
    void shouldNameCallerOfFluentApiAndOmitKeyValuePairs() throws ConfigurationException {
        start("timestamp: off/function_name: on");
        CPG.atInfo().addKeyValue("id", "members").log("text");
        assertEquals("info    [CPG   ] shouldNameCallerOfFluentApiAndOmitKeyValuePairs text\n", written());
    }

    @Test
    void shouldNameBothWhenEnabled() throws ConfigurationException {
        start("timestamp: off/function_name: on/fileline: on");
        CPG.info("text");
        assertTrue(
                written().matches("info    \\[CPG   ] LoggingSystemTest\\.java:shouldNameBothWhenEnabled:\\d+ text\n"),
                written());
    }

    @Test
    void shouldObeyThresholdsOfEachDestination() throws ConfigurationException {
        start("timestamp: off/logfile_priority: notice/syslog_priority: err");
        CPG.info("info");
        CPG.info(LogMarkers.NOTICE, "notice");
        CPG.error(LogMarkers.CRIT, "crit");
        assertEquals("notice  [CPG   ] notice\ncrit    [CPG   ] crit\n", written());
        assertEquals(List.of("26   [CPG   ] crit"), syslog);
    }

    @Test
    void shouldApplySubsystemOverrides() throws ConfigurationException, IOException {
        start("timestamp: off/blackbox: off/to_logfile: yes/logfile: @all"
                + "/logger_subsys {/subsys: CPG/debug: on/to_stderr: no/to_syslog: no/logfile: @cpg/}");
        CPG.debug("cpg");
        QUORUM.debug("no");
        QUORUM.info("quorum");
        assertEquals("info    [QUORUM] quorum\n", written());
        assertEquals(List.of("30   [QUORUM] quorum"), syslog);
        assertTrue(Files.readString(directory.resolve("cpg")).endsWith("corosyncdebug   [CPG   ] cpg\n"));
        assertTrue(Files.readString(directory.resolve("all")).endsWith("corosyncinfo    [QUORUM] quorum\n"));
        assertTrue(CPG.isDebugEnabled());
        assertFalse(QUORUM.isDebugEnabled());
    }

    @Test
    void shouldKeepLinesOfEveryPriorityForTheBlackBox() throws ConfigurationException, IOException {
        start("timestamp: off");
        assertTrue(QUORUM.isTraceEnabled());
        assertFalse(LoggerFactory.getLogger(Loggers.name("KNET")).isDebugEnabled());
        QUORUM.trace("a finer {}", "line");
        assertEquals("", written());
        final Path file = directory.resolve("fdata");
        logging.writeFlightData(file);
        assertTrue(Files.readString(file, StandardCharsets.ISO_8859_1).contains("a finer line"));
        logging.apply(settings("blackbox: off"));
        assertFalse(QUORUM.isDebugEnabled());
        assertThrows(IOException.class, () -> logging.writeFlightData(file));
    }

    @Test
    void shouldApplyNewSettings() throws ConfigurationException, IOException {
        start("timestamp: off/to_syslog: no");
        logging.apply(settings("timestamp: off/to_syslog: no/debug: on/to_logfile: yes/logfile: @late"));
        CPG.debug("text");
        assertTrue(LoggerFactory.getLogger(Loggers.name("KNET")).isDebugEnabled());
        assertEquals("debug   [CPG   ] text\n", written());
        assertTrue(Files.exists(directory.resolve("late")));
    }

    @Test
    void shouldRejectSettingsWhenLogFileCannotBeOpened() throws ConfigurationException {
        start("timestamp: off/to_syslog: no");
        final LogTarget common = settings("debug: on").common();
        final LogTarget target = new LogTarget(
                /* toStderr= */ true,
                /* toSyslog= */ false,
                /* toLogfile= */ true,
                directory.resolve("missing").resolve("log").toString(),
                common.logfilePriority(),
                common.syslogPriority(),
                common.syslogFacility(),
                common.debug());
        final LoggingSettings bad = new LoggingSettings(
                LoggingSettings.Timestamp.OFF,
                /* fileline= */ false,
                /* functionName= */ false,
                /* blackbox= */ true,
                target,
                Map.of(),
                null);
        final ConfigurationException e = assertThrows(ConfigurationException.class, () -> logging.check(bad));
        assertEquals(ConfigurationException.EXIT_LOGGING, e.exitStatus());
        assertTrue(e.getMessage().endsWith("No such file or directory"), e.getMessage());
        CPG.debug("hidden");
        CPG.info("shown");
        assertEquals("info    [CPG   ] shown\n", written());
    }

    @Test
    void shouldWriteToNewFileAfterRotation() throws ConfigurationException, IOException {
        start("timestamp: off/to_stderr: no/to_syslog: no/to_logfile: yes/logfile: @log");
        CPG.info("before");
        logging.flush();
        Files.move(directory.resolve("log"), directory.resolve("log.1"));
        CPG.info("without a file");
        logging.flush();
        Files.move(directory.resolve("log"), directory.resolve("log.2"));
        Files.createFile(directory.resolve("log"));
        CPG.info("after");
        logging.flush();
        assertTrue(logging.reopen());
        assertEquals(1, Files.readAllLines(directory.resolve("log.1")).size());
        assertTrue(Files.readString(directory.resolve("log.2")).endsWith("] without a file\n"));
        assertTrue(Files.readString(directory.resolve("log")).endsWith("[CPG   ] after\n"));
    }

    /** A full disk or a host crash can leave an unterminated last line. */
    @Test
    void shouldStartNewLineAfterUnterminatedLine() throws ConfigurationException, IOException {
        final Path log = Files.writeString(directory.resolve("log"), "whole\nto");
        start("timestamp: off/to_stderr: no/to_syslog: no/to_logfile: yes/logfile: @log");
        CPG.info("first");
        CPG.info("second");
        logging.flush();
        final List<String> lines = Files.readAllLines(log);
        assertEquals(List.of("whole", "to"), lines.subList(0, 2));
        assertEquals(4, lines.size());
    }

    @Test
    void shouldReportWriteFailureOnceAndRecover() throws ConfigurationException, IOException {
        final Path log = directory.resolve("log");
        start("timestamp: off/to_syslog: no/to_logfile: yes/logfile: @log");
        Files.delete(log);
        Files.createDirectory(log);
        assertFalse(logging.reopen());
        CPG.info("first");
        CPG.info("second");
        logging.flush();
        assertEquals(
                "error   [MAIN  ] Can't write to log file " + log
                        + ": Is a directory. Messages for this output will be dropped until it is writable again\ninfo    [CPG   ] first\ninfo    [CPG   ] second\n",
                written());
        Files.delete(log);
        CPG.info("third");
        logging.flush();
        assertTrue(Files.readString(log).contains("third"));
        assertTrue(
                written()
                        .endsWith("third\nwarning [MAIN  ] Dropped 3 log messages for log file " + log
                                + ": the output was too slow or not writable\n"),
                written());
    }

    /** A stuck output must not block logging threads, settings changes or the other outputs. */
    @Test
    void shouldNotBlockWhenOneOutputIsStuck() throws ConfigurationException, IOException {
        final Semaphore reader = new Semaphore(0);
        final OutputStream pipe = new OutputStream() {
            @Override
            public void write(final int b) {
                reader.acquireUninterruptibly();
            }
        };
        logging = LoggingSystem.start(
                settings("timestamp: off/syslog_priority: notice"), "host", pipe, (priority, text) -> syslog.add(text));
        for (int i = 0; i < 10_000; i++) {
            CPG.info("line {}", i);
            if (i % 1000 == 0) {
                logging.flushBlackBox();
            }
        }
        logging.apply(settings("timestamp: off/syslog_priority: notice/to_logfile: yes/logfile: @late"));
        CPG.warn("last");
        logging.writeFlightData(directory.resolve("fdata"));
        assertTrue(Files.readString(directory.resolve("fdata"), StandardCharsets.ISO_8859_1)
                .contains("line 9999"));
        logging.flush();
        assertTrue(Files.readString(directory.resolve("late")).endsWith("last\n"));
        assertEquals(List.of("  [CPG   ] last"), syslog);
        reader.release(Integer.MAX_VALUE);
        logging.flush();
        logging.flush();
        assertEquals(
                1,
                syslog.stream()
                        .filter(line -> line.matches(".* Dropped \\d+ log messages for standard error: .*"))
                        .count());
    }

    /** Peers and clients can trigger most messages at will. */
    @Test
    void shouldRateLimitEachTemplateExceptDebug() throws ConfigurationException {
        start("timestamp: off/debug: on/to_syslog: no");
        for (int i = 0; i < 1000; i++) {
            CPG.warn("flood {}", i);
            CPG.debug("detail {}", i);
        }
        CPG.warn("another kind");
        logging.flush();
        assertEquals(
                LogOutput.LINES_PER_TEMPLATE,
                written().lines().filter(line -> line.contains("flood ")).count());
        assertEquals(
                1000, written().lines().filter(line -> line.contains("detail ")).count());
        assertTrue(written().endsWith("another kind\n"), written());
    }

    private static List<String> json(final Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .map(line -> line.replaceFirst(
                                "^\\{\"time\":\"\\d{4}-\\d\\d-\\d\\dT[0-9:.]+Z\",\"node\":\"host\",\"pid\":\\d+,", "{")
                        .replaceFirst(",\"help\":\"[^\"]+\"}$", "}"))
                .toList();
    }

    @Test
    void shouldWriteJsonLogAlongsideTextLog() throws ConfigurationException, IOException {
        start("timestamp: off/to_syslog: no/}/gatun {/json_log: @json");
        CPG.debug("hidden");
        CPG.info("a \"quoted\"\nline");
        QUORUM.warn("Token has not been received in {} ms", 2250);
        QUORUM.atInfo()
                .addMarker(LogMarkers.NOTICE)
                .addKeyValue("id", "membership-changed")
                .addKeyValue("ring", "1.2c")
                .addKeyValue("joined", "2 3")
                .addKeyValue("left", "")
                .log("A new membership ({}) was formed. Members{}{}", "1.2c", " joined: 2 3", "");
        assertEquals("""
            info    [CPG   ] a "quoted"
            line
            warning [QUORUM] Token has not been received in 2250 ms
            notice  [QUORUM] A new membership (1.2c) was formed. Members joined: 2 3
            """, written());
        assertEquals(
                List.of(
                        "{\"priority\":\"info\",\"subsystem\":\"CPG\",\"text\":\"a \\\"quoted\\\"\\nline\"}",
                        "{\"priority\":\"warning\",\"subsystem\":\"QUORUM\",\"text\":\"Token has not been received in 2250 ms\","
                                + "\"id\":\"token-late\",\"fields\":{\"ms\":2250}}",
                        "{\"priority\":\"notice\",\"subsystem\":\"QUORUM\",\"text\":\"A new membership (1.2c) was formed. Members"
                                + " joined: 2 3\",\"id\":\"membership-changed\",\"fields\":{\"ring\":\"1.2c\",\"joined\":[2,3]}}"),
                json(directory.resolve("json")));
    }

    @Test
    void shouldWriteExceptionAsSeparateJsonField() throws ConfigurationException, IOException {
        start("to_stderr: no/to_syslog: no/}/gatun {/json_log: @json");
        CPG.error("failed", new IllegalStateException("why"));
        logging.flush();
        final String line = json(directory.resolve("json")).getFirst();
        assertTrue(
                line.startsWith("{\"priority\":\"error\",\"subsystem\":\"CPG\",\"text\":\"failed\","
                        + "\"exception\":\"java.lang.IllegalStateException: why\\n"),
                line);
    }

    @Test
    void shouldShowStackTraceOfException() throws ConfigurationException {
        start("timestamp: off/to_syslog: no");
        CPG.error("failed", new IllegalStateException("why"));
        assertTrue(written().startsWith("error   [CPG   ] failed\njava.lang.IllegalStateException: why\n"), written());
    }

    /** Loggers are never freed, and clients can invent names. */
    @Test
    void shouldNotCreateLoggersForConfiguredNames() throws ConfigurationException {
        start("timestamp: off/blackbox: off/to_syslog: no/logger_subsys {/subsys: LATE/debug: on/}");
        assertNull(((LoggerContext) LoggerFactory.getILoggerFactory()).exists("LATE"));
        assertFalse(QUORUM.isDebugEnabled());
        LoggerFactory.getLogger(Loggers.name("LATE")).debug("shown");
        LoggerFactory.getLogger(Loggers.name("LATER")).debug("hidden");
        assertEquals("debug   [LATE  ] shown\n", written());
    }

    /** Opening a FIFO that has no reader blocks forever. */
    @Test
    void shouldLimitNumberOfHungLogFiles() throws Exception {
        final List<String> pipes =
                IntStream.range(0, 200).mapToObj(i -> "pipe" + i).toList();
        assertEquals(
                0,
                new ProcessBuilder(Stream.concat(Stream.of("mkfifo"), pipes.stream())
                                .toList())
                        .directory(directory.toFile())
                        .start()
                        .waitFor());
        start("timestamp: off/to_syslog: no");
        for (final String pipe : pipes) {
            logging.apply(settings("timestamp: off/to_syslog: no/to_logfile: yes/logfile: @" + pipe));
            CPG.info("line");
        }
        assertTrue(hanging() <= 65, () -> "threads: " + hanging());
        // One output may be just about to hang, so the count is 64 or 65.
        assertTrue(written().matches("(?s).*: 6[45] previous log files are still blocked on I/O.*"), written());
        final List<RandomAccessFile> readers = new ArrayList<>();
        for (final String pipe : pipes) {
            readers.add(new RandomAccessFile(directory.resolve(pipe).toFile(), "rw"));
        }
        assertTimeoutPreemptively(Duration.ofSeconds(30), () -> {
            while (hanging() > 0) {
                Thread.sleep(10);
            }
        });
        logging.apply(settings("timestamp: off/to_syslog: no/to_logfile: yes/logfile: @log"));
        CPG.info("again");
        logging.flush();
        assertTrue(Files.readString(directory.resolve("log")).endsWith("again\n"));
        for (final RandomAccessFile reader : readers) {
            reader.close();
        }
    }

    private static long hanging() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().contains("pipe"))
                .count();
    }

    @Test
    void shouldKeepEscapeSequencesAsText() throws ConfigurationException {
        start("timestamp: off");
        CPG.warn("node {}", "\033[2J");
        assertEquals("warning [CPG   ] node <U+001B>[2J\n", written());
    }
}
