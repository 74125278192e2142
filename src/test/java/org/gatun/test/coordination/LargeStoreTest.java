package org.gatun.test.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.JavaProgram;
import org.gatun.test.engines.JavaPrograms;
import org.gatun.test.hosts.TimeoutFactor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients without RocksDB, whose heap of 32 MB is half the size of their store. */
@Tag("full")
@Tag("latency")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class LargeStoreTest {
    private static final long BYTES = (long) LargeStoreProgram.KEYS * LargeStoreProgram.VALUE_BYTES;
    private static final Duration TIMEOUT = TimeoutFactor.scale(Duration.ofMinutes(3));

    private final List<JavaProgram> programs = new ArrayList<>();
    private Cluster cluster;
    private JavaProgram writer;

    @BeforeAll
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void fill(@TempDir final Path directory) {
        cluster = new Cluster(new EngineMix("GGG"), ClusterSettings.QUICK.withTokenMs(3000), 39);
        for (final int node : cluster.start().mix().nodeIds()) {
            final String state = directory.resolve("store" + node).toString();
            start(
                    node,
                    "-Xmx512m",
                    System.getProperty("java.class.path"),
                    StoreServerProgram.class,
                    LargeStoreProgram.STORE,
                    state);
        }
        programs.getFirst().command("1 create");
        programs.getFirst().await("1 true", TIMEOUT);
        writer = startClient(1);
        ask(writer, "fill");
    }

    @AfterAll
    void stop() {
        programs.forEach(JavaProgram::close);
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void shouldListWithoutSendingTheValuesToAnotherNode() throws IOException {
        // After this read, the server of node 3 needs no more of the writes.
        assertEquals(BYTES, Long.parseLong(ask(startClient(3), "list")));
        final long before = receivedBytes(3);
        assertEquals(BYTES, Long.parseLong(ask(writer, "list")));
        final long received = receivedBytes(3) - before;
        assertTrue(received < BYTES / 10, () -> "node 3 has received " + received + " bytes");
    }

    @Test
    void shouldPassOnTheLockOfAKilledProcessBeforeItsLeaseExpires() {
        final long leaseMs = Long.parseLong(ask(writer, "leaseMs"));
        for (final int node : List.of(1, 2)) {
            try (JavaProgram waiter = startClient(1)) {
                try (JavaProgram holder = startClient(node)) {
                    ask(holder, "lock");
                    ask(waiter, "list");
                    waiter.command("lock");
                    assertEquals("true", ask(holder, "isHeld"));
                }
                waiter.await("lock ", Duration.ofMillis(leaseMs / 4));
            }
        }
    }

    private JavaProgram startClient(final int node) {
        final String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> !entry.contains("rocksdbjni"))
                .collect(Collectors.joining(File.pathSeparator));
        return start(node, "-Xmx32m", classPath, LargeStoreProgram.class);
    }

    private JavaProgram start(
            final int node, final String heap, final String classPath, final Class<?> main, final String... arguments) {
        final List<String> command = new ArrayList<>(JavaPrograms.command(classPath, main, arguments));
        command.add(1, heap);
        programs.add(new JavaProgram(cluster.engine(node), main, command, cluster::diagnosis));
        return programs.getLast();
    }

    private static String ask(final JavaProgram client, final String command) {
        client.command(command);
        return client.await(command + " ", TIMEOUT).substring(command.length() + 1);
    }

    private long receivedBytes(final int node) throws IOException {
        final String devices = Files.readString(
                Path.of("/proc", Long.toString(cluster.engine(node).pid()), "net/dev"));
        return Long.parseLong(devices.replaceFirst("(?s).*eth0: *(\\d+).*", "$1"));
    }
}
