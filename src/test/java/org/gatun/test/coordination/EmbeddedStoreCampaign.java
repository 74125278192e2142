package org.gatun.test.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.JavaProgram;

/** A {@link StoreCampaign} in which each host runs one {@link EmbeddedStoreProgram}, with the default lease. */
final class EmbeddedStoreCampaign extends StoreCampaign {
    private static final Duration REPLY_TIMEOUT = StoreWorkload.COMMAND_TIMEOUT.multipliedBy(2);
    /** The pause that a holder must survive, although its node is excluded meanwhile. */
    private static final Duration SHORT_PAUSE = Duration.ofSeconds(2);

    private final Map<Integer, JavaProgram> processes = new ConcurrentHashMap<>();
    private final AtomicInteger commands = new AtomicInteger();
    private final Cluster cluster;

    /** Takes a cluster whose daemons are not started. */
    EmbeddedStoreCampaign(final Cluster cluster) {
        super(
                cluster.mix().nodeIds(),
                cluster.engine(1).configuration().getParent().getParent(),
                1,
                BUSY_THINK_MS);
        this.cluster = cluster;
    }

    List<Injector> faults() {
        return List.of(
                this::stop, this::killProcess, this::killHost, this::pauseBriefly, this::pauseLong, _ -> restartAll());
    }

    private void stop(final Worker victim) throws Exception {
        final JavaProgram process = processes.get(victim.node());
        retire(victim);
        ProcessHandle.of(process.pid()).orElseThrow().destroy();
        process.awaitExit();
        saveOutput(process);
        // With a lease, the locks would pass on only after seconds.
        assertEquals("0", others(List.of()).getFirst().program().execute("locksOf " + victim.node()));
        replaceProcess(victim);
    }

    private void killProcess(final Worker victim) throws Exception {
        kill(List.of(victim), List.of(victim.node()));
        replaceProcess(victim);
    }

    /** No exit notice arrives. */
    private void killHost(final Worker victim) throws Exception {
        hit(victim);
        cluster.network()
                .partition(List.of(
                        nodes.stream().filter(node -> node != victim.node()).toList()));
        kill(List.of(victim), List.of(victim.node()));
        awaitLocksWithout(List.of());
        cluster.network().heal();
        replaceProcess(victim);
    }

    private void replaceProcess(final Worker victim) throws Exception {
        awaitLocksWithout(List.of());
        startServer(victim.node());
        start(victim.node(), victim.ownLock());
    }

    /** This is no {@linkplain #hit hit}, so the victim must keep its locks. */
    private void pauseBriefly(final Worker victim) {
        final JavaProgram process = processes.get(victim.node());
        process.pause();
        CompletableFuture.runAsync(
                        process::resume,
                        CompletableFuture.delayedExecutor(SHORT_PAUSE.toMillis(), TimeUnit.MILLISECONDS))
                .join();
    }

    private void pauseLong(final Worker victim) throws Exception {
        hit(victim);
        processes.get(victim.node()).pause();
        awaitLocksWithout(List.of(victim));
        processes.get(victim.node()).resume();
    }

    @Override
    Program launchServer(final int node, final Path state) {
        final List<String> arguments = new ArrayList<>(List.of("" + node, state.toString()));
        nodes.forEach(each -> arguments.add(cluster.engine(each).host().ipv4()));
        processes.put(
                node,
                new JavaProgram(
                        cluster.engine(node),
                        EmbeddedStoreProgram.class,
                        this::diagnosis,
                        arguments.toArray(String[]::new)));
        return program(node, "");
    }

    @Override
    Program launch(final int node, final String... arguments) throws Exception {
        program(node, "start ").execute(String.join(" ", arguments));
        return program(node, "client ");
    }

    private Program program(final int node, final String role) {
        final JavaProgram process = processes.get(node);
        return new Program() {
            @Override
            public String execute(final String command) {
                final String prefix = "#" + commands.incrementAndGet() + " ";
                process.command(prefix + role + command);
                return process.await(prefix, REPLY_TIMEOUT).substring(prefix.length());
            }

            @Override
            public void kill() {
                process.close();
                saveOutput(process);
            }
        };
    }

    /** Keeps the log of a process's engine and server beside its node's configuration. */
    private static void saveOutput(final JavaProgram process) {
        try {
            Files.write(process.engine().configuration().resolveSibling("log-" + process.pid()), process.reports());
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    void crash(final int node) {
        processes.get(node).close();
    }

    @Override
    void boot(final int node) {
        // The engine starts with its server.
    }

    private String diagnosis() {
        return processes.values().stream()
                .map(process -> "---- " + process + "\n" + process.lastReports() + "\n")
                .collect(Collectors.joining());
    }
}
