package org.gatun.test.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.LoggingConfigReader;
import org.gatun.engine.config.TotemConfigReader;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.config.model.QuorumSettings;
import org.gatun.engine.config.model.SystemSettings;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.runtime.logging.LoggingSystem;
import org.gatun.sim.SimLog;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that {@code corosync -t} and Gatun give the same exit status for many small valid and invalid configuration
 * files.
 */
@Tag("interop")
class ConfigCheckTest {
    private static final int CRASHED = 128;

    @TempDir
    Path directory;

    /** A configuration file, and Gatun's exit status if it differs from corosync's on purpose, otherwise -1. */
    record Case(String name, int gatunStatus, String text) {
        @Override
        public String toString() {
            return name;
        }
    }

    @BeforeAll
    static void require() {
        TestPrerequisite.require(TestPrerequisite.ROOT, TestPrerequisite.C_COROSYNC);
    }

    static List<Case> cases() throws IOException {
        final List<Case> cases = new ArrayList<>();
        try (InputStream in = ConfigCheckTest.class.getResourceAsStream("check-cases.txt")) {
            final String[] blocks = new String(in.readAllBytes(), StandardCharsets.UTF_8).split("(?m)^=== ");
            for (int i = 1; i < blocks.length; i++) {
                final int end = blocks[i].indexOf('\n');
                final String[] words = blocks[i].substring(0, end).split(" gatund=");
                cases.add(new Case(
                        words[0], words.length == 1 ? -1 : Integer.parseInt(words[1]), blocks[i].substring(end + 1)));
            }
        }
        assertTrue(cases.size() > 150, "cases: " + cases.size());
        return cases;
    }

    @BeforeAll
    static void disableLogging() {
        SimLog.off();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void shouldMatchExitStatusOfCorosync(final Case conf) throws IOException {
        // The peer's knet does not encrypt by default.
        final boolean needsSecauth = conf.text().contains("totem")
                && !conf.text().matches("(?s).*(transport: *udp|secauth|crypto_(cipher|hash)).*");
        final Path file = Files.writeString(
                directory.resolve("corosync.conf"), (needsSecauth ? "totem {\nsecauth: off\n}\n" : "") + conf.text());
        final CommandRunner.Result corosync = CommandRunner.run("corosync", "-t", "-c", file.toString());
        final CheckResult gatun = check(file);
        final String both = corosync.status() + ": " + corosync.output() + "\n" + gatun;
        if (conf.gatunStatus() >= 0) {
            assertEquals(conf.gatunStatus(), gatun.status(), both);
        } else if (corosync.status() >= CRASHED) {
            assertEquals(ConfigurationException.EXIT_CONFIGURATION, gatun.status(), both);
        } else {
            assertEquals(corosync.status(), gatun.status(), both);
        }
        if (gatun.status() != 0) {
            assertTrue(
                    gatun.message().contains(file.toString()) || gatun.message().contains("cannot open"), both);
        }
    }

    private record CheckResult(int status, String message) {}

    private static CheckResult check(final Path path) {
        final HostResolver host = HostResolver.ofSystem();
        try {
            final ConfigFile file = ConfigFile.read(path);
            LoggingSystem.start(LoggingConfigReader.read(file), host.nodeName(), /* useStderr= */ false)
                    .close();
            SystemSettings.read(file);
            GatunSettings.read(file);
            new TotemConfigReader(file, host).read();
            QuorumSettings.check(file);
            return new CheckResult(0, "");
        } catch (final ConfigurationException e) {
            return new CheckResult(e.exitStatus(), e.getMessage());
        }
    }
}
