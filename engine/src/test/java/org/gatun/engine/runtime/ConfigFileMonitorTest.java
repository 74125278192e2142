package org.gatun.engine.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Supplier;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigFileMonitorTest {
    @TempDir
    Path directory;

    private final ArrayDeque<Supplier<Runnable>> tasks = new ArrayDeque<>();
    private Path path;
    private ConfigFileMonitor monitor;
    private String reported = "";

    @BeforeEach
    void load() throws IOException, ConfigurationException {
        path = directory.resolve("corosync.conf");
        write("token: 3000\njoin: 50");
        monitor = new ConfigFileMonitor(
                ConfigFile.read(path).keys(), (work, _) -> tasks.add(work), () -> reported = monitor.drift());
    }

    private void write(final String totem) throws IOException {
        Files.writeString(path, "totem {\n" + totem + "\n}\n");
    }

    private String poll() {
        monitor.poll(path);
        tasks.remove().get().run();
        return reported;
    }

    @Test
    void shouldNameChangedAddedAndRemovedKeysButNotComments() throws IOException {
        write("# reordered\njoin: 50\ntoken: 3000");
        assertEquals("", poll());
        write("token: 10000\nmerge: 100");
        assertEquals("totem.join, totem.merge, totem.token", poll());
        write("token: 3000\njoin: 50");
        assertEquals("", poll());
    }

    @Test
    void shouldKeepReportingAKeyThatAReloadHasIgnored() throws IOException, ConfigurationException {
        write("token: 10000\njoin: 50\ncluster_name: other");
        monitor.onReload(ConfigFile.read(path).keys(), List.of("totem.cluster_name"));
        assertEquals("totem.cluster_name (needs a restart)", poll());
        write("token: 10000\njoin: 50");
        assertEquals("", poll());
    }

    @Test
    void shouldReportAnInvalidOrMissingFile() throws IOException {
        write("token: soon");
        assertTrue(poll().contains(path + ":2"), reported);
        Files.delete(path);
        assertEquals(path + ": No such file or directory", poll());
    }

    @Test
    void shouldQueueOneCheckWhileTheDiskHangs() {
        monitor.poll(path);
        monitor.poll(path);
        assertEquals(1, tasks.size());
    }
}
