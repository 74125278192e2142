package org.gatun.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.gatun.Gatun;
import org.gatun.coordination.StoreServer;

/** The servers of one store, each in a process of its own, with their temporary directories. Thread-safe. */
final class StoreServers {
    private static final Duration CREATE_TIMEOUT = Duration.ofMinutes(1);

    private record Running(Gatun connection, StoreServer server) {}

    private final Simulation simulation;
    private final String name;
    private final Duration lease;
    private final Path directory;
    private final Map<Integer, Running> servers = new HashMap<>();

    StoreServers(final Simulation simulation, final String name, final Duration lease) {
        this.simulation = simulation;
        this.name = name;
        this.lease = lease;
        try {
            directory = Files.createTempDirectory("gatun-store");
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot create a temporary directory for the store " + name, e);
        }
    }

    /** Creates the store, and waits until each server has it. */
    synchronized void create() {
        servers.values().forEach(running -> running.server.replica().initialize(CREATE_TIMEOUT));
    }

    /** Starts a node's server, unless it runs already, or the node's engine or disk does not work. */
    synchronized void startIfPossible(final int node) {
        if (!servers.containsKey(node) && simulation.isHealthy(node)) {
            final StoreServer.Options options =
                    StoreServer.Options.of(directory.resolve("node" + node)).withLease(lease);
            final Gatun connection =
                    Gatun.builder().endpoint(simulation.application(node)).connect();
            servers.put(node, new Running(connection, StoreServer.start(connection, name, options)));
        }
    }

    /** Stops a node's server, and waits until its directory is free. */
    synchronized void stop(final int node) {
        final Running running = servers.remove(node);
        if (running != null) {
            running.server.close();
            running.connection.close();
        }
    }

    /** Deletes the directories. Call after the simulation has closed. */
    synchronized void close() {
        servers.values().forEach(running -> running.server.close());
        try (Stream<Path> files = Files.walk(directory)) {
            // Windows refuses to delete RocksDB's library while it is loaded, which must not fail the test.
            files.sorted(Comparator.reverseOrder())
                    .forEach(file -> file.toFile().delete());
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot delete " + directory, e);
        }
    }
}
