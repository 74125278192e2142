package org.gatun.test.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.gatun.DeliveryGuarantee;
import org.gatun.Gatun;
import org.gatun.Group;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.test.api.ApiProcess.Library;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.HostThread;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that {@code CPG_TYPE_SAFE} delivery is honored in rings of Gatun nodes, and that a cmap key reports this. */
@Tag("interop")
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SafeDeliveryTest {
    /** An MTU that lets tokens and membership messages pass, but not the test message. */
    private static final int MTU = 700;
    /** Number of retransmissions to wait for. Each takes a few token rotations. */
    private static final int MIN_RETRANSMITS = 3;
    /** Raises fail_recv_const, or node 3 would soon leave the ring because it receives nothing. */
    private static final ClusterSettings SETTINGS = ClusterSettings.QUICK.with(List.of("fail_recv_const: 1000000"));

    private static List<String> call(final ApiProcess process, final String command) {
        process.send(command);
        return process.readResponse(command);
    }

    private static void join(final ApiProcess process) {
        assertEquals(List.of("1"), call(process, "cpg_initialize a"));
        assertEquals(List.of("1"), call(process, "cpg_join a group"));
        call(process, "cpg_wait a 1");
    }

    private static long retransmitCount(final Cluster cluster) {
        return cluster.engines().stream()
                .mapToLong(engine ->
                        Long.parseLong(engine.run("corosync-cmapctl", "-m", "stats", "-g", "stats.srp.mcast_retx")
                                .orThrow()
                                .output()
                                .replaceFirst(".* = ", "")
                                .strip()))
                .sum();
    }

    private static void awaitRetransmits(final Cluster cluster, final long before) {
        Await.until(
                "node 3 requests a retransmission",
                () -> retransmitCount(cluster) - before < MIN_RETRANSMITS ? Optional.of("not yet") : Optional.empty(),
                cluster::diagnosis);
    }

    private static String key(final EngineUnderTest engine) {
        return engine.run("corosync-cmapctl", "-g", "runtime.safe_delivery")
                .output()
                .strip();
    }

    @ParameterizedTest
    @CsvSource({"GGG, true", "GCG, false"})
    void shouldDelaySafeDeliveryOnlyWhenAllNodesRunGatun(final String mix, final boolean safe) {
        try (Cluster cluster = new Cluster(new EngineMix(mix), SETTINGS, 84).start();
                ApiProcess one = new ApiProcess(Library.C, cluster.engine(1), /* isSupervised= */ false);
                ApiProcess two = new ApiProcess(Library.C, cluster.engine(2), /* isSupervised= */ false)) {
            assertEquals("runtime.safe_delivery (u8) = " + (safe ? 1 : 0), key(cluster.engine(1)));
            assertEquals(key(cluster.engine(1)), key(cluster.engine(3)));
            join(one);
            join(two);
            call(one, "cpg_wait a 1");
            cluster.network().setFaults(1, 3, faults -> faults.withMtuBlackHole(MTU));
            cluster.network().setFaults(2, 3, faults -> faults.withMtuBlackHole(MTU));
            final long before = retransmitCount(cluster);
            assertEquals(List.of("1"), call(one, "cpg_mcast_joined a 3 @1000"));
            awaitRetransmits(cluster, before);
            for (final ApiProcess process : List.of(one, two)) {
                final List<String> response = call(process, "cpg_dispatch a 4");
                assertEquals(
                        safe ? CsError.TRY_AGAIN : CsError.OK,
                        CsError.of(Integer.parseInt(response.getLast().replaceFirst(" .*", ""))),
                        response::toString);
            }
            cluster.network().heal();
            if (safe) {
                call(one, "cpg_wait a 1");
                call(two, "cpg_wait a 1");
            }
            cluster.awaitRing(List.of(1, 2, 3));
        }
    }

    /** Runs the same scenario through the {@link org.gatun} API. */
    @Test
    void shouldDelaySafeDeliveryThroughJavaApi() {
        final List<Integer> lengths = Collections.synchronizedList(new ArrayList<>());
        try (Cluster cluster = new Cluster(new EngineMix("GGG"), SETTINGS, 85).start();
                HostThread host = new HostThread(cluster.engine(1).host())) {
            host.call(() -> {
                try (Gatun gatun = Gatun.builder()
                                .endpoint(IpcEndpoint.abstractNames())
                                .connect();
                        Group group = gatun.join(
                                "group", DeliveryGuarantee.SAFE, (from, message) -> lengths.add(message.remaining()))) {
                    assertEquals(DeliveryGuarantee.SAFE, group.deliveryGuarantee());
                    cluster.network().setFaults(1, 3, faults -> faults.withMtuBlackHole(MTU));
                    cluster.network().setFaults(2, 3, faults -> faults.withMtuBlackHole(MTU));
                    final long before = retransmitCount(cluster);
                    group.send(new byte[1000]);
                    awaitRetransmits(cluster, before);
                    assertEquals(List.of(), lengths);
                    cluster.network().heal();
                    Await.untilTrue("the message", () -> !lengths.isEmpty(), cluster::diagnosis);
                }
                return host;
            });
        }
    }
}
