package org.gatun.test.ipc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.ClientSwarm;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.EngineKind;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.engines.ProcessUsage;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs 200 C and Java clients of all libraries and several users on one node, and kills them at random points. Other
 * clients must be served throughout, and the engine must leak no resources or memory between rounds.
 */
@Tag("full")
@Tag("latency")
@Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CrowdTest {
    private static final int ALLOWED = 65_534;
    private static final int REFUSED = 2;
    private static final int CLIENTS = 200;
    /**
     * Number of clients for a C engine, which was seen to abort on an assertion in cpg.c when 200 clients sent at once.
     */
    private static final int C_ENGINE_CLIENTS = 50;

    /** Clients that connect at a time in a timed round. A witness that reconnects queues behind them. */
    private static final int CONNECTING = 20;

    private static final int KILLS = 200;
    private static final int JAVA_KILLS = 2;
    private static final int ROUNDS = 3;
    /**
     * Maximum allowed latency, in microseconds. A starved client would wait for the whole round. Two CPUs shared with
     * 200 processes, or a brief machine pause, cause up to half of this value.
     */
    private static final int WAIT_MAX_US = 2 * ClusterSettings.QUICK.tokenMs() * 1000;

    private static final Pattern DONE = Pattern.compile(
            "done cpg=(\\d+) cmap=(\\d+) quorum=(\\d+) votequorum=(\\d+) cfg=(\\d+) allowed=(\\d+) refused=(\\d+)");
    private static final int RESPONSES_MIN = 100;
    /**
     * Allowed growth of resident memory outside the Java heap, in KiB. The heap becomes resident gradually, at a rate
     * that depends on the load, so its live objects are measured instead.
     */
    private static final long RESIDENT_GROWTH_KIB_MAX = 48 * 1024;

    private static final long HEAP_GROWTH_MAX = 1 << 20;

    static Stream<EngineMix> mixes() {
        return EngineMix.selected("GC", "CG");
    }

    @ParameterizedTest
    @MethodSource("mixes")
    void shouldServeOthersAndLeakNothingWhenClientsAreKilled(final EngineMix mix) throws IOException {
        TestPrerequisite.require(TestPrerequisite.SHARED_MEMORY);
        try (Cluster cluster = new Cluster(mix, ClusterSettings.QUICK, 54)) {
            for (final EngineUnderTest engine : cluster.engines()) {
                final Path directory =
                        Files.createDirectories(engine.configuration().resolveSibling("uidgid.d"));
                Files.writeString(directory.resolve("crowd"), "uidgid {\n    uid: " + ALLOWED + "\n}\n");
            }
            cluster.start();
            final List<ClientSwarm> witnesses = new ArrayList<>();
            try {
                cluster.engines()
                        .forEach(engine -> witnesses.add(ClientSwarm.latencyProbe(engine, cluster::diagnosis)));
                witnesses.forEach(witness -> witness.await("ready"));
                rounds(cluster, witnesses);
            } finally {
                witnesses.forEach(ClientSwarm::close);
            }
        }
    }

    private static void rounds(final Cluster cluster, final List<ClientSwarm> witnesses) {
        final EngineUnderTest engine = cluster.engine(1);
        final boolean isGatun = engine.kind() == EngineKind.GATUN;
        round(cluster, witnesses, 1);
        long heap = isGatun ? ProcessUsage.liveHeap(engine.pid()) : 0;
        final EngineFootprint before = EngineFootprint.settled(engine);
        final long resident = EngineFootprint.nativeResidentKib(engine);
        for (int round = 2; round <= (isGatun ? ROUNDS : 1); round++) {
            round(cluster, witnesses, round);
            awaitFootprint(cluster, before);
        }
        if (isGatun) {
            // All connect at once. A witness then waits as long as the host needs for 200 handshakes, so this is not
            // timed.
            runCrowd(cluster, ROUNDS + 1, CLIENTS);
            witnesses.forEach(ClientSwarm::maxLatencyUs);
            awaitFootprint(cluster, before);
            heap = ProcessUsage.liveHeap(engine.pid()) - heap;
        }
        final long grown = EngineFootprint.nativeResidentKib(engine) - resident;
        assertTrue(grown < RESIDENT_GROWTH_KIB_MAX, "resident memory has grown by " + grown + " KiB");
        assertTrue(heap < HEAP_GROWTH_MAX, "the heap has grown by " + heap);
    }

    private static void awaitFootprint(final Cluster cluster, final EngineFootprint before) {
        Await.until(
                "the engine is as before",
                () -> {
                    final EngineFootprint now = EngineFootprint.of(cluster.engine(1));
                    return now.equals(before) ? Optional.empty() : Optional.of(now + ", before: " + before);
                },
                cluster::diagnosis);
    }

    private static void round(final Cluster cluster, final List<ClientSwarm> witnesses, final int round) {
        witnesses.forEach(ClientSwarm::maxLatencyUs);
        runCrowd(cluster, round, CONNECTING);
        for (final ClientSwarm witness : witnesses) {
            final long wait = witness.maxLatencyUs();
            // Gatun only: an overloaded C engine has been seen to time out the token, which stalled clients on both
            // nodes for seconds.
            if (cluster.engine(1).kind() == EngineKind.GATUN) {
                assertTrue(
                        wait < WAIT_MAX_US,
                        () -> "waited for " + wait + " us: " + witness + "\n" + cluster.diagnosis());
            }
        }
    }

    private static void runCrowd(final Cluster cluster, final int seed, final int connecting) {
        final EngineUnderTest engine = cluster.engine(1);
        final int clients = engine.kind() == EngineKind.GATUN ? CLIENTS : C_ENGINE_CLIENTS;
        try (ClientSwarm crowd =
                ClientSwarm.clients(engine, seed, clients, connecting, KILLS, ALLOWED, REFUSED, cluster::diagnosis)) {
            crowd.await("ready");
            for (int i = 0; i < JAVA_KILLS; i++) {
                try (ClientSwarm java = ClientSwarm.ofJava(engine, JavaClients.class, cluster::diagnosis)) {
                    java.await("ready");
                    assertEquals(List.of("ready"), java.reports());
                }
            }
            crowd.awaitExit();
            final Matcher done = DONE.matcher(crowd.reports().getLast());
            assertTrue(done.matches(), crowd::lastReports);
            for (int i = 1; i <= done.groupCount(); i++) {
                assertTrue(Integer.parseInt(done.group(i)) > RESPONSES_MIN, crowd::lastReports);
            }
        }
        engine.run("corosync-cmapctl", "-D", "crowd.").orThrow();
    }
}
