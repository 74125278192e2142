package org.gatun.tools.store;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.gatun.Gatun;
import org.gatun.ReplicaOptions;
import org.gatun.client.Cmap;
import org.gatun.client.CmapMap;
import org.gatun.client.CsException;
import org.gatun.coordination.StoreServer;
import org.gatun.embedded.GatunEngine;
import org.gatun.embedded.GatunEngineBuilder;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.ToolFailure;
import picocli.CommandLine.Command;

/** The {@code gatun dev} command. Its engine is embedded, so that nothing keeps running if the command is killed. */
@Command(
        description = {
            "Runs a cluster of one node with a store, for development.",
            "It needs neither root nor a configuration file. Programs of the same user reach it with Gatun.connect()."
        })
public final class DevTool extends ServerTool {
    private static final String ADDRESS = "127.0.0.1";
    private static final int KEY_BYTES = 256;
    private static final int CONNECT_TIMEOUT_MS = 2000;

    private final Set<String> stores = new LinkedHashSet<>();
    private Optional<Path> keptDirectory = Optional.empty();

    @Override
    protected void declare(final OptionTable options) {
        super.declare(options);
        options.operands("<name>", OptionTable.UNLIMITED, "The names of the stores. Default: jobs.", stores::add);
        options.value(
                "--directory",
                "<directory>",
                "Keep the data in this directory. By default they are deleted at exit.",
                text -> keptDirectory = Optional.of(Path.of(text)));
    }

    @Override
    void serve() throws InterruptedException {
        if (stores.isEmpty()) {
            stores.add("jobs");
        }
        if (isEngineRunning()) {
            throw failure(
                    1,
                    "an engine is already running on this host. Use it with \"gatun store serve\", or set "
                            + IpcEndpoint.NAME_SUFFIX_VARIABLE
                            + " to an unused value for this command and your programs");
        }
        try {
            final Path directory =
                    keptDirectory.isPresent() ? keptDirectory.get() : Files.createTempDirectory("gatun-dev-");
            try {
                serveFrom(directory);
            } finally {
                if (keptDirectory.isEmpty()) {
                    delete(directory);
                }
            }
        } catch (final IOException e) {
            throw failure(1, e.toString());
        }
    }

    private static boolean isEngineRunning() {
        try {
            Cmap.open(endpoint().withConnectTimeout(CONNECT_TIMEOUT_MS), CmapMap.ICMAP)
                    .close();
            return true;
        } catch (final CsException e) {
            return !ToolFailure.isEngineDown(e);
        }
    }

    private void serveFrom(final Path directory) throws IOException, InterruptedException {
        // A new store is unavailable until it is created, which would look like an error.
        LineLog.setLevel(Level.WARNING);
        try (GatunEngine engine = startEngine();
                Gatun gatun = engine.connect()) {
            final List<StoreServer> servers = new ArrayList<>();
            try {
                for (final String store : stores) {
                    final ReplicaOptions replica =
                            ReplicaOptions.defaults().withDirectory(directoryIn(directory, store));
                    servers.add(StoreServer.start(gatun, store, serverOptions(replica)));
                    servers.getLast().create();
                }
                output().line("Ready: one node serves the " + (stores.size() == 1 ? "store " : "stores ")
                                + String.join(", ", stores) + ". Ctrl-C stops it"
                                + (keptDirectory.isEmpty() ? ", and deletes the data." : "."))
                        .flush();
                LineLog.setLevel(Level.INFO);
                awaitAnyClosed(servers);
            } finally {
                servers.forEach(StoreServer::close);
            }
        }
    }

    private void awaitAnyClosed(final List<StoreServer> servers) throws InterruptedException {
        try {
            CompletableFuture.anyOf(servers.stream()
                            .map(server -> CompletableFuture.runAsync(server::awaitClosed, Thread::startVirtualThread))
                            .toArray(CompletableFuture<?>[]::new))
                    .get();
        } catch (final ExecutionException e) {
            throw failure(1, LineLog.describe(e.getCause()));
        }
    }

    private static GatunEngine startEngine() throws IOException {
        System.setProperty("logback.configurationFile", "org/gatun/tools/store/logback.xml");
        // Every user of this host can send to the port.
        final byte[] key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        final GatunEngineBuilder builder = GatunEngine.builder()
                .node(1, ADDRESS)
                .self(1)
                .key(key)
                .set("totem.cluster_name", "gatun-dev")
                .serveLocalClients();
        try (DatagramSocket free = new DatagramSocket(0, InetAddress.ofLiteral(ADDRESS))) {
            builder.port(free.getLocalPort());
        }
        if (!endpoint().suffix().isEmpty()) {
            builder.set("gatun.ipc_name_suffix", endpoint().suffix());
        }
        return builder.start();
    }

    private static void delete(final Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (final Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
