package org.gatun.engine.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;

import java.io.IOException;
import java.net.DatagramSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.TotemConfigReader;
import org.gatun.engine.config.model.LoggingSettings;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigSource;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.ipc.api.CsError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LiveConfigurationTest {
    @TempDir
    Path directory;

    private final List<String> steps = new ArrayList<>();

    /** A host that cannot open the log file "missing", and records the files that it is told to use. */
    private final class Host implements EngineHost {
        private final Thread ringThread = Thread.currentThread();

        @Override
        public Path stateDirectory() {
            return directory;
        }

        @Override
        public HostResolver resolver() {
            return HostResolver.ofSystem();
        }

        @Override
        public void validateLogging(final LoggingSettings settings) throws ConfigurationException {
            assertNotSame(ringThread, Thread.currentThread());
            if ("missing".equals(settings.common().logfile())) {
                throw new ConfigurationException("cannot open the log file");
            }
        }

        @Override
        public void applyLogging(final LoggingSettings settings) {
            steps.add("log to " + settings.common().logfile());
        }
    }

    private static String text(final int port, final int tokenMs, final String logfile) {
        return "totem {\nversion: 2\nsecauth: off\ntoken: " + tokenMs + "\ninterface {\nlinknumber: 0\nmcastport: "
                + port
                + "\n}\n}\nnodelist {\nnode {\nnodeid: 1\nring0_addr: 127.0.0.1\n}\n}\n"
                + "logging {\nto_logfile: yes\nlogfile: " + logfile + "\n}\n";
    }

    private void record(final Engine engine, final CsError result) {
        steps.add(result + " with token " + engine.ring().parameters().token());
    }

    private static int freePort() throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            return socket.getLocalPort();
        }
    }

    @Test
    void shouldKeepLoggingAndApplyTheRestIfAReloadedLogFileCannotBeOpened() throws ConfigurationException, IOException {
        final int port = freePort();
        final Queue<String> texts = new ConcurrentLinkedQueue<>(
                List.of(text(port, 1000, "old"), text(port, 2000, "missing"), text(port, 3000, "new")));
        final ConfigSource source =
                () -> ConfigSource.ofText("corosync.conf", texts.remove()).read();
        final ConfigFile file = source.read();
        final Host host = new Host();
        final EngineConfiguration configuration = EngineConfiguration.check(
                source, file, TotemConfigReader.forEmbeddedEngine(file, host.resolver(), 1), directory);
        try (Closer closer = new Closer()) {
            final Engine engine = new Engine(configuration, host, closer);
            engine.start();
            engine.reload(result -> record(engine, result.error()));
            engine.reload(result -> {
                record(engine, result.error());
                engine.requestStop("the test");
            });
            assertEquals(0, engine.run());
        }
        assertEquals(List.of("OK with token 2000", "log to new", "OK with token 3000"), steps);
    }
}
